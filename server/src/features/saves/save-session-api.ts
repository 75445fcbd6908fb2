/** What a save session needs of its server, its room and its world. */
import type { EffectHandover } from '../../room/effects/effect-outbox.ts'
import type { SavedFieldNames } from '../../room/state/save-session-state.ts'
import type { WaitingDeliveries } from '../../store/delivery-api.ts'
import type { Content, Store } from '../../store/store-api.ts'

export interface SaveSessionHost {
  readonly database: Store
  /** The same, for a request whose failure is no outage. */
  readonly quietDatabase?: Store
  readonly region?: string | undefined
  nowMs(): number
  after(ms: number, run: () => void): void
  drawId(): string
  /** False while this shard has no lease. */
  mayAct(): boolean
}

/** What a `SaveSession`, which holds and saves a room's rows in the database, needs of that room. */
export interface SaveSessionRoom {
  readonly savedFields?: SavedFieldNames | undefined
  /** Called when the room needs a tick, or a row has become free. */
  onNews(): void
  /** Called when another room, or an operator, wants a row that this one uses. */
  onWanted(key: string, isEdit: boolean, isErased: boolean): void
  /** Called when a row is wanted that only the room's next ticks can free. */
  onWantedEarly?(): void
  /** Must remove the player of a row that the save session has lost. */
  onGone(key: string): void
  /** Must remove this player, whose account is erased. */
  onErased?(playerId: string): void
  /** Finds the deliveries of the room's characters. */
  readonly deliveries?: { look(key: string): void; syncWith(waiting: readonly WaitingDeliveries[]): void } | undefined
  /** Must write the rows that were written without content. */
  beforeSave(): void
  /** Moves the room's effects into the outbox with the next save. Undefined if it has none. */
  effects?(): EffectHandover | undefined
}

export const NO_ROOM: SaveSessionRoom = { onNews() {}, onWanted() {}, onGone() {}, beforeSave() {} }

/** The world of a persistent room. It is copied only when a save begins, so it is of the same tick as the characters. */
export interface SaveSessionWorld {
  readonly key: string
  /** No save begins before this time. */
  readonly notBeforeMs: number
  /** Undefined if the world equals its row. */
  readonly dueTick: number | undefined
  /** Packs the world as it is now. A large world calls `done` some ticks later. `leftOut`: the effects that go into the outbox. */
  pack(done: (content: Content | 'unfit') => void, leftOut: readonly string[] | 'all'): void
}

/** Stands for the world in its row. Standbys have the world anyway. */
export const WORLD_ROW: Content = { version: 0, data: '' }
