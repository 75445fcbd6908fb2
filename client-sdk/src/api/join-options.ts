/** The options of `join`. */
import type { InputSample, NetError, Shape } from '@tickmesh/shared'
import type { IceServersOption, Link, Scheduler } from '@tickmesh/shared/internal'
import type { LinkChoice } from '../connection/dial.ts'

export interface JoinOptions<S extends Shape> {
  /**
   * Reads the player's devices, at least once a tick while the page has the focus. Return the current value of each
   * held input; those left out are neutral. For presses, return true or how many since the last call.
   *
   *     sample: () => ({ left: keys.has('ArrowLeft'), right: keys.has('ArrowRight') })
   *
   * To aim, you may use the player's position from the last `onFrame`, as `aimFrom` of `tickmesh/controls` does. Do not
   * derive a button's state from the rendered view, as in "brake while the car is in the curve". The view is predicted
   * from the current inputs, so this creates a feedback loop and the car jitters. Put such logic in the step.
   */
  readonly sample?: () => InputSample<S['inputs']>
  /** Id of the room; `'main'` by default. The server creates it if it does not exist. */
  readonly room?: string
  /**
   * With `false`, a room that does not exist is not created: `join` rejects with ROOM_NOT_FOUND, and does not retry. A
   * sleeping persistent room exists. `joinAgain` still recreates the room, as after a server's restart.
   */
  readonly create?: boolean
  /**
   * The region to join, if you pass a list of regions. The client does not fall back to another region if this one is
   * down or full. By default, it picks the nearest region that is not full. This option is ignored if the room's code
   * or link names a region, or if the room is persistent and has another home region.
   */
  readonly region?: string | undefined
  /**
   * If the room is full, joins the next one instead: `main-2` after `main`, then `main-3`, and so on, up to 30 rooms. Off
   * by default, because friends who follow the same link want to meet. `room.id` says which room it is.
   */
  readonly overflow?: boolean
  /** Plain data for the server's `onJoin`, such as a name. At most about 16 kB when encoded. */
  readonly options?: Readonly<Record<string, unknown>>
  /** Cancels joining: `join` then rejects with LEFT. */
  readonly signal?: AbortSignal
  /**
   * Enables development checks: out-of-range values and non-deterministic steps throw. This costs CPU time, because the
   * client simulates each tick twice. By default it is on under a dev server, such as Vite's, and off in builds and in
   * Node.
   */
  readonly development?: boolean
  /** Wraps each connection before it is used. For tools, such as the simulated bad network of `badNetwork`. */
  readonly wrapLink?: (link: Link, scheduler: Scheduler) => Link
  /**
   * How many ticks the client may predict ahead of the newest snapshot; at most 120 minus the input delay. The default
   * is half a second, but at least 64 ticks. If no snapshot arrives for longer, play stops and `room.onStall` reports
   * it, so it must be longer than the round trip. Lower it if a tick takes long to compute, because the client
   * resimulates these ticks when a snapshot arrives.
   */
  readonly maxRollbackTicks?: number
  /**
   * How many ticks later the player's own inputs take effect, 0 to 30; the game's `inputDelayTicks` by default. More
   * delay means less prediction, so corrections are fewer and smaller.
   */
  readonly inputDelayTicks?: number
  /**
   * After each tick, simulates this many of the newest ticks again and compares the results. A difference throws
   * NON_DETERMINISTIC. The default is 1 with `development`, and 0 otherwise.
   */
  readonly syncTestTicks?: number
  /** Time limit for connecting and the first snapshot together, in ms; 15,000 by default. */
  readonly timeoutMs?: number
  /**
   * How long to keep trying while the server cannot be reached or refuses new players, because it restarts or is full,
   * in ms; 0 by default. `join` then rejects only with permanent errors, or when this time is up. Each attempt has
   * `timeoutMs`.
   */
  readonly retryMs?: number
  /** Called when an attempt has failed and another one follows. Show the player `playerText(error)`. */
  readonly onRetry?: (error: NetError) => void
  /**
   * The transport. `'auto'` joins by WebSocket, and switches to WebRTC in the background if the server offers it, and
   * the network loses packets. If WebRTC fails, the client falls back to a WebSocket, and tries again later. The default
   * is `'auto'` for players, and `'websocket'` for spectators.
   */
  readonly link?: LinkChoice
  /**
   * With `link: 'auto'`, switches to WebRTC at once, and stays there even if no packets are lost. That costs the server
   * more CPU time. False by default.
   */
  readonly preferWebRtc?: boolean
  /**
   * STUN and TURN servers for WebRTC, as `stun:host:port`, `turn:user:password@host:port` or
   * `{ urls, username, credential }`; none by default. A function is called again for each connection, because
   * credentials expire: `() => fetch('/turn').then((answer) => answer.json())`.
   */
  readonly iceServers?: IceServersOption
  /**
   * A token for the server's `logins` or `authenticate`; empty while the player is logged out. A function is called
   * again for each attempt to join. Players do not need it to reconnect, but spectators do.
   */
  readonly auth?: string | (() => string | Promise<string>)
  /**
   * The secret of a guest, for a server that saves its players: a random string of at least 16 characters. By default a
   * browser client keeps a secret in `localStorage`, and each client in Node is a new guest.
   *
   * Your own secret may have up to 256 characters, and is not stored. Development also accepts a short secret. In Node,
   * `joinAgain`, travel and lobby reservations keep the same guest.
   *
   * The client has one secret for each URL that you pass to `join` or `lobby`, without its query. It sends the secret
   * only to that server, and to shards that the server redirects it to. The URLs in one list, of shards or of regions,
   * share a secret.
   */
  readonly guest?: string
  /**
   * Which player of this tab joins, for local multiplayer; 1 by default. Each number is a separate guest, and returns to
   * its own seat and travel destination after a reload. A lobby reservation is for one player, so let the others join
   * by `room`.
   */
  readonly localPlayer?: number
  /** A signed ticket for a reserved seat; valid for one join. It names the room, so `room` may be left out. */
  readonly ticket?: string
  /**
   * Keeps the player's seat across a page reload. The client resumes as the same player if it joins from the same tab
   * within the server's grace period. Closing the tab also keeps the seat for that period. With `false`, closing or
   * reloading the page leaves the room. True by default.
   *
   * A client that joins with a `ticket` and no `room`, as it did before, gets its seat back, whichever room the new
   * ticket names. Pass `room` too, to go to the ticket's room. In another room, the client joins as a new player.
   */
  readonly resumeAfterReload?: boolean
  /**
   * After this much silence, in ms, a connection counts as lost; 4,000 by default. In a game without entities and
   * inputs, it counts from when a heartbeat was due. After one second, the client
   * already dials a second connection, and continues on the one that answers first.
   */
  readonly silenceMs?: number
}

/**
 * Options for joining with a lobby reservation. The reservation supplies `room`, `region` and `ticket`, and makes `overflow`
 * unnecessary.
 */
export type PlaceOptions<S extends Shape> = Omit<JoinOptions<S>, 'room' | 'ticket' | 'overflow' | 'region'>

/** The options of `join` that belong to one game. All others stay when the player travels into another game. */
export type GameOptions<S extends Shape> = Pick<JoinOptions<S>, 'sample' | 'inputDelayTicks' | 'maxRollbackTicks'>

export interface JoinAgainOptions {
  /** Cancels the attempts: the promise then rejects with LEFT. */
  readonly signal?: AbortSignal
  /** A new ticket, if the server needs one. The ticket of the first join is used up. */
  readonly ticket?: string
  /** How long to keep trying while the server cannot be reached or rejects new players, in ms; 120,000 by default. */
  readonly timeoutMs?: number
  /** Called when an attempt has failed and another one follows. If it is left out, the `onRetry` of the first `join` is called. */
  readonly onRetry?: (error: NetError) => void
}
