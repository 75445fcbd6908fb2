/** Checks whether the shards that may found the cluster, and those that run, survive what they should. */
import { type Finding, ok, problem, warning } from './finding.ts'
import type { ProbedShard } from './seed-nodes.ts'

export interface ClusterPlan {
  /** The shard's name, or else its address. */
  readonly name: string
  readonly found: 'alone' | 'join' | readonly string[]
  readonly joins: boolean
  /** An authority decides who starts the cluster, so `found` does not matter. */
  readonly hasAuthority?: boolean
  /** The authority did not answer, so it gives no vote. */
  readonly isAuthorityAway?: boolean
}

/** `running` are the other shards that gossip knows. */
export function* checkClusterPlan(plan: ClusterPlan, running: readonly ProbedShard[]): Iterable<Finding> {
  const { name, found } = plan
  const twin = running.find((shard) => shard.name === name)
  if (twin !== undefined)
    yield problem(
      'NAME_TAKEN',
      `A running shard at ${twin.address} already has the name ${name}.`,
      'The two push each other out of the cluster, and their matches pause.',
      'Give each shard a --name of its own, which stays the same after restarts.',
    )
  if (plan.hasAuthority) {
    if (!plan.isAuthorityAway) yield ok('SHARDS', 'With --authority, two shards that run survive the loss of one.')
    return
  }
  const names = [name, ...running.map((shard) => shard.name)]
  if (typeof found === 'object') yield* checkBootstrapList(plan, found, names)
  else if (found === 'alone' && running.length > 0)
    yield warning(
      'FOUNDS_ALONE',
      `--found is "alone", but ${running.length} other ${running.length === 1 ? 'shard runs' : 'shards run'}.`,
      'After a restart of all, this shard may begin a second cluster, and players do not find each other.',
      `Set --found on all shards to the same list of names, such as --found ${names.slice(0, 3).join(',')}.`,
    )
  const count = Math.max(names.length, typeof found === 'object' ? found.length : 0)
  if (count === 2)
    yield warning(
      'TWO_SHARDS',
      'The cluster has two shards.',
      'If one is lost, all matches pause until it is back: the other cannot tell a dead machine from a cut cable.',
      'Start a third shard, with the same --cluster, key and --join. Or give both shards an --authority.',
    )
  else if (names.length > 2) yield ok('SHARDS', `The cluster has ${names.length} shards, and survives the loss of one.`)
  else if (count > 2)
    yield ok('SHARDS', `--found names ${count} shards. When they run, the cluster survives the loss of one.`)
}

/** `names` are the names of this shard and of all shards that run. */
function* checkBootstrapList(
  { name, joins }: ClusterPlan,
  found: readonly string[],
  names: readonly string[],
): Iterable<Finding> {
  const list = found.join(',')
  const missing = names.filter((each) => !found.includes(each))
  if (!found.includes(name)) {
    const message = `--found ${list} does not have the name of this shard, ${name}.`
    const remedy = `Add ${name} to --found on all shards, or set --name to one of these.`
    if (joins)
      yield warning('FOUND_WITHOUT_THIS', message, 'This shard waits until others have formed the cluster.', remedy)
    else {
      const effect = 'This shard has no --join either, so it waits forever, and accepts no players.'
      yield problem('FOUND_WITHOUT_THIS', message, effect, remedy)
    }
  } else if (missing.length * 2 >= names.length)
    yield warning(
      'FOUND_NO_MAJORITY',
      `--found ${list} names ${names.length - missing.length} of the ${names.length} shards, which is no majority.`,
      'If too many shards are lost at once, those that are left do not start again by themselves.',
      `Set --found ${[...found, ...missing].join(',')} on all shards.`,
    )
}
