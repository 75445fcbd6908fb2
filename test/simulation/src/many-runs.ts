/**
 * Simulates many seeds in parallel processes. The results, and the hash of all runs, do not depend on which process
 * played which seed.
 */

import { availableParallelism } from 'node:os'
import { Child } from '../../../bench/src/child.ts'
import { shareOut } from '../../../tickmesh/src/commands/bench/workers.ts'
import type { RunResult, RunSettings } from './run.ts'
import type { Simulating } from './worker.ts'

const WORKER = new URL('./worker.ts', import.meta.url)
/** If one seed takes longer than this, the simulation fails. Normally a seed takes a few seconds. */
const SEED_TIMEOUT_MS = 300_000
const MAX_PROCESSES = 16

export interface Played {
  readonly settings: RunSettings
  readonly result: RunResult
}

/** Simulates all these settings, and resolves with the results in the same order. */
export async function playSeeds(
  all: readonly RunSettings[],
  onPlayed: (played: Played, done: number) => void,
): Promise<Played[]> {
  let done = 0
  const length = Math.min(MAX_PROCESSES, availableParallelism(), all.length)
  const children = Array.from({ length }, (_, at) => new Child<Simulating>(`simulation ${at + 1}`, WORKER, {}))
  try {
    return await shareOut(children, all, async (child, settings) => {
      const played = { settings, result: await child.ask('play', settings, SEED_TIMEOUT_MS) }
      onPlayed(played, ++done)
      return played
    })
  } finally {
    await Promise.all(children.map((child) => child.stop()))
  }
}

export function foldHashes(hashes: readonly string[]): string {
  let low = 0x811c9dc5
  let high = 0x9e3779b9
  for (const hash of hashes) {
    for (let at = 0; at < hash.length; at++) {
      low = Math.imul(low ^ hash.charCodeAt(at), 0x01000193)
      high = Math.imul(high ^ low, 0x85ebca6b)
    }
  }
  return [high, low].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('')
}
