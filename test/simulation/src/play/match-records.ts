/** The recorded ticks of one simulated match. After the run, they are simulated again, and must give the same states. */
import type { RoomEpoch } from '@tickmesh/server/cluster'
import { ByteReader, STREAM_STILL } from '@tickmesh/shared/internal'
import { epochText, type Invariants } from '../invariants.ts'
import type { MatchVersions, TickOutcome } from './match-versions.ts'

/** One tick, or all ticks that a resting room has skipped. `tick` is then the last of them. */
export interface Recorded extends Partial<TickOutcome> {
  readonly tick: number
  readonly stillTicks?: number | undefined
}

interface Kept extends Recorded {
  readonly epoch: RoomEpoch
}

export class MatchRecords {
  /** How often the room has skipped ticks because it rested, how many, and how often a new owner has done that. */
  readonly rests = { count: 0, ticks: 0, takenOver: 0 }
  readonly #room: string
  readonly #versions: MatchVersions
  readonly #invariants: Invariants
  /** The key is the tick of the record. For a rest, it is the first skipped tick. */
  readonly #records = new Map<number, Kept>()

  constructor(room: string, versions: MatchVersions, invariants: Invariants) {
    this.#room = room
    this.#versions = versions
    this.#invariants = invariants
  }

  add(epoch: RoomEpoch, firstTick: number, { tick, journal, stillTicks }: Recorded): void {
    if (stillTicks !== undefined) {
      this.rests.count++
      this.rests.ticks += stillTicks
      if (journal === undefined) this.rests.takenOver++
    }
    this.#records.set(firstTick, { tick, epoch, ...(journal && { journal: journal.slice() }) })
  }

  /** Adds the record for ticks that have run earlier: one that skips them, or the state after the last of them. */
  addDeferred(journal: Uint8Array): void {
    const reader = new ByteReader().start(journal)
    const [kind, tick] = [reader.u8(), reader.varint()]
    const firstTick = kind === STREAM_STILL ? tick - reader.varint() + 1 : tick
    const epoch = this.#records.get(firstTick)?.epoch
    if (epoch !== undefined) this.#records.set(firstTick, { tick, epoch, journal: journal.slice() })
  }

  /** Simulates the match again up to `committedTick`, and counts the ticks whose result differs from the recorded one. */
  replay(committedTick: number): { readonly ticks: number; readonly mismatches: number } {
    let mismatches = 0
    const ticks = this.#versions.replay(committedTick, (replica, tick) => {
      const record = this.#records.get(tick)
      if (record === undefined) {
        this.#invariants.accuse(
          'committed tick has no record',
          `${this.#room}: tick ${tick}, though ticks up to ${committedTick} are committed`,
        )
        return false
      }
      const vacated = this.#versions.vacated.get(tick - 1)
      if (vacated !== undefined) replica.load(vacated)
      if (record.journal === undefined) replica.skipTo(record.tick)
      if (record.journal === undefined || replica.apply(record.journal)) return true
      mismatches++
      if (mismatches > 1) return true
      const what = `tick ${tick} of ${epochText(record.epoch)} gives another state when it is replayed`
      this.#invariants.accuse('committed tick differs', `${this.#room}: ${what}`)
      return true
    })
    return { ticks, mismatches }
  }
}
