/** Gives each shard of `tickmesh cluster` its name, ports and folders, and tells it how to find the others. */
import { join } from 'node:path'
import type { SimulatedRegion, Trial } from '../../supervisor/simulated-regions.ts'
import type { ClusterSettings } from './cluster-settings.ts'

export interface LocalCluster {
  readonly region: SimulatedRegion | undefined
  readonly settings: ClusterSettings
  /** The folder for what its shards must remember. */
  readonly memory: string
  readonly trial: Trial | undefined
}

/** The ports of each region are this far above those of the one before. */
const PORTS_APART = 100

const nameOf = (number: number): string => `shard-${number}`
const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1)

/**
 * Returns the `launch` of a supervisor. `memory` is the folder for what the shards must remember after a restart. With
 * it, a killed shard finds its cluster again instead of forming a second one.
 */
export function clusterLayout(settings: ClusterSettings, memory: string) {
  const { shards, port, clusterPort, journalDir, authority } = settings
  // Without a third vote, two shards cannot tell a dead shard from a disconnected one.
  const usesAuthority = shards === 2 && authority === undefined
  let highest = shards
  const meeting = (number: number): string[] => {
    // The first shards form the cluster, and later ones join it.
    const found = number <= shards ? upTo(shards).map(nameOf).join(',') : 'join'
    const seeds = upTo(highest).flatMap((other) => (other === number ? [] : [`127.0.0.1:${clusterPort + other - 1}`]))
    return ['--found', found, ...(seeds.length > 0 ? ['--join', seeds.join(',')] : [])]
  }
  return (number: number) => {
    highest = Math.max(highest, number)
    const folder = join(memory, nameOf(number))
    const args = [
      ...['--name', nameOf(number), '--port', String(port === 0 ? 0 : port + number - 1), '--data-dir', folder],
      ...['--cluster-host', '127.0.0.1', '--cluster-port', String(clusterPort + number - 1)],
      ...(usesAuthority || authority !== undefined ? [] : meeting(number)),
      ...(journalDir === undefined ? [] : ['--journal-dir', join(folder, 'matches')]),
      ...settings.shardArgs,
    ]
    // The URL may have a password, and other users can see the arguments of a process.
    const variables = { ...settings.shardVariables, TICKMESH_AUTHORITY: authority ?? '' }
    // A trial cluster is for this machine, so its cluster tab opens without a token.
    return { args, variables: { TICKMESH_TRUST_LOOPBACK: 'true', ...variables }, usesAuthority }
  }
}

/** Returns a cluster for each region, or a single one if there are no regions. */
export function localClusters(settings: ClusterSettings, memory: string): LocalCluster[] {
  const { regions, port, clusterPort, shardArgs } = settings
  if (regions.length === 0) return [{ region: undefined, settings, memory, trial: undefined }]
  const ports = Object.fromEntries(regions.map(({ name }, at) => [name, port + at * PORTS_APART]))
  return regions.map((region, at) => ({
    region,
    settings: {
      ...settings,
      port: port + at * PORTS_APART,
      clusterPort: clusterPort + at * PORTS_APART,
      shardArgs: [...shardArgs, '--cluster', `local-${region.name}`, '--region', region.name],
    },
    memory: join(memory, region.name),
    trial: { rttMs: region.rttMs, ports },
  }))
}
