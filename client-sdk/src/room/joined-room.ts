/** A joined room as the client uses it: checks the client's calls, and passes them to the parts that do the work. */

import type { CloseReason, Game, RequestOptions, Seat } from '@tickmesh/shared'
import {
  type CompiledGame,
  checkOptions,
  FULL_TEXTS,
  nameHabits,
  requestOf,
  usageError,
  useLevel,
  World,
} from '@tickmesh/shared/internal'
import type { JoinAgainOptions } from '../api/join-options.ts'
import { Listeners, listenersOf } from '../api/listeners.ts'
import type { ConnectionState, FrameInfo, Notice, RoomPlayer, Unsubscribe } from '../api/room.ts'
import type { RoomStats } from '../api/stats.ts'
import { ClockSync } from '../clock-sync/clock-sync.ts'
import { checkClockDrift } from '../diagnostics/check-clock-drift.ts'
import { checkedSample } from '../diagnostics/check-input-sample.ts'
import type { Report } from '../diagnostics/dev-warning.ts'
import type { EventInfo } from '../events/event-tracker.ts'
import type { ClientHost } from '../platform/client-host.ts'
import type { Stall } from '../play/connection-stall-notifier.ts'
import type { RoomClient } from '../play/room-client.ts'
import type { PlayChoices } from '../play/room-client-options.ts'
import { checkDeclared, checkKind, undeclared } from '../session/game-message-encoder.ts'
import type { Handshake, Welcome } from '../session/handshake.ts'
import { RoomProtocol } from '../session/room-protocol.ts'
import { withoutPass } from '../session/room-travel.ts'
import type { SessionOptions } from '../session/session.ts'
import { statsOf } from './collect-stats.ts'
import { sampleInput } from './sample-input.ts'

type Values = Readonly<Record<string, unknown>>

const NOTHING: Values = {}
/** How far the server rewinds to judge shots, if it does not say so itself. */
const DEFAULT_MAX_REWIND_MS = 500

export interface JoinedRoomOptions extends Omit<PlayChoices, 'sample'>, SessionOptions, RoomJoins {
  readonly sample: PlayChoices['sample'] | undefined
  readonly report?: Report | undefined
  readonly inRegion?: string | undefined
}

/** The functions by which a room leads to the next one. */
export interface RoomJoins {
  readonly joinAgain: (options?: JoinAgainOptions) => Promise<object>
  readonly joinDestination: (game: Game, options?: object) => Promise<object>
}

/** Lets the checks of development see how the game's code uses a room. */
export interface RoomObserver {
  onCall?(call: 'press' | 'send', name: string): void
  onPlayersRead?(players: ReadonlyMap<Seat, RoomPlayer>): void
  /** `joinAgain` or `joinDestination` has succeeded. */
  onNextRoom?(): void
}

export class JoinedRoom {
  readonly id: string
  readonly region: string | undefined
  readonly seat: Seat
  readonly resumed: boolean
  readonly created: Welcome['created']
  readonly observers: RoomObserver[] = []
  readonly protocol: RoomProtocol
  readonly client: RoomClient
  readonly debug: { readonly server: Readonly<Record<string, unknown>>; readonly serverNowMs: number }
  readonly joinAgain: RoomJoins['joinAgain']
  readonly joinDestination: RoomJoins['joinDestination']
  level: object | undefined
  /** Keeps Vue from wrapping the room in a proxy, for which private fields do not work. */
  readonly [Symbol.toStringTag] = 'Room'
  readonly #game: CompiledGame
  readonly #host: ClientHost
  readonly #clock = new ClockSync()
  readonly #stallListeners = new Listeners<[stall: Stall]>()
  readonly #eventListeners = new Map<string, Listeners<[values: Values, info: EventInfo]>>()
  readonly #withdrawnListeners = new Map<string, Listeners<[values: Values]>>()

  constructor(
    game: CompiledGame,
    handshake: Handshake,
    host: ClientHost,
    welcome: Welcome,
    options: JoinedRoomOptions,
  ) {
    const sample = FULL_TEXTS && options.sample ? checkedSample(game, options.sample, options, host) : options.sample
    const clock = this.#clock
    this.#game = game
    this.#host = host
    this.id = welcome.roomId
    this.region = options.inRegion
    this.seat = welcome.seat
    this.resumed = welcome.resumed === true && options.shown !== undefined
    this.created = welcome.created
    this.joinAgain = options.joinAgain
    this.joinDestination = options.joinDestination
    this.protocol = new RoomProtocol(game, handshake, host, clock, welcome, {
      ...options,
      seat: welcome.seat,
      epochMs: welcome.epochMs,
      maxRewindMs: welcome.maxRewindMs ?? DEFAULT_MAX_REWIND_MS,
      maxInputWaitMs: welcome.maxInputWaitMs,
      onStall: (stall) => this.#stallListeners.call(stall),
      sample: () => (sample ? sampleInput(sample) : NOTHING),
      hasSample: sample !== undefined,
      events: {
        onEvent: (name, values, info) => this.#eventListeners.get(name)?.call(values, info),
        onWithdrawn: (name, values) => this.#withdrawnListeners.get(name)?.call(values),
      },
      onLevel: (level) => {
        useLevel(serverWorld, level)
        this.level = level
      },
    })
    const { client } = this.protocol
    const { snapshots } = client
    this.client = client
    const serverWorld = new World(game, { hidesServerFields: true, blocks: snapshots.blocks })
    let loadedTick = -1
    let loadedFrames = 0
    this.debug = {
      get server() {
        const newest = snapshots.find(snapshots.newestTick)
        // After a failover or a restart, the same tick can arrive again with another world.
        const isLoaded = loadedTick === snapshots.newestTick && loadedFrames === client.counts.frames
        if (newest !== undefined && !isLoaded) serverWorld.load(newest)
        loadedTick = snapshots.newestTick
        loadedFrames = client.counts.frames
        return serverWorld.byName
      },
      get serverNowMs() {
        return clock.serverNow(host.now())
      },
    }
    if (FULL_TEXTS) checkClockDrift(this)
    if (FULL_TEXTS)
      Object.defineProperty(this.debug, 'corrections', { get: () => Reflect.get(client.prediction, 'corrections') })
  }

  get open(): boolean {
    return this.protocol.loop.open
  }
  get outdated(): boolean {
    return this.protocol.notices.outdated
  }
  get connection(): ConnectionState {
    return this.protocol.connection
  }
  get state(): Readonly<Record<string, unknown>> {
    return this.protocol.attributes.view.now
  }
  get attributes(): Readonly<Record<string, unknown>> {
    return this.protocol.attributes.ofRoom
  }
  get players(): ReadonlyMap<Seat, RoomPlayer> {
    const { players } = this.protocol.attributes
    if (FULL_TEXTS) for (const observer of this.observers) observer.onPlayersRead?.(players)
    return players
  }
  get tick(): number {
    this.protocol.loop.catchUp()
    return this.client.prediction.tick
  }
  get team(): number {
    return this.#game.teams?.ofPage(this.client, this.seat) ?? 0
  }
  get url(): string {
    return this.protocol.session.where.url
  }
  get destination(): object | undefined {
    return withoutPass(this.protocol.session.where.travel)
  }
  /** For `TravelFollower`, which stores the whole travel for a reload. */
  get wholeDestination(): object | undefined {
    return this.protocol.session.where.travel
  }
  get stats(): RoomStats {
    this.protocol.loop.catchUp()
    return statsOf(this.client, this.#clock, this.protocol.session)
  }

  #mustPlay(): void {
    if (this.seat !== 0) return
    throw usageError(
      'BAD_STATE',
      'a spectator',
      FULL_TEXTS && ['a spectator cannot press or send.', 'Use `join` to play.'],
    )
  }

  // What clients call are functions, not methods, so that they can take them out of the room: `const { press } = room`.

  isTeammate = (seat: Seat): boolean => this.#game.teams?.showsMate(this.client, this.seat, seat) === true

  press = (name: string, given: unknown = 1): void => {
    if (FULL_TEXTS) for (const observer of this.observers) observer.onCall?.('press', name)
    this.#mustPlay()
    this.protocol.loop.wake()
    if (this.open) this.client.press(name, given, this.#host.now())
  }

  send = (name: string, values: Values = NOTHING): void => {
    if (FULL_TEXTS) for (const observer of this.observers) observer.onCall?.('send', name)
    this.#mustPlay()
    const bytes = this.protocol.messages.pack(name, values)
    if (!this.open) return
    this.protocol.outbox.kept.keep(bytes)
    this.protocol.outbox.flush()
  }

  request = async (name: string, values?: Values, options?: RequestOptions): Promise<unknown> => {
    checkOptions('room.request', options)
    const { toServer } = this.#game
    const request = requestOf(toServer.find((message) => message.name === name))
    if (request === undefined) throw undeclared('request', name, FULL_TEXTS ? toServer.filter(requestOf) : toServer)
    return request.ask(this, this.#host, this.protocol.messages, name, values, options)
  }

  onFrame = (listener: (view: never, frame: FrameInfo) => void): Unsubscribe => {
    this.protocol.loop.wake()
    return this.protocol.loop.frameListeners.add(listener as (view: object, frame: FrameInfo) => void)
  }
  onAttributes = (listener: () => void): Unsubscribe => this.protocol.attributes.listeners.add(listener)
  onState = (listener: () => void): Unsubscribe => this.protocol.attributes.view.listeners.add(listener)
  onPlayers = (listener: () => void): Unsubscribe => this.protocol.attributes.playerListeners.add(listener)
  onNotice = (listener: (notice: Notice) => void): Unsubscribe => this.protocol.notices.on(listener)
  onStall = (listener: (stall: Stall) => void): Unsubscribe => this.#stallListeners.add(listener)
  onConnection = (listener: (state: ConnectionState) => void): Unsubscribe =>
    this.protocol.connectionListeners.add(listener)
  onClose = (listener: (reason: CloseReason) => void): Unsubscribe => this.protocol.ending.listeners.add(listener)
  onEvent = (name: string, listener: (values: never, info: EventInfo) => void): Unsubscribe => {
    if (FULL_TEXTS) checkKind(this.#game, 'event', name)
    checkDeclared('event', name, this.#game.events)
    return listenersOf(this.#eventListeners, name).add(listener as (values: Values, info: EventInfo) => void)
  }
  onEventWithdrawn = (name: string, listener: (values: never) => void): Unsubscribe => {
    checkDeclared('event', name, this.#game.events)
    return listenersOf(this.#withdrawnListeners, name).add(listener as (values: Values) => void)
  }
  onMessage = (name: string, listener: (values: never) => void): Unsubscribe =>
    this.protocol.messages.on(name, listener as (values: Values) => void)

  leave = (): Promise<void> => this.protocol.ending.leave()
}

if (FULL_TEXTS) nameHabits(JoinedRoom.prototype, 'a client', 'room')
