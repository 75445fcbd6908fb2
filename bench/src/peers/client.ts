/** What the bench needs from the client of a framework. Each compared framework has one function `Connect`. */

/** What a player holds and presses in one tick. */
export interface Input {
  /** The direction to drive in: -1, 0 or 1 on each axis. */
  readonly x: number
  readonly y: number
  /** In radians, from -π to π. */
  readonly aim: number
  readonly fire: boolean
  readonly dash: boolean
}

/** The simulated player that uses a client. */
export interface ClientUser {
  /** True if the player looks at the game's state. Otherwise the client need not decode it. */
  readonly watches: boolean
  /** The input to send next. */
  readonly input: Input
  /** Call this after sending `input`. The player then chooses the next one. */
  onInputSent(): void
  /** Call this with the size of each WebSocket message that arrives, without the header of its frame. */
  onBytes(bytes: number): void
  /** Call this for each state that arrives. */
  onState(): void
  /** Call this for each player in a decoded state. `id` must stay the same for that player. `aim` is in radians. */
  onPlayer(id: string | number, aim: number, x: number, y: number, dashes: number): void
  onEnd(why: string): void
}

/** What a client that follows the server's clock knows about its timing. The fields are those of `room.stats`. */
export interface Timing {
  readonly leadMs: number
  readonly snapshotLatenessMs: number
  readonly interpolationDelayMs: number
  readonly lateInputs: number
}

export interface Client {
  /** Sends the user's input. The bench calls it once a tick. Undefined if the client has a timer of its own for this. */
  sendInput?(): void
  /** True if the server keeps using the last input, so that a client may send only those that differ. */
  readonly serverHoldsInput?: boolean
  timing?(): Timing
  isOnWebRtc?(): boolean
  leave(): void
}

export interface Place {
  readonly port: number
  readonly room: string
  readonly hz: number
  /** The states in a second, if not each tick has one. */
  readonly statesHz?: number
  /** Makes Tickmesh's clients use WebRTC. If omitted, they use the default transport. */
  readonly link?: 'webrtc' | undefined
  /** Only Tickmesh's client adds it, because the other servers do the same work for any round trip. */
  readonly roundTripMs?: number | undefined
}

export type Connect = (place: Place, user: ClientUser) => Promise<Client>
