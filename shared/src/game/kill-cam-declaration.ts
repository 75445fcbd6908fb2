/** What the core knows of kill cams. `watchable()` brings the code in shared/src/watch. */

/** What `watchable()` returns. */
export interface WatchDeclaration {
  readonly maxMsAgo: number
  /** @internal `game` is the `CompiledGame` that has this declaration. */
  playbackFor(game: object, listener: ScreenListener, strict: boolean): WatchedScreen
}

export type Values = Readonly<Record<string, unknown>>

export interface PlayedEvent {
  readonly predicted: boolean
  readonly own: boolean
  readonly tick: number
  readonly watched?: true
}

export interface ScreenListener {
  onEvent(name: string, values: Values, info: PlayedEvent): void
  onWithdrawn(name: string, values: Values): void
}

export interface Watching {
  readonly seat: number
  readonly msAgo: number
}

export interface WatchedFrame {
  readonly tick: number
  readonly viewTick: number
  readonly own: number
  readonly watching: Watching
}

export interface WatchedFrameListeners {
  call(view: object, frame: WatchedFrame & { readonly nowMs: number; readonly seed: number }): void
}

/** Plays the screen of another player on a client. */
export interface WatchedScreen extends ScreenListener {
  /** What `onFrame` gets in place of the client's own view. */
  readonly view: object
  /** True while a watch is shown, or about to be. */
  readonly isOn: boolean
  /** Takes a piece of a snapshot. Returns false if it is malformed. */
  receive(piece: Uint8Array): boolean
  /** Passes the snapshots that are due when the client's own screen shows `viewTick`, and plays their events. */
  advance(viewTick: number): void
  /** Composes the display frame in `view`, and describes it. Returns undefined if the client shows its own view. */
  draw(): WatchedFrame | undefined
  /** Draws, and gives the frame to the listeners. Returns false if the client shows its own view. */
  drawFor(listeners: WatchedFrameListeners, clock: { now(): number }, seed: number): boolean
  /** Call this when the link or the room ends. If the watch goes on, the server begins it again on the next link. */
  clear(): void
}
