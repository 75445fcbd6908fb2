import { expect, it } from 'vitest'
import { type Load, nearFullCore, overloadOf } from '../src/cores/loads.ts'

const ALL = { ticks: 1, snapshots: 1, inputsSent: 1, inputsInTime: 1 }

function search(sharePerPlayer: number, maxPlayers = Number.POSITIVE_INFINITY) {
  const loadOf = (players: number): Load => ({
    players,
    cpuShare: 0.05 + players * sharePerPlayer,
    cpuShares: [],
    memoryMb: 100,
    snapshotsPerSecond: 20,
    problem: overloadOf({ ...ALL, snapshots: players > maxPlayers ? 0.5 : 1 }),
  })
  return nearFullCore(loadOf(24), 6, async (players) => loadOf(players))
}

it.each(Object.keys(ALL))('a measurement with too few or unknown %s is invalid', (name) => {
  expect(overloadOf({ ...ALL, [name]: 0.9 })).toContain('only 90 %')
  expect(overloadOf({ ...ALL, [name]: Number.NaN })).toContain('overload')
})

it.each([0.0005, 0.003, 0.02])(
  'the search nearly fills a core with whole rooms, at %d of it a player',
  async (cost) => {
    const { players, cpuShare, problem } = await search(cost)
    expect([players % 6, problem]).toEqual([0, undefined])
    expect(cpuShare).toBeGreaterThanOrEqual(0.7)
    expect(cpuShare).toBeLessThan(0.9)
  },
)

it('a server that is overloaded before its core is full gets an invalid row', async () => {
  const { players, problem } = await search(0.003, 100)
  expect(players).toBeLessThanOrEqual(100)
  expect(problem).toMatch(/not full.*50 % of snapshots/)
})

it.each([0.001, 0.003, 0.0166])('the search continues until extra snapshots stop, at %d a player', async (cost) => {
  const loadOf = (players: number): Load => {
    const hasExtras = 1.9 * cost * players < 0.8
    const cpuShare = (hasExtras ? 1.9 : 1) * cost * players
    return { players, cpuShare, hasExtras, cpuShares: [], memoryMb: 0, snapshotsPerSecond: 20, problem: undefined }
  }
  const full = await nearFullCore(loadOf(24), 8, async (players) => loadOf(players))
  expect(full).toMatchObject({ hasExtras: false, cpuShare: expect.closeTo(0.8, 1), problem: undefined })
})
