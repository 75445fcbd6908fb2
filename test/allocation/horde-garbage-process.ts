/** Prints how many bytes a tick allocates in a room with interest, whose players have 100 units each and see a horde. */
import { angle, axis2, button, defineGame, int, press, saturates } from '@tickmesh/shared'
import { ServerRoom } from './server-room.ts'
import { tickGarbage, warmUp } from './tick-garbage.ts'

const PLAYERS = 2
const UNITS = 100
const SIDE = 1_000
const ROUNDS = 100

const game = defineGame({
  id: 'horde',
  maxPlayers: PLAYERS,
  // The players of `ServerRoom` send these inputs.
  input: { move: axis2(), aim: angle(10), run: button(), fire: press() },
  entities: {
    unit: {
      max: 2 * PLAYERS * UNITS,
      // `ServerRoom` spawns some units beyond the edge.
      fields: { x: saturates(int(0, SIDE, { smooth: true })), y: saturates(int(0, SIDE, { smooth: true })) },
      step(unit) {
        unit.x = (unit.x + 1 + (unit.id % 5)) % SIDE
        unit.y = (unit.y + 1 + (unit.id % 7)) % SIDE
      },
    },
  },
})

const room = new ServerRoom(game, PLAYERS, UNITS, 1, { interest: { grid: { radius: 90 } } })
warmUp(room, 9_000)
process.stdout.write(`${JSON.stringify(tickGarbage(room, ROUNDS))}\n`)
