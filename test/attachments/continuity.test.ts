/** Whatever changes a player's parent or timeline, each screen draws a continuous path, in the right place. */

import * as fc from 'fast-check'
import { float32 } from 'tickmesh'
import { describe, expect, it, vi } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { KillCamSmoothing } from '../../shared/src/attachments/kill-cam-smoothing.ts'
import { longestStride, playCourse, RADIUS, RUN_STEP } from './course.ts'
import { expectContinuous, LIFT_STEP, liftsGame, longestJump, MODES, playLifts, stepsOf } from './lifts.ts'

const LONG = { tags: ['long'] }
const actions = fc.array(
  fc.record({
    act: fc.constantFrom('jump', 'leap', 'drop', 'walk', 'wind'),
    side: fc.constantFrom(-1, 0, 1),
    ms: fc.integer({ min: 50, max: 900 }),
  }),
  { minLength: 4, maxLength: 8 },
)
const TOUR = (['wind', 'leap', 'drop', 'drop', 'jump'] as const).map((act) => ({ act, side: 1 as const, ms: 700 }))

async function expectNoJump(mode, acts, rttMs: number): Promise<void> {
  const { lab, room, move, hopper, screens, truth } = await playLifts(liftsGame(mode), rttMs)
  const hero = room.world.hero.ownedBy(1)
  for (const { act, side, ms } of acts) {
    if (act === 'walk') move.x = side
    else if (act === 'wind') room.call(() => (hero.wind = 90 * side))
    else hopper.press(act)
    await lab.run(ms)
  }
  room.call(() => (hero.wind = move.x = 0))
  await lab.run(2_200)
  const lag = Math.max(...screens.rival.map((frame) => frame.lag))
  for (const [name, frames] of Object.entries(screens)) {
    for (const axis of ['x', 'y']) {
      const speeds = stepsOf(truth.map((real) => real[axis])).filter(Number.isFinite)
      expectContinuous(
        frames.map((frame) => frame[axis]),
        speeds,
        lag,
        `${axis} of ${name}`,
      )
    }
    expect(Math.max(...frames.map(({ x, hat }) => Math.abs(x - hat))), name).toBeLessThan(0.1)
    expect(Math.abs(frames.at(-1).across - truth.at(-1).across), name).toBeLessThan(0.5)
  }
}

describe.each(Object.keys(MODES))('with the prediction of %s', (mode) => {
  it('boarding, jumping, leaving and corrections make a hero jump on no screen', LONG, () =>
    expectNoJump(mode, TOUR, 100),
  )

  it('no other sequence of them does', LONG, async () => {
    const property = fc.property(actions, fc.constantFrom(100, 160, 40), (acts, rttMs) =>
      expectNoJump(mode, acts, rttMs),
    )
    await fc.assert(property, { numRuns: searchRounds(1, 2, 300), endOnFailure: true })
  })
})

describe.each(['lifts', 'own'])('on an obstacle course with %s predicted', (mode) => {
  it('a runner who leaps off any platform lands on the ground, without a skid, and is hit as drawn', LONG, async () => {
    const tenths = (max) => fc.integer({ min: -max, max }).map((value) => value / 10)
    const courses = fc.record({ spin: tenths(15), climb: tenths(20), rttMs: fc.constantFrom(100, 40, 160) })
    const property = fc.property(courses, async (course) => {
      const { lab, run, runner, rival, screens, judged } = await playCourse(mode, course)
      const drawn = []
      run(1)
      runner.press('jump')
      // A shot makes a kill cam's time uneven, so these end before the landing.
      for (let shot = 0; shot < 6; shot++) {
        await lab.run(100)
        drawn.push(screens.rival.at(-1))
        rival.press('shoot')
      }
      await lab.run(1_500)
      for (const [name, frames] of Object.entries(screens)) {
        const landed = frames.slice(frames.findLastIndex(({ grounded }) => !grounded) + 2)
        expect(landed.length, name).toBeGreaterThan(20)
        expect(Math.max(...landed.map(({ y }) => Math.abs(y))), name).toBeLessThan(0.02)
        expect(longestStride(landed), name).toBeLessThan(1.3 * RUN_STEP)
      }
      for (const { grounded, y, top } of screens.rival)
        if (grounded) expect(Math.min(Math.abs(y), Math.abs(y - top))).toBeLessThan(0.02)
      for (const [n, { x, y, z }] of drawn.entries())
        expect(Math.hypot(x - judged[n].x, y - judged[n].y, z - judged[n].z)).toBeLessThan(2 * RUN_STEP)
    })
    const examples = [{ climb: -2 }, { climb: 2 }, { spin: 1.5 }].map((course) => [course])
    await fc.assert(property, { examples, numRuns: searchRounds(3, 4, 300), endOnFailure: true })
  })

  it('a runner boards a fast disc without a lurch', LONG, async () => {
    const { lab, run, screens } = await playCourse(mode, { spin: 1.5, from: RADIUS + 1 })
    run(-1)
    await lab.run(1_000)
    const onServer = Math.hypot(RUN_STEP, (1.5 * RADIUS) / 60)
    for (const name in screens) expect(longestStride(screens[name]), name).toBeLessThan(1.5 * onServer)
  })

  it.each([
    ['inwards', RADIUS - 0.5, -1],
    ['outwards, as if to leave,', 0.5, 1],
  ])('a runner who jumps %s on a rising lift lands on its top', LONG, async (_, from, sign) => {
    const { lab, run, runner, screens } = await playCourse(mode, { climb: 2, from })
    run(sign)
    runner.press('jump')
    await lab.run(500)
    run(0)
    await lab.run(700)
    for (const [name, frames] of Object.entries(screens)) {
      // The runner's own screen cannot see a landing coming, and takes three frames more.
      const landed = frames.slice(frames.findLastIndex(({ grounded }) => !grounded) + (name === 'runner' ? 4 : 1))
      expect(Math.max(...landed.map(({ y, top }) => Math.abs(y - top))), name).toBeLessThan(0.05)
    }
  })
})

it.each([
  ['lifts', 0],
  ['lifts', 3],
  ['own', 0],
  ['own', 3],
  ['near', 0],
])(
  "with %s predicted and an input delay of %i, a hop has the server's arc relative to its lift",
  LONG,
  async (mode, inputDelayTicks) => {
    const { lab, hopper, screens, truth } = await playLifts(liftsGame(mode, { inputDelayTicks }), 100)
    hopper.press('jump')
    await lab.run(1_300)
    const offArc = ({ x, y, lift }) =>
      Math.min(...truth.slice(-90).map((real) => Math.hypot(x - lift - real.x + real.lift, y - real.y)))
    for (const name in screens) {
      expect(Math.max(...screens[name].map(({ y }) => y)), name).toBeGreaterThan(90)
      // A frame lies between two ticks, in which the hero moves by up to 7.2 relative to the lift.
      expect(Math.max(...screens[name].map(offArc)), name).toBeLessThan(4)
    }
  },
)

it.each([
  ['at a hero', 'lifts', 'rival', {}],
  ['at a hero, with an input delay,', 'lifts', 'rival', { inputDelayTicks: 3 }],
  ['from a hero', 'own', 'hopper', {}],
])('shots %s that hops, leaves and boards are judged where it was drawn', LONG, async (_, mode, shooter, options) => {
  const judged = []
  const onShot = ({ self, world }) =>
    judged.push(shooter === 'hopper' ? [self.x] : [world.hero.ownedBy(1).x, world.hat.at(0).x])
  const played = await playLifts(liftsGame(mode, options, onShot), 160)
  const drawn = []
  for (const act of ['jump', 'drop', 'jump', 'leap']) {
    played.hopper.press(act)
    for (let shot = 0; shot < 12; shot++) {
      await played.lab.run(100)
      drawn.push(played.screens[shooter].at(-1).x)
      played[shooter].press('shoot')
    }
  }
  await played.lab.run(400)
  const errors = drawn.map((x, n) => Math.max(...judged[n].map((one) => Math.abs(one - x)))).sort((a, b) => b - a)
  // A slide begins with a display frame, which the server knows only to within a tick.
  expect(errors[0]).toBeLessThan(3 * LIFT_STEP)
  expect(errors[6]).toBeLessThan(LIFT_STEP)
})

it.each([
  ['with fixed positions', {}],
  ['with float positions', { place: float32() }],
])('%s, a hero slides off its lift and onto it', LONG, async (_, options) => {
  const { lab, hopper, screens } = await playLifts(liftsGame('lifts', options), 100)
  for (const act of ['drop', 'jump']) {
    hopper.press(act)
    await lab.run(900)
  }
  expect(stepsOf(screens.rival.map(({ on }) => on)).filter(Boolean)).toHaveLength(2)
  expect(longestJump(screens.rival.map(({ x }) => x))).toBeLessThan(2 * LIFT_STEP)
})

it('a correction slides a hero along its lift, and a teleport does not', async () => {
  const { lab, room, screens } = await playLifts(liftsGame('own'), 100)
  const hero = room.world.hero.ownedBy(1)
  const longestStep = async () => {
    room.call(() => (hero.x += 100))
    await lab.run(700)
    return Math.max(...stepsOf(screens.hopper.map(({ across }) => across)))
  }
  expect(await longestStep()).toBeLessThan(25)
  room.call(() => hero.teleported())
  expect(await longestStep()).toBeGreaterThan(99)
})

it.each([
  ['is despawned', (room) => room.despawn(room.world.lift.at(0))],
  ['teleports', (room) => Object.assign(room.world.lift.at(0), { x: -3000 }).teleported()],
])('a hero in the air stays on its path when its lift %s', LONG, async (_, change) => {
  for (const mode of ['own', 'lifts']) {
    const { lab, room, hopper, screens } = await playLifts(liftsGame(mode), 100)
    hopper.press('jump')
    await lab.run(300)
    room.call(() => change(room))
    await lab.run(1_000)
    for (const name of ['hopper', 'rival'])
      expect(Math.max(...stepsOf(screens[name].map(({ x }) => x)).map(Math.abs)), `${mode} ${name}`).toBeLessThan(12)
  }
})

it('a kill cam reuses the memory of one that has ended', LONG, async () => {
  const start = vi.spyOn(KillCamSmoothing.prototype, 'start')
  const { lab, room } = await playLifts(liftsGame('lifts'), 100)
  for (const seat of [1, 2, 1]) {
    room.call(() => room.players.get(3).watch(room.players.get(seat), { msAgo: 200 }))
    await lab.run(400)
  }
  expect([start.mock.calls.length, new Set(start.mock.contexts).size]).toEqual([5, 2])
  start.mockRestore()
})
