/**
 * Chooses the number of shards by the seed, and the usual length of a run, unless they are given. Also returns the
 * command that repeats a run.
 */
import type { FaultName } from './fault-names.ts'
import { FAULTS } from './fault-names.ts'
import type { RunSettings } from './run.ts'

export interface Choice {
  readonly shards: number | undefined
  readonly minutes: number | undefined
  readonly faults: readonly FaultName[]
  readonly hasAuthority?: boolean
  readonly hasVersions?: boolean
  readonly hasSaves?: boolean
}

const LEAST_SHARDS = 3
const SIZES = 5
const MINUTES = 0.65
const SHARDS_WITH_AUTHORITY = [2, 2, 2, 1, 2, 2, 4, 2, 3, 2]
/** Matches move on only from the last shard of a version, which a release reaches sooner in a small cluster. */
const SHARDS_WITH_VERSIONS = [3, 3, 3, 4, 3, 3, 5]
/** With an authority, every 23rd seed runs so long that the store can be gone for two minutes. */
const LONG = { every: 23, minutes: 2.6 } as const
/** With saves, most seeds are short. Only in the others do faults last so long that a living room loses its rows. */
const WITH_SAVES = { minutes: 0.4, fullEvery: 3 } as const

/** Without options a cluster has three to seven shards, depending on the seed. With an authority, it mostly has two. */
export function settingsOf(
  seed: number,
  { shards, minutes, faults, hasAuthority, hasVersions, hasSaves }: Choice,
): RunSettings {
  if (hasSaves === true) {
    const usual = seed % WITH_SAVES.fullEvery === 0 ? MINUTES : WITH_SAVES.minutes
    return { seed, shards: shards ?? LEAST_SHARDS, minutes: minutes ?? usual, faults, hasSaves }
  }
  const versions = hasVersions === true && { hasVersions }
  if (hasAuthority === true) {
    return {
      seed,
      shards: shards ?? SHARDS_WITH_AUTHORITY[seed % SHARDS_WITH_AUTHORITY.length] ?? 2,
      minutes: minutes ?? (seed % LONG.every === 0 ? LONG.minutes : MINUTES),
      faults,
      hasAuthority,
      ...versions,
    }
  }
  const few = hasVersions === true ? SHARDS_WITH_VERSIONS[seed % SHARDS_WITH_VERSIONS.length] : undefined
  return {
    seed,
    shards: shards ?? few ?? LEAST_SHARDS + (seed % SIZES),
    minutes: minutes ?? MINUTES,
    faults,
    ...versions,
  }
}

export function replayCommand({
  seed,
  shards,
  minutes,
  faults,
  hasAuthority,
  hasVersions,
  hasSaves,
}: RunSettings): string {
  const names = faults.length === FAULTS.length ? 'all' : faults.length === 0 ? 'none' : faults.join(',')
  return `npm run simulate -- --seed ${seed} --shards ${shards} --minutes ${minutes} --faults ${names}${hasAuthority ? ' --authority' : ''}${hasVersions ? ' --versions' : ''}${hasSaves ? ' --saves' : ''}`
}
