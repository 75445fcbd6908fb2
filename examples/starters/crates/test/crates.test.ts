import { type TestNetwork, testMatch } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { bots, game, rules } from '../src/server.ts'
import { heightOf } from '../src/stacks.ts'
import { pads, physics, piles } from '../src/yard.ts'

const BAD: TestNetwork = { rttMs: 200, jitterMs: 20, loss: 0.02 }

/** Ann stands two metres left of the blue pad's middle, and looks at it. */
async function annAtHerPad(network: TestNetwork) {
  const match = testMatch(game, rules, { network })
  const ann = await match.join()
  match.room.call(() => Object.assign(match.room.world.player.at(0), { x: pads.blue.x - 2, z: 0, reload: 0 }))
  await match.run(1_000)
  /** Lays a new crate behind her, and lets her turn and lift it. */
  async function fetchCrate() {
    const { id } = match.room.call(() => match.room.spawn('crate', { x: pads.blue.x - 3.5, y: 0.5, z: 0 }))
    ann.hold({ aim: Math.PI })
    await match.run(600)
    ann.press('grab')
    await match.run(500)
    ann.hold({ aim: 0 })
    await match.run(100)
    return id
  }
  return { match, ann, fetchCrate }
}

test('a tower of eight that a player stacks over a bad network stands, rests and scores', async () => {
  const { match, ann, fetchCrate } = await annAtHerPad(BAD)
  for (let count = 0; count < 8; count++) {
    await fetchCrate()
    ann.press('grab')
    await match.run(700)
  }
  await match.run(3_000)
  expect(heightOf('blue', ann.state('crate'))).toBe(8)
  expect([...match.room.world.crate].filter((crate) => !physics.isResting(crate))).toHaveLength(0)
  const { blue } = match.room.attributes
  await match.run(2_000)
  expect(match.room.attributes).toMatchObject({ blue: blue + 16, red: 0 })
})

test('a throw shows at once, although the server is 200 ms away', async () => {
  const { match, ann, fetchCrate } = await annAtHerPad({ rttMs: 200 })
  const id = await fetchCrate()
  const xOf = (crates: { id: number; x: number }[]) => crates.find((crate) => crate.id === id)?.x ?? Number.NaN
  const before = xOf(ann.state('crate'))
  ann.press('fire')
  await match.run(60)
  expect(xOf(ann.state('crate')) - before).toBeGreaterThan(0.2)
  expect(xOf(match.state('crate'))).toBeCloseTo(before, 1)
  await match.run(1_000)
  expect(xOf(match.state('crate')) - before).toBeGreaterThan(5)
})

test('a cannon ball topples a tower, and two players see the same heap', async () => {
  const { match, ann } = await annAtHerPad(BAD)
  const bob = await match.join()
  match.room.call(() => {
    for (let level = 0; level < 6; level++) match.room.spawn('crate', { ...pads.blue, y: level + 0.5 })
  })
  await match.run(1_000)
  expect(heightOf('blue', bob.state('crate'))).toBe(6)
  ann.press('fire')
  await match.run(1_000)
  await match.until(() => [...match.room.world.crate].every((crate) => physics.isResting(crate)))
  await match.run(1_500)
  expect(heightOf('blue', match.state('crate'))).toBeLessThan(5)
  expect(bob.events('knock').length).toBeGreaterThan(0)
  for (const player of [ann, bob]) expect(player.state('crate')).toEqual(match.state('crate'))
})

test('a player jumps from the ground, but not from the air', async () => {
  const { match, ann } = await annAtHerPad({ rttMs: 50 })
  let top = 0
  for (let count = 0; count < 8; count++) {
    ann.press('jump')
    await match.run(100)
    top = Math.max(top, ann.own('player').y - 0.75)
  }
  expect(top).toBeGreaterThan(1.1)
  expect(top).toBeLessThan(1.6)
})

test('a crate falls when its carrier leaves', async () => {
  const { match, ann, fetchCrate } = await annAtHerPad({ rttMs: 50 })
  await match.join()
  const id = await fetchCrate()
  expect(match.room.world.crate.get(id)?.y).toBeGreaterThan(2)
  ann.room.leave()
  await match.run(2_000)
  expect(match.room.world.crate.get(id)?.y).toBeCloseTo(0.5, 1)
})

test('the next round begins with the piles as they were, and without points', async () => {
  const match = testMatch(game, rules)
  await match.join()
  match.room.call(() => {
    Object.assign(match.room.world.crate.at(0), pads.red)
    match.room.world.clock.at(0).left = 2
  })
  await match.until(() => match.room.attributes.phase === 'over')
  expect(match.room.attributes.red).toBeGreaterThan(0)
  await match.until(() => match.room.attributes.phase === 'play')
  expect(match.room.attributes.red).toBe(0)
  expect(match.state('crate')).toMatchObject(piles.map(({ x, y }) => ({ x: expect.closeTo(x), y: expect.closeTo(y) })))
})

test('bots build a tower, and shoot at a higher one', async () => {
  const match = testMatch(game, rules, { bots })
  const ann = await match.join()
  await match.until(() => heightOf('red', match.room.world.crate) >= 3)
  match.room.call(() => {
    for (let level = 0; level < 9; level++) match.room.spawn('crate', { x: pads.blue.x - 1.5, y: level + 0.5, z: -1.5 })
    for (const player of match.room.world.player) player.reload = 0
  })
  await match.until(() => ann.events('act').some(({ kind }) => kind === 'shoot'))
  await match.until(() => heightOf('blue', match.room.world.crate) < 8)
})
