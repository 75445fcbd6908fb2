/**
 * Chooses the number of shards by the seed, and the usual length of a run, unless they are given. Also returns the
 * command that repeats a run.
 */
import type { FaultName } from './fault-names.ts'
import { FAULTS } from './fault-names.ts'
import { type FeatureChoice, featuresOf, featuresWithForced } from './game/feature-names.ts'
import type { RunSettings } from './run.ts'

export interface Choice extends FeatureChoice {
  readonly shards: number | undefined
  readonly minutes: number | undefined
  readonly faults: readonly FaultName[]
  readonly hasAuthority?: boolean
  readonly hasMemoryLimit?: boolean
  /** Forces each feature in turn, so that a few hundred seeds have even the rare ones often. */
  readonly forcesEach?: boolean
}

const SHARDS = [3, 4, 5, 6, 7]
const SINGLE_EVERY = 4
const MINUTES = 0.65
/** Every twentieth seed is also played on three machines, with fewer faults before the trial. */
const ON_MACHINES = { every: 20, machines: 3, minutes: 0.35, shardsEach: 3 } as const
const SHARDS_WITH_AUTHORITY = [2, 2, 2, 1, 2, 2, 4, 2, 3, 2]
/** For versions, saves and a shared disk. A release reaches the last shard of a version sooner, and a cut from the database an owner. */
const FEW_SHARDS = [3, 3, 3, 4, 3, 3, 5]
/** With an authority, every 23rd seed runs so long that the store can be gone for two minutes. */
const LONG = { every: 23, minutes: 2.6 } as const

/** Without options a cluster has three to seven shards, depending on the seed. With an authority, it mostly has two. */
export function settingsOf(seed: number, { shards, minutes, forcesEach, ...given }: Choice): RunSettings {
  const choice = forcesEach === true ? { ...given, features: featuresWithForced(seed, given) } : given
  if (choice.isSingle === true) return { seed, shards: 1, minutes: minutes ?? MINUTES, ...choice }
  if (choice.machines !== undefined)
    return {
      seed,
      shards: shards ?? choice.machines * ON_MACHINES.shardsEach,
      minutes: minutes ?? ON_MACHINES.minutes,
      ...choice,
    }
  const pick = (sizes: readonly number[]) => sizes[seed % sizes.length] ?? 2
  const isSmall = featuresOf(seed, choice).some((name) =>
    ['versions', 'saves', 'saved-seats', 'shared-disk'].includes(name),
  )
  const usual = choice.hasAuthority === true ? SHARDS_WITH_AUTHORITY : isSmall ? FEW_SHARDS : SHARDS
  const isLong = choice.hasAuthority === true && seed % LONG.every === 0
  return { seed, shards: shards ?? pick(usual), minutes: minutes ?? (isLong ? LONG.minutes : MINUTES), ...choice }
}

/** Unless the choice describes a cluster, every fourth seed is also played on a single server, and some on machines. */
export function settingsOfMany(firstSeed: number, runs: number, choice: Choice): RunSettings[] {
  const isMixed =
    choice.hasMemoryLimit !== true &&
    (choice.shards ?? choice.machines) === undefined &&
    choice.hasAuthority !== true &&
    choice.isSingle !== true
  return Array.from({ length: runs }, (_, index) => firstSeed + index).flatMap((seed) => [
    settingsOf(seed, choice),
    ...(isMixed && seed % SINGLE_EVERY === 0 ? [settingsOf(seed, { ...choice, isSingle: true })] : []),
    // The offset gives these runs odd seeds, whose machines are unequal.
    ...(isMixed && seed % ON_MACHINES.every === 5
      ? [settingsOf(seed, { ...choice, machines: ON_MACHINES.machines })]
      : []),
  ])
}

export function replayCommand(settings: RunSettings): string {
  const { seed, shards, minutes, faults, features, hasAuthority, hasVersions, hasSaves } = settings
  const names = faults.length === FAULTS.length ? 'all' : faults.join(',') || 'none'
  const flags = [
    features && `--features ${features.join(',') || 'none'}`,
    settings.machines && `--machines ${settings.machines}`,
    hasAuthority && '--authority',
    hasVersions && '--versions',
    hasSaves && '--saves',
    settings.hasBank && '--bank',
    settings.hasMemoryLimit && '--memory',
  ]
  const servers = settings.isSingle === true ? '--single' : `--shards ${shards}`
  const command = `npm run simulate -- --seed ${seed} ${servers} --minutes ${minutes} --faults ${names}`
  return [command, ...flags.filter(Boolean)].join(' ')
}
