/** The ways in which a supervisor replaces its shards by those of another build, while people play. */

import type { MemoryLimit } from '@tickmesh/server/internal'
import { ProjectError } from '../project/project-error.ts'
import type { Build } from './build-copies.ts'
import type { Fleet } from './fleet.ts'
import { ReleaseTrial } from './release-trial.ts'
import type { ShardProcess } from './shard-process.ts'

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
  const restore = async (former: ShardProcess): Promise<boolean> => {
    const isBack = await replace(former.number, former.build)
    const outcome = isBack ? 'is back, and the cluster is whole.' : `has not come back. ${giveUp(former)}`
    fleet.say(`${former.name} ${outcome}`, FAILED)
    return isBack
  }
  const trial = new ReleaseTrial(fleet, build)
  const replaced: ShardProcess[] = []
  for (const { number, name } of fleet.shards()) {
    const shard = fleet.shards().find((each) => each.number === number)
    // A shard that is starting, or waits for its restart, would come back with the old build.
    if (shard === undefined || shard.state === 'frozen' || !fleet.isKept(shard)) continue
    await fleet.drain(shard)
    if (!(await replace(number, build))) {
      if (fleet.isStopping()) return false
      const problem = `${name} did not become ready with ${build.folder}, so the roll was cancelled.`
      fleet.say(`${problem} It gets its former build again.`, FAILED)
      await restore(shard)
      return false
    }
    replaced.push(shard)
    trial.begin()
    const failure = await trial.watch()
    if (failure === undefined) continue
    if (!reportFailure(fleet, trial, failure)) return false
    for (const former of replaced) {
      const failing = fleet.shards().find((each) => each.number === former.number)
      if (failing !== undefined) await fleet.drain(failing)
      if (fleet.isStopping() || !(await restore(former))) break
    }
    return false
  }
  fleet.say(isNew ? `All running shards now run ${build.folder}.` : 'All shards were restarted.', DONE)
  return true
}

/**
 * For shards that share a port: as many new shards start, so a build that cannot start disturbs no match. One old shard
 * drains as a canary, and then all others at once, so that the matches of the old version do not pile up on its last shard.
 */
export const rollSideBySide: RollingUpdate = async (fleet, build) => {
  const trial = new ReleaseTrial(fleet, build)
  const fresh = Array.from({ length: sizeOf(fleet) }, () => fleet.tryOut(build))
  if (!(await becomeReady(fleet, fresh))) {
    for (const shard of fresh) fleet.forget(shard)
    if (!fleet.isStopping())
      fleet.say(
        'The new build did not become ready, so the old one keeps running. Fix the new build, and send SIGHUP again.',
        FAILED,
      )
    return false
  }
  trial.begin()
  const old = fleet.shards().filter((shard) => shard.build !== build)
  const oldBuilds = old.map((shard) => shard.build)
  const oldShards = () => fleet.shards().filter((shard) => shard.build !== build)
  // Matches move to another version only from the last shards of their own, so a canary would show nothing.
  for (const count of trial.isNeeded && trial.isSameVersion ? [1, old.length] : [old.length]) {
    const leaving = oldShards()
      .sort((a, b) => (b.pulse?.players ?? 0) - (a.pulse?.players ?? 0))
      .slice(0, count)
    if (leaving.length === 0) break
    await remove(fleet, leaving)
    const failure = await trial.watch()
    if (failure === undefined) continue
    const isBack = reportFailure(fleet, trial, failure) && (await goBack(fleet, build, oldBuilds))
    return !isBack && oldShards().length === 0
  }
  if (!fleet.isStopping()) fleet.say('All shards now run the new build.', DONE)
  return true
}

/** After a roll has stopped, some shards of one build run beside all those of another. */
function sizeOf(fleet: Fleet): number {
  const shards = fleet.shards()
  return Math.max(0, ...shards.map(({ build }) => shards.filter((shard) => shard.build === build).length))
}

/** Returns whether the roll is to be undone. */
function reportFailure(fleet: Fleet, { whyIrreversible }: ReleaseTrial, failure: string): boolean {
  if (fleet.isStopping()) return false
  const isReversible = whyIrreversible === undefined
  const next = isReversible
    ? 'Its matches go back to the former build.'
    : `${whyIrreversible}, so roll back yourself. Held matches continue if you do within three minutes.`
  fleet.say(`The new build is failing, so no further shard is replaced: ${failure}. ${next}`, FAILED)
  return isReversible
}

/** Undoes `rollSideBySide`. The failing shards leave only once the former ones are ready. */
async function goBack(fleet: Fleet, failing: Build, oldBuilds: readonly Build[]): Promise<boolean> {
  const left = fleet.shards().filter((shard) => shard.build !== failing).length
  const restarted = oldBuilds.slice(left).map((build) => fleet.tryOut(build))
  const isBack = await becomeReady(fleet, restarted)
  if (isBack)
    await remove(
      fleet,
      fleet.shards().filter((shard) => shard.build === failing),
    )
  else for (const shard of restarted) fleet.forget(shard)
  const outcome = isBack
    ? 'All shards run the former build again. Fix the new build, and send SIGHUP again.'
    : 'The former build did not become ready, so the new one keeps running. Deploy a build that works.'
  if (!fleet.isStopping()) fleet.say(outcome, FAILED)
  return isBack
}

async function remove(fleet: Fleet, shards: readonly ShardProcess[]): Promise<void> {
  await Promise.all(shards.map((shard) => fleet.drain(shard).then(() => fleet.forget(shard))))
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
