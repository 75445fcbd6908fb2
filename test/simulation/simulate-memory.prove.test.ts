/** Shards whose memory is full. */

import { assert, expect, it } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { SILENT_MS } from '../../server/src/features/saves/save-lock-timeout.ts'
import { TOWN } from '../restart/coin-game.ts'
import { FAULTS } from './src/fault-names.ts'
import { type RunSettings, runSimulation } from './src/run.ts'
import { settingsOf } from './src/seeds.ts'

const ROOM = 'match-1'
/** This outlasts the minute for which a shard offers its journals. */
const LONG_MS = 70_000

it.each([
  ['its standby', [], rounds(6_000, LONG_MS)],
  ['a shared disk', ['shared-disk'], LONG_MS],
] as const)('a failover from %s waits for memory, and loses nothing', async (_from, features, fullMs) => {
  const seen: boolean[] = []
  const script: RunSettings['script'] = ({ network, machines, memory, play: { stage } }) => {
    const owner = () => machines.find(({ process }) => process?.played.running.has(ROOM))
    network.after(2_000, () => {
      const [first, match] = [owner(), stage.matches.of(ROOM)]
      const look = () => seen.push(owner() !== undefined && stage.matches.of(ROOM) === match)
      look()
      for (const { index } of machines) memory?.press(index, 'full', fullMs)
      network.after(600, () => first?.crash('crashes'))
      network.after(fullMs - 100, look)
      network.after(fullMs + 2_500, look)
    })
  }
  const minutes = (fullMs + 18_000) / 60_000
  const result = await runSimulation({
    seed: 1,
    shards: 3,
    minutes,
    faults: [],
    features,
    hasMemoryLimit: true,
    script,
  })
  expect(result.violations).toEqual([])
  expect(seen).toEqual([true, false, true])
  expect(result.memory?.matchesWaited).toBeGreaterThan(0)
  expect(result.matchesLost).toBe(0)
})

it.each([
  ['a standby', ['saves']],
  ['a shared disk', ['saves', 'shared-disk']],
] as const)('a match that waits on %s keeps its rows in the database', async (_on, features) => {
  const answers = new Set<string>()
  const script: RunSettings['script'] = ({ network, machines, memory, play: { stage } }) => {
    network.after(3_000, () => {
      const owner = machines.find(({ process }) => process?.played.running.has(TOWN))
      const other = machines.find((machine) => machine !== owner)
      const key = stage.database?.rows.find((row) => row.key.includes(TOWN))?.key
      const rival = other && stage.database?.link(other)
      assert(key !== undefined && rival !== undefined)
      const take = (run: string) =>
        rival.ask('take', { run, key, silentMs: SILENT_MS }, (answer) => answer.ok && answers.add(answer.result.kind))
      for (const { index } of machines) memory?.press(index, 'full', SILENT_MS + 5_000)
      network.after(600, () => owner?.crash('crashes'))
      network.after(SILENT_MS + 3_000, () => rival.ask('openRun', null, (answer) => answer.ok && take(answer.result)))
    })
  }
  const settings = { seed: 1, shards: 3, minutes: 0.5, faults: [], features, hasMemoryLimit: true, script }
  const { violations } = await runSimulation(settings)
  expect([[...answers], violations]).toEqual([['busy'], []])
})

it.each(Array.from({ length: rounds(1, 8) }, (_, at) => at + 1))('all promises hold with seed %i', async (seed) => {
  const choice = { shards: 3, minutes: 0.5, faults: FAULTS, hasMemoryLimit: true }
  expect((await runSimulation(settingsOf(seed, choice))).violations).toEqual([])
})
