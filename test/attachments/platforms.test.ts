/** Tests that other players stand on a mesh's moving platform, on the screen and for shots. */

import fc from 'fast-check'
import {
  bool,
  defineGame,
  fixed,
  groundedFlag,
  int,
  level,
  parentRef,
  platformAt,
  press,
  solidMesh,
  stick,
  walk,
  watchable,
} from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { expectContinuous } from './lifts.ts'

const square = (x: number, y: number, half: number) => ({
  points: [x - half, y, -half, x - half, y, half, x + half, y, half, x + half, y, -half],
  triangles: [0, 1, 2, 0, 2, 3],
})
const ferry = { ...square(0, 5, 2), path: [0, 0, 0, 0, 2, 8, 2, 0, 4, 0, 0, 0] }
const place = fixed(-100, 100, 1 / 1024)

it.each([20, 200])('at %i ms, a rider is drawn and rewound on its platform, and one below it is not', async (rttMs) => {
  const judged: number[] = []
  const game = defineGame({
    id: 'ferry',
    up: 'y',
    level: level(),
    input: { move: stick(), shoot: press() },
    entities: {
      player: {
        fields: { x: place, y: place, z: place, vx: place, vy: place, vz: place, grounded: bool(), tick: int(0, 1e9) },
        motion(player, { move }, dt, mesh) {
          player.vx = move.x * 6
          walk(player, dt, solidMesh(mesh), { radius: 0.4, height: 1.8 })
        },
        step(player, { shoot }, ctx) {
          player.tick = ctx.tick
          ctx.move(player)
          if (shoot && !ctx.predicting) judged.push(ctx.seenBy(player).world.player.at(0).x)
        },
      },
    },
  })
  const rooms = []
  const onCreate = (room) => {
    rooms.push(room)
    room.setLevel({ ...square(0, 0, 50), platforms: [ferry] })
  }
  const onJoin = (room, { seat }) => {
    const { x, y } = platformAt(ferry, room.tick / 60)
    room.spawn('player', { owner: seat, x: seat === 1 ? x : 4, y: seat === 1 ? y + 5.05 : 0 })
  }
  const lab = new Lab({ game, rules: { onCreate, onJoin }, seed: 1 })
  const move = { x: 0, y: 0 }
  await lab.join({ path: { rttMs }, sample: () => ({ move }) })
  await lab.join({ path: { rttMs } })
  const cat = await lab.join({ path: { rttMs } })
  const frames: { x: number; across: number; up: number; below: number }[] = []
  cat.onFrame(({ player }, { tick }) => {
    const [{ x, y }, ferryAt] = [player.at(0), platformAt(ferry, tick / 60)]
    frames.push({ x, across: x - ferryAt.x, up: y - 5 - ferryAt.y, below: player.at(1).x })
  })
  await lab.run(1_000)
  frames.length = 0
  await lab.run(2_500)
  const [server] = rooms
  const across = server.world.player.at(0).x - platformAt(ferry, server.tick / 60).x
  expect(Math.max(...frames.map((frame) => Math.hypot(frame.across - across, frame.up)))).toBeLessThan(0.01)
  expect(new Set(frames.map(({ below }) => below))).toEqual(new Set([4]))

  const drawn = frames.at(-1)?.x ?? 0
  cat.press('shoot')
  await lab.run(400)
  expect(Math.abs(judged[0] - drawn)).toBeLessThan(4 / 60)

  frames.length = 0
  move.x = 1
  await lab.run(1_200)
  expect(Math.max(...frames.slice(1).map(({ x }, n) => Math.abs(x - frames[n].x)))).toBeLessThan(0.45)
})

/** A monster that only the server steps stands on the ferry, and wears a hat. Returns both as drawn and as judged. */
async function shootAtMonster(revision?: number, edition = 2, grounded = bool(), hovers = 0) {
  const walker = { x: place, y: place, z: place, vx: place, vy: place, vz: place, grounded, tick: int(0, 1e9) }
  const stand = (entity, ctx) => {
    entity.tick = ctx.tick
    const isGiant = hovers > 0 && entity.owner === 0
    walk(entity, ctx.dt, solidMesh(ctx.level), { radius: 0.4, height: isGiant ? 6 : 1.8 })
    const { x, y } = platformAt(ferry, ctx.tick / 60)
    if (isGiant) Object.assign(entity, { x, y: y + 5 + hovers, vy: 0 })
  }
  const placesIn = ({ monster, hat }) => [monster.at(0)?.x, hat.at(0)?.x]
  const result = { drawn: [0], judged: [0], across: 0 }
  const game = defineGame({
    id: 'ferry',
    up: 'y',
    level: level(),
    edition,
    input: { shoot: press() },
    entities: {
      monster: { fields: walker, step: (monster, _input, ctx) => stand(monster, ctx) },
      hat: { fields: { x: place, y: place, z: place, wearer: parentRef() } },
      player: {
        fields: walker,
        step(player, { shoot }, ctx) {
          stand(player, ctx)
          if (shoot && !ctx.predicting) result.judged = placesIn(ctx.seenBy(player).world)
        },
      },
    },
  })
  const onCreate = (room) => {
    room.setLevel({ ...square(0, 0, 50), platforms: [ferry] })
    const monster = room.spawn('monster', { y: 5.05 })
    room.spawn('hat', { y: 7, wearer: monster.id })
    if (revision !== undefined) monster.world.physicsRevision = revision
  }
  const onJoin = (room, { seat }) => void room.spawn('player', { owner: seat, x: 20 })
  const lab = new Lab({ game, rules: { onCreate, onJoin }, seed: 1 })
  const ann = await lab.join({ path: { rttMs: 200 } })
  let last = result
  ann.onFrame((view, { tick }) => {
    last = { ...result, drawn: placesIn(view), across: (view.monster.at(0)?.x ?? 0) - platformAt(ferry, tick / 60).x }
  })
  await lab.run(1_000)
  const { drawn, across } = last
  ann.press('shoot')
  await lab.run(300)
  return { across, errors: drawn.map((x, n) => Math.abs(x - result.judged[n])) }
}

it('in edition 4, only a type with a groundedFlag rides, and both are hit as drawn', { tags: ['long'] }, async () => {
  const declared = await shootAtMonster(undefined, 4, groundedFlag())
  const named = await shootAtMonster(undefined, 4)
  expect(declared.across - named.across).toBeGreaterThan(0.5)
  expect(Math.max(...declared.errors, ...named.errors)).toBeLessThan(4 / 60)
})

it('in edition 4, client and server agree on whether a giant high above a platform rides', {
  tags: ['long'],
}, async () => {
  expect(Math.max(...(await shootAtMonster(undefined, 4, groundedFlag(), 7)).errors)).toBeLessThan(4 / 60)
})

it('a rider that no client predicts, and its child, are drawn and rewound on the platform', async () => {
  const { across, errors } = await shootAtMonster()
  for (const error of errors) expect(error).toBeLessThan(4 / 60)
  expect(Math.abs(across)).toBeLessThan(0.2)
})

it('in the room of an earlier release, riders stay in the past, where that release judges them', async () => {
  const { across, errors } = await shootAtMonster(1)
  for (const error of errors) expect(error).toBeLessThan(4 / 60)
  expect(Math.abs(across)).toBeGreaterThan(0.5)
})

it.each([
  ['own', 'own'],
  ['all', 'all'],
  ['a function', (entity, seat) => entity.owner === seat || entity.z > -0.5],
])(
  'with predict: %s, a walker that steps and jumps on and off a platform jumps on no screen',
  { tags: ['long'] },
  async (_, predict) => {
    // The edge of this belt runs along z = 0.
    const points = [-90, 0.1, -50, -90, 0.1, 0, 90, 0.1, 0, 90, 0.1, -50]
    const belt = { ...square(0, 0, 1), points, path: [0, 0, 0, 0, 20, 80, 0, 0, 40, 0, 0, 0] }
    const fields = {
      x: place,
      y: place,
      z: place,
      vx: place,
      vy: place,
      vz: place,
      grounded: bool(),
      tick: int(0, 1e9),
    }
    const step = (player, { move, jump }, ctx) => {
      Object.assign(player, { tick: ctx.tick, vx: 0, vz: move.y * 3, vy: jump && player.grounded ? 6 : player.vy })
      walk(player, ctx.dt, solidMesh(ctx.level), { radius: 0.4, height: 1.8 })
    }
    const input = { move: stick(), jump: press() }
    const game = defineGame({
      id: 'belt',
      up: 'y',
      predict,
      level: level(),
      watch: watchable(),
      input,
      entities: { player: { fields, step } },
    })
    const rules = {
      onCreate: (room) => void room.setLevel({ ...square(0, 0, 90), platforms: [belt] }),
      onJoin(room, player) {
        room.spawn('player', { owner: player.seat, y: 0.2, z: -1 })
        if (player.seat === 3) player.watch(room.players.get(2))
      },
    }
    const legs = fc.array(fc.tuple(fc.integer({ min: 600, max: 900 }), fc.boolean()), { minLength: 4, maxLength: 6 })
    const property = fc.asyncProperty(legs, async (walks) => {
      const lab = new Lab({ game, rules, seed: 1, spectators: {} })
      const move = { x: 0, y: 0 }
      const path = { rttMs: 100 }
      const clients = [
        await lab.join({ path, sample: () => ({ move }) }),
        await lab.join({ path }),
        await lab.join({ path }),
        await lab.join({ path, spectateMs: 0 }),
      ]
      await lab.run(1_000)
      const screens = clients.map(() => [])
      let lag = 0
      clients[1].onFrame((_view, { tick, viewTick }) => {
        lag = Math.max(lag, tick - viewTick)
      })
      for (const [n, client] of clients.entries()) client.onFrame((view) => void screens[n].push(view.player.at(0).x))
      for (const [ms, jumps] of walks) {
        move.y = move.y > 0 ? -1 : 1
        if (jumps) clients[0].press('jump')
        await lab.run(ms)
      }
      for (const [n, xs] of screens.entries()) expectContinuous(xs, [4 / 60], lag, `screen ${n}`)
    })
    await fc.assert(property, { numRuns: searchRounds(2, 8, 200) })
  },
)
