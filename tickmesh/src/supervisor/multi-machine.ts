/**
 * `--shards` with `--join` or `--authority`: turns the cluster options of a machine into those of each of its shards.
 * A shard's number decides its name, port and folder, so they stay the same over restarts.
 */
import { BlockList, isIP } from 'node:net'
import { hostname, networkInterfaces } from 'node:os'
import { join as pathOf } from 'node:path'
import type { ServeOptions } from '@tickmesh/server'
import {
  advertisedHost,
  CLUSTER_PORT,
  checkClusterOptions,
  joinAddress,
  splitHostPort,
} from '@tickmesh/server/internal'
import { ProjectError } from '../project/project-error.ts'

type Cluster = NonNullable<ServeOptions['cluster']>

export interface ThisMachine {
  readonly hostname: string
  /** Its IP addresses, each with the length of its subnet's prefix, such as `10.0.0.1/24`. */
  readonly subnets: readonly string[]
}

/** Without saved memberships, restarted machines could start a second cluster beside a machine that is cut off. */
const DATA_DIR = 'data/cluster'
const MAX_ZONE_LENGTH = 64

export function joinsMachines({ cluster }: ServeOptions): boolean {
  return (cluster?.join ?? []).length > 0 || cluster?.authority !== undefined
}

/** `number` counts from 1 to `shards`. Throws for options that are invalid. */
export function clusterOfShard(
  machine: Cluster,
  playersHost: string | undefined,
  { number, shards }: { readonly number: number; readonly shards: number },
  self = thisMachine(),
): Cluster & { readonly dataDir: string } {
  const { port = CLUSTER_PORT, join = [], dataDir = DATA_DIR } = machine
  if (port === 0 || port + shards > 65_536)
    throw new ProjectError(
      `--cluster-port is ${port}, but the ${shards} shards of this machine need fixed ports, from that one upwards. Use 1 to ${65_536 - shards}.`,
    )
  const host = machine.host ?? addressNear(join, self) ?? defaultHost(machine, playersHost)
  const checked = checkClusterOptions({ ...machine, host })
  const [reachedAt, firstPort] = [advertisedHost(checked), checked.advertise.port ?? port]
  const addressOf = (shard: number) => joinAddress(reachedAt, firstPort + shard - 1)
  const name = machine.name ?? (typeof machine.found === 'object' ? self.hostname : undefined)
  // Through another shard of its machine, a restarted shard finds the cluster even if all listed machines are down.
  const sibling = shards > 1 && machine.authority === undefined ? [addressOf(number === 1 ? 2 : 1)] : []
  return {
    ...machine,
    host,
    port: port + number - 1,
    advertise: addressOf(number),
    name: name === undefined ? addressOf(number) : `${name}-${number}`,
    zone: machine.zone ?? (name ?? reachedAt).slice(0, MAX_ZONE_LENGTH),
    join: [...join, ...sibling],
    found: foundersOf(machine, number),
    dataDir: pathOf(dataDir, `shard-${number}`),
  }
}

/** The first shard of a machine stands for the machine, so a majority of the founders is a majority of the machines. */
function foundersOf({ found, name, join = [] }: Cluster, number: number): NonNullable<Cluster['found']> {
  if (typeof found === 'object') return found.map((machine) => `${machine}-1`)
  if (found !== undefined) return number === 1 ? found : 'join'
  const seeds = join.map(splitHostPort)
  // A DNS name may stand for other machines at each look-up, and two majorities of those need not overlap.
  if (name !== undefined || seeds.length === 0 || seeds.some(({ host }) => isIP(host) === 0)) return 'join'
  return [...new Set(seeds.map(({ host, port = CLUSTER_PORT }) => joinAddress(host, port)))]
}

/** Returns this machine's address that is among the seeds, or else the one in a seed's subnet. */
function addressNear(join: readonly string[], { subnets }: ThisMachine): string | undefined {
  const seeds = join.map((seed) => splitHostPort(seed).host)
  const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4')
  const own = subnets.map((subnet) => {
    const [address = '', prefix] = subnet.split('/')
    const members = new BlockList()
    members.addSubnet(address, Number(prefix), familyOf(address))
    return { address, isNear: seeds.some((seed) => members.check(seed, familyOf(seed))) }
  })
  return (own.find(({ address }) => seeds.includes(address)) ?? own.find(({ isNear }) => isNear))?.address
}

/** As for a shard without a supervisor. */
function defaultHost({ keys }: Cluster, playersHost = ''): string {
  if (isIP(playersHost) !== 0) return playersHost
  return keys === undefined ? '127.0.0.1' : '0.0.0.0'
}

function thisMachine(): ThisMachine {
  const addresses = Object.values(networkInterfaces()).flatMap((entries) => entries ?? [])
  return { hostname: hostname(), subnets: addresses.flatMap(({ cidr }) => cidr ?? []) }
}
