/** A joined room: passes messages between the link, the simulation and the page, and runs ticks and display frames. */

import { type CloseReason, type Game, NetError, type RequestOptions, type Seat } from '@tickmesh/shared'
import {
  BEAT,
  type CompiledGame,
  FRAME_PIECE,
  FULL_TEXTS,
  LEVEL_PIECE,
  type LevelDownload,
  packControl,
  requestOf,
  type ServerMessage,
  USES_LEVEL,
  USES_MESSAGES,
  USES_PHYSICS,
  USES_REQUESTS,
  USES_TEAMS,
  USES_TRAVEL,
  useLevel,
  World,
} from '@tickmesh/shared/internal'
import { readServerMessage } from './connection/read-control.ts'
import { EndListeners, Listeners, listenersOf } from './listeners.ts'
import type { ClientHost } from './play/client-host.ts'
import type { ClockSync } from './play/clock-sync.ts'
import type { EventInfo } from './play/event-tracker.ts'
import type { PlayChoices } from './play/play-options.ts'
import { RoomClient } from './play/room-client.ts'
import type { Stall } from './play/stall.ts'
import type { FrameInfo, Notice, RoomFrame, RoomPlayer, Unsubscribe } from './room.ts'
import { sampled } from './sampled.ts'
import { ClockExchange } from './session/clock-exchange.ts'
import { checkDeclared, GameMessages, undeclared } from './session/game-messages.ts'
import { type Handshake, isSnapshot, type Welcome } from './session/handshake.ts'
import type { JoinAgainOptions } from './session/join-again.ts'
import { MessagesToServer } from './session/messages-to-server.ts'
import { Notices } from './session/notices.ts'
import type { OwnerChange } from './session/reconnects.ts'
import { RoomAttributes } from './session/room-attributes.ts'
import { CONNECTED, type ConnectionState, Session, type SessionOptions, type SessionRoom } from './session/session.ts'
import { type RoomStats, statsOf } from './stats.ts'

type Values = Readonly<Record<string, unknown>>

/** While the client sends no inputs, it sends a ping this often, to keep measuring the server's clock. */
const LOST_PING_MS = 500
/** A sleeping client reads its clock at least once a second. Hidden pages may do so a second late. */
const SLEEPING_GAP_MS = 2_500
const NOTHING: Values = {}
/** How long a client that left tries to send its last messages. */
const FAREWELL_MS = 5_000
const LAST_MESSAGES_MS = 20
const LEFT: CloseReason = { code: 'LEFT', message: 'the player left' }
/** How far the server rewinds to judge shots, if it does not say so itself. */
const DEFAULT_MAX_REWIND_MS = 500

export interface LiveRoomOptions extends Omit<PlayChoices, 'sample'> {
  readonly sample: PlayChoices['sample'] | undefined
  readonly session: SessionOptions
  readonly again: (options: JoinAgainOptions) => Promise<object>
  readonly joinDestination?: (game: Game, options?: object) => Promise<object>
}

export class LiveRoom implements SessionRoom {
  readonly id: string
  readonly seat: Seat
  readonly resumed: boolean
  readonly created: Welcome['created']
  declare readonly joinDestination?: LiveRoomOptions['joinDestination']
  readonly client: RoomClient
  readonly session: Session
  readonly debug: { readonly server: Readonly<Record<string, unknown>>; readonly serverNowMs: number }
  level: object | undefined
  /** Undefined if the game has no level. */
  readonly download: LevelDownload | undefined
  /** How many pieces of large frames have arrived. */
  pieces = 0
  open = true
  outdated = false
  /** As `onConnection` reported it last. The session's own state also changes in planned moves, which no page notices. */
  connection: ConnectionState = CONNECTED
  /** Keeps Vue from wrapping the room in a proxy, for which private fields do not work. */
  readonly [Symbol.toStringTag] = 'Room'
  readonly #game: CompiledGame
  readonly #host: ClientHost
  readonly #clock: ClockSync
  readonly #exchange: ClockExchange
  readonly #known: RoomAttributes
  readonly #messages: GameMessages
  /** Undefined in a page that was built without messages. */
  readonly #toServer: MessagesToServer | undefined
  readonly #notices: Notices
  readonly #worldSeed: number
  readonly #serverWorld: World
  #loadedTick = -1
  readonly #frameListeners = new Listeners<[view: object, frame: RoomFrame]>()
  readonly #stallListeners = new Listeners<[stall: Stall]>()
  readonly #connectionListeners = new Listeners<[state: ConnectionState]>()
  readonly #closeListeners = new EndListeners<[reason: CloseReason]>()
  readonly #eventListeners = new Map<string, Listeners<[values: Values, info: EventInfo]>>()
  readonly #withdrawnListeners = new Map<string, Listeners<[values: Values]>>()
  readonly #view: object
  readonly #hasSample: boolean
  /** True while the client rests and runs no ticks, because it has no input to read and nothing to draw. */
  #sleeps = false
  #cancelTick: () => void = () => {}
  #cancelFrame: () => void = () => {}
  #readyWaiters: (() => void)[] = []
  readonly #again: LiveRoomOptions['again']
  /** The room that `joinAgain` leads to. */
  #next: Promise<object> | undefined
  /** True once the server has said why it ends the connection. */
  #saidBye = false
  /** Why the room has ended, while the screen still shows its last moment. */
  #over: CloseReason | undefined
  #left: Promise<void> = Promise.resolve()
  #resolveLeft = () => {}

  constructor(
    game: CompiledGame,
    handshake: Handshake,
    host: ClientHost,
    clock: ClockSync,
    welcome: Welcome,
    options: LiveRoomOptions,
  ) {
    const { sample } = options
    this.#hasSample = sample !== undefined
    this.#game = game
    this.#host = host
    this.#clock = clock
    this.id = welcome.roomId
    this.seat = welcome.seat
    this.resumed = welcome.resumed === true
    this.created = welcome.created
    this.#again = options.again
    if (USES_TRAVEL) this.joinDestination = options.joinDestination
    this.#worldSeed = welcome.seed
    this.#known = new RoomAttributes(welcome)
    const warn = (problem: string) => host.warn?.(problem)
    this.#notices = new Notices(warn)
    this.#messages = new GameMessages(game, welcome.said ?? 0, warn)
    if (USES_MESSAGES) this.#toServer = new MessagesToServer(game.tickRate, welcome.heard ?? 0, welcome.ahead)
    this.#exchange = new ClockExchange(host, clock, (message) => this.#sendControl(message))
    this.session = new Session(this, host, handshake, welcome, options.session)
    this.client = new RoomClient(game, this.session.link, host, clock, {
      ...options,
      seat: welcome.seat,
      epochMs: welcome.epochMs,
      maxRewindMs: welcome.maxRewindMs ?? DEFAULT_MAX_REWIND_MS,
      onStall: (stall) => this.#stallListeners.call(stall),
      sample: () => (sample ? sampled(sample) : NOTHING),
      events: {
        onEvent: (name, values, info) => this.#eventListeners.get(name)?.call(values, info),
        onWithdrawn: (name, values) => this.#withdrawnListeners.get(name)?.call(values),
      },
    })
    this.#adaptTo(welcome)
    this.#serverWorld = new World(game, { hidesServerFields: true, blocks: this.client.snapshots.blocks })
    if (USES_LEVEL)
      this.download = game.level?.download({
        send: (message) => this.#sendControl(message),
        end: (reason) => this.end(reason),
        use: (level) => {
          useLevel(this.#serverWorld, level)
          this.client.useLevel(level)
          this.level = level
        },
      })
    const newest = () => this.#newestWorld()
    this.debug = {
      get server() {
        return newest()
      },
      get serverNowMs() {
        return clock.serverNow(host.now())
      },
    }
    const { world } = this.client.display.screen
    this.#view = { ...world.byName, find: (id: number) => world.find(id) }
  }

  get attributes(): Readonly<Record<string, unknown>> {
    return this.#known.ofRoom
  }
  get players(): ReadonlyMap<Seat, RoomPlayer> {
    return this.#known.players
  }
  get tick(): number {
    if (this.#sleeps) this.client.runTicks(this.#host.now())
    return this.client.prediction.tick
  }
  get team(): number {
    return (USES_TEAMS && this.#game.teams?.ofPage(this.client, this.seat)) || 0
  }
  get url(): string {
    return this.session.where.url
  }
  get destination(): object | undefined {
    return USES_TRAVEL ? this.session.where.travel : undefined
  }
  get heard(): number {
    return this.#messages.heard
  }
  get stats(): RoomStats {
    if (this.#sleeps) this.client.runTicks(this.#host.now())
    return statsOf(this.client, this.#clock, this.session)
  }

  start(): void {
    this.#exchange.burst()
    this.#tickSoon()
    this.#frameSoon()
  }

  /** Resolves once there is something to draw, or when the room has ended. */
  whenReady(): Promise<void> {
    return this.client.ready ? Promise.resolve() : new Promise((resolve) => this.#readyWaiters.push(resolve))
  }

  ping(): void {
    this.#exchange.ping()
  }

  #tickSoon(): void {
    if (!this.open) return
    const now = this.#host.now()
    // If the game's code throws, the error reaches the page, and the next tick is scheduled all the same.
    let next = now + LOST_PING_MS
    try {
      const { rest, display, latch, prediction } = this.client
      this.#clock.observe(now)
      if (!this.session.isLinked) rest.end(prediction.inputTick)
      const isUsed = this.#hasSample || this.#frameListeners.size > 0 || latch.pressStamp() !== undefined
      // Events wait until the screen has reached their tick.
      this.#sleeps = rest.isOn && !isUsed && display.playback.viewTick >= rest.tick
      this.#clock.gapMs = this.#sleeps ? SLEEPING_GAP_MS : undefined
      if (!this.#sleeps) {
        next = this.client.runTicks(now)
        if (!this.client.inStep(now) && now - this.#exchange.lastMs > LOST_PING_MS) this.ping()
      }
      const watchMs = this.session.watch(now, rest.isOn)
      if (this.#sleeps && this.session.isLinked) next = watchMs
      this.#flush()
    } finally {
      if (this.open) this.#cancelTick = this.#host.at(next, () => this.#onTickTimer())
    }
  }

  /** Call this before anything that needs ticks. A sleeping client catches up with the clock, and runs ticks again. */
  #endSleep(): void {
    if (!this.#sleeps || !this.open) return
    this.#sleeps = false
    const now = this.#host.now()
    this.#cancelTick()
    this.#cancelTick = this.#host.at(now, () => this.#onTickTimer())
    this.client.look(now)
  }

  #onTickTimer(): void {
    this.#tickSoon()
    if (this.#host.requestFrame === undefined) this.#drawFrame()
  }

  #frameSoon(): void {
    if (!this.open || this.#host.requestFrame === undefined) return
    this.#cancelFrame = this.#host.requestFrame(() => {
      this.#frameSoon()
      this.#drawFrame()
    })
  }

  /** Draws a display frame for the listeners. Without any, it only moves playback forward, which is cheaper. */
  #drawFrame(): void {
    if (!this.open || this.#sleeps) return
    const nowMs = this.#host.now()
    const { client } = this
    if (this.#frameListeners.size === 0) {
      client.look(nowMs)
      return
    }
    if (!client.draw(nowMs)) return
    this.#frameListeners.call(this.#view, {
      // Drawing has reported events, and may take long. Pages compute how old these are.
      nowMs: this.#host.now(),
      tick: client.display.drawnTick,
      viewTick: client.display.playback.viewTick,
      own: this.seat,
      seed: this.#worldSeed,
    })
  }

  #newestWorld(): World['byName'] {
    const { snapshots } = this.client
    const newest = snapshots.find(snapshots.newestTick)
    if (newest !== undefined && this.#loadedTick !== snapshots.newestTick) this.#serverWorld.load(newest)
    this.#loadedTick = snapshots.newestTick
    return this.#serverWorld.byName
  }

  receive(bytes: Uint8Array): void {
    if (!this.open) return this.#receiveLast(bytes)
    const nowMs = this.#host.now()
    if (bytes[0] === BEAT) {
      // A second byte asks for an answer.
      if (bytes[1]) this.ping()
      return
    }
    if (isSnapshot(bytes[0])) {
      this.#endSleep()
      if (USES_LEVEL && this.download && !this.level) return this.#endMalformed('the server sent no level')
      // If a step throws, the error reaches the page, which still gets the room.
      try {
        if (!this.client.onFrame(bytes, nowMs)) this.#endMalformed('the server sent a snapshot that cannot be decoded')
      } finally {
        this.#reportReady()
        if (USES_REQUESTS) this.#messages.requests?.settleShown()
      }
      return
    }
    if (bytes[0] === FRAME_PIECE) return void this.pieces++
    this.client.counts.controlIn += bytes.length
    if (USES_LEVEL && this.download && bytes[0] === LEVEL_PIECE) return this.download.receive(bytes)
    const message = readServerMessage(bytes)
    if (message === undefined) return this.#endMalformed('the server sent a message that cannot be decoded')
    this.#onControl(message, nowMs, bytes.length)
  }

  #endMalformed(problem: string): void {
    this.end({ code: 'MALFORMED', message: `${problem}. Reload the page.` })
  }

  /** After `leave`, only confirmations matter: they show that the server is ready for more messages. */
  #receiveLast(bytes: Uint8Array): void {
    const message = isSnapshot(bytes[0]) ? undefined : readServerMessage(bytes)
    if (message?.t === 'got') this.#toServer?.got(message.heard)
  }

  #reportReady(): void {
    if (!this.client.ready || this.#readyWaiters.length === 0) return
    for (const resolve of this.#readyWaiters) resolve()
    this.#readyWaiters = []
  }

  #onControl(message: ServerMessage, nowMs: number, byteLength: number): void {
    if (message.t !== 'attr') this.#known.listed()
    switch (message.t) {
      case 'attr':
        return this.#known.patch(message)
      case 'msg':
        if (!this.#messages.receive(message.i, message.v, byteLength))
          this.#endMalformed(`message ${message.i} from the server does not match this game's definition`)
        return
      case 'pong':
        return this.session.answered(this.#exchange.onPong(message.id, message.serverMs, nowMs))
      case 'notice':
        return this.#onNotice(message, nowMs)
      case 'rest':
        return this.#onRest(message.tick, nowMs)
      case 'group':
        this.client.sender.groupTicks = message.ticks
        return
      case 'prior':
        return this.client.snapshots.addPrior(message.entries)
      case 'got':
        this.#toServer?.got(message.heard)
        return this.#flush()
      default:
        if (message.t === 'bye') this.#saidBye = true
        this.session.onMessage(message)
        return this.#protect()
    }
  }

  #onNotice(notice: Extract<ServerMessage, { t: 'notice' }>, nowMs: number): void {
    const { kind, epochMs: tickZeroMs } = notice
    const { timeline } = this.client
    this.#endSleep()
    if (notice.newVersion) this.outdated = true
    if (kind === 'paused') this.client.pause(nowMs)
    if (notice.confirm) this.#sendControl({ t: 'stopped' })
    // A page that has shown nothing yet need not stand still until the server reaches the tick that it expected.
    if (!this.client.ready) timeline.tickZeroMs = tickZeroMs ?? timeline.tickZeroMs
    if (tickZeroMs !== undefined) timeline.shift(tickZeroMs, nowMs)
    if (kind === 'resumed') timeline.goOn()
    if (notice.counted !== true || this.#messages.count()) this.#notices.receive(notice)
  }

  /** The server sends no snapshot after that of `tick`, because the world is still. */
  #onRest(tick: number, nowMs: number): void {
    const { rest, sender, events } = this.client
    if (!rest.begin(tick, nowMs) || sender.needsFull) rest.end(tick)
    events?.committed(tick)
  }

  /** Takes the settings of the server that has sent `welcome`. They can change when another server takes the room over. */
  #adaptTo({ holdsInputs, physicsRevision = 1 }: Welcome): void {
    this.#protect()
    this.client.sender.changes.isAllowed = holdsInputs === true
    if (USES_PHYSICS) for (const world of this.client.prediction.worlds) world.physicsRevision = physicsRevision
  }

  #protect(): void {
    this.client.timeline.isProtected = this.session.where.isProtected
  }

  /** Continues over a new link. Returns false if it leads to another room or seat. */
  continueWith(welcome: Welcome, sentMs: number, owner: OwnerChange): boolean {
    const { client } = this
    this.#endSleep()
    // Spectators have no seat to resume: they join again. If the seed has changed, this is a new room with the same id.
    const isSame = welcome.seed === this.#worldSeed && welcome.tick > client.snapshots.newestTick - this.#game.tickRate
    if (welcome.seat !== this.seat || (welcome.resumed !== true && (this.seat > 0 || !isSame))) return false
    // What an earlier server said at its end does not count for this link.
    this.#saidBye = false
    const nowMs = this.#host.now()
    // Another server answers only when it runs the room. That may take a while, so the answer cannot be used to measure
    // the clock.
    if (owner === 'same') this.#clock.onSample(sentMs, welcome.serverNowMs, welcome.serverNowMs, nowMs)
    client.continueWith(welcome.tick, welcome.epochMs, owner, nowMs)
    this.#adaptTo(welcome)
    this.#exchange.burst()
    this.#messages.resume(welcome.said)
    this.#toServer?.resume(welcome.heard ?? 0, welcome.ahead)
    this.#flush()
    if (this.open) this.#known.replace(welcome)
    return true
  }

  connectionChanged(state: ConnectionState): void {
    if (!this.open) return
    this.#endSleep()
    this.connection = state
    this.#connectionListeners.call(state)
  }

  /** Sends the game's messages that the server has not received yet. */
  #flush(): void {
    if (this.session.isLinked) for (const bytes of this.#toServer?.take() ?? []) this.#sendPacked(bytes)
  }

  #mustPlay(): void {
    if (this.seat !== 0) return
    throw new NetError('BAD_STATE', 'a spectator cannot press or send.', 'Use `join` to play.')
  }

  // What pages call are functions, not methods, so that they can take them out of the room: `const { press } = room`.

  isTeammate = (seat: Seat): boolean => USES_TEAMS && this.#game.teams?.showsMate(this.client, this.seat, seat) === true

  press = (name: string, given: unknown = 1): void => {
    this.#mustPlay()
    this.#endSleep()
    if (this.open) this.client.latch.press(name, given, this.client.display.playback.stamp, this.#host.now())
  }

  send = (name: string, values: Values = NOTHING): void => {
    this.#mustPlay()
    const bytes = this.#messages.pack(name, values)
    if (!this.open) return
    this.#toServer?.keep(bytes)
    this.#flush()
  }

  /** A page that was built without requests never names this. */
  request =
    USES_REQUESTS &&
    (async (name: string, values?: Values, options?: RequestOptions): Promise<unknown> => {
      const { toServer } = this.#game
      const request = requestOf(toServer.find((message) => message.name === name))
      if (request === undefined) throw undeclared('request', name, FULL_TEXTS ? toServer.filter(requestOf) : toServer)
      return request.ask(this, this.#host, this.#messages, name, values, options)
    })

  #sendControl(message: object): void {
    if (this.open) this.#sendPacked(packControl(message))
  }

  #sendPacked(bytes: Uint8Array): void {
    this.client.counts.controlOut += bytes.length
    this.session.link.send('reliable', bytes)
  }

  onFrame = (listener: (view: never, frame: FrameInfo) => void): Unsubscribe => {
    this.#endSleep()
    return this.#frameListeners.add(listener as (view: object, frame: FrameInfo) => void)
  }
  onAttributes = (listener: () => void): Unsubscribe => this.#known.listeners.add(listener)
  onPlayers = (listener: () => void): Unsubscribe => this.#known.playerListeners.add(listener)
  onNotice = (listener: (notice: Notice) => void): Unsubscribe => this.#notices.on(listener)
  onStall = (listener: (stall: Stall) => void): Unsubscribe => this.#stallListeners.add(listener)
  onConnection = (listener: (state: ConnectionState) => void): Unsubscribe => this.#connectionListeners.add(listener)
  onClose = (listener: (reason: CloseReason) => void): Unsubscribe => this.#closeListeners.add(listener)
  onEvent = (name: string, listener: (values: never, info: EventInfo) => void): Unsubscribe => {
    checkDeclared('event', name, this.#game.events)
    return listenersOf(this.#eventListeners, name).add(listener as (values: Values, info: EventInfo) => void)
  }
  onEventWithdrawn = (name: string, listener: (values: never) => void): Unsubscribe => {
    checkDeclared('event', name, this.#game.events)
    return listenersOf(this.#withdrawnListeners, name).add(listener as (values: Values) => void)
  }
  onMessage = (name: string, listener: (values: never) => void): Unsubscribe =>
    this.#messages.on(name, listener as (values: Values) => void)

  leave = (): Promise<void> => {
    if (this.#over !== undefined) this.end(LEFT)
    if (!this.open) return this.#left
    this.#left = new Promise((resolve) => {
      this.#resolveLeft = resolve
    })
    this.#stop()
    this.client.sender.flush(this.#host.now())
    this.#sayLast(this.#host.now() + FAREWELL_MS)
    this.#closeListeners.call(LEFT)
    return this.#left
  }

  /** For the page, the room has ended. But the server should get what the player sent before it left. */
  #sayLast(untilMs: number): void {
    const nowMs = this.#host.now()
    this.#flush()
    const isOwing = this.#toServer?.isOwing(this.session.isLinked)
    if (isOwing && nowMs < untilMs) {
      this.#cancelTick = this.#host.at(nowMs + LAST_MESSAGES_MS, () => this.#sayLast(untilMs))
      return void this.session.watch(nowMs)
    }
    this.sendRest()
    this.#sendPacked(packControl({ t: 'leave' }))
    this.#disconnect(LEFT)
  }

  /** Sends all messages that wait, because the page may end now. */
  sendRest(): void {
    if (this.session.isLinked) for (const bytes of this.#toServer?.takeAll() ?? []) this.#sendPacked(bytes)
  }

  joinAgain = (options: JoinAgainOptions = {}): Promise<object> => {
    this.#next ??= this.leave()
      .then(() => this.#again(options))
      .finally(() => {
        this.#next = undefined
      })
    return this.#next
  }

  end(cause: CloseReason): void {
    this.#endSleep()
    if (this.open && this.#saidBye && this.#over === undefined) {
      this.#over = cause
      this.session.close(cause)
      const nowMs = this.#host.now()
      const restMs = this.client.finish(nowMs)
      if (restMs === 0) return this.#showEnd()
      this.#host.at(nowMs + restMs, () => this.#showEnd())
      return
    }
    const reason = this.#over ?? cause
    const wasOpen = this.open
    if (wasOpen) this.#stop()
    this.#disconnect(reason)
    if (wasOpen) this.#closeListeners.call(reason)
  }

  /** Draws the last moment of the match, and plays its last events, also in a hidden page. Then the room ends. */
  #showEnd(): void {
    this.client.display.playback.skipToEnd()
    try {
      this.#drawFrame()
    } finally {
      // If the game's code throws, the error reaches the page, and the room ends all the same.
      this.end(LEFT)
    }
  }

  #stop(): void {
    this.#sleeps = false
    this.open = false
    this.#cancelTick()
    this.#cancelFrame()
    this.client.display.screen.world.end()
    for (const resolve of this.#readyWaiters) resolve()
    this.#readyWaiters = []
  }

  #disconnect(reason: CloseReason): void {
    this.#cancelTick()
    this.session.close(reason)
    this.#resolveLeft()
  }
}
