/**
 * One client in the lobby: decodes its messages, limits its requests, and sends it changes. The client's session checks
 * its rate limits, then passes all its messages to this class.
 */
import { type Board, type CloseReason, type LobbyParty, type LobbyPlace, NetError } from '@tickmesh/shared'
import {
  CONTROL,
  decodeControl,
  type Link,
  type LobbyClientMessage,
  type LobbyListName,
  type LobbyServerMessage,
  type Parsed,
  parseLobbyClientMessage,
} from '@tickmesh/shared/internal'
import type { ProxyConnection } from '../connections/room-directory.ts'
import { TokenBucket } from '../connections/token-bucket.ts'
import type { LobbyConnection } from '../host/lobby-gateway.ts'
import { packToClient } from '../room/connection/player-connection.ts'

export interface LobbyClientInfo extends LobbyConnection {
  readonly id: string
  readonly name: string
  readonly identity: unknown
  readonly gameId: string
  /** The version of the game that the client has. */
  readonly version: string
  /** Whether the client joins all rooms at the address at which it reached the lobby. */
  readonly hidesUrls: boolean
  /** The lists that the client wants. */
  readonly lists: readonly LobbyListName[]
}

/** Messages that the client's connection does not answer itself. */
export type LobbyRequest = Exclude<LobbyClientMessage, { readonly t: 'leave' | 'ping' }>

/** What a client gets as the answer to a request. */
export interface LobbyAnswer {
  readonly place?: LobbyPlace
  readonly board?: Board
  readonly party?: LobbyParty | undefined
}

export interface LobbyClientHost {
  nowMs(): number
  /** Some other shards, through which a client finds a room that has left the shard at `url`. */
  urlsBeside(url: string): readonly string[]
  receive(client: LobbyClient, request: LobbyRequest): void
  /** The connection has ended. `isOver`: the client has said that it leaves for good. */
  left(client: LobbyClient, isOver: boolean): void
  failed(error: unknown): void
}

// What one client may do: how often per second on average (RATE), and how often at once (BURST).
const CHAT_RATE = 2
const CHAT_BURST = 6
/** Low, because one request may go to several shards. */
const ASK_RATE = 2
const ASK_BURST = 8
/** Low, because each seat stays blocked for half a minute. */
const SEAT_RATE = 0.25
const SEAT_BURST = 8
const MAX_OPEN_QUESTIONS = 8
/** Limit for the bytes that are waiting to be sent to one client. Above it, the client is dropped. */
const MAX_BUFFERED_BYTES = 262_144
const NO_PARTY = 'null'
/** If a client still sends messages this long after a call, it has received the call. */
const HEARS_WITHIN_MS = 2_000
/** How long the seat in a match is reserved. */
const SEAT_MS = 30_000

export class LobbyClient implements ProxyConnection {
  readonly about: LobbyClientInfo
  readonly channels = new Set<string>()
  readonly activity = { hasActed: true }
  isBanned = false
  private readonly server: LobbyClientHost
  private readonly link: Link
  private readonly chat: TokenBucket
  private readonly asks: TokenBucket
  private readonly seats: TokenBucket
  private open = 0
  private gone = false
  private leaves = false
  /** The party that the client knows of, as text. */
  private party: string
  /** The last argument of `sendParty`, to skip the comparison of texts. */
  private lastParty: LobbyParty | undefined
  /** True if the last message about versions asked the client to reload. */
  private isOutdated: boolean | undefined
  /** The newest match to which the client was called, until it has certainly heard of it. */
  private called: { readonly place: LobbyPlace; readonly atMs: number } | undefined

  /** `isBack`: the client was here before, and may believe that it is in a party. */
  constructor(server: LobbyClientHost, link: Link, about: LobbyClientInfo, nowMs: number, isBack: boolean) {
    this.party = isBack ? 'unknown' : NO_PARTY
    this.isOutdated = isBack ? undefined : false
    this.server = server
    this.link = link
    this.about = about
    this.chat = new TokenBucket(CHAT_RATE, CHAT_BURST, nowMs)
    this.asks = new TokenBucket(ASK_RATE, ASK_BURST, nowMs)
    this.seats = new TokenBucket(SEAT_RATE, SEAT_BURST, nowMs)
  }

  get isGone(): boolean {
    return this.gone
  }

  /** Packs the message only once. Returns its size in bytes. */
  static sendToAll(clients: Iterable<LobbyClient>, message: LobbyServerMessage): number {
    const bytes = packToClient(message)
    for (const client of clients) client.sendPacked(bytes)
    return bytes.length
  }

  sendMessage(message: LobbyServerMessage): void {
    this.sendPacked(packToClient(message))
  }

  private sendPacked(bytes: Uint8Array): void {
    if (this.gone) return
    if (this.link.bufferedBytes > MAX_BUFFERED_BYTES)
      return this.about.refuse(
        'TOO_SLOW',
        `the client reads too slowly: ${this.link.bufferedBytes} bytes wait for it. Connect again.`,
      )
    this.link.send('reliable', bytes)
  }

  /** Sends the client the members of its party, if they have changed. */
  sendParty(party: LobbyParty | undefined): void {
    if (party !== undefined && party === this.lastParty) return
    this.lastParty = party
    const text = party === undefined ? NO_PARTY : JSON.stringify(party)
    if (text === this.party) return
    this.party = text
    this.sendMessage({ t: 'party-is', party: party ?? null })
  }

  /** Tells the client whether it should load a new version, if that has changed. */
  sendOutdated(outdated: boolean): void {
    if (outdated === this.isOutdated) return
    this.isOutdated = outdated
    this.sendMessage({ t: 'version', outdated })
  }

  /** Tells the client that its party has begun a match. */
  call(place: LobbyPlace): void {
    this.hears(place)
    this.sendMessage({ t: 'called', place: this.shown(place) })
  }

  private shown(place: LobbyPlace): LobbyPlace {
    if (this.about.hidesUrls) return { ...place, url: '' }
    const others = this.server.urlsBeside(place.url)
    return others.length === 0 ? place : { ...place, others }
  }

  /** Call this when the client is sent the place in its party's match, as a call or as an answer. */
  hears(place: LobbyPlace): void {
    // By the ticket, clients recognise a call that they get twice.
    this.called = place.ticket === undefined ? undefined : { place, atMs: this.server.nowMs() }
  }

  /** The match of which the client may not have heard, because its connection broke. */
  get unheardCall(): LobbyPlace | undefined {
    const { called } = this
    return called !== undefined && this.server.nowMs() < called.atMs + SEAT_MS ? called.place : undefined
  }

  send(bytes: Uint8Array): void {
    if (this.gone) return
    const parsed = parse(bytes)
    if (!parsed.ok)
      return this.about.refuse('MALFORMED', `malformed message to the lobby: ${parsed.problem}. See PROTOCOL.md.`)
    const { message } = parsed
    const nowMs = this.server.nowMs()
    if (this.called !== undefined && nowMs >= this.called.atMs + HEARS_WITHIN_MS) this.called = undefined
    if (message.t !== 'ping') this.activity.hasActed = true
    if (message.t === 'leave') {
      this.leaves = true
      this.about.left()
    } else if (message.t === 'ping')
      this.link.send('reliable', packToClient({ t: 'pong', id: message.id, serverMs: nowMs }))
    else if (message.t === 'say' && !this.chat.take(1, nowMs)) this.sendMessage({ ...message, t: 'unsaid' })
    else this.server.receive(this, message)
  }

  close(reason?: CloseReason): void {
    if (this.gone) return
    this.gone = true
    this.isBanned = reason?.code === 'KICKED'
    this.server.left(this, this.leaves || this.isBanned)
  }

  /** Throws TOO_FAST if the client reserves too many seats. */
  takeSeat(): void {
    this.about.refuseIfFull?.()
    if (this.seats.take(1, this.server.nowMs())) return
    throw new NetError(
      'TOO_FAST',
      `you reserve seats too fast: only ${SEAT_BURST} at once are allowed, then one every ${1 / SEAT_RATE} s.`,
      'Use one of them, or try again in a few seconds.',
    )
  }

  /** Carries out a request unless there are too many, and sends the client the answer, or the NetError of `ask`. */
  answer(q: number, ask: () => Promise<LobbyAnswer>): void {
    const refuse = (code: string, message: string, retryAfterMs?: number): void =>
      this.sendMessage({ t: 'answer', q, code, message, ...(retryAfterMs && { retryAfterMs }) })
    if (this.open >= MAX_OPEN_QUESTIONS || !this.asks.take(1, this.server.nowMs()))
      return refuse(
        'TOO_FAST',
        `you send requests too fast: only ${ASK_BURST} at once are allowed, then ${ASK_RATE} per second. Wait a second.`,
      )
    this.open++
    ask()
      .then(
        ({ place, party, board }) =>
          this.sendMessage({
            t: 'answer',
            q,
            ...(place && { place: this.shown(place) }),
            ...(party && { party }),
            ...(board && { board }),
          }),
        (error: unknown) => {
          if (error instanceof NetError) return refuse(error.code, error.text, error.retryAfterMs)
          this.server.failed(error)
          refuse('INTERNAL', 'The server has an error, so it could not do this. Try again in a minute.')
        },
      )
      .finally(() => {
        this.open--
      })
  }
}

function parse(bytes: Uint8Array): Parsed<LobbyClientMessage> {
  if (bytes[0] !== CONTROL)
    return { ok: false, problem: `it has the type ${bytes[0] ?? 'none'}, but must have ${CONTROL}` }
  const decoded = decodeControl(bytes.subarray(1))
  return decoded.ok ? parseLobbyClientMessage(decoded.value) : decoded
}
