/**
 * A selection says which entities and players of the whole world one client sees, and what has changed about this since
 * its baseline. With it, the encoder reads the server's own snapshots, and looks only at the entities that need more
 * than a 0. The bytes are the same as for worlds that contain only what is selected.
 */

/** Use one object for all clients of a room: the encoder reuses its work while the object and the tick stay the same. */
export interface Selection {
  /**
   * The entities that the client has after this message, in ascending order. Each is an index in the list of all
   * entities: its row, plus `first` of its type.
   */
  readonly entities: Int32Array
  readonly types: readonly SelectedRows[]
  readonly players: SelectedPlayers
}

/** The client saw the player in its baseline. */
export const SHOWN_BEFORE = 1
/** The client sees the player after this message. */
export const SHOWN_AFTER = 2

/** The players whose inputs a client may know. */
export interface SelectedPlayers {
  /** For each seat: SHOWN_BEFORE, SHOWN_AFTER, both added, or 0. */
  readonly when: Uint8Array
  /** The seats for which `when` is not 0. Only the first `count` entries are valid. */
  readonly seats: Int32Array
  readonly count: number
}

/** The selected entities of one type. All lists are in ascending order. */
export class SelectedRows {
  /** Where the type begins in the list of all entities: the sum of `max` of the types before it. */
  readonly first: number
  /** Where the type begins and ends in `Selection.entities`. */
  start = 0
  end = 0
  /** How many entities the client had in its baseline. */
  known = 0
  /** Which of these it no longer has: 0 is the first that it had. */
  readonly removed: Int32Array
  removedCount = 0
  /**
   * Indexes into `Selection.entities` of the entities that are new to the client, that may differ from their
   * prediction, or whose owner may have changed its inputs.
   */
  readonly notable: Int32Array
  /** For each of `notable`: its row in the baseline, where it must have the same owner. -1: it is new to the client. */
  readonly sources: Int32Array
  notableCount = 0

  constructor(first: number, max: number) {
    this.first = first
    this.removed = new Int32Array(max)
    this.notable = new Int32Array(max)
    this.sources = new Int32Array(max)
  }
}
