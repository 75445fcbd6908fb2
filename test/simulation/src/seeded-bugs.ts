/**
 * Seeded bugs: mistakes that the test puts into the cluster's decisions on purpose, one at a time. The simulation must
 * find each of them within a few hundred seeds. Otherwise a run without violations would prove little.
 */
import { compareMemberships } from '@tickmesh/server/cluster'
import { FAULTS } from './fault-names.ts'
import type { FeatureName } from './game/feature-names.ts'
import type { Violation } from './invariants.ts'
import { type RunSettings, runSimulation } from './run.ts'
import type { SeededBug } from './seeded-bug.ts'
import { PLAY_MISTAKES } from './seeded-play-bugs.ts'
import { settingsOf } from './seeds.ts'
import { mistaken, TRUE_RULES } from './sim-rules.ts'

export interface Found {
  readonly seed: number
  readonly violation: Violation
}

/** How many seeds to try for a rare bug, which shows in about one of fifty seeds. */
const RARE = 400

const VIEW_MISTAKES: readonly SeededBug[] = [
  {
    name: 'a lease is granted after the vote',
    what: 'a vote for the next membership is a promise to grant no more leases under this one',
    rules: mistaken('view', { mayGrant: (installed, _votedFor, asked) => compareMemberships(installed, asked) === 0 }),
    faults: ['reject', 'loss'],
    shards: 3,
    firstSeed: 111,
    withinSeeds: RARE,
  },
  {
    name: 'a grant of an old membership counts',
    what: 'a grant is valid only for the membership that it names',
    rules: mistaken('view', { grantCounts: () => true, mayGrant: () => true }),
    faults: ['reject', 'loss'],
    shards: 3,
    firstSeed: 111,
    withinSeeds: RARE,
  },
  {
    name: 'a lease is timed from the answer',
    firstSeed: 4,
    what: 'after a slow answer the lease would last longer than the voter assumes',
    rules: mistaken('view', { grantEndMs: (_sentMs, answeredMs, { leaseMs }) => answeredMs + leaseMs }),
    faults: ['hang', 'reject', 'delay'],
    shards: 3,
    withinSeeds: 80,
  },
  {
    name: 'one grant is enough for a lease',
    firstSeed: 3,
    what: 'two shards could then hold a lease from different voters. Only majorities overlap',
    rules: mistaken('view', { leaseEndMs: (ends) => Math.max(...ends) }),
    withinSeeds: 80,
  },
  {
    name: 'takeover does not wait for the old lease to end',
    what: 'a removed shard may still have a lease and not know that it was removed',
    rules: mistaken('view', { takeoverWaitMs: () => 0 }),
    faults: ['reject'],
    shards: 3,
    withinSeeds: 80,
  },
  {
    name: 'a refused connection shortens the wait',
    what: 'a firewall may refuse connections to a running shard, and a shard that closed its port may still run',
    rules: mistaken('view', {
      takeoverWaitMs: (ages, evidence, times) =>
        evidence.refused ? 0 : TRUE_RULES.view.takeoverWaitMs(ages, evidence, times),
    }),
    faults: ['reject'],
    shards: 3,
    withinSeeds: 80,
  },
  {
    name: 'all clocks are assumed to run at the same speed',
    what: 'the wait must be longer than the lease, by as much as two clocks may differ',
    rules: mistaken('times', { clockBound: 1 }),
    faults: ['reject', 'drift'],
    shards: 3,
    firstSeed: 28,
    withinSeeds: 80,
  },
]

const ROOM_MISTAKES: readonly SeededBug[] = [
  {
    name: 'a coordinator does not wait for all claims',
    firstSeed: 3,
    what: 'it would assign a second owner to a room that a shard has not reported yet',
    rules: mistaken('rooms', {
      mayAssignOwner: (coordinator) => TRUE_RULES.rooms.mayAssignOwner({ ...coordinator, claimsComplete: true }),
    }),
    withinSeeds: 80,
  },
  {
    name: 'the leases of removed shards are not awaited',
    what: 'their rooms may still run',
    rules: mistaken('rooms', { mayAssignOwner: ({ claimsComplete, mayAct }) => claimsComplete && mayAct }),
    faults: ['reject'],
    shards: 3,
    withinSeeds: 80,
  },
  {
    name: 'epochs do not grow with the membership',
    what: 'a shard or client could not tell a new owner from an old one',
    rules: mistaken('rooms', { nextEpoch: ({ generation }, named) => ({ generation, view: 1, k: named }) }),
    faults: ['crash'],
    shards: 3,
    withinSeeds: 80,
  },
  {
    name: 'a message of an older membership counts',
    what: 'rooms change their coordinator with the membership, so the old one may not assign owners',
    rules: mistaken('rooms', { acceptsMembership: () => true }),
    faults: ['crash', 'loss', 'reorder', 'delay', 'hang'],
    shards: 3,
    firstSeed: 190,
    withinSeeds: 80,
  },
  {
    name: 'a room is opened by any grant that arrives',
    what: 'datagrams can be late or duplicated: a grant is valid once, from the current coordinator',
    rules: mistaken('rooms', { mayOpen: () => true, acceptsMembership: () => true }),
    faults: ['crash', 'loss', 'duplicate', 'reorder', 'delay', 'hang'],
    shards: 3,
    withinSeeds: 80,
  },
]

const OTHER_MISTAKES: readonly SeededBug[] = [
  {
    name: 'the lease is not checked after a freeze',
    what: 'all timers fire at once, and the room’s may be the first',
    rules: mistaken('node', { mayAct: (hasLease) => hasLease }),
    faults: ['hang'],
    shards: 3,
    firstSeed: 30,
    withinSeeds: 80,
  },
  {
    name: 'a shard id is used again after a restart',
    what: 'leases of the old process are not valid for the new one, which has also forgotten its votes',
    rules: mistaken('shell', {
      nextShardId: (random, earlier) => earlier ?? TRUE_RULES.shell.nextShardId(random, earlier),
    }),
    withinSeeds: 80,
  },
  {
    name: 'the oldest member runs cluster-wide jobs without checking its lease',
    what: 'a removed shard is still the oldest in the membership that it knows',
    rules: mistaken('jobs', { mayRun: ({ isOldest }) => isOldest }),
    withinSeeds: 80,
  },
  {
    name: 'a tombstone is deleted too early',
    what: 'a shard that has not seen it brings the room back',
    rules: mistaken('lobby', { mayCollect: () => true, mustReset: () => false }),
    withinSeeds: 80,
  },
  {
    name: 'lobby changes of a removed shard are accepted',
    what: 'its rooms would be listed although no shard runs them',
    rules: mistaken('lobby', { acceptsLife: () => true, counts: () => true }),
    firstSeed: 3,
    withinSeeds: 80,
  },
  {
    name: 'cluster-wide jobs move to the next shard before the old lease has ended',
    what: 'the removed shard may still run them',
    rules: mistaken('jobs', { mayRun: ({ isOldest, mayAct }) => isOldest && mayAct }),
    faults: ['reject'],
    shards: 3,
    withinSeeds: 80,
  },
  {
    name: 'a lobby operation is accepted out of order',
    what: 'the skipped operations would count as known and never be requested again',
    rules: mistaken('lobby', { isNext: () => true }),
    faults: ['partition'],
    shards: 5,
    withinSeeds: 80,
  },
]

export const PLANTED: readonly SeededBug[] = [...VIEW_MISTAKES, ...ROOM_MISTAKES, ...OTHER_MISTAKES, ...PLAY_MISTAKES]

export async function violationsWithout(mistake: SeededBug, seed: number): Promise<readonly Violation[]> {
  return (await runSimulation(settingsFor(mistake, seed))).violations
}

/**
 * Simulates one seed after another with the bug, until a guarantee is violated. Returns the seed and the first
 * violation.
 */
export async function findMistake(mistake: SeededBug): Promise<Found | undefined> {
  const { rules = TRUE_RULES, withinSeeds, firstSeed = 1 } = mistake
  const undo = await mistake.plant?.()
  try {
    for (let seed = firstSeed; seed < firstSeed + withinSeeds; seed++) {
      const { violations } = await runSimulation({ ...settingsFor(mistake, seed), rules })
      const violation = violations.find(({ rule }) => rule === (mistake.breaks ?? rule))
      if (violation !== undefined) return { seed, violation }
    }
    return undefined
  } finally {
    undo?.()
  }
}

/** Faults that only make sense while matches are played. Runs without matches leave them out. */
const OF_PLAY: ReadonlySet<string> = new Set(['move', 'cut-client', 'step'])

/** What the played matches have, unless a bug names its features. */
const USUAL: readonly FeatureName[] = ['lists', 'timers', 'effects', 'spawns']

function settingsFor(mistake: SeededBug, seed: number): RunSettings {
  const { faults, shards, standbys, features } = mistake
  const isPlayed = features !== undefined || PLAY_MISTAKES.some(({ name }) => name === mistake.name)
  const all = isPlayed ? FAULTS : FAULTS.filter((name) => !OF_PLAY.has(name))
  const minutes = features?.includes('saves') === true ? 0.65 : 0.5
  const choice = { shards, minutes, faults: faults ?? all, features: features ?? USUAL }
  return { ...settingsOf(seed, choice), isPlayed, ...(standbys !== undefined && { holders: standbys }) }
}
