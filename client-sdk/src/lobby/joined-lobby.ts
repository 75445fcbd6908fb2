/** The client's copy of a lobby. Clock, timers and dialling are passed in. */
import {
  type Board,
  type CloseReason,
  type LobbyFilter,
  type LobbyLine,
  type LobbyParty,
  type LobbyPerson,
  type LobbyPlace,
  type LobbyRoom,
  NetError,
  retryOf,
} from '@tickmesh/shared'
import {
  checkOptions,
  isErrorCode,
  isRoomId,
  type Link,
  type LobbyServerMessage,
  pastedName,
  pastedPartyCode,
  ROOM_CODE_LENGTH,
  roomOrder,
} from '@tickmesh/shared/internal'
import { Listeners, OneShotListeners } from '../api/listeners.ts'
import type { Unsubscribe } from '../api/room.ts'
import type { ClientHost } from '../platform/client-host.ts'
import { frozen } from '../platform/read-only.ts'
import { shareUnchanged } from '../platform/structural-sharing.ts'
import { backoffMs } from '../session/backoff.ts'
import { VISITORS, type Visitor } from '../session/join-reservation.ts'
import { ChatSendQueue } from './chat-send-queue.ts'
import type { CreateOptions, Lobby, MatchOptions, QueueOptions } from './lobby-api.ts'
import { LobbyConnection } from './lobby-connection.ts'
import type { QuickMatchResume } from './quick-match-resume.ts'
import { ReplicatedList } from './replicated-list.ts'

export interface JoinedLobbyOptions {
  readonly host: ClientHost
  readonly addresses: number
  /** Opens a link, each time at the next URL. */
  readonly dial: () => Promise<Link>
  /** The URL that was dialled last. */
  readonly url: () => string
  readonly hello: (filter: LobbyFilter, resume: string) => object | Promise<object>
  readonly visitor: Visitor
  readonly filter: LobbyFilter
  /** The token that the page had before it was reloaded, or empty. */
  readonly resume: string
  /** The newest ticket that the page had before it was reloaded, or empty. */
  readonly lastTicket: string
  /** Undefined outside of a page. */
  readonly lastMatch: QuickMatchResume | undefined
  readonly onRetry: ((error: NetError) => void) | undefined
}

interface Question {
  readonly ask: () => void
  /** Asks again after at least this time. Returns false if that is more than `ANSWER_MS` after the first attempt. */
  readonly askLater: (waitMs: number) => boolean
  /** Set for a place in a queue. Such a question has no time limit, and outlasts the connection. */
  readonly queued: QueueOptions | undefined
  readonly resolve: (message: Extract<LobbyServerMessage, { t: 'answer' }>) => void
  readonly reject: (error: NetError) => void
}

/** Long, because a cluster does not answer for some seconds while it changes its list of shards. */
const ANSWER_MS = 15_000
const PING_MS = 5_000
const MAX_LINES = 200
/** How long the server keeps a seat. */
const SEAT_MS = 30_000

export class JoinedLobby implements Lobby {
  you = ''
  connected = false
  outdated = false
  rooms: readonly LobbyRoom[] = frozen([])
  counts = frozen({ rooms: 0, players: 0 })
  present: readonly LobbyPerson[] = frozen([])
  party: LobbyParty | undefined
  readonly #options: JoinedLobbyOptions
  readonly #rooms = new ReplicatedList<LobbyRoom>()
  readonly #present = new ReplicatedList<LobbyPerson>()
  readonly #lines = new Map<string, readonly LobbyLine[]>()
  readonly #questions = new Map<number, Question>()
  readonly #onRooms = new Listeners<[readonly LobbyRoom[]]>()
  readonly #onChat = new Listeners<[string, readonly LobbyLine[]]>()
  readonly #onChatRefused = new Listeners<[string, string]>()
  readonly #onPresent = new Listeners<[readonly LobbyPerson[]]>()
  readonly #onParty = new Listeners<[LobbyParty | undefined]>()
  readonly #onCalled = new Listeners<[LobbyPlace]>()
  readonly #onConnection = new Listeners<[boolean]>()
  readonly #onOutdated = new Listeners<[boolean]>()
  readonly #onClose = new OneShotListeners<[CloseReason]>()
  readonly #chat: ChatSendQueue
  #connection: LobbyConnection | undefined
  #filter: LobbyFilter
  /** With this token, the client keeps its id and its party when it connects again. */
  #resume: string
  /** Set if the player has left the party while the lobby was not connected. */
  #leavesParty = false
  /** A match to which the party was called when the page had no listener. */
  #call: { readonly place: LobbyPlace; readonly untilMs: number } | undefined
  /** Servers call a page again if they do not know whether it has heard of the match. */
  #lastTicket: string
  /** Why the first connection has failed so far. */
  refusal: CloseReason | undefined
  #lastQuestion = 0
  #attempt = 0
  #hasAccount = false
  /** True if questions wait for the next connection, because the client's shard has stopped or has parked it. */
  #movesOn = false
  #isParked = false
  #ended = false
  #cancelWait: () => void = () => {}
  #cancelPing: () => void = () => {}
  #first: { resolve(): void; reject(error: NetError): void } | undefined

  constructor(options: JoinedLobbyOptions) {
    this.#options = options
    this.#filter = options.filter
    this.#resume = options.resume
    this.#lastTicket = options.lastTicket
    this.#chat = new ChatSendQueue(options.host, (message) => {
      if (this.connected) this.#connection?.send(message)
      return this.connected
    })
  }

  get resume(): string {
    return this.#resume
  }

  /** Empty while no listener has heard of the last call, so that a reloaded page does not ignore it. */
  get lastTicket(): string {
    return this.#call === undefined ? this.#lastTicket : ''
  }

  /** Resolves when the first list of rooms arrives. Rejects if the lobby ends before that. */
  start(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#first = { resolve, reject }
      void this.#connect()
    })
  }

  setFilter(filter: LobbyFilter): void {
    checkOptions('lobby.setFilter', filter)
    this.#filter = filter
    this.#unpark()
    this.#connection?.send({ t: 'filter', filter })
  }

  /** `hurries`, here and in `quickMatch`: the caller has other regions to ask, so the server soon gives up. */
  create(asked: CreateOptions = {}, hurries?: true): Promise<LobbyPlace> {
    checkOptions('lobby.create', asked)
    const { room, attributes, code, options } = asked
    return this.#askPlace({ t: 'create', code: code === true, ...given({ room, attributes, options, hurries }) })
  }

  find(text: string): Promise<LobbyPlace> {
    return this.#find(text, {})
  }

  lookUp(text: string): Promise<LobbyPlace> {
    return this.#find(text, { looks: true })
  }

  #find(text: string, how: { readonly looks?: true }): Promise<LobbyPlace> {
    if (typeof text !== 'string') return this.#askPlace({ t: 'find', room: text })
    const room = pastedName(text, ROOM_CODE_LENGTH).replace(/\./g, '')
    if (isRoomId(room)) return this.#askPlace({ t: 'find', room, ...how })
    const problem = `${JSON.stringify(text.slice(0, 80))} names no room.`
    return Promise.reject(new NetError('ROOM_NOT_FOUND', problem, 'Check the code or the link.'))
  }

  quickMatch(options: MatchOptions = {}, hurries?: true): Promise<LobbyPlace> {
    checkOptions('lobby.quickMatch', options)
    const { attributes, skill, skillRange } = options
    const search = () => this.#askPlace({ t: 'match', ...given({ attributes, skill, range: skillRange, hurries }) })
    return this.#options.lastMatch?.find(attributes, search) ?? search()
  }

  queue(name: string, options: QueueOptions = {}): Promise<LobbyPlace> {
    checkOptions('lobby.queue', options)
    return this.#askPlace({ t: 'queue', name }, options)
  }

  async board(name: string, options: { readonly limit?: number } = {}): Promise<Board> {
    checkOptions('lobby.board', options)
    const { limit } = options
    const { board } = await this.#ask({ t: 'board', name, ...given({ limit }) })
    if (board === undefined) throw new NetError('MALFORMED', "the lobby's answer has no board. Reload the page.", '')
    return board
  }

  createParty(): Promise<LobbyParty> {
    return this.#askParty({ t: 'party', act: 'create' })
  }

  joinParty(code: string): Promise<LobbyParty> {
    return this.#askParty({ t: 'party', act: 'join', code: typeof code === 'string' ? pastedPartyCode(code) : code })
  }

  leaveParty(): void {
    this.#leavesParty = !this.connected
    // Ignore the answer: the result arrives as a separate `party-is` message.
    if (this.connected) this.#ask({ t: 'party', act: 'leave' }).catch(() => {})
  }

  say(channel: string, text: string): void {
    this.#unpark()
    if (!this.#ended) this.#chat.say(channel, text)
  }

  lines(channel: string): readonly LobbyLine[] {
    const known = this.#lines.get(channel)
    if (known !== undefined) return known
    const none: readonly LobbyLine[] = frozen([])
    this.#lines.set(channel, none)
    this.#connection?.send({ t: 'listen', channel })
    return none
  }

  onRooms = (listener: (rooms: readonly LobbyRoom[]) => void): Unsubscribe => this.#onRooms.add(listener)
  onChat = (listener: (channel: string, lines: readonly LobbyLine[]) => void): Unsubscribe => this.#onChat.add(listener)
  onChatRefused = (listener: (channel: string, text: string) => void): Unsubscribe => this.#onChatRefused.add(listener)
  onPresent = (listener: (present: readonly LobbyPerson[]) => void): Unsubscribe => this.#onPresent.add(listener)
  onParty = (listener: (party: LobbyParty | undefined) => void): Unsubscribe => this.#onParty.add(listener)
  onCalled = (listener: (place: LobbyPlace) => void): Unsubscribe => {
    // The listener may use the function that this returns, so it is called later.
    queueMicrotask(() => this.#repeatCall())
    return this.#onCalled.add(listener)
  }
  onConnection = (listener: (connected: boolean) => void): Unsubscribe => this.#onConnection.add(listener)
  onOutdated = (listener: (outdated: boolean) => void): Unsubscribe => this.#onOutdated.add(listener)
  onClose = (listener: (reason: CloseReason) => void): Unsubscribe => this.#onClose.add(listener)

  close(reason: CloseReason = { code: 'LEFT', message: 'this client left the lobby.' }): void {
    if (this.#ended) return
    this.#ended = true
    this.#movesOn = false
    this.connected = false
    this.#cancelWait()
    this.#cancelPing()
    this.#chat.stop()
    const connection = this.#connection
    this.#connection = undefined
    connection?.send({ t: 'leave' })
    connection?.drop(reason)
    this.#failAll(reason)
    this.#first?.reject(new NetError(reason.code, reason.message, ''))
    this.#first = undefined
    this.#onClose.call(reason)
  }

  onMessage(message: LobbyServerMessage): void {
    switch (message.t) {
      case 'lobby-welcome':
        return this.#welcomed(message)
      case 'rooms':
        return this.#takeRooms(message)
      case 'answer':
        return this.#answered(message)
      case 'queued': {
        const { t: _t, q, ...progress } = message
        // An error in the page's function must not end the connection.
        return queueMicrotask(() => this.#questions.get(q)?.queued?.onProgress?.(progress))
      }
      case 'lines':
        return this.#takeLines(message.channel, message.lines)
      case 'said':
        return this.#chat.confirmed(message.n)
      case 'unsaid':
        this.#chat.confirmed(message.n)
        return this.#onChatRefused.call(message.channel, message.text)
      case 'guest':
        this.#options.visitor.keeper.secret = message.secret
        this.#hasAccount = true
        return
      case 'present': {
        const present = this.#present.after(message)
        if (present === this.present) return
        this.present = present
        return this.#onPresent.call(present)
      }
      case 'party-is': {
        const party = shareUnchanged(this.party, message.party ?? undefined)
        if (party === this.party) return
        this.party = frozen(party)
        return this.#onParty.call(party)
      }
      case 'version':
        return this.#takeVersion(message.outdated)
      case 'called': {
        const { ticket = '' } = message.place
        if (ticket !== '' && ticket === this.#lastTicket) return
        this.#lastTicket = ticket
        return this.#called(this.#reachable(message.place))
      }
    }
  }

  #takeVersion(outdated: boolean): void {
    if (outdated === this.outdated) return
    this.outdated = outdated
    this.#onOutdated.call(outdated)
  }

  #called(place: LobbyPlace): void {
    const isHeard = this.#onCalled.size > 0
    this.#call = isHeard ? undefined : { place, untilMs: this.#options.host.now() + SEAT_MS }
    if (isHeard) this.#onCalled.call(place)
  }

  #repeatCall(): void {
    const call = this.#call
    if (call === undefined || this.#onCalled.size === 0) return
    this.#call = undefined
    if (this.#options.host.now() < call.untilMs) this.#onCalled.call(call.place)
  }

  onEnd(connection: LobbyConnection, reason: CloseReason): void {
    if (this.#ended || connection !== this.#connection) return
    this.#connection = undefined
    this.#cancelPing()
    if (connection.isParked) return this.#park()
    if (this.connected) this.#movesOn = reason.code === 'SERVER_STOPPING'
    if (!this.#movesOn) this.#failAll(reason)
    this.#lost(reason)
  }

  #park(): void {
    this.connected = false
    this.#movesOn = true
    this.#isParked = true
    this.#cancelWait = this.#options.host.page?.onInput?.(() => this.#unpark()) ?? (() => {})
    this.#onConnection.call(false)
  }

  #unpark(): void {
    if (!this.#isParked || this.#ended) return
    this.#isParked = false
    this.#cancelWait()
    void this.#connect()
  }

  #takeRooms({ rooms, players, ...change }: Extract<LobbyServerMessage, { t: 'rooms' }>): void {
    const list = this.#rooms.after(change, roomOrder(this.#filter))
    this.#first?.resolve()
    this.#first = undefined
    const counts = shareUnchanged(this.counts, { rooms, players })
    if (list === this.rooms && counts === this.counts) return
    this.rooms = list
    this.counts = frozen(counts)
    this.#onRooms.call(list)
  }

  #takeLines(channel: string, lines: readonly LobbyLine[]): void {
    const known = this.#lines.get(channel) ?? []
    const seen = new Set(known.flatMap(({ id, key = id }) => [id, key]))
    const news = lines.filter(({ id, key = id }) => !seen.has(id) && !seen.has(key))
    if (news.length === 0) return
    // Lines may arrive late, so sort all of them by the time at which they were written.
    const all = [...known, ...news].sort((a, b) => a.atMs - b.atMs).slice(-MAX_LINES)
    this.#lines.set(channel, frozen(all))
    this.#onChat.call(channel, all)
  }

  #answered({ q, code, message = '', retryAfterMs, ...answer }: Extract<LobbyServerMessage, { t: 'answer' }>): void {
    const question = this.#questions.get(q)
    if (question === undefined) return
    if (code === undefined) return question.resolve({ q, ...answer })
    if (code === 'NOT_READY' && retryAfterMs && question.askLater(retryAfterMs)) return
    const error = new NetError(isErrorCode(code) ? code : 'INTERNAL', message, '')
    question.reject(Object.assign(error, retryAfterMs && { retryAfterMs }))
  }

  #welcomed({ you, resume = '' }: Extract<LobbyServerMessage, { t: 'lobby-welcome' }>): void {
    const isSame = you === this.you
    this.you = you
    this.#resume = resume
    this.connected = true
    this.#movesOn = false
    this.#attempt = 0
    for (const channel of this.#lines.keys()) this.#connection?.send({ t: 'listen', channel })
    this.#ping()
    this.#chat.connected()
    for (const { ask } of [...this.#questions.values()]) ask()
    if (this.#leavesParty) this.leaveParty()
    this.#onConnection.call(true)
    // A client with a new id is in no party: the server was restarted.
    if (this.party === undefined || isSame) return
    this.party = undefined
    this.#onParty.call(undefined)
  }

  /** Notices a dead connection by pings. A page that was hidden or asleep gives the server time to answer first. */
  #ping(): void {
    const { host } = this.#options
    const connection = this.#connection
    if (connection === undefined) return
    connection.heard = false
    connection.send({ t: 'ping', id: 0 })
    const dueMs = host.now() + PING_MS
    this.#cancelPing()
    this.#cancelPing = host.at(dueMs, () => {
      if (connection.heard || host.now() > dueMs + PING_MS / 2) this.#ping()
      else connection.drop({ code: 'TIMED_OUT', message: `the lobby sent nothing for ${PING_MS} ms.` })
    })
  }

  async #connect(): Promise<void> {
    const { dial, hello } = this.#options
    try {
      const words = await hello(this.#filter, this.#resume)
      const link = await dial()
      if (this.#ended) return link.close({ code: 'LEFT', message: 'this client left the lobby.' })
      this.#connection = new LobbyConnection(link, this, words)
    } catch (error) {
      this.#lost(error instanceof NetError ? error.reason : { code: 'CONNECT_FAILED', message: String(error) })
    }
  }

  #lost(reason: CloseReason): void {
    if (this.#ended) return
    const wasConnected = this.connected
    this.connected = false
    const { addresses } = this.#options
    const isVain = this.#first !== undefined && reason.code === 'CONNECT_FAILED' && this.#attempt + 1 >= addresses
    if (isVain || retryOf(reason.code) === 'never') return this.close(reason)
    if (this.#first !== undefined) {
      this.refusal = reason
      this.#options.onRetry?.(new NetError(reason.code, reason.message, ''))
    }
    // This shard may be stopping or full, so the next attempts also try the others.
    const { host } = this.#options
    this.#attempt++
    this.#cancelWait = host.at(host.now() + backoffMs(this.#attempt, host.random()), () => void this.#connect())
    if (wasConnected) this.#onConnection.call(false)
  }

  async #askPlace(message: object, queued?: QueueOptions): Promise<LobbyPlace> {
    const { place } = await this.#ask(message, queued)
    if (place === undefined) throw new NetError('MALFORMED', "the lobby's answer names no room. Reload the page.", '')
    this.#lastTicket = place.ticket ?? ''
    return this.#reachable(place)
  }

  /** A server that runs alone gives no URL: the room is where the lobby is. */
  #reachable({ room, url, ticket, others }: LobbyPlace): LobbyPlace {
    const lobby = this.#options.url()
    // The other fields decide which guest secret the client shows, so a server must not set them.
    const place = { room, url, ...(ticket !== undefined && { ticket }) }
    const whole = place.url === '' ? { ...place, url: lobby } : { ...place, lobby, ...(others && { others }) }
    if (this.#hasAccount || this.#options.visitor.auth) VISITORS.set(whole, this.#options.visitor)
    return whole
  }

  async #askParty(message: object): Promise<LobbyParty> {
    const { party } = await this.#ask(message)
    if (party === undefined)
      throw new NetError('MALFORMED', "the lobby's answer contains no party. Reload the page.", '')
    return party
  }

  #ask(message: object, queued?: QueueOptions): Promise<Extract<LobbyServerMessage, { t: 'answer' }>> {
    const { host } = this.#options
    this.#unpark()
    if (!this.connected && !this.#movesOn && (queued === undefined || this.#ended))
      return Promise.reject(new NetError('CONNECTION_LOST', 'the lobby is not connected.', 'Try again in a moment.'))
    const q = ++this.#lastQuestion
    return new Promise((resolve, reject) => {
      const lastMs = host.now() + ANSWER_MS
      const limit = () =>
        host.at(host.now() + ANSWER_MS, () =>
          fail(new NetError('TIMED_OUT', `the lobby did not answer within ${ANSWER_MS} ms.`, 'Try again.')),
        )
      let cancel = queued ? undefined : limit()
      let isWaiting = false
      const askLater = (waitMs: number): boolean => {
        // The jitter keeps a refused crowd from coming back in a wave.
        const atMs = host.now() + waitMs * (1 + host.random() / 2)
        if (queued || atMs > lastMs) return false
        cancel?.()
        isWaiting = true
        cancel = host.at(atMs, () => {
          isWaiting = false
          cancel = limit()
          if (this.connected) ask()
        })
        return true
      }
      const done = (): void => {
        cancel?.()
        queued?.signal?.removeEventListener('abort', leave)
        this.#questions.delete(q)
      }
      const fail = (error: NetError): void => {
        done()
        reject(error)
      }
      const succeed: Question['resolve'] = (answer) => {
        done()
        resolve(answer)
      }
      const ask = (): void => {
        try {
          if (!isWaiting) this.#connection?.send({ ...message, q })
        } catch (error) {
          fail(error instanceof NetError ? error : new NetError('INTERNAL', String(error), ''))
        }
      }
      const leave = (): void => {
        if (this.connected) this.#connection?.send({ t: 'unqueue', q })
        fail(new NetError('LEFT', 'queue() was cancelled by `signal`.', ''))
      }
      if (queued?.signal?.aborted === true) return leave()
      queued?.signal?.addEventListener('abort', leave)
      this.#questions.set(q, { ask, askLater, queued, resolve: succeed, reject: fail })
      if (this.connected) ask()
    })
  }

  #failAll({ code, message }: CloseReason): void {
    for (const { reject, queued } of [...this.#questions.values()])
      if (queued === undefined || this.#ended) reject(new NetError(code, message, ''))
  }
}

function given(properties: object): object {
  return Object.fromEntries(Object.entries(properties).filter(([, value]) => value !== undefined))
}
