/** A correction slides positions and nothing else, and all features find a position under any names. */
import {
  circle,
  defineGame,
  entityRef,
  type Field,
  fixed,
  float32,
  int,
  parentRef,
  placeIndex,
  press,
  type ShapeOf,
  stick,
} from 'tickmesh'
import type { Interest } from 'tickmesh/server'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { outlinesOf } from '../../server/src/features/console/minimap-entity-outlines.ts'

const place = fixed(0, 2000, 1 / 16)
const position = { x: 'left', y: 'top' } as const

/** A lone hero. A ball is predicted while its health is above 50. `frames` has the ball, or else the hero. */
async function lone(number: Field<number, 'public'>, walks = false) {
  const origins = { client: [] as number[], server: [] as number[] }
  const fields = { left: number, top: number, health: fixed(0, 100, 1 / 256, { initial: 100 }) }
  const game = defineGame({
    id: 'lone',
    input: { move: stick(), fire: press() },
    predict: (entity) => entity.type === 'hero' || entity.health > 50,
    entities: {
      hero: {
        fields,
        position,
        hitbox: circle(1),
        step(hero, { move, fire }, ctx) {
          hero.left += move.x * 2
          if (fire) origins[ctx.predicting ? 'client' : 'server'].push(ctx.seenBy(hero).self.left)
        },
      },
      ball: {
        fields,
        position,
        step(ball) {
          ball.left += 5
        },
      },
    },
  })
  const advice: string[] = []
  const lab = new Lab({
    log: ({ event, message }) => void (event === 'game-advice' && advice.push(message)),
    game,
    rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) },
    seed: 1,
  })
  const player = await lab.join({ path: { rttMs: 100 }, sample: () => ({ move: { x: Number(walks), y: 0 } }) })
  await lab.run(600)
  const frames: { left: number; health: number }[] = []
  player.onFrame(({ hero, ball }) => {
    const { left, health } = ball.count > 0 ? ball.at(0) : hero.at(0)
    frames.push({ left, health })
  })
  const room = lab.host.rooms.get('main')
  if (room === undefined) throw new Error('The room is missing.')
  return {
    lab,
    room,
    player,
    origins,
    advice,
    frames,
    hero: room.world.hero.at(0),
    healths: () => [...new Set(frames.map(({ health }) => health))],
    leap: () => Math.max(...frames.map(({ left }, n) => Math.abs(left - (frames[n - 1]?.left ?? left)))),
  }
}

describe.each([
  ['fixed', place],
  ['float32', float32()],
  ['int', int(0, 2000)],
])('with a position of %s', (_, number) => {
  it('a correction slides the position, and shows the health at once', async () => {
    const { lab, room, hero, frames, healths, leap, advice } = await lone(number)
    room.call(() => Object.assign(hero, { left: 100, health: 0 }))
    await lab.run(1_600)
    expect(healths()).toEqual([100, 0])
    expect(advice).toEqual([])
    expect(leap()).toBeLessThan(25)
    expect(frames.at(-1)?.left).toBe(100)
  })

  it('a switch to interpolation slides the position, but not the health', async () => {
    const { lab, room, frames, healths, leap } = await lone(number)
    const ball = room.call(() => room.spawn('ball', {}))
    await lab.run(500)
    frames.length = 0
    room.call(() => (ball.health = 0))
    await lab.run(700)
    // Playback interpolates the change between two snapshots.
    expect(healths().length).toBeLessThan(6)
    expect(frames.at(-20)?.health).toBe(0)
    expect(leap()).toBeLessThan(25)
  })

  it('the client and the server start a shot at the same place during a slide', async () => {
    const { lab, room, hero, player, origins } = await lone(number, true)
    room.call(() => (hero.left += 300))
    await lab.run(150)
    player.press('fire')
    await lab.run(200)
    expect(origins.server).toHaveLength(1)
    expect(origins.client[0]).toBeCloseTo(origins.server[0] ?? 0, 3)
  })
})

describe('a position under other names', () => {
  /** `x` and `y` are always 0, so a feature that reads them finds everything in one place. */
  const fields = { left: place, top: place, x: int(0, 9), y: int(0, 9) }
  const game = defineGame({
    id: 'renamed',
    input: { fire: press() },
    events: { rang: { left: place, top: place } },
    entities: {
      hero: {
        fields: { ...fields, hit: entityRef() },
        position,
        step(hero, { fire }, ctx) {
          if (fire) hero.hit = ctx.seenBy(hero).raycast(hero, 0)?.id ?? 0
        },
      },
      tree: { fields, position, hitbox: circle(5), index: placeIndex() },
      bird: { fields: { ...fields, seat: parentRef() }, position },
    },
  })

  it.each<[string, Interest<ShapeOf<typeof game>>]>([
    ['around', { grid: { radius: 100, around: ['hero'] } }],
    ['center', { grid: { radius: 100 }, center: (room, viewer) => viewer && room.world.hero.ownedBy(viewer.seat) }],
  ])('serves interest with `%s`, events, rays, `within`, parents and the console', async (_, interest) => {
    const lab = new Lab({
      game,
      rules: { interest, onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, left: 500, top: 300 }) },
      seed: 1,
    })
    const player = await lab.join({ path: { rttMs: 40 } })
    const room = lab.host.rooms.get('main')
    if (room === undefined) throw new Error('The room is missing.')
    const near = room.call(() => room.spawn('tree', { left: 550, top: 300 }))
    room.call(() => room.spawn('tree', { left: 20, top: 0 }))
    const bird = room.call(() => room.spawn('bird', { left: 550, top: 310, seat: near.id }))
    const [drawn, heard, found] = [new Set<number>(), [] as number[], [] as number[]]
    player.onFrame(({ tree }) => {
      for (const { id } of tree) drawn.add(id)
    })
    player.onEvent('rang', ({ left }) => void heard.push(left))
    await lab.run(400)
    room.call(() => {
      for (const left of [520, 900]) room.emit('rang', { left, top: 300 })
    })
    player.press('fire')
    room.call(() => (near.left = 560))
    await lab.run(400)
    room.world.tree.within(560, 300, 1, ({ id }) => void found.push(id))
    room.world.bird.within(560, 310, 1, ({ id }) => void found.push(id))
    expect({ drawn: [...drawn], heard, found }).toEqual({ drawn: [near.id], heard: [520], found: [near.id, bird.id] })
    expect(room.world.hero.at(0).hit).toBe(near.id)
    const ints = lab.host.runner.rooms.get('main')?.match.sim.world.ints ?? new Int32Array()
    const places = game.entities.map((type) => {
      const row = type.name === 'tree' ? [...room.world.tree].indexOf(near) : 0
      return outlinesOf(game, type, ints)?.(row)[0]?.slice(0, 2)
    })
    expect(places).toEqual([
      [500, 300],
      [560, 300],
      [560, 310],
    ])
  })
})
