/** `timer` fields in characters, saved worlds and matches that resume. */

import { defineCharacter, defineGame, int, ranOut, timer } from 'tickmesh'
import { testMatch, testUpgrade } from 'tickmesh/testing'
import { expect, it, onTestFinished } from 'vitest'
import { LAST_TICK } from '../../server/src/room/lifecycle/room-close-policy.ts'
import { skipTicks } from '../../server/src/room/match/skip-ticks.ts'
import { ResumeRig, WAYS } from './resume-rig.ts'

let isStunned = (_entity: { id: number }) => false

function gameOf({ build = 'one', tickRate = 20, wait = timer(600), more = {} } = {}) {
  const step = (it) => void (wait.kind === 'timer' && !isStunned(it) && ranOut(it, 'wait') && it.ends++)
  const entity = { fields: { ...more, wait, ends: int(0, 9) }, step }
  return defineGame({ id: 'yard', build, tickRate, input: {}, entities: { hero: entity, crop: entity } })
}
const onJoin = (room, { seat }) => void room.spawn('hero', { owner: seat })
const saving = { character: defineCharacter({ initial: { wait: 0 } }), savedFields: { hero: ['wait'] }, onJoin }

it.each([20, 50])('a saved field has its time left in the next room, at %d ticks a second', async (tickRate) => {
  const first = testMatch(gameOf(), saving)
  const ann = await first.join({ auth: 'ann' })
  await first.run(3_000)
  first.room.call(() => (first.room.world.hero.at(0).wait = 20))
  await first.run(5_000)
  await ann.leave()
  await first.stop()
  const next = testMatch(gameOf({ tickRate }), saving, { database: first.database })
  await next.join({ auth: 'ann' })
  expect(next.room.world.hero.at(0).wait).toBeCloseTo(14.7, 0)
})

it.each([30, 60])(
  'a saved time left loads again if it is no whole millisecond, at %d ticks a second',
  async (tickRate) => {
    let database: unknown
    for (const ticks of [1, 2, 3]) {
      const match = testMatch(gameOf({ tickRate }), saving, { database })
      const ann = await match.join({ auth: 'ann' })
      const hero = match.room.world.hero.at(0)
      expect(hero.wait).toBeCloseTo(ticks === 1 ? 0 : 19.5, -0.3)
      match.room.call(() => (hero.wait = 20 + ticks / tickRate))
      await ann.leave()
      await match.stop()
      database = match.database
    }
  },
)

it.each([
  ['a character', { ...saving }, 'hero'],
  ['a persistent world', { lasting: true, onCreate: (room) => void room.spawn('crop') }, 'crop'],
])('a timer in %s is shortened if the next version allows less', async (_, rules, type) => {
  const first = testMatch(gameOf(), rules)
  await first.join({ auth: 'ann' })
  first.room.call(() => (first.room.world[type].at(0).wait = 500))
  await first.run(100)
  await first.stop()
  const next = testMatch(gameOf({ wait: timer(30) }), rules, { database: first.database })
  await next.join({ auth: 'ann' })
  expect(next.room.world[type].at(0).wait).toBeCloseTo(29.8, 0)
  await next.run(30_000)
  expect(next.room.world[type].at(0).ends).toBe(1)
})

it('a deploy shortens the timers of a running match, but `change` refuses a time that is too long', async () => {
  const yard = new ResumeRig(gameOf({ build: 'two', wait: timer(30) }), saving, { game: gameOf(), rules: saving })
  await yard.join('ann')
  yard.room.call(() => {
    yard.room.world.hero.at(0).wait = 500
    yard.room.spawn('crop', { wait: 500 })
  })
  yard.move()
  const { world, players } = yard.room
  expect([world.hero.at(0).wait, world.crop.at(0).wait]).toEqual(Array(2).fill(expect.closeTo(29.5, -0.3)))
  expect(() => yard.room.call(() => saving.character.change(players.get(1), (data) => (data.wait = 31)))).toThrow(
    'cannot hold 31',
  )
})

it('a saved timer runs out once and on time, while its character changes in every tick', async () => {
  const character = defineCharacter({ initial: { wait: 0, ticks: 0 } })
  const seen: number[] = []
  const onTick = (room) => {
    for (const player of room.players.values()) character.change(player, (data) => void data.ticks++)
    if (room.world.hero.count > 0 && ranOut(room.world.hero.at(0), 'wait')) seen.push(room.tick)
  }
  const match = testMatch(gameOf({ tickRate: 60 }), { ...saving, character, onTick })
  await match.join({ auth: 'ann' })
  const hero = match.room.world.hero.at(0)
  match.room.call(() => (hero.wait = 0.5))
  const startTick = match.room.tick
  await match.run(1_000)
  expect([hero.ends, seen.map((tick) => tick - startTick)]).toEqual([1, [expect.closeTo(30.5, -0.1)]])
})

it.each([
  ['the same version', {}],
  ['another tick rate', { build: 'two', tickRate: 50 }],
])('a persistent world wakes with the time left under %s', async (_, next) => {
  const rung: number[] = []
  const rules = {
    lasting: true,
    timers: { ring: (room) => void rung.push(room.world.crop.at(0).wait) },
    onCreate(room) {
      room.spawn('crop', { wait: 10 })
      room.spawn('crop', { wait: 10 }).asleep = true
      room.schedule('ring', 8_000)
    },
  }
  const first = testMatch(gameOf(), rules)
  await first.join()
  await first.run(5_000)
  const left = first.room.world.crop.at(0).wait
  await first.stop()
  const second = testMatch(gameOf(next), rules, { database: first.database })
  await second.join()
  const [awake, asleep] = second.room.world.crop
  expect([awake.wait, asleep.wait]).toEqual([expect.closeTo(left - 0.2, 0), 10])
  await second.run(6_000)
  expect([awake.ends, asleep.wait, rung]).toEqual([1, 10, [expect.closeTo(2, 0)]])
})

it('a world that has used up its ticks keeps its timers', { tags: ['long'] }, () => {
  const yard = new ResumeRig(gameOf(), {}, { game: gameOf(), rules: {} })
  const { match, time } = yard.core
  time.handle.wake()
  skipTicks(match, LAST_TICK, false)
  time.handle.renumber(LAST_TICK)
  yard.room.call(() => yard.room.spawn('crop', { wait: 500 }))
  yard.sleep()
  yard.open()
  expect([yard.room.tick < 100, yard.room.world.crop.at(0).wait]).toEqual([true, expect.closeTo(500, -0.5)])
})

it('an upgrade function turns a tick counter into a timer, and nothing else does', async () => {
  const from = gameOf({ wait: int(0, 999) })
  const match = testMatch(from, { onJoin: (room) => void room.spawn('crop', { wait: 60 }) }, { record: true })
  await match.join()
  await match.run(200)
  const options = { from, recordings: [match.recording()], times: 1, playMs: 100 }
  const found: number[] = []
  const onTick = ({ world }) => void found.push(world.crop.at(0).wait)
  const upgrade = { entities: { crop: (old, crop) => void Object.assign(crop, { wait: old.wait / 20 }) } }
  expect((await testUpgrade(gameOf(), { upgrade, onTick }, options)).failures).toEqual([])
  expect(found.slice(0, 2)).toEqual([3, 2.95])
  const { failures } = await testUpgrade(gameOf(), { upgrade: true }, options)
  expect(failures[0]?.message).toContain('crop.wait is 60, which timer(600) cannot hold')
})

const NEXT = { upgrade: { build: 'two', more: { mana: int(0, 9) } }, faster: { build: 'two', tickRate: 50 } }

it.each([...Object.keys(WAYS), 'faster'])('a timer runs out once after: %s', { tags: ['long'] }, async (way) => {
  const yard = new ResumeRig(gameOf(NEXT[way]), {}, { game: gameOf(), rules: {} })
  await yard.join('ann')
  yard.room.call(() => yard.room.spawn('crop', { wait: 40 }))
  yard.rig.run(3_000)
  await (WAYS[way] ?? WAYS.move).go(yard)
  const [crop] = yard.room.world.crop
  expect([yard.core.match.game.tickRate, crop.wait > 25 && crop.wait <= 37]).toEqual([way === 'faster' ? 50 : 20, true])
  yard.core.core.features.add({ keepsOpen: true })
  yard.rig.run(12_000)
  const left = crop.wait
  yard.rig.run(2_000)
  expect(left - crop.wait).toBeCloseTo(2, 0)
  yard.room.call(() => (crop.wait = 1))
  yard.rig.run(2_000)
  expect(crop.ends).toBe(1)
})

it.each([
  ['adds a field', { more: { mana: int(0, 9) } }],
  ['changes the tick rate', { tickRate: 50 }],
])(
  'a timer keeps its time left through a restart with an edit that %s, as under dev',
  { tags: ['long'] },
  async (_, edit) => {
    const yard = new ResumeRig(gameOf({ build: 'two', ...edit }), {}, { game: gameOf(), rules: {} })
    await yard.join('ann')
    yard.room.call(() => yard.room.spawn('crop', { wait: 5 }))
    yard.rig.run(1_000)
    const before = yard.room.world.crop.at(0).wait
    yard.restart()
    const [crop] = yard.room.world.crop
    expect(crop.wait).toBeCloseTo(before, 0)
    yard.core.core.features.add({ keepsOpen: true })
    yard.rig.run(16_000)
    expect(crop.ends).toBe(1)
  },
)

it.each([
  ['upgrade', NEXT.upgrade],
  ['faster', NEXT.faster],
  ['move', {}],
  ['waking', {}],
  ['waking', NEXT.upgrade],
])(
  'a step sees the end that it has ignored, and none that it has seen, after: %s (%#)',
  { tags: ['long'] },
  async (way, next) => {
    const yard = new ResumeRig(gameOf(next), {}, { game: gameOf(), rules: {} })
    await yard.join('ann')
    const [stunned] = yard.room.call(() => [
      yard.room.spawn('crop', { wait: 0.5 }),
      yard.room.spawn('crop', { wait: 0.5 }),
    ])
    isStunned = (it) => it.id === stunned.id
    onTestFinished(() => {
      isStunned = () => false
    })
    yard.rig.run(1_000)
    const ends = () => [...yard.room.world.crop].map((crop) => crop.ends)
    expect([stunned.wait, ends()]).toEqual([0, [0, 1]])
    await (WAYS[way] ?? WAYS.move).go(yard)
    isStunned = () => false
    yard.core.core.features.add({ keepsOpen: true })
    yard.core.time.handle.wake()
    yard.rig.run(12_000)
    expect(ends()).toEqual([1, 1])
  },
)
