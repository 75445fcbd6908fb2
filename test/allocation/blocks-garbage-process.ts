/**
 * Prints how many bytes a tick of a room allocates whose steps paint cells and edit lists, with its frames. With the
 * argument `interest`, the room has interest management.
 */
import { angle, axis2, button, defineGame, grid, int, list, ownerOnly, press, record } from '@tickmesh/shared'
import { ServerRoom } from './server-room.ts'
import { tickGarbage, warmUp } from './tick-garbage.ts'

const SIDE = 256
const PLAYERS = 8
const WARM_TICKS = 9_000
const ROUNDS = 300
const ITEMS = Array.from({ length: 7 }, (_, n) => ({ kind: n, count: n + 1 }))

const game = defineGame({
  id: 'garbage',
  maxPlayers: PLAYERS,
  // The players of `ServerRoom` send these inputs.
  input: { move: axis2(), aim: angle(10), run: button(), fire: press() },
  grids: { ground: grid(SIDE, SIDE, int(0, 15)) },
  entities: {
    painter: {
      max: 2 * PLAYERS,
      fields: {
        x: int(0, 2_000),
        y: int(0, 2_000),
        trail: list(int(0, SIDE * SIDE), 30),
        here: record({ x: int(0, 2_000) }),
        there: record({ x: int(0, 2_000) }),
        bag: ownerOnly(list(record({ kind: int(0, 9), count: int(1, 9) }), 6)),
      },
      step(painter, _input, ctx) {
        const { trail, bag } = painter
        painter.x = (painter.x + 1) % SIDE
        painter.y = (painter.y + (ctx.tick % 3 === 0 ? 1 : 0)) % SIDE
        ctx.world.ground.set(painter.x, painter.y, (ctx.world.ground.get(painter.x, painter.y) + painter.owner) % 16)
        const { here } = painter
        painter.here = painter.there
        painter.there = here
        if (trail.length === trail.max) trail.shift()
        trail.push(painter.y * SIDE + painter.x)
        if (bag.length === bag.max) bag.removeAt(ctx.tick % bag.max)
        bag.insert(0, ITEMS[ctx.tick % ITEMS.length] ?? {})
      },
    },
  },
})

const rules = process.argv[2] === 'interest' ? { interest: { grid: { x: 'x', y: 'y', radius: 48 } } } : {}
const room = new ServerRoom(game, PLAYERS, 2, 1, rules)
warmUp(room, WARM_TICKS)
process.stdout.write(`${JSON.stringify(tickGarbage(room, ROUNDS))}\n`)
