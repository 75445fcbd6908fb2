/**
 * Seeded generators of wireless networks. Such networks rarely lose a packet. They stall: packets wait, and then arrive
 * in a burst. The parameters are statistics of the public recordings that docs/benchmarks/networks.md lists.
 */
import { NetError } from '../errors/error.ts'
import { SeededRandom } from '../math/random.ts'
import { hasOwn } from '../platform/has-own.ts'
import { loopDelays, type NetworkTrace, TRACE_STEP_MS } from './network-trace.ts'

export const NETWORK_PROFILES = ['wifi', 'wifi-poor', 'lte', 'lte-driving', '5g', 'starlink'] as const

export type NetworkProfile = (typeof NETWORK_PROFILES)[number]

type Range = readonly [least: number, most: number]

interface Direction {
  /** Mean of the exponential jitter. */
  readonly jitterMs: number
  /** Random stalls per minute, by length: 30 to 60 ms, 60 to 120 ms, 120 to 240 ms, and so on. */
  readonly stalls: readonly number[]
  /** Length of the stall that begins each period. */
  readonly periodicStallMs?: Range
  readonly loss?: number
}

interface Profile {
  /** The least one-way delay. Each period draws a new one. */
  readonly baseMs: Range
  /** Time between two channel scans, or two satellite handovers. */
  readonly periodMs?: number
  readonly up: Direction
  /** Without it, both directions share a radio channel, and stall together. */
  readonly down?: Direction
}

const PROFILES: Readonly<Record<NetworkProfile, Profile>> = {
  wifi: { baseMs: [20, 20], periodMs: 11_000, up: { jitterMs: 4, stalls: [10, 2], periodicStallMs: [70, 300] } },
  'wifi-poor': { baseMs: [20, 20], up: { jitterMs: 3, stalls: [12.5, 4.5, 1, 0, 1, 0.7] } },
  lte: {
    baseMs: [20, 20],
    up: { jitterMs: 3, stalls: [18, 5, 1.3, 0.5, 0.25, 0.25] },
    down: { jitterMs: 3, stalls: [51, 24, 4.8, 0.75, 0.75, 0.25] },
  },
  'lte-driving': {
    baseMs: [20, 20],
    up: { jitterMs: 6, stalls: [120, 65, 20, 1, 0.5, 3, 1] },
    down: { jitterMs: 3, stalls: [55, 30, 16, 4, 3, 0.5] },
  },
  '5g': { baseMs: [22, 22], up: { jitterMs: 1.5, stalls: [1.9, 0, 0.3, 0.6] }, down: { jitterMs: 0.5, stalls: [] } },
  starlink: {
    baseMs: [9, 28],
    periodMs: 15_000,
    up: { jitterMs: 3.5, stalls: [7], periodicStallMs: [50, 125], loss: 0.0004 },
    down: { jitterMs: 2, stalls: [4, 1], loss: 0.0033 },
  },
}

const SHORTEST_STALL_MS = 30
/** A profile repeats after this time. */
const MINUTES = 10
const STEPS = (MINUTES * 60_000) / TRACE_STEP_MS

export function isNetworkProfile(name: string): name is NetworkProfile {
  return hasOwn(PROFILES, name)
}

/** Throws BAD_ARGUMENT if there is no such profile. */
export function profileTrace(name: string): NetworkTrace {
  if (!isNetworkProfile(name))
    throw new NetError(
      'BAD_ARGUMENT',
      `There is no network profile "${name}".`,
      `Use one of: ${NETWORK_PROFILES.join(', ')}.`,
    )
  const profile = PROFILES[name]
  return (seed, startMs) => {
    const up = generate(profile, profile.up, seed, new SeededRandom(2 * seed))
    const down = profile.down ? generate(profile, profile.down, seed, new SeededRandom(2 * seed + 1)) : up
    return { up: loopDelays(up, startMs), down: loopDelays(down, startMs) }
  }
}

function generate(profile: Profile, direction: Direction, seed: number, random: SeededRandom): Float32Array {
  const { jitterMs, periodicStallMs = [0, 0], loss = 0 } = direction
  // Both directions have the same periods and base delays.
  const route = new SeededRandom(~seed)
  const period = profile.periodMs === undefined ? STEPS : profile.periodMs / TRACE_STEP_MS
  const phase = Math.floor(route.next() * period)
  const stallsMs = randomStalls(direction, random)
  let baseMs = between(profile.baseMs, route)
  let waitMs = 0
  return stallsMs.map((stallMs, step) => {
    waitMs = Math.max(waitMs - TRACE_STEP_MS, stallMs, -Math.log(1 - random.next()) * jitterMs)
    if (step % period === phase) {
      baseMs = between(profile.baseMs, route)
      waitMs = Math.max(waitMs, between(periodicStallMs, random))
    }
    return random.next() < loss ? Number.POSITIVE_INFINITY : baseMs + waitMs
  })
}

/** For each step, the length of the stall that begins there, or 0. */
function randomStalls({ stalls }: Direction, random: SeededRandom): Float32Array {
  const stallsMs = new Float32Array(STEPS)
  stalls.forEach((perMinute, octave) => {
    for (let left = Math.floor(perMinute * MINUTES + random.next()); left > 0; left--)
      stallsMs[Math.floor(random.next() * STEPS)] = SHORTEST_STALL_MS * 2 ** (octave + random.next())
  })
  return stallsMs
}

function between([min, max]: Range, random: SeededRandom): number {
  return min + (max - min) * random.next()
}
