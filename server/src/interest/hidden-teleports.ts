/**
 * A viewer's snapshots are several ticks apart, so an entity can vanish, teleport and return between two of them. This
 * takes a teleport out of the count of each viewer who does not see the entity at the end of that tick.
 */
import { HEADER_COUNTS, teleportsOf, type View } from '@tickmesh/shared/internal'
import { addBit, hasBit } from './bit-set.ts'
import type { ClientInterest } from './client-interest.ts'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import { type EntityViewers, SPECTATORS } from './entity-viewers.ts'
import type { WitnessSources } from './lifetime-witnesses.ts'
import { TeleportRecount } from './teleport-recount.ts'

export class HiddenTeleports {
  readonly ofSpectators = new TeleportRecount()
  readonly #tables: readonly InterestTable[]
  readonly #sources: WitnessSources
  readonly #onlookers: EntityViewers
  readonly #viewers: readonly (ClientInterest | undefined)[]
  readonly #seats: Int32Array

  constructor(
    setup: CompiledInterest,
    sources: WitnessSources,
    onlookers: EntityViewers,
    viewers: readonly (ClientInterest | undefined)[],
  ) {
    this.#tables = setup.tables.filter(({ always, plan }) => !always && plan.type.grid === undefined)
    this.#sources = sources
    this.#onlookers = onlookers
    this.#viewers = viewers
    this.#seats = new Int32Array(onlookers.words)
  }

  /** Judges the tick that has just run: after the last snapshot of an earlier tick, and before the first of this one. */
  endTick(tick: number): void {
    const { history, world } = this.#sources
    const before = history.find(tick - 1)
    const after = history.find(tick)
    if (before === undefined || after === undefined) return
    for (let t = 0; t < this.#tables.length; t++) {
      const { index, plan } = this.#tables[t] as InterestTable
      const { type, ids } = plan
      const oldCount = before[HEADER_COUNTS + index] as number
      for (let row = 0, old = 0, count = after[HEADER_COUNTS + index] as number; row < count; row++) {
        const id = after[ids + row] as number
        while (old < oldCount && (before[ids + old] as number) < id) old++
        if (old === oldCount || before[ids + old] !== id) continue
        const rise = teleportsOf(type, after, row) - teleportsOf(type, before, old)
        if (rise !== 0) this.#judge(index, world.table(index).viewAt(row), rise)
      }
    }
  }

  #judge(type: number, entity: View, rise: number): void {
    const seats = this.#seats
    const onlookers = this.#onlookers
    const { scope } = this.#sources
    const { id } = entity
    for (let word = 0; word < seats.length; word++) seats[word] = 0
    for (let i = 0; i < onlookers.count; i++) {
      const { seat } = onlookers.at(i)
      if (this.#recountOf(seat)?.has(type, id) === true) addBit(seats, seat)
    }
    scope.enter()
    try {
      onlookers.keepViewers(seats, entity)
    } catch (error) {
      seats.fill(0)
      scope.fail(error)
    }
    scope.leave()
    for (let i = 0; i < onlookers.count; i++) {
      const { seat } = onlookers.at(i)
      if (!hasBit(seats, seat)) this.#recountOf(seat)?.hide(type, id, rise)
    }
  }

  #recountOf(seat: number): TeleportRecount | undefined {
    return seat === SPECTATORS.seat ? this.ofSpectators : this.#viewers[seat]?.teleports
  }
}
