/**
 * Remembers which entities predicted steps have despawned, such as eaten pellets. Playback has them for another round trip
 * and the interpolation delay, so display frames leave them out. The predicted world alone cannot tell: it also lacks the
 * pellets that rivals have eaten, which stay on the screen until playback reaches that bite.
 */
import { PREDICTED, type Simulation, timelineOf } from '@tickmesh/shared/internal'

/** Longer than the server waits for a late input, catches up, and playback follows. */
const KEPT_S = 10

export class PredictedDespawns {
  /** The predicted tick of each despawn, by id. */
  readonly #ticks: Map<number, number>
  readonly #sim: Simulation

  constructor(sim: Simulation, ticks = new Map<number, number>()) {
    this.#ticks = ticks
    this.#sim = sim
    const { world, game } = sim
    if (game.predict !== 'all') world.onDespawn = (index, row) => this.#add(world.table(index).viewAt(row).id)
  }

  /** With 'near' or `parentRef`, a client also runs the steps of interpolated entities. Their despawns wait for playback. */
  #add(id: number): void {
    const { world, context, seat } = this.#sim
    if (id === context.entityId) return
    for (let index = 0; index < world.tables.length; index++) {
      const table = world.table(index)
      // The stepping entity may have despawned itself first, as a bullet does.
      const row = table.rowOf(context.entityId)
      if (row >= 0 && timelineOf(table.viewAt(row), seat, world) === PREDICTED) this.#ticks.set(id, world.tick)
    }
  }

  /** Forgets the despawns that a rollback has undone, and those that playback has long passed. */
  prune(): void {
    if (this.#ticks.size > 0) this.#ticks.forEach(this.#pruneOne)
  }

  readonly #pruneOne = (tick: number, id: number): void => {
    const { world, game } = this.#sim
    if (world.tick - tick > KEPT_S * game.tickRate || world.has(id)) this.#ticks.delete(id)
  }
}
