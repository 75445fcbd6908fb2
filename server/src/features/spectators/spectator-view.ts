/**
 * The part of a room that `rules.interest` lets spectators see. It is judged when a tick ends, and only this part enters
 * their delay buffer. So no later code can send more, and the rules never answer for a past that they no longer know.
 */
import {
  type CompiledGame,
  clearRows,
  copyInts,
  type EventLog,
  gatherRows,
  HEADER_COUNTS,
  isSameWorld,
  tablesBase,
} from '@tickmesh/shared/internal'
import type { InterestTable } from '../../interest/compiled-interest.ts'
import { SPECTATORS } from '../../interest/entity-viewers.ts'
import type { Interest } from '../../interest/interest.ts'
import type { Match } from '../../room/match/match.ts'
import type { Replication } from '../../room/snapshots/replication.ts'
import type { ShownPast } from './delay-buffer.ts'

interface Snapshot {
  tick: number
  readonly world: Int32Array
}

const NEVER = Number.POSITIVE_INFINITY

export class SpectatorView implements ShownPast {
  /** What to tell the author when a spectator comes, if the rules give spectators no viewpoint. */
  readonly blindBecause: string | undefined
  readonly #game: CompiledGame
  readonly #match: Pick<Match, 'sim' | 'history'>
  readonly #interest: Interest
  readonly #replication: Pick<Replication, 'prepare'>
  #newest: Snapshot
  /** Spawns and despawns are found by comparing it with `#newest`. */
  #previous: Snapshot
  readonly #rows: Int32Array
  /** For each seat: 1 if it owns an entity of the newest snapshot. */
  readonly #isShown: Uint8Array

  /** From now on, the rules are asked about spectators. */
  constructor(match: Pick<Match, 'sim' | 'history'>, interest: Interest, replication: Pick<Replication, 'prepare'>) {
    const { game, total, rule } = interest.setup
    this.#game = game
    this.#match = match
    this.#interest = interest
    this.#replication = replication
    this.#newest = { tick: NEVER, world: new Int32Array(game.worldInts) }
    this.#previous = { tick: NEVER, world: new Int32Array(game.worldInts) }
    this.#rows = new Int32Array(total)
    this.#isShown = new Uint8Array(game.seatRows)
    interest.onlookers.hasSpectators = true
    if (rule.grid !== undefined && rule.grid.limitsSpectators === undefined && rule.center === undefined)
      this.blindBecause =
        'spectators get only the types in rules.interest.always, because they own no entity to see around. If they may see at any distance, write `limitsSpectators: false` in interest.grid. If not, write `limitsSpectators: true`.'
  }

  /** Judges the tick that has just ended. */
  look(tick: number): void {
    const truth = this.#match.history.find(tick)
    if (truth === undefined) return
    const next = this.#previous
    this.#previous = this.#newest
    this.#newest = next
    next.tick = tick
    this.#replication.prepare(tick)
    this.#copyVisible(truth, next.world)
    this.#interest.hiddenTeleports.ofSpectators.apply(this.#game, next.world)
    this.#copyHeader(truth, next.world)
  }

  /** Like `look`, between two ticks. The rules answer for the live world, which may have changed since. */
  lookIfUnchanged(tick: number): void {
    const { sim, history } = this.#match
    const truth = history.find(tick)
    if (truth !== undefined && isSameWorld(this.#game, truth, sim.world.ints)) this.look(tick)
  }

  /** Returns the newest snapshot up to `tick`, of the last two. So an idle period shows the world from its start. */
  find(tick: number): Int32Array | undefined {
    if (tick >= this.#newest.tick) return this.#newest.world
    return tick >= this.#previous.tick ? this.#previous.world : undefined
  }

  copyEvents(tick: number, to: EventLog): void {
    const { events } = this.#match.sim
    this.#interest.audiences.copyHeard(SPECTATORS.seat, events, tick, 0, events.count(tick), to)
  }

  #copyVisible(truth: Int32Array, world: Int32Array): void {
    const { tables } = this.#interest.setup
    const { place, count } = this.#interest.findForSpectators()
    const rows = this.#rows
    this.#isShown.fill(0)
    for (let index = 0, n = 0; index < tables.length; index++) {
      const { first, max, plan } = tables[index] as InterestTable
      let shown = 0
      for (; n < count && (place[n] as number) < first + max; n++) {
        const row = (place[n] as number) - first
        rows[shown++] = row
        this.#isShown[truth[plan.owners + row] as number] = 1
      }
      gatherRows(plan.type, truth, rows, shown, world)
      clearRows(plan.type, world, shown, world[HEADER_COUNTS + index] as number)
      world[HEADER_COUNTS + index] = shown
    }
  }

  /** Copies all but the counts. As for players, a player without a visible entity holds no input. */
  #copyHeader(truth: Int32Array, world: Int32Array): void {
    const { seatBase, seatRows } = this.#game
    const { levels } = this.#interest.setup.layout
    copyInts(truth, 0, world, 0, HEADER_COUNTS)
    copyInts(truth, seatBase, world, seatBase, tablesBase(this.#game) - seatBase)
    for (let l = 0; l < levels.length; l++) {
      const { offset, initial } = levels[l] as (typeof levels)[number]
      for (let seat = 1; seat < seatRows; seat++) if (this.#isShown[seat] === 0) world[offset + seat] = initial
    }
  }
}
