/** What a room needs to know about resume tokens and reserved seats. Types only. */
import type { CloseReason } from '@tickmesh/shared'

export interface SecretHashes {
  /** SHA-256 hash of the newest resume token that the client has certainly received; null: none. */
  readonly known: Uint8Array | null
  /** SHA-256 hash of the newest resume token that was sent to the client; null: none. */
  readonly newest: Uint8Array | null
}

export interface ResumeToken {
  /** Returns a new resume token for a welcome. Empty: the player cannot resume. */
  nextSecret(): string
  /** Call this once the client has certainly received the newest token. Older tokens become invalid. */
  secretArrived(): void
  /** Call this if the client keeps the token that it has just presented, instead of getting a new one. */
  keepSecret(): void
  /** Grows each time the player's resume tokens change. */
  secretChanges(): number
  /** Returns hashes of the player's resume tokens, for another shard that continues the room. */
  secrets(): SecretHashes
  /** Call this when the player's connection is lost but its seat is kept, and when the player is back. */
  away(isAway: boolean): void
  /** Until `untilMs`, or for good, a client that shows the present token is refused with `reason`, also when its seat is gone. */
  bar(reason: CloseReason, untilMs?: number): void
  /** While the token is suspended, its client is told to try again, also when its seat is gone. */
  suspend(isSuspended: boolean): void
  /** Call this when the player no longer has a seat. `hadSat` is false if its join did not succeed. */
  gone(hadSat: boolean): void
}

/** The right to charge one call of `join`, which all its attempts share. */
export interface JoinPermit {
  mayCharge(): boolean
  /** Call this when the join is charged, or its client has the welcome. */
  end(): void
}

export interface Reservation {
  /** The id of a ticket, or of a travel. */
  readonly ticketId: string
  readonly seat: number
  /** Until when the seat is reserved, in ms on the room's clock. */
  readonly untilMs: number
}

export interface Newcomer {
  readonly id: string
  /** Manages the player's resume tokens. Undefined for spectators, who cannot resume. */
  readonly pass?: ResumeToken
  /** Undefined if the client has sent no join secret, so that its retry cannot be recognized. */
  readonly permit?: JoinPermit | undefined
  /** Who the player is: its guest or login, what `authenticate` returned, or what the ticket says. */
  readonly identity?: unknown
  /** When the player got its seat, by the database's clock, or up to a second earlier. Without it, the seat counts as older than any erasure. */
  readonly joinedMs?: number | undefined
  /** Plain data from the client. The server has not checked them. */
  readonly options?: unknown
  readonly ticketId?: string
  /** The hash of the client's guest secret. It tells players apart whose identity has no account. */
  readonly guestId?: string | undefined
  /** The seat that the client's ticket reserves. */
  readonly wantedSeat?: number
  /** The id under which a seat may be reserved for a player who has travelled here. */
  readonly travelId?: string
  /** True if the client is a bot of this process. */
  readonly isBot?: boolean
  /** The bot's `index`. After a restart, the bot with the same index takes its seat. */
  readonly botIndex?: number | undefined
}
