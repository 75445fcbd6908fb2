/**
 * Counts the hits of shots whose crosshair was on the drawn head, and of those 5 cm beside it. Each row sums up matches of
 * `shooting-range.ts` at each round trip and display rate, at 8 and 15 m/s, with 10 ms of jitter. Every click counts, also
 * one that came late or was refused.
 */
import { round } from '../figures.ts'
import { DISPLAYS_HZ, type FightRow, type FightSettings, ROUND_TRIPS_MS } from './fight-row.ts'
import { playRange, type RangeResult } from './shooting-range.ts'

const SPEEDS = [8, 15]
const JITTER_MS = 10
const SECONDS = 25
const NETWORKS = [
  { name: 'WebSocket', link: 'ordered', lossPct: 0, atLeast: 99.9 },
  { name: 'datagrams, 2 % loss', link: 'datagram', lossPct: 2, atLeast: 99 },
  { name: 'datagrams, 2 % loss, busy server', link: 'datagram', lossPct: 2, atLeast: 99, isBusy: true },
  { name: 'WebSocket, 2 % loss', link: 'ordered', lossPct: 2, atLeast: 99 },
  { name: 'WebSocket, 2 % loss, rewinding 1 s', link: 'ordered', lossPct: 2, atLeast: 99, maxRewindMs: 1_000 },
] as const
const WEAPONS = [
  { name: 'clicks', weapon: 'click' },
  { name: 'held fire', weapon: 'held' },
] as const

function share(results: readonly RangeResult[], aim: keyof RangeResult) {
  const total = (name: 'shots' | 'hits') => results.reduce((sum, result) => sum + result[aim][name], 0)
  return { value: round((100 * total('hits')) / total('shots'), 2), unit: '% hit', of: total('shots') }
}

export async function measure({ seed, isQuick }: FightSettings): Promise<FightRow[]> {
  const all = ROUND_TRIPS_MS.flatMap((rttMs) =>
    DISPLAYS_HZ.flatMap((displayHz) => SPEEDS.map((speed) => ({ rttMs, displayHz, speed }))),
  )
  const [matches, seconds] = isQuick ? [all.slice(-1), 3] : [all, SECONDS]
  const rows: FightRow[] = []
  for (const { name, link, lossPct, atLeast, ...server } of NETWORKS) {
    for (const { name: shots, weapon } of WEAPONS) {
      const results: RangeResult[] = []
      for (const [n, { rttMs, ...match }] of matches.entries()) {
        const condition = { rttMs, jitterMs: JITTER_MS, lossPct, link }
        results.push(await playRange({ ...match, ...server, condition, weapon, seconds, seed: seed * 100 + n }))
      }
      rows.push({ what: `${name}: ${shots} on the head`, ...share(results, 'onHead'), atLeast })
      rows.push({ what: `${name}: ${shots} 5 cm beside it`, ...share(results, 'beside'), atMost: 0.1 })
    }
  }
  return rows
}
