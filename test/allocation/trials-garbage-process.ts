/** Prints how many bytes a client allocates for each step of a rival that reads an input which the client lacks. */
import { angle, axis, bool, button, defineGame, fixed, int, publicInput, timer } from '@tickmesh/shared'
import { SEAT_PRESENT, Simulation, SnapshotRing } from '@tickmesh/shared/internal'
import { RemoteInputs } from '../../client-sdk/src/prediction/remote-inputs.ts'
import { median } from '../../tickmesh/src/testing/statistics.ts'
import { newObjectBytes } from './new-object-bytes.ts'

const RIVALS = 8
const TICKS = 500

const place = fixed(-1000, 1000, 1 / 256)
const game = defineGame({
  id: 'guards',
  predict: 'all',
  input: { run: publicInput(axis()), block: button(), aim: angle(12) },
  events: { swung: {} },
  entities: {
    fighter: {
      fields: { x: place, guards: bool(), shield: timer(1), age: int(0, 9) },
      step(me, { block }, ctx) {
        me.guards = block
        me.age = (me.age + 1) % 10
        me.x = (me.x + (block ? 0.25 : 0.75)) % 900
        if (block) me.shield = 0.1
        if (me.age === 0) ctx.emit('swung')
      },
    },
    turret: {
      fields: { x: place, aim: angle(12), age: int(0, 9) },
      step(me, { run, aim }) {
        me.aim = aim
        me.age = (me.age + 1) % 10
        me.x = (me.x + 0.5 + run) % 900
      },
    },
  },
})

const sim = new Simulation(game, { side: 'client', development: false, snapshots: new SnapshotRing(2, game.worldInts) })
sim.seat = 1
for (let seat = 2; seat < 2 + RIVALS; seat++) {
  sim.world.ints[game.seatBase + SEAT_PRESENT * game.seatRows + seat] = 1
  sim.world.spawn(seat % 2, seat, seat)
}
new RemoteInputs(game, 1, [sim]).writeTo(sim.world.ints)

const grown: number[] = []
for (let round = 0; round < 30; round++) {
  const before = newObjectBytes()
  for (let tick = 1; tick <= TICKS; tick++) sim.step(round * TICKS + tick)
  grown.push(newObjectBytes() - before)
}
// V8 optimizes the code during the first rounds.
process.stdout.write(`${median(grown.slice(20)) / TICKS / RIVALS}\n`)
