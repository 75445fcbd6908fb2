/** Notes whose steps have used some entity types of `ctx.world` in this tick. It is quick enough for production. */
import type { CompiledEntity, Simulation } from '@tickmesh/shared/internal'

export class WorldReadTracker {
  /** 1 at `seat * types + type` if a step of this seat has used the type. Seat 0 stands for steps without an owner. */
  private readonly used: Uint8Array
  private readonly types: number
  /** False if clients also compute steps of entities without an owner. */
  private readonly predictsOwn: boolean

  /** A call of `ctx.seenBy` counts as a use of all `targets`. */
  constructor(
    { game, context, world }: Simulation,
    watched: readonly CompiledEntity[],
    targets: readonly CompiledEntity[],
  ) {
    const types = game.entities.length
    const used = new Uint8Array(game.seatRows * types)
    this.types = types
    this.used = used
    this.predictsOwn = game.predict === 'own'
    const tables: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(world.byName)
    for (const { name, index } of watched) {
      const table = world.byName[name]
      const get = () => {
        used[context.seat * types + index] = 1
        return table
      }
      tables[name] = { enumerable: true, get }
    }
    context.world = Object.defineProperties({}, tables)
    if (targets.length === 0) return
    context.observers.push({
      rewinding() {
        for (const { index } of targets) used[context.seat * types + index] = 1
      },
    })
  }

  clear(): void {
    this.used.fill(0)
  }

  /** True if the type was used by a step that this player's client may compute, too. */
  has(seat: number, type: number): boolean {
    return this.used[seat * this.types + type] === 1 || (!this.predictsOwn && this.used[type] === 1)
  }
}
