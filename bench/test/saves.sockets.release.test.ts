/** Runs each part of the saves bench with real processes, at a small size. */

import { expect, it } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { measureCost } from '../src/saves/cost.ts'
import { killServer, killShards } from '../src/saves/kills.ts'
import { measureFar } from '../src/saves/remote-database.ts'
import { measureScale } from '../src/saves/scale.ts'
import { buildSavingServers } from '../src/saves/single-server.ts'
import { measureStalls } from '../src/saves/stalls.ts'

const built = await buildSavingServers()
const SLOW = { timeout: 120_000 }
const SOUND = { coinsDoubled: 0, coinsMissing: 0, durableActsLost: 0 }

it.skipIf(findServer('postgres') === undefined)('killed shards lose no accepted act', SLOW, async () => {
  const result = await killShards({ built, kills: 2, seed: 1 })
  expect(result).toMatchObject({ ...SOUND, actsLost: 0 })
  expect(result.takeovers).toBeGreaterThan(0)
})

it('a killed server doubles no coin, and loses no durable act', SLOW, async () => {
  expect(await killServer({ built, kills: 2, seed: 1 })).toMatchObject({ ...SOUND, censuses: 3 })
})

it('the players of the cost part trade, and are saved', SLOW, async () => {
  const { none, sqlite } = await measureCost({ built, kinds: ['sqlite'], players: 32, seconds: 1, rounds: 1 })
  expect(none?.tradesPerSecond).toBeGreaterThan(0)
  expect(sqlite?.savedCharacters).toBeGreaterThanOrEqual(32)
})

it('the scale part finds the characters that it has saved', SLOW, async () => {
  const figures = await measureScale(built, 'sqlite', 2_000)
  for (const name of ['join', 'board', 'loadQuery', 'boardQuery']) expect(figures[`${name}Ratio`]).toBeGreaterThan(0)
})

it.skipIf(findServer('postgres') === undefined)('the far part joins and saves through its relay', SLOW, async () => {
  const figures = await measureFar({ built, rooms: 2, roundTripMs: 250, connections: 4, joins: 2 })
  expect(figures.savesPerSecond).toBeGreaterThan(0)
})

it('the stalls part wakes the level that it has saved', SLOW, async () => {
  expect((await measureStalls(built, 'level')).kilobytes).toBeGreaterThan(800)
})
