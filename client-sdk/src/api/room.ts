/** The client's room API. All names and types are inferred from the game's definition. */

import type {
  AnswerOf,
  CloseReason,
  DeepReadonly,
  EntityId,
  Game,
  ReadonlyWorldView,
  RecordOf,
  RequestOptions,
  Seat,
  Shape,
} from '@tickmesh/shared'
import type {
  Attributes,
  PressArguments,
  PressKeys,
  ReadonlyAnyView,
  ReceivedValues,
  RequestName,
  SentValues,
} from '@tickmesh/shared/internal'
import type { CorrectionCount } from '../diagnostics/correction-counter.ts'
import type { EventInfo } from '../events/event-tracker.ts'
import type { Stall } from '../play/connection-stall-notifier.ts'
import type { GameOptions, JoinAgainOptions } from './join-options.ts'
import type { RoomStats } from './stats.ts'

/** A function that removes the listener. */
export type Unsubscribe = () => void

/**
 * The render times of a display frame. Predicted and interpolated entities are rendered at different times: see `tick`
 * and `viewTick`.
 */
export interface FrameInfo {
  /** Local time of the frame in ms, by `performance.now()`. Events that were reported before it have no later time. */
  readonly nowMs: number
  /**
   * The render time of predicted entities, such as the player's own, in fractional ticks (in Node: the newest whole
   * tick).
   */
  readonly tick: number
  /** The render time of interpolated entities, slightly in the past, in fractional ticks. */
  readonly viewTick: number
  /** The seat whose screen this is: the player's own, 0 for a spectator, or the one that the player is `watching`. */
  readonly own: Seat
  /**
   * Set while the rules show this player another player's screen, through `player.watch`. `msAgo` is 0 if it is live.
   */
  readonly watching?: { readonly seat: Seat; readonly msAgo: number }
}

/** What a room really gives its listeners. The `seed` tells rooms apart, also those with the same id. */
export interface RoomFrame extends FrameInfo {
  readonly seed?: number
}

export interface RoomPlayer<A = Attributes> {
  /** The player's slot in the room. After a player leaves, its seat may be reused immediately. */
  readonly seat: Seat
  /** The same as `player.id` on the server. It is never reused, so key per-player data by this id, not by seat. */
  readonly id: string
  /** False while the player is disconnected and its seat is kept, for example after closing the tab. */
  readonly connected: boolean
  readonly attributes: DeepReadonly<A>
}

/** A notice from the server. The client can display `message` unchanged. */
export type Notice =
  /**
   * The game's server code called `room.warn`. With `ms`, it is an operator's announcement, which replaces the previous
   * one and lasts that long. An empty message withdraws it.
   */
  | { readonly kind: 'warning'; readonly message: string; readonly ms?: number }
  /** The server stops within `ms`, and the room ends then. `newVersion`: a reload brings a new version of the game. */
  | { readonly kind: 'stopping'; readonly message: string; readonly ms: number; readonly newVersion?: true }
  /** The match has paused or resumed. It pauses if the server loses its cluster, or if the author pauses it. */
  | { readonly kind: 'paused' | 'resumed'; readonly message: string }

/**
 * Everything to draw: one table per entity type, such as `view.player`. You may keep an entity: each frame
 * updates it, and `alive` is false once it is gone. `toPlain(entity)` copies its values.
 */
export type FrameView<S extends Shape> = ReadonlyWorldView<S> & {
  /** Finds an entity of any type by its id. */
  find(id: EntityId): ReadonlyAnyView<S> | undefined
}

/**
 * A room that this client is in: what `join` and `spectate` resolve to. All `on...` methods return a function that
 * removes the listener.
 */
export interface Room<S extends Shape> {
  readonly id: string
  /** The room's region, if the client has a list of regions. */
  readonly region?: string | undefined
  /** The player's own seat, from 1; 0 for a spectator. */
  readonly seat: Seat
  /** The player's own team, as the rules have set it (`player.team`). 0: none. */
  readonly team: number
  /**
   * True if this player is in the same team, so that its `teamOnly` fields have their true values on this client. For
   * the player's own seat, it is true if the player has a team. A client learns nothing about other teams.
   *
   *     for (const hero of view.hero) if (room.isTeammate(hero.owner)) drawHealth(hero)
   */
  isTeammate(seat: Seat): boolean
  /**
   * True if this client resumed as a player who was in the room before: after a reload, with `resumeAfterReload`. False
   * for a new player. While a room is open, its player stays the same, also after a reconnect.
   */
  readonly resumed: boolean
  /** The room's level, as the game's server code set it. It is frozen, and never changes. Undefined if the game declares none. */
  readonly level: S['level']
  /** The newest tick that this client has simulated. */
  readonly tick: number
  /**
   * The room's attributes, as the game's server code set them. They are frozen. A change makes a new object, in which
   * unchanged parts are the same as before. So read it again after `onAttributes`; what you kept does not change.
   */
  readonly attributes: DeepReadonly<S['roomAttributes']>
  /**
   * This client's view of the room's private state, as the game's `view` function returns it. It is frozen, so use
   * `toSorted`, not `sort`. A change makes a new object, as with `attributes`. It is empty without a `view`, and in a replay.
   */
  readonly state: DeepReadonly<S['view']>
  /** All players in the room with their attributes, by seat. A change makes a new map, as with `attributes`. */
  readonly players: ReadonlyMap<Seat, RoomPlayer<S['playerAttributes']>>
  /**
   * False once the room has ended for this client (`onClose`). A lost connection alone does not end it: see
   * `connection`.
   */
  readonly open: boolean
  /** True once the server has said that there is a new version, and that this match ends on the old one: see `autoReload`. */
  readonly outdated: boolean
  /**
   * Whether the room is connected. The SDK reconnects automatically, to the same seat; this object and its listeners
   * stay valid.
   */
  readonly connection: ConnectionState
  /**
   * URL of the server that runs the room. It may change in a cluster. Empty if the room was joined over a custom
   * transport.
   */
  readonly url: string
  /** Current network and prediction statistics, as shown by the net graph. */
  readonly stats: RoomStats
  /**
   * For tools: the newest snapshot as the server sent it, without prediction or smoothing, and the estimated time of
   * the server's clock in ms.
   */
  readonly debug: {
    readonly server: ReadonlyWorldView<S>
    readonly serverNowMs: number
    /** The corrections so far by field, the most frequent first. Only in development and in tests. */
    readonly corrections?: readonly CorrectionCount[]
    /**
     * How much faster the server's clock runs than this device's, in whole percent; negative if it is slower. Either
     * clock may be the wrong one. Undefined while they agree within about 1 %, and in a production page without the net graph.
     */
    readonly clockDriftPct?: number | undefined
  }
  /**
   * Called for each display frame (in Node: after each tick) with everything to draw.
   *
   *     room.onFrame((view, frame) => {
   *       for (const player of view.player) draw(player.x, player.y, player.owner === frame.own)
   *     })
   */
  onFrame(listener: (view: FrameView<S>, frame: FrameInfo) => void): Unsubscribe
  /**
   * Called once per event, such as a shot to hear or a hit to show. An event is reported when the screen draws the
   * entity that emitted it at the event's tick: at once if that entity is predicted, and later if it is interpolated.
   */
  onEvent<Name extends keyof S['events'] & string>(
    name: Name,
    listener: (values: RecordOf<S['events'][Name]>, info: EventInfo) => void,
  ): Unsubscribe
  /**
   * Called when a predicted event did not happen on the server. Undo what your `onEvent` listener showed for it. An event
   * that happened with another outcome is withdrawn, too, and then reported again. Its outcome is all fields that are not
   * `smooth`, such as `bool`, `enumeration`, `int` and `entityRef`.
   *
   * After an outage, the server lists at most 256 events, and predicted ones beyond that list are not withdrawn. Nor
   * are those of other players or unowned entities, with `interest` or `predict: 'own'`.
   */
  onEventWithdrawn<Name extends keyof S['events'] & string>(
    name: Name,
    listener: (values: RecordOf<S['events'][Name]>) => void,
  ): Unsubscribe
  /**
   * Called for each message of this name from the game's server code. Messages that arrive before their first listener
   * wait for it: up to 8,192, which is enough while the client loads.
   */
  onMessage<Name extends keyof S['toClient'] & string>(
    name: Name,
    listener: (values: ReceivedValues<S['toClient'][Name]>) => void,
  ): Unsubscribe
  /**
   * Called when attributes of the room or of a player have changed, and when players have joined, left, lost the
   * connection or come back.
   *
   *     room.onAttributes(() => showScores(room.players))
   *
   * It reports only later changes. So fill a store such as zustand once, and again in each call.
   */
  onAttributes(listener: () => void): Unsubscribe
  /**
   * Called when `state` has changed.
   *
   *     room.onState(() => showHand(room.state.hand))
   */
  onState(listener: () => void): Unsubscribe
  /** Called when players have joined or left. A player who has only lost the connection has not left: see `connected`. */
  onPlayers(listener: () => void): Unsubscribe
  /**
   * Called when the server has something to tell the player: a warning of the game (`room.warn`), or that it stops
   * soon. Notices that arrive before their first listener wait for it.
   *
   *     room.onNotice(({ message }) => {
   *       banner.textContent = message
   *     })
   */
  onNotice(listener: (notice: Notice) => void): Unsubscribe
  /**
   * Called with `waiting` when play stalls because the server is silent or has paused the room, and with `resynced`
   * when it continues. Show "reconnecting" in between, if it takes longer than half a second.
   *
   * It reports nothing while the client itself is busy.
   */
  onStall(listener: (stall: Stall) => void): Unsubscribe
  /** Called for each attempt to reconnect, with its number and reason, and when the room is connected again. */
  onConnection(listener: (state: ConnectionState) => void): Unsubscribe
  /**
   * Called once when the room ends for this client: it left, the server closed it, or reconnecting failed.
   * `retryOf(code)` of `tickmesh` says whether joining again makes sense. A listener that you add afterwards is called,
   * too.
   *
   * If the server ends the room, the client first plays back the last moment, which the interpolation delay has held
   * back. Until then `open` is true, but presses and messages have no effect any more.
   */
  onClose(listener: (reason: CloseReason) => void): Unsubscribe
  /**
   * Records a press (such as a shot) at once. Call it from the DOM event: lag compensation rewinds to what the screen
   * shows now. At most 8 presses of the same name count per tick. Throws BAD_STATE for a spectator.
   *
   *     canvas.onpointerdown = () => room.press('fire')
   *
   * A press that the game declares with values takes them here. Each tick applies one such press, and at most 8 wait
   * for a tick.
   *
   *     canvas.onpointerdown = ({ offsetX, offsetY }) => room.press('go', { x: offsetX, y: offsetY })
   *
   * While the server is stalled, up to 64 presses of each name are queued, and fire when the match resumes. In an idle
   * room, only presses from about the first second are queued.
   */
  press<Name extends PressKeys<S['inputs']>>(name: Name, ...given: PressArguments<S['inputs'][Name]>): void
  /**
   * Sends a message to the game's server code. The server applies messages once and in order, even if the connection is
   * lost or another server takes over the room. You may send thousands in one go: they are applied over the next ticks.
   *
   * Throws OUT_OF_RANGE if a string is longer or a number larger than the game declares, so set `maxLength` on text
   * fields. Throws TOO_LARGE for a message of over 16,384 bytes, TOO_FAST if 16,384 messages wait, and BAD_STATE for a
   * spectator.
   */
  send<Name extends keyof S['toServer'] & string>(name: Name, values?: Partial<SentValues<S['toServer'][Name]>>): void
  /**
   * An RPC: sends a message that the game declares with `request()`, and resolves to what the game's server code
   * returns. By then this client also has the snapshot with the effects, so the next frame shows them on the player's
   * own entities.
   *
   *     const { coinsLeft } = await room.request('buy', { item: 'sword' })
   *
   * Rejects with a NetError: REQUEST_REFUSED with the game's `text`; INTERNAL if its code failed; TOO_FAST if 256 requests
   * wait; the reason why the room has ended; or what `send` throws. After TIMED_OUT, the request may still take effect.
   *
   * If something happens meanwhile:
   *
   * - After a reload, the request takes effect if the server has it. The reloaded client gets no response.
   * - With standbys, no failover undoes a request whose response has reached the client. If its function was still
   *   waiting, it fails with MOVED.
   * - A live migration waits until `async` functions have ended, or have run for 5 s. Later requests go to the next
   *   shard.
   * - In an upgrade, requests from before the pause are answered. Later requests may fail with the reload.
   */
  request<Name extends RequestName<S>>(
    name: Name,
    values?: Partial<SentValues<S['toServer'][Name]>>,
    options?: RequestOptions,
  ): Promise<AnswerOf<S, Name>>
  /**
   * Leaves the room and frees the seat at once. Resolves when this client has disconnected.
   *
   * The player's earlier messages arrive first.
   */
  leave(): Promise<void>
  /**
   * Joins the same room again after it has ended, with the same options. Retries for two minutes,
   * because the server may be restarting. Resolves to a new room; this one stays closed.
   *
   *     room.onClose(({ code }) => {
   *       if (retryOf(code) !== 'never') room.joinAgain().then(play, showError)
   *     })
   *
   * It tries every known address of the room and its lobby, and waits as long as a busy server asks. It rejects at once
   * if `retryOf` says 'never', as for SCHEMA_MISMATCH after a deploy: reload the page then. A lobby reservation needs
   * no new ticket, but its seat may be taken by now (ROOM_FULL).
   *
   * It rejects with REPLACED if a newer client of this account has the seat. A second call takes the seat, so make it
   * only when the player asks.
   */
  joinAgain(options?: JoinAgainOptions): Promise<Room<S>>
  /** Where the rules have sent the player, once the room has ended with TRAVEL. `game` is the id of a game. */
  readonly destination: { readonly game: string; readonly room: string } | undefined
  /**
   * Joins the `destination` with the same identity. Rejects like `join`; `joinAgain` then returns to this room.
   * `keepPlaying` and the React hooks do this automatically.
   *
   *     room.onClose(() => {
   *       if (room.destination?.game === cave.id) room.joinDestination(cave, { sample }).then(playCave, showError)
   *     })
   */
  joinDestination<Next extends Shape>(
    game: Game<Next>,
    options?: GameOptions<Next> & { readonly signal?: AbortSignal },
  ): Promise<Room<Next>>
}

/** Whether a room is connected: `room.connection`, and what `room.onConnection` reports. */
export interface ConnectionState {
  /** While reconnecting, play continues as far as it can be predicted; `onStall` says when it stops. */
  readonly state: 'connected' | 'reconnecting'
  /** Why the connection was lost; only while reconnecting. */
  readonly reason?: CloseReason
  /** Index of the current attempt, from 1; 0 while connected. */
  readonly attempt: number
  /** The attempt starts in this many ms. */
  readonly waitMs: number
  /** True while no attempt starts until the player's next input, so that an unused server can sleep. */
  readonly parked?: boolean
}
