import { testMatch } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { cones, LAPS, putOnRoad } from '../src/game.ts'
import { bots, game, rules } from '../src/server.ts'
import { PIECES, pieceAt, ROAD, sideOf, steerAlong } from '../src/track.ts'

const COUNTDOWN_MS = 5_000

test('cars stand still until the lights are out', async () => {
  const match = testMatch(game, rules)
  await match.join()
  const [before] = match.state('car')
  await match.run(COUNTDOWN_MS - 500)
  expect(match.state('car')[0]?.x).toBe(before?.x)
  await match.run(2_000)
  expect(match.state('car')[0]?.x).not.toBe(before?.x)
})

test('who drives the last lap finishes, and the next race begins', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join({
    sample() {
      const [car] = match.state('car')
      return car ? { steer: steerAlong(car, 7) } : {}
    },
  })
  match.room.call(() => {
    for (const car of match.room.world.car) car.lap = LAPS - 2
  })
  await match.until(() => ann.events('lap').some(({ lap }) => lap === LAPS))
  await match.run(1_000)
  expect(ann.attributes.wins).toBe(1)
  await match.until(() => (ann.state('race')[0]?.clock ?? 0) < 0)
  expect(match.state('car')[0]).toMatchObject({ lap: -1, time: 0 })
})

test('the next race begins even if two cars finish in the same tick', async () => {
  const match = testMatch(game, rules)
  await match.join()
  await match.join()
  match.room.call(() => {
    match.room.world.race.at(0).clock = 0
    for (const [index, car] of [...match.room.world.car].entries()) {
      putOnRoad(car, PIECES - 4, index === 0 ? -3 : 3)
      car.lap = LAPS - 1
    }
  })
  await match.until(() => match.state('car').every(({ time }) => time > 0))
  await match.until(() => match.state('race')[0]?.clock === 0)
})

test('a car that gets lost is put back on the road', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  await match.run(COUNTDOWN_MS)
  const distance = () => ann.state('car').map((car) => Math.abs(sideOf(pieceAt(car.piece), car)))[0] ?? 0
  await match.until(() => distance() > 2 * ROAD)
  await match.until(() => distance() < 1)
})

test('a car that is hit at its tail spins round, on every screen', async () => {
  const match = testMatch(game, rules, { network: { rttMs: 100 } })
  const players = [await match.join(), await match.join()]
  const [hit, hitter] = [match.room.world.car.at(0), match.room.world.car.at(1)]
  match.room.call(() => {
    match.room.world.race.at(0).clock = 0
    putOnRoad(hit, 4, 0)
    Object.assign(hit, { angle: 0 })
    Object.assign(hitter, { x: hit.x - 1.3, y: hit.y - 4, angle: Math.PI / 2, vy: 25 })
  })
  const { id } = hit
  await match.run(400)
  for (const seen of [match, ...players]) {
    const car = seen.state('car').find((car) => car.id === id)
    expect(Math.sin(car?.angle ?? 0)).toBeLessThan(-0.3)
  }
  expect(players[0]?.events('bump').length).toBeGreaterThan(0)
})

test('a car knocks cones over, and they stand again in the next race', async () => {
  const match = testMatch(game, rules)
  await match.join()
  const standing = match.state('cone').map(({ x, y, fallen }) => ({ x, y, fallen }))
  match.room.call(() => {
    match.room.world.race.at(0).clock = 0
    for (const { piece, side } of cones.slice(0, 1)) putOnRoad(match.room.world.car.at(0), piece - 2, side)
  })
  await match.run(2_000)
  expect(match.state('cone')[0]?.fallen).toBe(true)
  match.room.call(() => (match.room.world.race.at(0).next = 0.02))
  await match.run(500)
  expect(match.state('cone')).toMatchObject(standing)
})

test('bots know the way', async () => {
  const match = testMatch(game, rules, { bots })
  await match.join()
  await match.run(COUNTDOWN_MS + 15_000)
  const pieces = match.state('car').flatMap(({ bot, piece }) => (bot ? [piece] : []))
  expect(pieces).toHaveLength(5)
  expect(Math.min(...pieces)).toBeGreaterThan(80)
})
