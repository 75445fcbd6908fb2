/**
 * Records when a player lets go of an entity, such as a thrown item or a vehicle. Its client then draws the entity between
 * the present and playback for a moment, and lag compensation and kill cams follow that. Journals lack this log, so they get
 * the result of each tick that uses it.
 */
import type { Releases, Simulation } from '@tickmesh/shared/internal'
import type { Transaction } from './transaction.ts'

/** A release takes five times the view lag, which is less than the stored history. */
const KEPT_HISTORIES = 5

export class ReleaseLog implements Releases {
  readonly #sim: Simulation
  readonly #transaction: Transaction
  readonly #keptTicks: number
  /** For each seat and entity id, the last tick at whose end the seat held the entity. The oldest release comes first. */
  readonly #ticks: (Map<number, number> | undefined)[] = []
  readonly #newest: Int32Array
  /** Pairs of an id and a seat, for the entities that were carried or steered after the last tick. */
  readonly #controlled: number[] = []
  #controlledEnd = 0

  constructor({ sim, transaction }: { sim: Simulation; transaction: Transaction }, historyTicks: number) {
    this.#sim = sim
    this.#transaction = transaction
    this.#keptTicks = KEPT_HISTORIES * historyTicks
    this.#newest = new Int32Array(sim.game.seatRows).fill(-1)
  }

  heldUntil(id: number, seat: number): number {
    return this.#ticks[seat]?.get(id) ?? -1
  }

  newestOf(seat: number): number {
    return this.#newest[seat] ?? -1
  }

  /** Without a `parentRef`, only an entity that its player's own step gives away is released. Others slide. */
  givenAway(id: number, owner: number): void {
    const { game, context } = this.#sim
    if (game.attachments || (game.predict === 'own' && context.seat === owner)) this.#add(id, owner)
  }

  /** Call this when the world has settled at the end of a tick. */
  noteParents(): void {
    const { world, game } = this.#sim
    const links = game.attachments?.linksOf(world)
    if (links === undefined) return
    const controlled = this.#controlled
    for (let at = 0; at < this.#controlledEnd; at += 2) {
      const entity = world.find(controlled[at] as number)
      if (entity === undefined || links.holderAt(links.indexOf(entity)) !== controlled[at + 1])
        this.#add(controlled[at] as number, controlled[at + 1] as number)
    }
    this.#controlledEnd = 0
    for (let n = 0; n < 2 * links.count; n++) {
      const child = links.children[n >> 1] as number
      const at = n % 2 === 0 ? child : (links.parents[child] as number)
      const seat = links.holderAt(at)
      if (seat === links.ownerAt(at)) continue
      controlled[this.#controlledEnd++] = links.idAt(at)
      controlled[this.#controlledEnd++] = seat
    }
  }

  #add(id: number, seat: number): void {
    // A direct bot sees a released entity in playback at once.
    if (seat === 0 || this.#sim.inputs.isDirectBot[seat] === 1) return
    const tick = this.#sim.world.tick - 1
    this.#ticks[seat] ??= new Map()
    const ticks = this.#ticks[seat]
    const [before, newest] = [ticks.get(id), this.newestOf(seat)]
    this.#transaction.onUndo(() => {
      this.#newest[seat] = newest
      if (before === undefined) ticks.delete(id)
      else ticks.set(id, before)
    })
    ticks.delete(id)
    for (const [old, heldUntil] of ticks) {
      if (heldUntil > tick - this.#keptTicks) break
      ticks.delete(old)
    }
    ticks.set(id, tick)
    this.#newest[seat] = tick
  }
}
