/** Prints how many bytes a server's tick allocates for each body that can touch nothing, with 48 of them inside of a wall. */
import { defineGame, stick } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { median } from '../../tickmesh/src/testing/statistics.ts'
import { bytesOfStretch } from './new-object-bytes.ts'
import { ServerRoom, STRETCH_TICKS } from './server-room.ts'

const BODIES = 48
const corners = [
  { x: -100, y: 0 },
  { x: 0, y: 100 },
  { x: 100, y: 0 },
  { x: 0, y: -100 },
  { x: -100, y: 0 },
]
const physics = physics2d({ gravity: { x: 0, y: -9.5 }, scenery: [{ shape: { kind: 'line', points: corners } }] })

const game = defineGame({
  id: 'lone-garbage',
  input: { move: stick() },
  entities: {
    ball: {
      max: BODIES,
      fields: physics.fields,
      body: physics.body({ shape: { kind: 'circle', radius: 0.25 }, mass: 0.45, drag: 0.6, sleeps: false }),
      step(ball) {
        if (ball.y < 0) ball.vy = 8
      },
    },
  },
})

const rules = {
  onCreate(room: { spawn(type: string, fields: object): void }) {
    for (let n = 0; n < BODIES; n++) room.spawn('ball', { x: 2 * n - BODIES, y: n / 8 })
  },
}
const room = new ServerRoom(game, 1, 0, 1, rules)
room.run(9_000)
const bytes = Array.from({ length: 101 }, () => bytesOfStretch(room)?.ticks ?? []).flat()
process.stdout.write(`${median(bytes) / STRETCH_TICKS / BODIES}\n`)
