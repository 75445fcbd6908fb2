/** Tests that other players stand on a mesh's moving platform, on the screen and for shots. */

import * as fc from 'fast-check'
import {
  bool,
  defineGame,
  fixed,
  float32,
  groundedFlag,
  int,
  level,
  ownerOnly,
  parentRef,
  platformAt,
  platformRef,
  press,
  solidMesh,
  stick,
  walk,
  watchable,
} from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { expectContinuous, longestJump } from './lifts.ts'

const square = (x: number, y: number, half: number) => ({
  points: [x - half, y, -half, x - half, y, half, x + half, y, half, x + half, y, -half],
  triangles: [0, 1, 2, 0, 2, 3],
})
const ferry = { ...square(0, 5, 2), path: [0, 0, 0, 0, 2, 8, 2, 0, 4, 0, 0, 0] }
const place = fixed(-100, 100, 1 / 1024)
const walker = { x: place, y: place, z: place, vx: place, vy: place, vz: place, grounded: bool(), tick: int(0, 1e9) }
const rider = { ...walker, platform: platformRef() }

it.each([20, 200])(
  'at %i ms, a rider is drawn and rewound on its platform, and one below it is not',
  { tags: ['long'] },
  async (rttMs) => {
    const judged: number[] = []
    const game = defineGame({
      id: 'ferry',
      up: 'y',
      level: level(),
      input: { move: stick(), shoot: press() },
      entities: {
        player: {
          fields: rider,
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
  },
)

/** A monster that only the server steps stands on the ferry, and wears a hat. Returns both as drawn and as judged. */
async function shootAtMonster(hovers = 0) {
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
    input: { shoot: press() },
    entities: {
      monster: { fields: rider, step: (monster, _input, ctx) => stand(monster, ctx) },
      hat: { fields: { x: place, y: place, z: place, wearer: parentRef() } },
      player: {
        fields: rider,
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

it('client and server agree on whether a giant high above a platform rides', { tags: ['long'] }, async () => {
  expect(Math.max(...(await shootAtMonster(7)).errors)).toBeLessThan(4 / 60)
})

it('a rider that no client predicts, and its child, are drawn and rewound on the platform', async () => {
  const { across, errors } = await shootAtMonster()
  for (const error of errors) expect(error).toBeLessThan(4 / 60)
  expect(Math.abs(across)).toBeLessThan(0.2)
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
      entities: { player: { fields: rider, step } },
    })
    const rules = {
      onCreate: (room) => void room.setLevel({ ...square(0, 0, 90), platforms: [belt] }),
      onJoin(room, player) {
        room.spawn('player', { owner: player.seat, y: 0.2, z: -1 })
        if (player.seat === 3) player.watch(room.players.get(2))
      },
    }
    const legs = fc.array(fc.tuple(fc.integer({ min: 600, max: 900 }), fc.boolean()), { minLength: 4, maxLength: 6 })
    const property = fc.property(legs, async (walks) => {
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

describe('a platformRef', () => {
  const GROUND = square(0, 0, 50)
  const HARBOUR = { ...GROUND, platforms: [{ ...square(30, 9, 1), path: ferry.path }, ferry] }

  /** The player is a gunner who never walks, so its client runs no `walk`. The monster starts on the ferry. */
  function harbour({ fields = { on: platformRef() }, data = HARBOUR, meshOf = (mesh) => mesh } = {}) {
    const judged: number[] = []
    const game = defineGame({
      id: 'harbour',
      up: 'y',
      level: level(),
      input: { shoot: press() },
      entities: {
        monster: {
          fields: { ...walker, ...fields },
          step(monster, _input, ctx) {
            monster.tick = ctx.tick
            walk(monster, ctx.dt, solidMesh(meshOf(ctx.level)), { radius: 0.4, height: 1.8 })
          },
        },
        gunner: {
          fields: { x: place, y: place, z: place },
          step(gunner, { shoot }, ctx) {
            if (shoot && !ctx.predicting) judged.push(ctx.seenBy(gunner).world.monster.at(0).x)
          },
        },
      },
    })
    const onCreate = (room) => {
      room.setLevel(data)
      room.spawn('monster', { y: 5.05 })
    }
    const onJoin = (room, { seat }) => void room.spawn('gunner', { owner: seat, x: 20 })
    return { game, rules: { onCreate, onJoin }, judged }
  }

  /** Returns how far the monster is drawn from its place on the ferry, and how far from there it is judged. */
  async function shoot(options = {}, jump = 0) {
    const { game, rules, judged } = harbour(options)
    const lab = new Lab({ game, rules, seed: 1 })
    const ann = await lab.join({ path: { rttMs: 200 } })
    let last = { x: 0, across: 0 }
    ann.onFrame(({ monster }, { tick }) => {
      const x = monster.at(0)?.x ?? 0
      last = { x, across: x - platformAt(ferry, tick / 60).x }
    })
    await lab.run(400)
    const room = lab.host.rooms.get('main')
    const monster = room.world.monster.at(0)
    const across = monster.x - platformAt(ferry, room.tick / 60).x
    room.call(() => (monster.vy = jump))
    await lab.run(700)
    const drawn = last
    ann.press('shoot')
    await lab.run(300)
    return { offPlace: Math.abs(drawn.across - across), error: Math.abs(drawn.x - judged[0]) }
  }

  const inLevel = ({ mesh }) => mesh
  it.each([
    ['that stands', {}, 0],
    ['that jumps far higher than it is tall', {}, 16],
    ['with a float32 position', { fields: { on: platformRef(), x: float32() } }, 0],
    ['in a part of the level', { fields: { on: platformRef(inLevel) }, data: { mesh: HARBOUR }, meshOf: inLevel }, 0],
  ])('lets a client that never walks draw and hit a rider %s on its platform', async (_, options, jump) => {
    const { offPlace, error } = await shoot(options, jump)
    expect(offPlace).toBeLessThan(jump === 0 ? 0.02 : 0.2)
    expect(error).toBeLessThan(4 / 60)
  })

  it('is needed: a type without one is drawn and hit in the past', async () => {
    const { offPlace, error } = await shoot({ fields: { grounded: groundedFlag() } })
    expect(offPlace).toBeGreaterThan(0.5)
    expect(error).toBeLessThan(4 / 60)
  })

  it('keeps the platform during a jump, and loses it in a fall past it, or on fixed ground', async () => {
    const { game, rules } = harbour()
    const match = testMatch(game, rules)
    await match.join()
    await match.run(200)
    const monster = match.room.world.monster.at(0)
    const state = () => [monster.on, monster.grounded]
    expect(state()).toEqual([2, true])
    match.room.call(() => Object.assign(monster, { vy: 4, vz: 10 }))
    await match.run(300)
    expect(state()).toEqual([2, false])
    await match.until(() => monster.on === 0, 1_000)
    expect([monster.grounded, monster.y < 5]).toEqual([false, true])
    await match.until(() => monster.grounded, 1_000)
    match.room.call(() => (monster.on = 1))
    await match.run(50)
    expect(state()).toEqual([0, true])
  })

  it('shifts the fields that `position` names, if the game sets it by hand', async () => {
    const crate = {
      fields: { left: place, top: place, back: place, on: platformRef() },
      position: { x: 'left', y: 'top', z: 'back' },
    }
    const step = (box, _input, { tick }) => {
      box.left = platformAt(ferry, tick / 60).x
    }
    const game = defineGame({
      id: 'harbour',
      level: level(),
      input: {},
      entities: { crate: { ...crate, step } },
    })
    const onCreate = (room) => {
      room.setLevel(HARBOUR)
      room.spawn('crate', { on: 2 })
    }
    const lab = new Lab({ game, rules: { onCreate }, seed: 1 })
    const ann = await lab.join({ path: { rttMs: 200 } })
    let across = Number.NaN
    ann.onFrame((view, { tick }) => {
      across = view.crate.at(0)?.left - platformAt(ferry, tick / 60).x
    })
    await lab.run(800)
    expect(Math.abs(across)).toBeLessThan(0.02)
  })

  it.each([true, false])('obeys slide: %s when a rider boards', async (slide) => {
    const { game, rules } = harbour({ fields: { on: platformRef(), x: fixed(-100, 100, 1 / 1024, { slide }) } })
    const lab = new Lab({ game, rules, seed: 1 })
    const ann = await lab.join({ path: { rttMs: 200 } })
    const room = lab.host.rooms.get('main')
    const monster = room.world.monster.at(0)
    room.call(() =>
      Object.assign(monster, { on: 0, y: 7, grounded: false, x: platformAt(ferry, monster.tick / 60 + 0.45).x }),
    )
    await lab.run(300)
    const xs: number[] = []
    ann.onFrame(({ monster }) => void xs.push(monster.at(0).x))
    await lab.run(700)
    expect(monster.on).toBe(2)
    expect(longestJump(xs) > 0.3).toBe(!slide)
  })

  it('must look in the mesh that `walk` gets', async () => {
    const { game, rules } = harbour({ data: { mesh: HARBOUR }, meshOf: inLevel })
    await expect(testMatch(game, rules).join()).rejects.toThrow(/not those of the platformRef monster\.on/)
  })

  it.each([
    ['more than one platformRef: a, b', { ...walker, a: platformRef(), b: platformRef() }],
    ['platformRef that is ownerOnly', { ...walker, a: ownerOnly(platformRef()) }],
    ['no position in three dimensions', { x: place, y: place, a: platformRef() }],
  ])('is refused with "%s"', (text, fields) => {
    expect(() => defineGame({ id: 'harbour', input: {}, entities: { hero: { fields } } })).toThrow(text)
  })
})
