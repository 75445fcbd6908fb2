/** Prints how many bytes a server's tick allocates for each call of `moveBox`, with 16 heroes, balls and diggers each. */
import {
  bool,
  boxesOverlap,
  defineGame,
  fixed,
  flags,
  grid,
  level,
  moveBox,
  separateBoxes,
  stick,
  type Wall,
} from '@tickmesh/shared'
import { median } from '../../tickmesh/src/testing/statistics.ts'
import { bytesOfStretch } from './new-object-bytes.ts'
import { ServerRoom, STRETCH_TICKS } from './server-room.ts'

const PLAYERS = 16
const HERO = { width: 24.5, height: 32, gravity: 900 }
const BALL = { width: 10, height: 10, gravity: 400.5, bounce: 1 }
const DIGGER = {
  ...HERO,
  arcade: { dragX: 600.5, maxVelocityX: 180.5, maxSpeed: 500.5 },
  solidGrid: 'ground',
  solidCell: ({ rock }: { rock: boolean }) => rock,
}
const ROCK = { rock: true }
const AIR = { rock: false }

const map: Wall[] = [
  { x: 200, y: 300, width: 400, height: 20 },
  { x: 0, y: 150, width: 20, height: 300 },
  { x: 400, y: 150, width: 20, height: 300 },
  { x: 200, y: 240, width: 100, height: 10, oneWay: true },
  { x: 100, y: 300, radius: 40 },
  { ax: 300, ay: 290, bx: 400, by: 230 },
]
const place = fixed(0, 400, 1 / 256)
const speed = fixed(-900, 900, 1 / 256)
const fields = { x: place, y: place, vx: speed, vy: speed }

const game = defineGame({
  id: 'boxes-garbage',
  level: level<{ walls: Wall[] }>(),
  input: { move: stick() },
  grids: { ground: grid(32, 24, flags('rock'), { cellSize: 12.5 }) },
  entities: {
    digger: {
      fields,
      motion(digger, { move }, dt, { walls }) {
        if (moveBox(digger, dt, walls, DIGGER, 900.5 * move.x).down && move.y < 0) digger.vy = -300
      },
      step(digger, _input, ctx) {
        const { digger: all, ground } = ctx.world
        if (ctx.tick % 500 === 1) ground.fill(0, 20, 32, 1, ctx.tick % 2_000 > 1 ? ROCK : AIR)
        ctx.move(digger)
        for (let n = 0; n < all.count; n++)
          if (boxesOverlap(digger, DIGGER, all.at(n), DIGGER))
            separateBoxes(digger, DIGGER, all.at(n), DIGGER, ctx.level.walls)
      },
    },
    hero: {
      fields: { ...fields, grounded: bool() },
      motion(hero, { move }, dt, { walls }) {
        hero.vx = 200 * move.x
        if (hero.grounded && move.y < 0) hero.vy = -400
        hero.grounded = moveBox(hero, dt, walls, HERO).down
      },
    },
    ball: { fields, motion: (ball, _held, dt, { walls }) => void moveBox(ball, dt, walls, BALL) },
  },
})

const stage = { walls: map }
const rules = {
  onCreate: (room: { setLevel(level: object): void }) => room.setLevel(stage),
  onJoin(room: { spawn(type: string, fields: object): void }, { seat }: { seat: number }) {
    room.spawn('hero', { owner: seat, x: 20 * seat, y: 100 })
    room.spawn('digger', { owner: seat, x: 20 * seat, y: 100 })
    room.spawn('ball', { x: 20 * seat, y: 100, vx: 150.5 })
  },
}
const room = new ServerRoom(game, PLAYERS, 1, 1, rules, {}, { level: game.level?.pack(stage) })
room.run(9_000)
const bytes = Array.from({ length: 101 }, () => bytesOfStretch(room)?.ticks ?? []).flat()
process.stdout.write(`${median(bytes) / STRETCH_TICKS / (3 * PLAYERS)}\n`)
