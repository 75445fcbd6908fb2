/** A world without a room, on which tests place bodies and step them. */
import { DeterminismGuard, Simulation } from '@tickmesh/shared/internal'

export function benchTop(game, side: 'server' | 'client' = 'server') {
  const sim = new Simulation(game, {
    side,
    development: true,
    guard: new DeterminismGuard(),
    snapshots: { find: () => undefined },
  })
  const { world } = sim
  return {
    sim,
    world,
    /** Returns a function that finds the entity, because its object may change with each tick. */
    add(type: string, fields = {}, owner = 0) {
      const view = world.spawn(world.byName[type].type.index, world.takeId(), owner)
      world.assign(view, fields)
      const { id } = view
      return () => world.find(id) as never as Record<string, number>
    },
    run(ticks: number, each = () => {}) {
      for (let tick = 0; tick < ticks; tick++) {
        sim.step(world.tick + 1)
        sim.settle()
        each()
      }
    },
  }
}
