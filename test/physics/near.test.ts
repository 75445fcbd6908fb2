/** Tests at which moment `predict: 'near'` shows each body, and when it plays events. */
import { defineGame, fixed, float32 } from '@tickmesh/shared'
import { physics2d } from 'tickmesh/physics2d'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { type Frame, type Screen, YardMatch } from './near-game.ts'

const HOME = { x: 0, y: 0 }

/** Starts a ball that rolls along x by `step` in each tick. So its place on a screen tells which tick is shown. */
async function roll(match: YardMatch, x: number, y: number, step: number) {
  const { id, tick } = await match.onServer((room) => ({
    id: room.spawn('ball', { x, y, vx: 60 * step }).id,
    tick: room.tick - 1,
  }))
  return (frame: Frame | undefined) =>
    tick + ((frame?.balls.find((ball) => ball.id === id)?.x ?? Number.NaN) - x) / step
}

const last = ({ frames }: Screen) => frames.at(-1) as Frame
/** How often the number of balls changes from one frame to the next. */
const changes = ({ frames }: Screen) =>
  frames.filter(({ balls }, at) => balls.length !== (frames[at - 1]?.balls ?? balls).length).length

describe("with predict: 'near', a screen shows", () => {
  it.each([
    ['with a display', 60],
    ['without a display', 0],
  ])(
    'a ball beside the player in the present, and a distant one in the past, %s',
    { tags: ['long'] },
    async (_, displayHz) => {
      const match = new YardMatch()
      const screen = await match.join(HOME, { displayHz })
      const near = await roll(match, -30, 34, 0.5)
      const far = await roll(match, -30, 2_000, 0.5)
      await match.lab.run(1_000)
      const frame = last(screen)
      expect(frame.tick - frame.viewTick).toBeGreaterThan(12)
      expect(near(frame)).toBeCloseTo(frame.tick, 0)
      expect(far(frame)).toBeCloseTo(frame.viewTick, 0)
    },
  )

  it('a passing ball first in the past, then in the present, then in the past, and never with a jump', {
    tags: ['long'],
  }, async () => {
    const match = new YardMatch()
    const screen = await match.join(HOME)
    const tickOf = await roll(match, -1_500, 34, 10)
    await match.lab.run(5_500)
    const frames = screen.frames.filter((frame) => frame.balls.length > 0).slice(5)
    const behind = frames.map((frame) => (frame.tick - tickOf(frame)) / (frame.tick - frame.viewTick))
    expect(behind[0]).toBeCloseTo(1, 1)
    expect(Math.min(...behind)).toBeCloseTo(0, 1)
    expect(behind.at(-1)).toBeCloseTo(1, 1)
    const steps = frames.slice(1).map((frame, at) => tickOf(frame) - tickOf(frames[at]))
    expect(Math.min(...steps)).toBeGreaterThan(0.4)
    expect(Math.max(...steps)).toBeLessThan(1.8)
    expect(Math.max(...steps.slice(1).map((step, at) => Math.abs(step - (steps[at] ?? 0))))).toBeLessThan(0.25)
  })

  it('a whole row of balls in the present if the player is beside its first', { tags: ['long'] }, async () => {
    const match = new YardMatch()
    const screen = await match.join(HOME)
    await match.onServer((room) => {
      for (let n = 0; n < 20; n++) room.spawn('ball', { x: 0, y: 33 + 25 * n })
    })
    const atItsEnd = await roll(match, -30, 33 + 25 * 20, 0.5)
    const alone = await roll(match, -30, -33 - 25 * 20, 0.5)
    await match.lab.run(1_000)
    const frame = last(screen)
    expect(atItsEnd(frame)).toBeCloseTo(frame.tick, 0)
    expect(alone(frame)).toBeCloseTo(frame.viewTick, 0)
  })

  it.each([
    ['a spectator', { spectateMs: 0 }],
    ['a player without a body', {}],
  ])('all bodies in the past to %s', { tags: ['long'] }, async (_, options) => {
    const match = new YardMatch(undefined, {}, { spectators: { maxDelayMs: 1_000 } })
    await match.join(HOME)
    const screen = await match.join(undefined, options)
    const tickOf = await roll(match, -30, 34, 0.5)
    await match.lab.run(1_000)
    expect(tickOf(last(screen))).toBeCloseTo(last(screen).viewTick, 0)
  })

  it("the player's own entities without a body in the present, and those of others in the past", async () => {
    const match = new YardMatch()
    const screen = await match.join(HOME)
    const tick = await match.onServer((room) => {
      room.spawn('cloud', { owner: screen.room.seat })
      room.spawn('cloud')
      return room.tick - 1
    })
    await match.lab.run(1_000)
    const { clouds, ...frame } = last(screen)
    expect(tick + (clouds[0]?.x ?? 0)).toBeCloseTo(frame.tick, 0)
    expect(tick + (clouds[1]?.x ?? 0)).toBeCloseTo(frame.viewTick, 0)
  })

  it('a tossed ball at once to its player, and only once to all, although it lives shorter than a round trip', {
    tags: ['long'],
  }, async () => {
    const match = new YardMatch()
    const ann = await match.join(HOME)
    const far = await match.join({ x: 3_000, y: 0 })
    const near = await match.join({ x: 100, y: 0 })
    ann.room.press('toss')
    const before = ann.frames.length
    await match.lab.run(1_500)
    expect(ann.frames[before]?.balls).toHaveLength(1)
    expect([changes(ann), changes(far)]).toEqual([2, 2])
    expect(changes(near)).toBeLessThanOrEqual(2)
  })

  it('a near ball vanish in the present, and not come back with playback', { tags: ['long'] }, async () => {
    const match = new YardMatch()
    const screen = await match.join(HOME)
    const lastTick = await match.onServer((room) => room.spawn('ball', { y: 34, lastTick: room.tick + 60 }).lastTick)
    await match.lab.run(2_000)
    expect(changes(screen)).toBe(2)
    expect(screen.frames.findLast(({ balls }) => balls.length > 0)?.tick).toBeCloseTo(lastTick - 0.5, -0.3)
  })

  it('a teleported ball jump, and a ball that the rules have moved slide', { tags: ['long'] }, async () => {
    const match = new YardMatch()
    const screen = await match.join(HOME)
    await match.onServer((room) => [room.spawn('ball', { y: 34 }), room.spawn('ball', { y: -34 })].length)
    await match.lab.run(1_000)
    screen.frames.length = 0
    await match.onServer(({ world }) => {
      for (const ball of world.ball) ball.x = 60
      world.ball.at(0).teleported()
    })
    await match.lab.run(2_000)
    const places = (row: number) => screen.frames.map(({ balls }) => balls[row]?.x ?? Number.NaN)
    expect(new Set(places(0))).toEqual(new Set([0, 60]))
    const slid = places(1)
    expect(Math.max(...slid.slice(1).map((x, at) => Math.abs(x - (slid[at] ?? 0))))).toBeLessThan(8)
    expect(slid.at(-1)).toBe(60)
  })

  it('a kicked ball moving from the next frame on, ever faster up to its speed', { tags: ['long'] }, async () => {
    const match = new YardMatch()
    const screen = await match.join(HOME)
    await match.onServer((room) => room.spawn('ball', { x: 34 }))
    await match.lab.run(1_000)
    screen.frames.splice(0, screen.frames.length - 1)
    screen.room.press('kick')
    await match.lab.run(80)
    const places = screen.frames.map(({ balls }) => balls[0]?.x ?? Number.NaN)
    const steps = places.slice(1).map((x, at) => x - (places[at] ?? 0))
    expect(steps.slice(0, 3)).toEqual([expect.closeTo(4, 0), expect.closeTo(8, 0), expect.closeTo(12, -0.7)])
  })

  it('a ball that enters and leaves the area of interest once', { tags: ['long'] }, async () => {
    const match = new YardMatch(undefined, { interest: { grid: { around: ['player'], radius: 300 } } })
    const screen = await match.join(HOME)
    const tickOf = await roll(match, -1_000, 34, 5)
    await match.lab.run(7_000)
    expect(changes(screen)).toBe(2)
    const beside = screen.frames.find(({ balls }) => Math.abs(balls[0]?.x ?? 100) < 5)
    expect(tickOf(beside)).toBeCloseTo(beside?.tick ?? 0, 0)
  })
})

describe("with predict: 'near', an event plays once", () => {
  /** Notes for each event how many ticks the present of the screen is past it. */
  function lateness({ room }: Screen, name: 'waved' | 'burst'): number[] {
    const ticks: number[] = []
    room.onEvent(name, (_, { tick }) => ticks.push(room.tick - tick))
    room.onEventWithdrawn(name, () => ticks.push(Number.NaN))
    return ticks
  }

  it("when the screen shows its player's body at its tick", { tags: ['long'] }, async () => {
    const match = new YardMatch()
    const screens = [await match.join(HOME), await match.join({ x: 41, y: 0 }), await match.join({ x: 3_000, y: 0 })]
    const late = screens.map((screen) => lateness(screen, 'waved'))
    await match.onServer((room) => {
      room.world.player.at(0).waveTick = room.tick + 60
    })
    await match.lab.run(2_000)
    const { tick, viewTick } = last(screens[2] as Screen)
    expect(late).toEqual([[0], [0], [expect.closeTo(tick - viewTick, -0.6)]])
  })

  it('when the screen shows its place at its tick', { tags: ['long'] }, async () => {
    const match = new YardMatch()
    const screen = await match.join(HOME)
    const late = lateness(screen, 'burst')
    await match.onServer((room) => {
      room.spawn('ball', { y: 34, lastTick: room.tick + 60 })
      room.spawn('ball', { y: 2_000, lastTick: room.tick + 70 })
    })
    await match.lab.run(2_000)
    const { tick, viewTick } = last(screen)
    expect(late).toEqual([0, expect.closeTo(tick - viewTick, -0.6)])
  })

  it('or never, if it was predicted wrongly and the screen had not reached it', { tags: ['long'] }, async () => {
    const match = new YardMatch()
    const screen = await match.join(HOME)
    const late = lateness(screen, 'burst')
    const lastTick = await match.onServer((room) => room.spawn('ball', { y: 2_000, lastTick: room.tick + 60 }).lastTick)
    await match.lab.runUntil(() => screen.room.tick > lastTick, 2_000)
    await match.onServer(({ world }) => {
      world.ball.at(0).lastTick = 0
    })
    await match.lab.run(2_000)
    expect(screen.room.stats.rollbacks).toBeGreaterThan(0)
    expect(last(screen).balls).toHaveLength(1)
    expect(late).toEqual([])
  })
})

it("a correction slides a body's position and the fields that ask for it, but not its health", async () => {
  const physics = physics2d({ unitsPerMetre: 100 })
  const fields = { ...physics.fields, health: fixed(0, 100, 1 / 256), size: float32({ slide: true }) }
  const body = physics.body({ shape: { kind: 'circle', radius: 20 } })
  const game = defineGame({ id: 'hurt', input: {}, entities: { hero: { fields, body } } })
  const lab = new Lab({
    game,
    rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) },
    seed: 1,
  })
  const player = await lab.join({ path: { rttMs: 100 } })
  await lab.run(600)
  const shown = { x: new Set<number>(), health: new Set<number>(), size: new Set<number>() }
  player.onFrame(({ hero }) => {
    for (const name of ['x', 'health', 'size'] as const) shown[name].add(hero.at(0)[name])
  })
  const room = lab.host.rooms.get('main')
  room?.call(() => Object.assign(room.world.hero.at(0) ?? {}, { x: 30, health: 100, size: 100 }))
  await lab.run(500)
  expect([...shown.health]).toEqual([0, 100])
  expect(Math.min(shown.x.size, shown.size.size)).toBeGreaterThan(10)
})

it.each(['own', 'all', 'near'] as const)("a correction slides a body's speeds, with predict: '%s'", async (predict) => {
  const physics = physics2d({ unitsPerMetre: 100 })
  const body = physics.body({ shape: { kind: 'circle', radius: 20 }, drag: 0 })
  const game = defineGame({ id: 'pushed', predict, input: {}, entities: { hero: { fields: physics.fields, body } } })
  const lab = new Lab({
    game,
    rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) },
    seed: 1,
  })
  const player = await lab.join({ path: { rttMs: 100 } })
  await lab.run(600)
  const shown = { vx: [0], vy: [0], spin: [0] }
  const names = ['vx', 'vy', 'spin'] as const
  player.onFrame(({ hero }) => {
    for (const name of names) shown[name].push(hero.at(0)[name])
  })
  const pushed = { vx: 50, vy: -50, spin: 2 }
  const room = lab.host.rooms.get('main')
  room?.call(() => Object.assign(room.world.hero.at(0) ?? {}, pushed))
  await lab.run(1_000)
  for (const name of names) {
    const shares = shown[name].map((speed) => speed / pushed[name])
    expect(Math.max(...shares.slice(1).map((share, at) => Math.abs(share - (shares[at] ?? 0))))).toBeLessThan(0.4)
    expect(shares.at(-1)).toBeGreaterThan(0.8)
  }
})
