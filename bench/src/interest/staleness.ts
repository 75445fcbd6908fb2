/**
 * Measures how old the entities on a client's screen are, by comparing the client's snapshots with the server's
 * recorded state.
 *
 * Each snapshot is checked just before the next one replaces it, when it is oldest. The age of an entity says how long
 * ago the server had the state that the screen shows. If the entity is missing on the screen, its age is the time since
 * it came into view.
 *
 * Network delay is not included. With 20 snapshots a second, everything that moves is at least 50 ms old.
 */
import type { CompiledEntity, CompiledGame } from '@tickmesh/shared/internal'
import { Extrapolator } from './extrapolator.ts'
import type { ShownFrame } from './snapshot-sampler.ts'
import { idAt, placeOf, rowCount, rowOf, rowOfOwner, sameFields } from './world-rows.ts'

/** The recorded states of the server. `worlds[i]` is the state at tick `firstTick + i`. */
export interface TruthIndex {
  readonly game: CompiledGame
  readonly firstTick: number
  readonly worlds: readonly Int32Array[]
}

export interface Staleness {
  worstTicks: number
  /** The number of entities that a client showed in a state that the server never had. Should be 0. */
  unmatched: number
  /** The number of entities that the player should have seen, but that were not on the client's screen yet. */
  missing: number
  /** `ages[t]` is how many entities were outdated by t ticks. */
  readonly ages: number[]
  /** The total number of entities in view, added up over all snapshots that were checked. */
  inView: number
  /** The number of snapshots that were checked. */
  moments: number
}

export interface View {
  /** The type of the player's own entity, which is at the centre of its view. */
  readonly centre: string
  readonly radius: number
}

/** Splits the recorded state into ticks. Throws if a tick is missing. */
export function indexTruth(
  game: CompiledGame,
  truth: { readonly ticks: readonly number[]; readonly worlds: Int32Array },
): TruthIndex {
  const { worldInts } = game
  const firstTick = truth.ticks[0] ?? 0
  if (truth.ticks.some((tick, index) => tick !== firstTick + index))
    throw new Error('the recorded state has gaps, so the ages would be wrong. Record every tick.')
  const worlds = truth.ticks.map((_, index) => truth.worlds.subarray(index * worldInts, (index + 1) * worldInts))
  return { game, firstTick, worlds }
}

function noStaleness(): Staleness {
  return { worstTicks: 0, unmatched: 0, missing: 0, ages: [], inView: 0, moments: 0 }
}

interface Moment {
  /** The snapshot that is on the client's screen. */
  readonly shown: Int32Array
  readonly shownAt: number
  readonly at: number
  /** The server's state at the tick of the client's next snapshot. `shown` is compared with it. */
  readonly now: Int32Array
  readonly seat: number
}

export class StalenessMeter {
  readonly sum = noStaleness()
  private readonly truth: TruthIndex
  private readonly view: View
  private readonly carried: Extrapolator
  private readonly own: CompiledEntity

  constructor(truth: TruthIndex, view: View) {
    const own = truth.game.entities.find(({ name }) => name === view.centre)
    if (own === undefined)
      throw new Error(
        `the game has no entity type "${view.centre}". Use one of: ${truth.game.entities.map(({ name }) => name).join(', ')}.`,
      )
    this.truth = truth
    this.view = view
    this.own = own
    this.carried = new Extrapolator(truth.game)
  }

  add(client: { readonly seat: number; readonly shown: readonly ShownFrame[] }, fromTick: number): void {
    const { worlds, firstTick } = this.truth
    for (let n = 1; n < client.shown.length; n++) {
      const [before, next] = [client.shown[n - 1], client.shown[n]]
      if (before === undefined || next === undefined || next.tick < fromTick) continue
      const at = next.tick - firstTick
      const now = worlds[at]
      if (now === undefined) continue
      this.sum.moments++
      this.judge({ shown: before.world, shownAt: before.tick - firstTick, at, now, seat: client.seat })
    }
  }

  private judge(moment: Moment): void {
    const { sum } = this
    for (const type of this.truth.game.entities) {
      const rows = rowCount(type, moment.now)
      for (let row = 0; row < rows; row++) {
        if (!this.isInView(moment.now, type, row, moment.seat)) continue
        sum.inView++
        const age = this.ageOf(moment, type, row)
        if (age === 0) continue
        sum.worstTicks = Math.max(sum.worstTicks, age)
        sum.ages[age] = (sum.ages[age] ?? 0) + 1
      }
    }
  }

  private ageOf(moment: Moment, type: CompiledEntity, row: number): number {
    const { now, shown, shownAt, at } = moment
    const { worlds } = this.truth
    const id = idAt(type, now, row)
    const shownRow = rowOf(type, shown, id)
    if (shownRow < 0) {
      this.sum.missing++
      return at - this.inViewSince(moment, type, id)
    }
    if (sameFields(type, now, row, shown, shownRow)) return 0
    for (let s = shownAt; s >= 0; s--) {
      // The client extrapolates entities for which it gets no updates. So this looks for an earlier state that leads to
      // the shown one.
      if (!this.carried.carry(type, id, worlds, s, shownAt)) continue
      if (sameFields(type, this.carried.world.ints, 0, shown, shownRow)) return at - s
    }
    this.sum.unmatched++
    return at
  }

  private inViewSince({ at, seat }: Moment, type: CompiledEntity, id: number): number {
    let since = at
    while (since > 0) {
      const then = this.truth.worlds[since - 1]
      const row = then === undefined ? -1 : rowOf(type, then, id)
      if (then === undefined || row < 0 || !this.isInView(then, type, row, seat)) break
      since--
    }
    return since
  }

  private isInView(world: Int32Array, type: CompiledEntity, row: number, seat: number): boolean {
    const { own, view } = this
    const ownRow = rowOfOwner(own, world, seat)
    if (ownRow < 0) return false
    const [mine, its] = [placeOf(own), placeOf(type)]
    const dx = (world[its.x + row] ?? 0) * its.step - (world[mine.x + ownRow] ?? 0) * mine.step
    const dy = (world[its.y + row] ?? 0) * its.step - (world[mine.y + ownRow] ?? 0) * mine.step
    return dx * dx + dy * dy <= view.radius * view.radius
  }
}
