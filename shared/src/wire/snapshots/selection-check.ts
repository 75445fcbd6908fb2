/** Computes what `publicHash` returns for a world that contains only the entities and inputs of a selection. */
import { HEADER_SEED, SEAT_PRESENT } from '../../game/compiled.ts'
import { hashFinish, hashStep } from '../bytes/hash.ts'
import { type SelectedPlayers, type Selection, SHOWN_AFTER } from './selection.ts'
import type { SnapshotLayout } from './snapshot-layout.ts'

/** The first half of `hashStep`. The two halves are constants, because V8 checks a `function` anew before each call. */
const mixInt = (int: number): number => {
  const k = Math.imul(int, 0xcc9e_2d51)
  return Math.imul((k << 15) | (k >>> 17), 0x1b87_3593)
}

/** The second half of `hashStep`. */
const addMixed = (hash: number, mixed: number): number => {
  const h = hash ^ mixed
  return (Math.imul((h << 13) | (h >>> 19), 5) + 0xe654_6b64) | 0
}

export class SelectionCheck {
  /** How many of `words` are valid. */
  private count = 0
  /**
   * For each player: its seat and its inputs, each passed through `mixInt`. To a client, most players hold nothing. So
   * this list is made once per snapshot as if no player held anything, and each client changes only those that it sees.
   */
  private readonly words: Int32Array
  /** For each seat: where its inputs begin in `words`. 0: the seat is empty. */
  private readonly starts: Int32Array
  /** For each type: where its ids, owners, flags and public fields begin in a snapshot. */
  private readonly columns: readonly (readonly number[])[]
  private readonly layout: SnapshotLayout

  constructor(layout: SnapshotLayout) {
    this.layout = layout
    this.columns = layout.types.map(({ ids, owners, flags, fields }) => [
      ids,
      owners,
      flags,
      ...fields.map(({ offset }) => offset),
    ])
    this.words = new Int32Array(layout.game.seatRows * (1 + layout.levels.length))
    this.starts = new Int32Array(layout.game.seatRows)
  }

  /** Call this once per snapshot. */
  begin(current: Int32Array): void {
    const { words, starts } = this
    const { levels, game } = this.layout
    const present = game.seatBase + SEAT_PRESENT * game.seatRows
    let count = 0
    for (let seat = 1; seat < game.seatRows; seat++) {
      starts[seat] = 0
      if (current[present + seat] === 0) continue
      words[count++] = mixInt(seat)
      starts[seat] = count
      for (let l = 0; l < levels.length; l++) words[count++] = mixInt(levels[l]?.initial ?? 0)
    }
    this.count = count
  }

  /** `start` is the hash of the snapshot's tick and events. */
  hash(start: number, current: Int32Array, { entities, types, players }: Selection): number {
    this.setInputs(players, current)
    let hash = this.addPlayers(hashStep(start, current[HEADER_SEED] ?? 0))
    this.setInputs(players, undefined)
    let count = 1 + this.count
    for (let index = 0; index < types.length; index++) {
      const selected = types[index]
      if (selected === undefined) continue
      const { first, start, end } = selected
      const columns = this.columns[index] ?? []
      hash = hashStep(hash, end - start)
      for (let c = 0; c < columns.length; c++)
        hash = hashColumn(hash, current, (columns[c] ?? 0) - first, entities, start, end)
      count += 1 + (end - start) * columns.length
    }
    return hashFinish(hash, count * 4)
  }

  private addPlayers(start: number): number {
    const { words, count } = this
    let hash = start | 0
    for (let at = 0; at < count; at++) hash = addMixed(hash, words[at] ?? 0)
    return hash
  }

  /** Without `current`, the inputs become neutral again. */
  private setInputs({ when, seats, count }: SelectedPlayers, current: Int32Array | undefined): void {
    const { words, starts } = this
    const { levels } = this.layout
    for (let n = 0; n < count; n++) {
      const seat = seats[n] ?? 0
      const start = starts[seat] ?? 0
      if (start === 0 || ((when[seat] ?? 0) & SHOWN_AFTER) === 0) continue
      for (let l = 0; l < levels.length; l++) {
        const level = levels[l]
        if (level === undefined) continue
        words[start + l] = mixInt(current === undefined ? level.initial | 0 : (current[level.offset + seat] ?? 0))
      }
    }
  }
}

function hashColumn(
  before: number,
  current: Int32Array,
  offset: number,
  entities: Int32Array,
  start: number,
  end: number,
): number {
  let hash = before | 0
  for (let n = start; n < end; n++) hash = addMixed(hash, mixInt(current[(offset + (entities[n] ?? 0)) | 0] ?? 0))
  return hash
}
