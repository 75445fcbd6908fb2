/** Prints how many bytes a tick allocates in which 1,000 entities move and ask for their neighbours. */
import { circle, defineGame, fixed, int, SeededRandom } from '@tickmesh/shared'
import { Simulation, SnapshotRing } from '@tickmesh/shared/internal'
import { median } from '../../tickmesh/src/testing/statistics.ts'
import { newObjectBytes } from './new-object-bytes.ts'

const ENTITIES = 1_000
/** With this area, a query finds about four entities. */
const SIDE = 159
const RADIUS = 5
const TICKS = 100

let found = 0
function countOne(): void {
  found++
}

const place = fixed(-1, SIDE + 1, 1 / 256)
const speed = fixed(-16, 16, 1 / 256)
const game = defineGame({
  id: 'flock',
  input: {},
  entities: {
    boid: {
      fields: { x: place, y: place, vx: speed, vy: speed, near: int(0, ENTITIES) },
      max: ENTITIES,
      hitbox: circle(1),
      step(boid, _input, ctx) {
        boid.x += boid.vx * ctx.dt
        boid.y += boid.vy * ctx.dt
        if (boid.x < 0 || boid.x > SIDE) boid.vx = -boid.vx
        if (boid.y < 0 || boid.y > SIDE) boid.vy = -boid.vy
        found = 0
        ctx.world.boid.within(boid.x, boid.y, RADIUS, countOne)
        boid.near = found
      },
    },
  },
})

const sim = new Simulation(game, { side: 'server', development: false, snapshots: new SnapshotRing(2, game.worldInts) })
const random = new SeededRandom(1)
for (let id = 1; id <= ENTITIES; id++) {
  const [x = 0, y = 0, vx = 0, vy = 0] = Array.from({ length: 4 }, () => random.next())
  sim.world.assign(sim.world.spawn(0, id, 0), { x: x * SIDE, y: y * SIDE, vx: 20 * vx - 10, vy: 20 * vy - 10 })
}

const grown: number[] = []
for (let round = 0; round < 9; round++) {
  const before = newObjectBytes()
  for (let tick = 1; tick <= TICKS; tick++) sim.step(round * TICKS + tick)
  grown.push(newObjectBytes() - before)
}
// V8 optimizes the code during the first rounds, and still compiles in a few later ones. What steps allocate would be in all.
process.stdout.write(`${median(grown.slice(4)) / TICKS}\n`)
