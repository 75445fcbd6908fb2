import { type TestNetwork, testMatch } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { eyesOf, type Place, REACH } from '../src/game.ts'
import { bots, game, KILLS_TO_WIN, rules } from '../src/server.ts'

const EAST = -Math.PI / 2
const AHEAD = { x: 0, y: -1 }

/** Ann is blue and Bob is red. They stand ten metres apart in the open yard. */
async function duel(network: TestNetwork = { rttMs: 100 }) {
  const match = testMatch(game, rules, { network })
  const [ann, bob] = [await match.join(), await match.join()]
  const soldierOf = ({ seat }: { seat: number }) => {
    const soldier = match.room.world.soldier.ownedBy(seat)
    if (!soldier) throw new Error(`The seat ${seat} has no soldier.`)
    return soldier
  }
  async function put(player: { seat: number }, place: Place) {
    match.room.call(() => Object.assign(soldierOf(player), place, { shield: 0 }).teleported())
    await match.run(600)
  }
  /** Aims at a point of Bob as Ann's screen shows him, `below` his eyes. */
  function aimAtBob(below: number) {
    const from = eyesOf(ann.own('soldier'))
    const to = eyesOf(ann.state('soldier').find(({ owner }) => owner === bob.seat) ?? ann.own('soldier'))
    const [x, z] = [to.x - from.x, to.z - from.z]
    return { yaw: Math.atan2(-x, -z), pitch: Math.atan2(to.y - below - from.y, Math.hypot(x, z)) }
  }
  async function shoot(below: number) {
    ann.press('rifle', aimAtBob(below))
    await match.run(400)
  }
  await put(ann, { x: -5, y: 0, z: 7 })
  await put(bob, { x: 5, y: 0, z: 7 })
  return { match, ann, bob, soldierOf, put, aimAtBob, shoot }
}

test('the rifle hits head and body while both soldiers run, although the server is 200 ms away', async () => {
  const { match, ann, bob, soldierOf, shoot } = await duel({ rttMs: 200 })
  bob.hold({ move: { x: 0, y: 0.3 } })
  ann.hold({ move: { x: 0, y: 0.2 } })
  await match.run(500)
  await shoot(0)
  expect(soldierOf(bob).health).toBe(50)
  await shoot(0.8)
  expect(soldierOf(bob).health).toBe(32)
  expect(ann.events('shot').map(({ hit }) => hit)).toEqual(['head', 'body'])
})

test('shots pass through teammates, and stop at walls', async () => {
  const { match, ann, bob, soldierOf, put, shoot } = await duel()
  const cleo = await match.join()
  await put(cleo, { x: 0, y: 0, z: 7 })
  await shoot(0)
  expect([soldierOf(cleo).health, soldierOf(bob).health]).toEqual([100, 50])
  await put(bob, { x: 3, y: 0, z: -3 })
  await shoot(0)
  expect(soldierOf(bob).health).toBe(50)
  expect(ann.events('shot').at(-1)?.hit).toBe('wall')
})

test('a shield protects a soldier until it ends', async () => {
  const { match, bob, soldierOf, shoot } = await duel()
  match.room.call(() => (soldierOf(bob).shield = 1))
  await shoot(0)
  expect(soldierOf(bob).health).toBe(100)
  await match.run(1_000)
  await shoot(0)
  expect(soldierOf(bob).health).toBe(50)
})

test.each([
  ['stairs', { x: 21, y: 0, z: -16 }, -EAST],
  ['ramp', { x: -23, y: 0, z: -16 }, EAST],
])('a soldier runs up the %s to the gallery', async (_name, place, yaw) => {
  const { match, ann, put } = await duel()
  await put(ann, place)
  ann.hold({ move: AHEAD, yaw })
  await match.run(2_500)
  expect(ann.own('soldier').y).toBeCloseTo(3.5, 1)
})

test('a rocket hurts and throws an enemy', async () => {
  const { match, ann, bob, soldierOf, aimAtBob } = await duel()
  ann.press('rocket', aimAtBob(1))
  await match.run(1_500)
  expect(soldierOf(bob).health).toBe(10)
  expect(soldierOf(bob).x).toBeGreaterThan(7)
  expect(soldierOf(ann).health).toBe(100)
})

test('a rocket jump begins before the server knows of it, and is higher than the gallery', async () => {
  const { match, ann, soldierOf } = await duel({ rttMs: 300 })
  ann.press('jump')
  ann.press('rocket', { yaw: 0, pitch: -1.5 })
  await match.run(120)
  expect(ann.own('soldier').vy).toBeGreaterThan(10)
  expect(soldierOf(ann).y).toBeLessThan(0.1)
  await match.until(() => soldierOf(ann).y > 3.5, 2_000)
})

test('a soldier that dies by its own rocket stops without a correction', async () => {
  const { match, ann, soldierOf } = await duel({ rttMs: 100 })
  match.room.call(() => (soldierOf(ann).health = 1))
  ann.hold({ move: { x: 1, y: 0 } })
  await match.run(300)
  const { ownCorrections } = ann.room.stats
  ann.press('rocket', { yaw: 0, pitch: -1.5 })
  await match.run(500)
  expect([soldierOf(ann).health, ann.attributes.deaths]).toEqual([0, 1])
  expect(ann.room.stats.ownCorrections).toBe(ownCorrections)
})

test('a kill scores, the victim watches it through the eyes of the killer, and starts again', async () => {
  const { match, ann, bob, soldierOf, shoot } = await duel()
  await match.run(3_000)
  await shoot(0)
  await shoot(0)
  expect(bob.room.attributes).toMatchObject({ blue: 1, red: 0 })
  expect([ann.attributes.kills, bob.attributes.deaths]).toEqual([1, 1])
  await match.until(() => match.room.players.get(bob.seat)?.watching === ann.seat, 2_000)
  await match.until(() => soldierOf(bob).health === 100)
  await match.run(300)
  // Bob has seen both shots twice: when they hit him, and in the kill cam.
  expect(bob.events('shot')).toHaveLength(4)
  expect(bob.own('soldier').x).toBeGreaterThan(20)
})

test('the last kill wins the round, and the next one begins without points', async () => {
  const { match, ann, shoot } = await duel()
  match.room.call(() => match.room.setAttributes({ blue: KILLS_TO_WIN - 1 }))
  await shoot(0)
  await shoot(0)
  expect(ann.room.attributes.winner).toBe('blue')
  await match.until(() => ann.room.attributes.winner === '')
  expect([ann.room.attributes.blue, ann.attributes.kills]).toEqual([0, 0])
})

test('a soldier that falls out of the level dies, and starts again', async () => {
  const { match, ann, soldierOf, put } = await duel()
  await put(ann, { x: 40, y: 0, z: 0 })
  const { ownCorrections } = ann.room.stats
  await match.until(() => ann.attributes.deaths === 1)
  await match.run(200)
  expect([soldierOf(ann).health, ann.room.stats.ownCorrections]).toEqual([0, ownCorrections])
  await match.until(() => soldierOf(ann).health === 100)
  expect(match.room.attributes).toMatchObject({ blue: 0, red: 0 })
})

test('a soldier at the edge of the world can shoot beyond it', async () => {
  const { ann, match, put } = await duel()
  await put(ann, { x: REACH - 1, y: 20, z: 0 })
  ann.press('rifle', { yaw: EAST, pitch: 0 })
  await match.run(400)
  expect(ann.events('shot')).toMatchObject([{ x: REACH, hit: 'air' }])
})

test('bots make even teams, climb to the upper floor, and score', async () => {
  const match = testMatch(game, rules, { bots })
  await match.join()
  await match.until(() => match.state('soldier').some(({ y, grounded }) => grounded && y > 3.4))
  await match.until(() => match.room.attributes.blue > 0 && match.room.attributes.red > 0)
  expect(match.state('soldier').filter(({ team }) => team === 'red')).toHaveLength(4)
})
