/** The ways in which a supervisor replaces its shards by those of another build, while people play. */

import type { LogLine } from '@tickmesh/server/authors'
import type { MemoryLimit } from '@tickmesh/server/internal'
import { ProjectError } from '../project/project-error.ts'
import type { Build } from './build-copies.ts'
import type { ShardProcess } from './shard-process.ts'

/** What a roll can do with the supervisor's shards. */
export interface Fleet {
  shards(): ShardProcess[]
  isStopping(): boolean
  /** Starts a shard, by default with a free number. It is not restarted after a crash, until `keep` is called. */
  tryOut(build: Build, number?: number): ShardProcess
  keep(shard: ShardProcess): void
  /** Whether the shard will run again if it ends. A user may have killed or drained it. */
  isKept(shard: ShardProcess): boolean
  /** Resolves when the process has ended. */
  drain(shard: ShardProcess): Promise<void>
  /** Frees the number of a shard that has ended. */
  forget(shard: ShardProcess): void
  /** Also resolves after `maxMs`, and when the supervisor stops. */
  until(isSo: () => boolean, maxMs: number): Promise<void>
  say(line: string, about: Pick<LogLine, 'level' | 'event'>): void
}

/** Resolves with whether all shards were replaced. */
export type RollingUpdate = (fleet: Fleet, build: Build) => Promise<boolean>

const START_MS = 60_000
const GOSSIP_MS = 5_000
/** No shard takes less than this, even without rooms. */
const EMPTY_SHARD_MB = 60
const DONE = { level: 'info', event: 'roll-done' } as const
const FAILED = { level: 'error', event: 'roll-failed' } as const

/** For shards with ports of their own: each drains, and its successor must be ready before the next one follows. */
export const rollInTurn: RollingUpdate = (fleet, build) =>
  replaceEach(fleet, build, ({ number }) => `To try again: start ${number}`)

/**
 * For a machine among others. Its shards keep their numbers, because the other machines know them by the names and ports
 * that follow from those. No operator could start a shard by hand here, so a shard without a lease keeps trying.
 */
export const rollInCluster: RollingUpdate = (fleet, build) =>
  replaceEach(fleet, build, (former) => {
    if (!fleet.isStopping()) fleet.keep(fleet.tryOut(former.build, former.number))
    return 'It starts again, and waits for the cluster.'
  })

/** `giveUp` gets a shard that has not come back with either build, and says what follows. */
async function replaceEach(fleet: Fleet, build: Build, giveUp: (former: ShardProcess) => string): Promise<boolean> {
  const isNew = fleet.shards().some((shard) => shard.build !== build)
  const replace = async (number: number, by: Build): Promise<boolean> =>
    !fleet.isStopping() && (await becomeReady(fleet, [fleet.tryOut(by, number)]))
  for (const { number, name } of fleet.shards()) {
    const shard = fleet.shards().find((each) => each.number === number)
    // A shard that is starting, or waits for its restart, would come back with the old build.
    if (shard === undefined || shard.state === 'frozen' || !fleet.isKept(shard)) continue
    await fleet.drain(shard)
    if (await replace(number, build)) continue
    if (fleet.isStopping()) return false
    const problem = `${name} did not become ready with ${build.folder}, so the roll was cancelled.`
    fleet.say(`${problem} It gets its former build again.`, FAILED)
    const isBack = await replace(number, shard.build)
    const outcome = isBack ? 'is back, and the cluster is whole.' : `has not come back. ${giveUp(shard)}`
    fleet.say(`${name} ${outcome}`, FAILED)
    return false
  }
  fleet.say(isNew ? `All running shards now run ${build.folder}.` : 'All shards were restarted.', DONE)
  return true
}

/**
 * For shards that share a port: as many new shards start, and then all old shards drain. So a broken build disturbs no match,
 * and the matches of the old version do not pile up on its last shard.
 */
export const rollSideBySide: RollingUpdate = async (fleet, build) => {
  const fresh = fleet.shards().map(() => fleet.tryOut(build))
  if (!(await becomeReady(fleet, fresh))) {
    for (const shard of fresh) fleet.forget(shard)
    if (!fleet.isStopping())
      fleet.say(
        'The new build did not become ready, so the old one keeps running. Fix the new build, and send SIGHUP again.',
        FAILED,
      )
    return false
  }
  const old = fleet.shards().filter((shard) => shard.build !== build)
  await Promise.all(old.map((shard) => fleet.drain(shard).then(() => fleet.forget(shard))))
  if (!fleet.isStopping()) fleet.say('All shards now run the new build.', DONE)
  return true
}

/**
 * Throws if the new shards of `rollSideBySide` would get the container killed. A server that does not limit its memory
 * may rely on swap, so it always rolls.
 */
export function checkMemoryForRoll(
  shards: readonly ShardProcess[],
  { name, limitBytes, usedBytes }: MemoryLimit,
): void {
  if (!shards.some(({ pulse }) => pulse?.limitsMemory)) return
  const neededMb = shards.length * EMPTY_SHARD_MB
  const freeMb = Math.floor((limitBytes - usedBytes) / 2 ** 20)
  if (freeMb >= neededMb) return
  throw new ProjectError(
    `The new shards need at least ${neededMb} MB beside the old ones, but only ${freeMb} MB are free in ${name}. Restart the server instead, or add memory.`,
  )
}

/** Resolves with whether all these shards got a lease. If not, their processes have ended. */
async function becomeReady(fleet: Fleet, shards: readonly ShardProcess[]): Promise<boolean> {
  const areReady = (): boolean => shards.every(({ isReady }) => isReady)
  await fleet.until(() => areReady() || shards.some(({ isGone }) => isGone), START_MS)
  if (!areReady() || fleet.isStopping()) {
    await Promise.all(shards.map((shard) => fleet.drain(shard)))
    return false
  }
  for (const shard of shards) fleet.keep(shard)
  // A draining shard chooses where its matches go by the versions of the others.
  await fleet.until(() => {
    const ready = fleet.shards().filter(({ isReady }) => isReady)
    return ready.every(({ pulse }) => (pulse?.knownMembers ?? 0) >= ready.length)
  }, GOSSIP_MS)
  return true
}
