/**
 * Handles one client connection, from the client's first message (the hello) to the end: it checks every message, then
 * passes it to a room, to the lobby or to another shard. Nothing that the client sends can throw out of this class. A
 * client that breaks a limit gets an error code and is dropped, and no other client notices.
 */

import { type CloseReason, NetError, type NetErrorCode } from '@tickmesh/shared'
import {
  type ClientMessage,
  CONTROL,
  decodeControl,
  decodeMessage,
  type HelloMessage,
  INPUT,
  isLobbyHello,
  type Lane,
  type Link,
  type LinkReceiver,
  parseClientMessage,
  parseLobbyHello,
} from '@tickmesh/shared/internal'
import type { AddressBudget } from '../connections/address-budget.ts'
import { CheckTimeout } from '../connections/authentication.ts'
import type { Grant } from '../connections/grant.ts'
import type { Limits } from '../connections/limits.ts'
import { ConnectionAllowance } from '../connections/message-allowance.ts'
import type { Elsewhere, OtherShard, ProxyConnection, RoomDirectory } from '../connections/room-directory.ts'
import { TokenBucket } from '../connections/token-bucket.ts'
import { failureLine } from '../log/failure-line.ts'
import type { Log } from '../log/log-line.ts'
import type { ArrivedInputs, InputReader } from '../room/inputs/arrived-inputs.ts'
import type { Participant } from '../room/players/participant.ts'
import { packToClient, sendEnd, travelReason } from '../room/players/player-connection.ts'
import { Beats } from '../room/rest/beats.ts'
import { confirmPiece } from '../room/snapshots/client-snapshots.ts'
import type { Admission } from './admission.ts'
import { DEFAULT_ROOM } from './default-room.ts'
import { EarlyInputs } from './early-inputs.ts'
import type { HostedGame, HostedGames } from './hosted-games.ts'
import { type LobbyDoor, noLobby } from './lobby-door.ts'
import type { PeerInfo } from './peer-info.ts'
import type { Travels } from './travels.ts'
import { versionMismatch } from './version-check.ts'

export interface SessionHost {
  readonly games: HostedGames
  readonly travels: Travels
  readonly limits: Limits
  readonly log: Log
  readonly clock: { nowMs(): number }
  readonly admission: Admission
  /** On a shard of a cluster: the other shards and their rooms. */
  readonly directory: RoomDirectory | undefined
  /** Undefined if this server has no lobby. */
  readonly lobby: LobbyDoor | undefined
  /** The time that clients synchronize to, in ms. */
  serverMs(): number
  sessionEnded(session: Session): void
  peerDropped(code: NetErrorCode): void
}

const BOT: Grant = { isBot: true }

/** Close codes that mean a fault of the client or of its network. They are counted in the metrics. */
const FAULTS: ReadonlySet<NetErrorCode> = new Set([
  'MALFORMED',
  'TOO_LARGE',
  'TOO_FAST',
  'TOO_SLOW',
  'HANDSHAKE_TIMEOUT',
  'TIMED_OUT',
])

/** Refusals that are no warning in the log, because pages try again or join as a new player by themselves. */
const USUAL: ReadonlySet<NetErrorCode> = new Set(['RESUME_REFUSED', 'SERVER_STOPPING', 'ROOM_FULL', 'NOT_READY'])

/** How many inputs may be ignored at once, as a share of `messageBurst`. */
const SURPLUS_SHARE = 4

/** Many proxies cut a connection on which nothing has come for a minute. */
const MAX_SILENCE_MS = 20_000

const BAD_INPUT = 'an input cannot be decoded. Build client and server from the same game, or see PROTOCOL.md.'
const SECOND_HELLO = 'a second hello arrived. Send one per connection.'

type GameMessage = Extract<ClientMessage, { t: 'msg' }>

/** What the client does at the moment. Each phase has its own functions for messages. */
type Phase =
  /** The client has not said who it is. */
  | { readonly name: 'new' }
  /** Its hello is being checked. `abort` ends the check if the client disconnects. */
  | { readonly name: 'checked'; readonly abort: AbortController }
  /** The player waits for its room to move to this shard. Its inputs are kept. */
  | { readonly name: 'early'; readonly inputs: EarlyInputs }
  | { readonly name: 'playing'; readonly participant: Participant }
  /** Another shard runs the client's room, or the client is in the lobby. All further messages go there. */
  | { readonly name: 'proxied'; readonly proxy: ProxyConnection }

export class Session implements LinkReceiver, InputReader {
  /** Keeps the player's inputs until the next tick. Set by its first input, which is read at once. */
  private arrived: ArrivedInputs | undefined
  readonly info: PeerInfo
  /** The identity of a new client, once its hello is checked. */
  identity: unknown
  private readonly host: SessionHost
  private readonly link: Link
  private readonly budget: AddressBudget | undefined
  private readonly messageBucket: TokenBucket
  private readonly byteBucket: TokenBucket
  /** Inputs that come too fast are ignored, up to this limit. */
  private readonly surplusInputs: TokenBucket
  /** Limits the game's own messages. They are not counted by the two buckets. */
  private readonly allowance: ConnectionAllowance
  private readonly openedMs: number
  private lastReceivedMs = 0
  private pingedMs = 0
  /** The game that the client's hello names. */
  private hosted: HostedGame | undefined
  private beats: Beats | undefined
  private phase: Phase = { name: 'new' }
  private closing = false
  private counted = false

  constructor(host: SessionHost, link: Link, info: PeerInfo) {
    const { limits } = host
    const nowMs = host.clock.nowMs()
    this.host = host
    this.link = link
    this.info = info
    this.budget = info.budget
    this.openedMs = nowMs
    this.lastReceivedMs = nowMs
    this.messageBucket = new TokenBucket(limits.messagesPerSecond, limits.messageBurst, nowMs)
    this.byteBucket = new TokenBucket(limits.bytesPerSecond, limits.byteBurst, nowMs)
    this.surplusInputs = new TokenBucket(limits.messagesPerSecond, limits.messageBurst * SURPLUS_SHARE, nowMs)
    this.allowance = new ConnectionAllowance(limits, info.budget, nowMs)
    link.attach(this)
  }

  onMessage(_lane: Lane, bytes: Uint8Array): void {
    const { arrived } = this
    // Inputs wait for the room's next tick. Any other message must not overtake them.
    if (bytes[0] !== INPUT) arrived?.read()
    else if (arrived?.keep(this, bytes) === true) return
    this.lastReceivedMs = this.host.clock.nowMs()
    this.read(bytes)
  }

  readInput(bytes: Uint8Array, { atMs }: { readonly atMs: number }): void {
    this.lastReceivedMs = atMs
    this.read(bytes)
  }

  prefetch(): number {
    const { phase, messageBucket, byteBucket } = this
    const isThere = phase.name === 'playing' && !phase.participant.ended
    return isThere && messageBucket.lastMs === byteBucket.lastMs && this.lastReceivedMs > 0 ? 1 : 0
  }

  private read(bytes: Uint8Array): void {
    const { phase } = this
    if (this.closing || (phase.name === 'playing' && phase.participant.ended)) return
    try {
      this.receive(phase, bytes)
    } catch (error) {
      this.failed(error, 'message')
    }
  }

  onClose(reason: CloseReason, isCut = false): void {
    this.arrived?.read()
    const { phase } = this
    this.closing = true
    // Faults in the client's messages were already counted by `refuse`. Count other faults, such as timeouts.
    if (!this.counted && FAULTS.has(reason.code)) this.host.peerDropped(reason.code)
    if (phase.name === 'checked') phase.abort.abort()
    else if (phase.name === 'early') phase.inputs.takeBack()
    // The shard that proxied this client would have said if the client had gone. So it is that shard that has gone.
    else if (phase.name === 'playing') phase.participant.leave(reason, isCut && this.info.carried === true)
    else if (phase.name === 'proxied') phase.proxy.close(reason)
    this.host.sessionEnded(this)
  }

  /** Drops the client if it has been silent for too long. Called every 250 ms. */
  check(nowMs: number): void {
    const { phase, host } = this
    const { handshakeMs, idleMs } = host.limits
    if (this.closing) return
    // A client sends nothing before it gets its welcome.
    if (phase.name === 'playing' && phase.participant.player.connection.welcome === 'missing')
      this.lastReceivedMs = nowMs
    if (phase.name === 'early') {
      if (phase.inputs.isOver(nowMs))
        this.drop('NOT_READY', 'the room did not move to this shard in time. Stay connected to the old shard.')
    } else if (phase.name === 'new' || phase.name === 'checked') {
      if (nowMs - this.openedMs <= handshakeMs) return
      if (phase.name === 'new')
        return this.drop('HANDSHAKE_TIMEOUT', `the server received no hello within ${handshakeMs} ms. Connect again.`)
      phase.abort.abort(new CheckTimeout(handshakeMs))
      this.drop('HANDSHAKE_TIMEOUT', `the server could not let you in within ${handshakeMs} ms. Try again.`)
    } else if (phase.name === 'playing' && phase.participant.player.snapshots.rest.tick >= 0) {
      this.checkResting(phase.participant, nowMs)
    } else if (nowMs - this.lastReceivedMs > idleMs) {
      this.drop('TIMED_OUT', `the server received nothing for ${idleMs} ms. Connect again.`)
    } else if (phase.name === 'proxied') this.pingIfSilent(nowMs)
  }

  /** A resting client gets no frames to acknowledge. So its answers to beats must come within the limit for those. */
  private checkResting({ player }: Participant, nowMs: number): void {
    const { idleMs, stuckMs } = this.host.limits
    const limitMs = Math.min(idleMs, stuckMs)
    const silentMs = nowMs - this.lastReceivedMs
    if (silentMs > limitMs)
      return this.drop('TIMED_OUT', `the server received nothing for ${limitMs} ms. Connect again.`)
    this.beats ??= new Beats()
    this.beats.check(player.connection, nowMs, silentMs, limitMs)
  }

  /** Browsers run timers of hidden pages once a minute. So without a ping, a lobby client could seem silent. */
  private pingIfSilent(nowMs: number): void {
    const everyMs = Math.min(this.host.limits.idleMs / 3, MAX_SILENCE_MS)
    if (nowMs - Math.max(this.lastReceivedMs, this.pingedMs) < everyMs) return
    this.pingedMs = nowMs
    this.link.ping?.()
  }

  /** True until the client's hello is accepted. */
  get isEntering(): boolean {
    return this.phase.name === 'new' || this.phase.name === 'checked'
  }

  onPong(): void {
    this.lastReceivedMs = this.host.clock.nowMs()
  }

  drop(code: NetErrorCode, message: string): void {
    if (this.closing) return
    this.closing = true
    const { phase } = this
    const reason = { code, message }
    if (phase.name === 'playing') return phase.participant.end(reason)
    if (phase.name === 'checked') phase.abort.abort()
    const proxy = phase.name === 'proxied' ? phase.proxy : undefined
    if (code === 'SERVER_STOPPING') {
      const isEntering = proxy === undefined || proxy.isEntering === true
      const other = isEntering ? this.host.directory?.otherShard?.() : undefined
      if (other !== undefined) return this.sendOn(other)
      if (proxy?.outlivesUs === true) {
        proxy.close(reason, true)
        return this.link.close({
          code: 'CONNECTION_LOST',
          message: 'the shard that proxied this connection is stopping. Connect again.',
        })
      }
    }
    this.send({ t: proxy === undefined ? 'refused' : 'bye', code, message })
    this.link.close(reason)
  }

  private send(message: object): void {
    this.link.send('reliable', packToClient(message))
  }

  /** Lets another shard take a client who has no seat yet, because this one is stopping. The client goes there by itself. */
  private sendOn({ url }: OtherShard): void {
    const message = 'this shard is stopping. Connect again, and another one lets you in.'
    // A shard that proxies a client would take the URL for that of the room.
    if (url === undefined || this.info.carried === true) {
      this.send({ t: 'refused', code: 'NOT_READY', message })
      return this.link.close({ code: 'NOT_READY', message })
    }
    this.send({ t: 'moved', room: DEFAULT_ROOM, url })
    this.link.close({ code: 'MOVED', message })
  }

  private where(): { room?: string; player?: string } {
    if (this.phase.name !== 'playing') return {}
    const { roomId, player } = this.phase.participant
    return { room: roomId, player: player.id }
  }

  private refuse(code: NetErrorCode, message: string): void {
    if (this.closing) return
    const level = USUAL.has(code) ? 'info' : 'warn'
    this.host.log({ level, event: 'peer-dropped', code, message: `${code}: ${message}`, ...this.where() })
    this.host.peerDropped(code)
    this.counted = true
    this.drop(code, message)
  }

  private malformed(problem: string): void {
    this.refuse('MALFORMED', `malformed message: ${problem}. See PROTOCOL.md.`)
  }

  /** Drops the client after an error of the server itself. `what` is the message that caused it. */
  private failed(error: unknown, what: 'message' | 'hello'): void {
    const problem = `a client was dropped, because its ${what} caused an internal error. Please report it with this stack. The cause`
    this.host.log(failureLine('session-failed', problem, error, this.where()))
    const advice =
      what === 'hello' ? 'could not let you in. Try again in a minute.' : 'had to disconnect you. Join again.'
    this.drop('INTERNAL', `The server has an error, so it ${advice}`)
  }

  private receive(phase: Phase, bytes: Uint8Array): void {
    const { maxMessageBytes } = this.host.limits
    if (bytes.length > maxMessageBytes) {
      this.refuse('TOO_LARGE', `a message has ${bytes.length} bytes. Send at most ${maxMessageBytes}.`)
    } else if (phase.name === 'proxied') {
      // The shard that runs the room counts the game's messages.
      if (isGameMessage(bytes) || this.count(bytes)) phase.proxy.send(bytes)
    } else if (bytes[0] === CONTROL) {
      this.receiveControl(phase, bytes)
    } else if (this.count(bytes)) {
      if (bytes[0] === INPUT) this.receiveInput(phase, bytes)
      else this.refuse('MALFORMED', `a message has the unknown type ${bytes[0] ?? 'none'}. See PROTOCOL.md.`)
    }
  }

  /** Returns false if a message that is none of the game's own must be ignored. Drops clients that send too much. */
  private count(bytes: Uint8Array): boolean {
    const { limits } = this.host
    const nowMs = Math.floor(this.lastReceivedMs)
    if (!this.messageBucket.take(1, nowMs)) {
      // After a stall of the network, many inputs arrive at once. They are too late to be used.
      if (bytes[0] === INPUT && this.surplusInputs.take(1, nowMs)) return false
      this.refuse('TOO_FAST', `you sent too much. Send at most ${limits.messagesPerSecond} messages per second.`)
    } else if (!this.byteBucket.take(bytes.length, nowMs)) {
      this.refuse('TOO_FAST', `you sent too much. Send at most ${limits.bytesPerSecond} bytes per second.`)
    } else if (this.budget?.take(bytes.length, nowMs) === false) {
      this.refuse(
        'TOO_FAST',
        `all connections from your address together send more than ${Math.max(1, limits.connectionsPerAddress * limits.addressShare)} connections may. Send less, or raise limits.addressShare of the server.`,
      )
    } else return true
    return false
  }

  /** Hot path. The time of arrival is a field, because V8 allocates memory for fractional arguments. */
  private receiveInput(phase: Phase, bytes: Uint8Array): void {
    if (phase.name === 'playing') {
      const { participant } = phase
      participant.player.input.receivedAtMs = this.lastReceivedMs
      this.arrived ??= participant.arrived
      participant.welcomeReceived()
      if (!participant.receiveInput(bytes)) this.refuse('MALFORMED', BAD_INPUT)
    } else if (phase.name === 'early') phase.inputs.keep(bytes)
    // A returning player may send inputs before it gets its welcome. Ignore them while its hello is checked.
    else if (phase.name === 'new') this.refuse('MALFORMED', 'an input arrived before the hello. Send the hello first.')
  }

  private receiveControl(phase: Exclude<Phase, { name: 'proxied' }>, bytes: Uint8Array): void {
    if (phase.name !== 'playing' && !this.count(bytes)) return
    const decoded = decodeControl(bytes.subarray(1))
    if (!decoded.ok) return this.refuse(decoded.code, `malformed message: ${decoded.problem}. See PROTOCOL.md.`)
    if (phase.name === 'new' && isLobbyHello(decoded.value)) return this.receiveLobbyHello(decoded.value)
    const parsed = parseClientMessage(decoded.value)
    if (!parsed.ok) return this.malformed(parsed.problem)
    const { message } = parsed
    if (phase.name === 'new') this.receiveHello(message)
    else if (phase.name !== 'playing') this.receiveWhileWaiting(message, phase)
    else if (message.t === 'msg') this.receiveGameMessage(message, bytes, phase.participant)
    else if (this.count(bytes)) this.receiveFromPlayer(message, phase.participant)
  }

  private receiveHello(message: ClientMessage): void {
    if (message.t !== 'hello')
      return this.refuse('MALFORMED', `"${message.t}" arrived before the hello. Send the hello first.`)
    const mismatch = versionMismatch(this.host, message, message.prepare !== true)
    if (mismatch !== undefined) return this.refuse(mismatch.code, mismatch.message)
    const { games } = this.host
    const { game, room = DEFAULT_ROOM, ticket } = message
    this.hosted = games.named(game)
    // A ticket names its room exactly.
    this.orRefuse(() =>
      this.checkHello(ticket === undefined ? { ...message, room: games.roomFor(game, room) } : message),
    )
  }

  private checkHello(message: HelloMessage): void {
    if (this.info.isBot === true) return this.enter(message, BOT)
    if (this.sentAfterTravel(message)) return
    if (message.resume === undefined && this.refusedAsNew()) return
    if (message.prepare === true) return this.prepare(message)
    const { address = '', budget } = this.info
    this.checkThen(
      (signal) => this.host.admission.check(message, address, signal, budget),
      (grant) => this.enter(message, grant),
    )
  }

  /** Tells a returning player where it has travelled to, if it has. */
  private sentAfterTravel({ resume }: HelloMessage): boolean {
    const to = resume === undefined ? undefined : this.host.travels.destinationOf(resume)
    if (to === undefined) return false
    this.closing = true
    sendEnd(this.link, 'refused', travelReason(to))
    return true
  }

  /** Runs a check, then `enter` with its result, unless the client has disconnected meanwhile. */
  private checkThen(check: (signal: () => AbortSignal) => Grant | Promise<Grant>, enter: (grant: Grant) => void): void {
    const abort = new AbortController()
    this.phase = { name: 'checked', abort }
    this.orRefuse(() => {
      const checked = check(() => abort.signal)
      if (!(checked instanceof Promise)) return enter(checked)
      checked.then(
        (grant) => this.orRefuse(() => enter(grant)),
        (error: unknown) =>
          this.orRefuse(() => {
            throw error
          }),
      )
    })
  }

  /** The connection guard has logged and counted this refusal. */
  private refusedAsNew(): boolean {
    const refusal = this.info.refuseNew?.()
    if (refusal !== undefined) this.drop(refusal.code, refusal.message)
    return refusal !== undefined
  }

  /** Registers a player who connects before its room has moved to this shard. Its resume token proves who it is. */
  private prepare(hello: HelloMessage): void {
    const takeBack = this.host.admission.prepare(hello, this.info.address ?? '', {
      enter: () => this.enterEarly(hello, inputs),
      sendAway: ({ code, message }) => this.drop(code, message),
      hasInputs: () => inputs.messages.length > 0,
    })
    const inputs = new EarlyInputs(takeBack, this.lastReceivedMs)
    this.phase = { name: 'early', inputs }
    this.info.admitted?.()
    this.send({ t: 'ready' })
  }

  /** Ignores the game's own messages, because the client sends them again after it has got its welcome. */
  private receiveWhileWaiting(message: ClientMessage, { name }: Phase): void {
    if (message.t === 'leave') this.drop('LEFT', 'The player left.')
    else if (message.t === 'hello') this.refuse('MALFORMED', SECOND_HELLO)
    else if (message.t === 'ping' && name === 'early')
      this.send({ t: 'pong', id: message.id, serverMs: this.host.serverMs() })
  }

  /** Gives the player its seat, now that its room runs here, and applies the inputs that arrived early. */
  private enterEarly(hello: HelloMessage, { messages }: EarlyInputs): void {
    this.phase = { name: 'new' }
    this.orRefuse(() => {
      if (this.sentAfterTravel(hello)) return
      const participant = this.host.admission.admit(hello, this.link, {}, this.budget)
      participant.player.connection.client.address = this.info.address
      this.phase = { name: 'playing', participant }
      participant.player.input.receivedAtMs = this.host.clock.nowMs()
      for (const bytes of messages) if (!participant.receiveInput(bytes)) return this.refuse('MALFORMED', BAD_INPUT)
    })
  }

  /** Handles the hello of a client that opens the lobby. From then on the lobby gets all its messages. */
  private receiveLobbyHello(value: unknown): void {
    const parsed = parseLobbyHello(value)
    if (!parsed.ok) return this.malformed(parsed.problem)
    const hello = parsed.message
    const mismatch = versionMismatch(this.host, hello, true)
    if (mismatch !== undefined) return this.refuse(mismatch.code, mismatch.message)
    if (this.refusedAsNew()) return
    const { admission, lobby, clock } = this.host
    const { address = '', budget } = this.info
    const enter = (grant: Grant): void => {
      if (lobby === undefined) throw noLobby()
      this.identified(grant)
      const proxy = lobby.enter(hello, this.link, grant.identity, {
        address,
        refuse: (code, message) => this.refuse(code, message),
        left: () => this.drop('LEFT', 'The client left the lobby.'),
        opens: () => budget?.takeRoom(clock.nowMs()),
        opensNone: () => budget?.returnRoom(),
        replaced: () => this.drop('REPLACED', 'This client uses the lobby over a newer connection.'),
      })
      // The lobby drops a client at once if its first lists are more than it can read.
      if (this.closing) return proxy.close({ code: 'TOO_SLOW', message: '' })
      this.phase = { name: 'proxied', proxy }
      this.info.admitted?.()
    }
    this.checkThen((signal) => admission.checkVisitor(hello, address, signal), enter)
  }

  private enter(hello: HelloMessage, grant: Grant): void {
    if (this.sentAfterTravel(hello)) return
    if (grant.elsewhere !== undefined) return this.goElsewhere(hello, grant.elsewhere)
    const mismatch = versionMismatch(this.host, hello, false)
    if (mismatch !== undefined) return this.refuse(mismatch.code, mismatch.message)
    this.identified(grant)
    const participant = this.host.admission.admit(hello, this.link, grant, this.budget)
    participant.player.connection.client.address = this.info.address
    this.phase = { name: 'playing', participant }
    this.info.admitted?.()
  }

  private identified({ identity, guest }: Grant): void {
    // A ban may have come while the client waited for its room.
    this.host.admission.bans.refuse(identity)
    this.identity = identity
    if (guest !== undefined) this.send({ t: 'guest', secret: guest })
  }

  private goElsewhere(hello: HelloMessage, place: Elsewhere): void {
    const { address = '', carried = false } = this.info
    const proxy = this.host.directory?.carry(hello, this.link, place, { address, carried })
    this.info.admitted?.()
    if (proxy !== undefined) {
      this.phase = { name: 'proxied', proxy }
      return
    }
    this.closing = true
    const { room, url, epoch, shard } = place
    // Only another shard needs the id, to pass the client on to the right one.
    this.send({ t: 'moved', room, url, epoch, ...(carried && shard ? { shard } : {}) })
    this.link.close({ code: 'MOVED', message: `the room "${room}" now runs at ${url}. Connect there.` })
  }

  /** A NetError is sent to the client. Any other error is a bug of the server, and is logged. */
  private orRefuse(run: () => void): void {
    if (this.closing) return
    try {
      run()
    } catch (error) {
      // Bots try again and again, so a refused one is nothing to report.
      if (error instanceof NetError && this.info.isBot === true) this.drop(error.code, error.text)
      else if (error instanceof NetError) this.refuse(error.code, error.text)
      else this.failed(error, 'hello')
    }
  }

  private receiveGameMessage({ i, v }: GameMessage, bytes: Uint8Array, participant: Participant): void {
    // Spectators have no messages to send. What they send counts like any other message.
    if (participant.player.seat === 0 && !this.count(bytes)) return
    participant.welcomeReceived()
    const declared = this.hosted?.game.toServer[i]
    const values = declared === undefined ? undefined : decodeMessage(declared, v)
    if (values === undefined)
      return this.refuse(
        'MALFORMED',
        `game message ${i} does not fit the game's definition. Build client and server from the same game.`,
      )
    if (participant.receiveMessage(i, values, bytes.length, this.allowance)) return
    const { maxWaitingMessages, maxWaitingBytes } = this.host.limits
    this.refuse(
      'TOO_FAST',
      `more than ${maxWaitingMessages} of your messages, or ${maxWaitingBytes} bytes, wait for the game. Send less.`,
    )
  }

  private receiveFromPlayer(message: Exclude<ClientMessage, GameMessage>, participant: Participant): void {
    switch (message.t) {
      case 'hello':
        return this.refuse('MALFORMED', SECOND_HELLO)
      case 'leave':
        this.drop('LEFT', 'The player left.')
        // Leave the room now, not only when the connection has closed, so that another player can take the seat.
        return participant.leave({ code: 'LEFT', message: 'The player left.' })
      case 'ping':
        return participant.player.connection.sendNow(
          packToClient({ t: 'pong', id: message.id, serverMs: participant.serverMs() }),
        )
      case 'took':
        participant.welcomeReceived()
        return confirmPiece(participant.player.snapshots, participant.player.connection.link, this.host.clock.nowMs())
      case 'level':
        participant.welcomeReceived()
        return participant.player.connection.client.level?.acknowledge(message.have)
      case 'wake':
        return participant.wake?.()
      case 'stopped':
        participant.player.input.hasStopped = true
        return
      case 'full':
        // This proves that the client has its welcome. A ping may have been sent earlier.
        participant.welcomeReceived()
        return participant.requestFull(this.host.clock.nowMs())
    }
  }
}

/** How each of the game's messages begins, if the SDK has packed it: a map of 3 that starts with `t: 'msg'`. */
const GAME_MESSAGE = Uint8Array.of(CONTROL, 0x83, 0xa1, 0x74, 0xa3, 0x6d, 0x73, 0x67)

function isGameMessage(bytes: Uint8Array): boolean {
  for (let i = 0; i < GAME_MESSAGE.length; i++) if (bytes[i] !== GAME_MESSAGE[i]) return false
  return true
}
