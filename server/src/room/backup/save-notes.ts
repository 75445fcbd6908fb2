/** The session notes of a room that saves, and what a standby keeps of them. Shards of earlier releases refuse them. */
import { is, isCount, optional, record } from '@tickmesh/shared/internal'

export type SaveNote =
  /** The room's run in the database, its last confirmed save, and all later ones. */
  | readonly ['run', id: string, known: readonly string[]]
  /** A row that the run holds. `isLeft`: a save frees it, or may have done so. */
  | readonly ['row', key: string, hold: number, version: number, data: string, isLeft: boolean]
  | readonly ['row-off', key: string]

const isString = (value: unknown): value is string => typeof value === 'string'
/** A room has up to 1,000 players, and keeps the rows of those who have left until a save frees them. */
const MAX_ROWS = 16_384

export const SAVE_CHECKS: Readonly<Record<SaveNote[0], (fields: readonly unknown[]) => boolean>> = {
  run: ([id, known]) => isString(id) && Array.isArray(known) && known.every(isString),
  row: ([key, hold, version, data, isLeft]) =>
    isString(key) && Number.isSafeInteger(hold) && isCount(version) && isString(data) && typeof isLeft === 'boolean',
  'row-off': ([key]) => isString(key),
}

/** What a room saves. Changed rules are no new version of the game, so a shard compares this before it takes a copy. */
export interface SavesHead {
  readonly character?: { readonly name: string; readonly version: number }
  /** The room's id, if its world lasts. */
  readonly world?: string
}

export const SAVES_HEAD = record<SavesHead>({
  character: optional(record({ name: is(isString), version: is(isCount) })),
  world: optional(is(isString)),
})

export class SaveLedger {
  run: { readonly id: string; readonly known: readonly string[] } | undefined
  readonly rows = new Map<string, Readonly<{ hold: number; version: number; data: string; isLeft: boolean }>>()

  /** Returns false if the note is impossible. */
  apply(note: SaveNote): boolean {
    if (note[0] === 'run') this.run = { id: note[1], known: note[2] }
    else if (note[0] === 'row-off') this.rows.delete(note[1])
    else this.rows.set(note[1], { hold: note[2], version: note[3], data: note[4], isLeft: note[5] })
    return this.rows.size <= MAX_ROWS
  }

  notes(): SaveNote[] {
    if (this.run === undefined) return []
    const rows = [...this.rows].map(([key, row]): SaveNote => ['row', key, row.hold, row.version, row.data, row.isLeft])
    return [['run', this.run.id, this.run.known], ...rows]
  }
}
