/** What opaque ids cost: each match runs once with them, and once with the counted ids of a room without interest management. */
import { HEADER_NEXT_ID } from '@tickmesh/shared/internal'
import { button, defineGame, fixed, int, press, SeededRandom, stick } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const SIZE = 3_000
const place = fixed(0, SIZE, 1 / 16)
const speed = fixed(-512, 512, 1 / 16)
const body = { x: place, y: place, vx: speed, vy: speed }

function fly(one, _held, dt) {
  if (one.x + one.vx * dt < 0 || one.x + one.vx * dt > SIZE) one.vx = -one.vx
  if (one.y + one.vy * dt < 0 || one.y + one.vy * dt > SIZE) one.vy = -one.vy
  one.x += one.vx * dt
  one.y += one.vy * dt
}

const gameOf = ({ hasEvents, predict = 'own' }) =>
  defineGame({
    id: 'ids',
    maxPlayers: 12,
    predict,
    input: { move: stick(), fire: press(), spray: button() },
    events: { shot: { x: place, y: place } },
    entities: {
      hero: {
        fields: body,
        motion(hero, { move }, dt) {
          hero.vx = 200 * move.x
          hero.vy = 200 * move.y
          fly(hero, undefined, dt)
        },
        step(hero, { fire, spray }, ctx) {
          ctx.move(hero)
          if (!fire && !(spray && ctx.tick % 15 === hero.owner)) return
          ctx.spawn('bullet', { x: hero.x, y: hero.y, vx: 2 * hero.vx, vy: 2 * hero.vy })
          if (hasEvents) ctx.emit('shot', { x: hero.x, y: hero.y })
        },
      },
      bullet: {
        max: 128,
        fields: { ...body, age: int(0, 60) },
        motion: fly,
        step(bullet, _input, ctx) {
          ctx.move(bullet)
          if (++bullet.age === 60) ctx.despawn(bullet)
        },
      },
      drone: { max: 300, fields: body, motion: fly },
      food: { max: 1_000, fields: { x: place, y: place, color: int(0, 7) } },
    },
  })

const WORKLOADS = {
  'drones pass through the view': { drones: 300 },
  'food is eaten and grows back': { food: 600 },
  'presses shoot, with an event': { fires: true, hasEvents: true },
  'presses shoot, without an event': { fires: true },
  "presses shoot, with predict: 'all'": { fires: true, predict: 'all' },
  'a held button shoots, with an event': { spray: true, hasEvents: true },
  'a held button shoots, without an event': { spray: true },
}

async function bytesOf({ drones = 0, food = 0, fires = false, spray = false, ...setting }, isOpaque) {
  const random = new SeededRandom(1)
  const somewhere = () => ({ x: SIZE * random.next(), y: SIZE * random.next() })
  const meals = []
  const grow = (room) => meals.push(room.spawn('food', { ...somewhere(), color: random.int(0, 7) }))
  const match = testMatch(gameOf(setting), {
    interest: { grid: { radius: 600, around: ['hero'] } },
    onCreate(room) {
      const probe = room.spawn('drone', {})
      // As in production.
      probe.world.mixesKeys = false
      if (!isOpaque) {
        probe.world.opaqueIds = undefined
        probe.world.ints[HEADER_NEXT_ID] = 1
      }
      room.despawn(probe)
      for (let n = 0; n < food; n++) grow(room)
    },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 1_000 + 80 * seat, y: 1_500 }),
    onTick(room) {
      while (room.world.drone.count < drones)
        room.spawn('drone', { ...somewhere(), vx: random.int(-120, 120), vy: random.int(-120, 120) })
      if (food === 0 || room.tick % 4 !== 0) return
      room.despawn(meals.splice(random.int(0, food - 1), 1)[0])
      grow(room)
    },
  })
  const clients = []
  for (let n = 0; n < 12; n++) clients.push(await match.join())
  const received = () => clients.reduce((sum, { room }) => sum + room.stats.bytesIn, 0)
  await match.run(1_000)
  const before = received()
  for (let quarter = 0; quarter < 40; quarter++) {
    for (const [n, client] of clients.entries()) {
      const angle = n + (quarter * (n % 2 ? 1 : -1)) / 8
      client.hold({ move: { x: Math.cos(angle), y: Math.sin(angle) }, spray })
      if (fires) client.press('fire')
    }
    await match.run(250)
  }
  return received() - before
}

it.each(Object.entries(WORKLOADS))('opaque ids cost at most 3 percent more bytes when %s', async (name, workload) => {
  const [counted, opaque] = [await bytesOf(workload, false), await bytesOf(workload, true)]
  process.stdout.write(
    `${name}: ${Math.round(counted / 12 / 10)} bytes a second, ${(100 * (opaque / counted - 1)).toFixed(1)} % more` +
      '\n',
  )
  expect(opaque / counted).toBeLessThanOrEqual(1.03)
})
