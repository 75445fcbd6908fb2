import { describe, expect, it } from 'vitest'
import { CapacitySearch, type Measurement } from '../../src/commands/bench/load/capacity-search.ts'
import { explainRefusal } from '../../src/commands/bench/load/explain-refusal.ts'
import { metricsIn } from '../../src/commands/bench/load/server-metrics.ts'

interface Machine {
  /** With this many players, the server's core is full, and the bench's process. */
  readonly server: number
  readonly bench: number
  /** The number of the measurement in which the machine stands still. */
  readonly stall?: number
}

function measure(players: number, { server, bench }: Machine, stalls: boolean): Measurement {
  const before = { atMs: 0, cpuSeconds: 0, memoryBytes: 0, ticks: 0, lostTicks: 0 }
  const after = { ...before, atMs: 1000, cpuSeconds: Math.min(1, players / server), ticks: 100 }
  const figures = {
    playerSeconds: players,
    bytesIn: 0,
    lateInputs: 0,
    tickLatenessP99Ms: stalls || players > 0.9 * server ? 80 : 2,
    overloadShare: 0,
    busyShare: Math.min(1, players / bench),
    onWebRtc: 0,
    dropped: 0,
  }
  return { rooms: Math.ceil(players / 8), players, figures, before, after }
}

function search(maxPlayers: number, machine: Machine) {
  const one = new CapacitySearch({ maxPlayers, roomSize: 8, tickRate: 60, snapshotRate: 20, hasOneCore: true })
  for (let count = 0; count < 40; count++) {
    const next = one.next()
    if (typeof next !== 'number') return { ...next, ...one.outcome(next), steps: one.steps }
    one.add(measure(next, machine, count === machine.stall))
  }
  throw new Error('the search did not end.')
}

describe('the search of a load test', () => {
  it('finds what a core holds, and says why more failed', () => {
    const found = search(5000, { server: 1000, bench: 10_000 })
    expect(found).toMatchObject({ endedBy: 'server', isEstimate: false, end: expect.stringContaining('ticks late') })
    expect(found.playersPerCore).toBeGreaterThan(820)
    expect(found.playersPerCore).toBeLessThanOrEqual(900)
  })

  it('never has more players than were asked for, and then only estimates', () => {
    const found = search(100, { server: 1000, bench: 10_000 })
    expect(found).toMatchObject({ endedBy: 'players', playersHeld: 100, playersPerCore: 930, isEstimate: true })
    expect(Math.max(...found.steps.map(({ players }) => players))).toBe(100)
  })

  it('does not blame the server if its own players fill the machine', () => {
    for (const bench of [12, 200])
      expect(search(5000, { server: 1000, bench })).toMatchObject({ endedBy: 'machine', isEstimate: true })
  })

  it('goes on after a single stall', () => {
    expect(search(500, { server: 1000, bench: 10_000, stall: 2 }).playersHeld).toBe(500)
  })

  it('has no answer if the server cannot run one room', () => {
    expect(search(500, { server: 4, bench: 10_000 })).toMatchObject({ playersHeld: 0, playersPerCore: null })
  })
})

it('a refusal by a limit for one address names the flag that lifts it, and no other refusal does', () => {
  const flag = '--connections-per-address'
  expect(explainRefusal({ code: 'CONNECT_FAILED', message: 'Unexpected server response: 429' }, 128, 500)).toContain(
    flag,
  )
  expect(explainRefusal({ code: 'TOO_FAST', message: 'your address may create 32 rooms' }, 64, 500)).toContain(flag)
  expect(explainRefusal({ code: 'CONNECT_FAILED', message: 'ECONNREFUSED 127.0.0.1:4290' }, 0, 500)).not.toContain(flag)
})

it('the metrics of several shards are added up, and a page is no metrics', () => {
  const text =
    'process_cpu_seconds_total{shard="a"} 1.5\nprocess_cpu_seconds_total{shard="b"} 2\ntickmesh_ticks_total 7'
  expect(metricsIn(text, 0)).toMatchObject({ cpuSeconds: 3.5, ticks: 7 })
  expect(metricsIn('<!doctype html>', 0)).toBeUndefined()
})
