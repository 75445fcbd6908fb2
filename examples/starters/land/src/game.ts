/** What exists, and how it moves. The server and all pages run this, so that your own trail and land show at once. */
import {
  angle,
  angleDelta,
  atan2,
  clamp,
  cos,
  defineGame,
  enumeration,
  fixed,
  grid,
  hypot,
  int,
  list,
  ranOut,
  record,
  sin,
  stick,
  text,
  textField,
  timer,
} from 'tickmesh'
import { enclose, SEATS, SIZE } from './ground.ts'

/** Cells a second, and radians a second. */
const speed = { run: 15, turn: 7 }
/** A trail gets a new point after this many cells. From 1.5 on, its painted line could have holes. */
const GAP = 1.25

const place = fixed(0.5, SIZE - 0.5, 1 / 256)
const seat = int(0, SEATS)
const cells = int(0, SIZE * SIZE)

export const NAME_LENGTH = 32

export const game = defineGame({
  id: 'land',
  tickRate: 30,
  snapshotRate: 15,
  maxPlayers: SEATS,
  input: { move: stick() },
  grids: { ground: grid(SIZE, SIZE, seat) },
  events: { took: { by: seat }, out: { seat, by: seat, x: place, y: place } },
  commands: { take: { by: seat, from: seat, cells } },
  messages: { toServer: { rename: { name: text(16) } } },
  /** `land` has the number of cells of each seat. `winner` is a seat between two rounds, and otherwise 0. */
  attributes: { room: { land: [] as number[], winner: 0 } },
  entities: {
    clock: { max: 1, fields: { left: timer(3600) } },
    runner: {
      max: SEATS,
      fields: {
        x: place,
        y: place,
        heading: angle(12),
        state: enumeration('out', 'ready', 'running'),
        name: textField(NAME_LENGTH),
        trail: list(record({ x: fixed(0, SIZE, 1 / 16), y: fixed(0, SIZE, 1 / 16) }), 500),
      },
      motion(runner, { move }, dt) {
        if (runner.state !== 'running') return
        const turn = move.x || move.y ? angleDelta(runner.heading, atan2(move.y, move.x)) : 0
        runner.heading += clamp(turn, -speed.turn * dt, speed.turn * dt)
        runner.x += cos(runner.heading) * speed.run * dt
        runner.y += sin(runner.heading) * speed.run * dt
      },
      step(runner, { move }, ctx) {
        // The page stops its runner in the same tick as the server, so the end of a round does not pull it back.
        if (ranOut(ctx.world.clock.at(0), 'left')) runner.state = 'out'
        if (runner.state === 'ready' && (move.x || move.y)) {
          runner.state = 'running'
          runner.heading = atan2(move.y, move.x)
        }
        if (runner.state !== 'running') return
        ctx.move(runner)

        const { x, y, trail, owner } = runner
        const last = trail.at(-1)
        if (ctx.world.ground.get(x, y) !== owner) {
          if (last && hypot(x - last.x, y - last.y) < GAP) return
          // A trail that gets too long loses its beginning, and then encloses nothing.
          if (trail.length === trail.max) trail.shift()
          trail.push({ x, y })
        } else if (last) {
          for (const [from, cells] of enclose(ctx.world.ground, owner, trail).entries()) {
            if (cells > 0) ctx.command('take', { by: owner, from, cells })
          }
          trail.clear()
          ctx.emit('took', { by: owner })
        }
      },
    },
  },
})
