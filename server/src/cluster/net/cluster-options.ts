/** The options with which a shard joins a cluster, and their checks. Without keys, it may listen only at loopback. */
import { isIP } from 'node:net'
import { hostname, networkInterfaces } from 'node:os'
import { NetError } from '@tickmesh/shared'
import type { ClusterAddress } from '../../core/shard-id.ts'
import type { Bootstrap } from '../membership/api.ts'
import type { Authority } from './tie-breakers/store-api.ts'

export interface ClusterOptions {
  /** The name of the cluster. Shards of other clusters are never let in. 1 to 64 letters, digits, `.`, `-` and `_`. */
  readonly cluster: string
  /**
   * The name of this shard. It must be unique in the cluster and stay the same over restarts, like the name of a pod.
   * By default the address and port at which other shards reach it.
   */
  readonly name?: string
  /**
   * The IP address to listen at, by UDP and TCP; 127.0.0.1 by default. Any address that other machines can reach needs
   * `keys`.
   */
  readonly host?: string
  /** The port for UDP and TCP; 7946 by default. 0: any free port. */
  readonly port?: number
  /**
   * Where other shards reach this shard, if that is not `host`: an IP address, with a port or without. If `host` is
   * 0.0.0.0 or ::, the default is the first address of this machine that is not a loopback address.
   */
  readonly advertise?: string
  /**
   * Some other shards of the cluster, through which this shard finds the rest: IP addresses or DNS names, with a port
   * or without (then 7946). DNS names are looked up again regularly.
   */
  readonly join?: readonly string[]
  /**
   * Who may start a new cluster if none exists:
   * - `alone`: this shard by itself. Only one shard may ever have this setting, or there can be two clusters.
   * - a list of names: a majority of these shards together.
   * - `join`: not this shard.
   *
   * The default is `join` if the option `join` lists any shards, otherwise `alone`.
   */
  readonly found?: 'alone' | 'join' | readonly string[]
  /**
   * A store outside of the cluster that gives one more vote, so that a cluster of two can fail over. It also decides
   * which shard starts the cluster, and tells shards where the others are, so `found` and `join` are not needed. A URL
   * that begins with `etcd://`, `consul://`, `kubernetes://` or `postgres://`, or an `Authority` of your own. All shards
   * must have the same one.
   */
  readonly authority?: string | Authority
  /**
   * The keys of the cluster, the same on all shards: base64 of 32 bytes each. The first key encrypts, all of them
   * decrypt. Make a key with `openssl rand -base64 32`.
   */
  readonly keys?: readonly string[]
  /** A folder in which the shard remembers the members of the cluster over restarts. */
  readonly dataDir?: string
  /**
   * This shard's failure domain: its machine, rack or availability zone. Voters are spread over the zones, and
   * standbys are in other zones, if possible. By default the host name. A container has a host name of its own, so give
   * it the name of its machine. An empty string means that the zone is unknown.
   */
  readonly zone?: string
  /** How many rooms this shard gets, compared with other shards: 1 to 100, 10 by default. */
  readonly weight?: number
  /**
   * How many players this shard can take; by default the same number as `weight`. It is only shown to other shards and
   * tools, and limits nothing.
   */
  readonly capacity?: number
}

export const CLUSTER_PORT = 7946
const DEFAULT_WEIGHT = 10
const MAX_ZONE_LENGTH = 64
const ID = /^[A-Za-z0-9._-]{1,64}$/
const NAME = /^[A-Za-z0-9._:[\]-]{1,128}$/

/** The checked options, with their defaults, except for those that depend on the port, which is not open yet. */
export type CheckedClusterOptions = Readonly<ReturnType<typeof checkClusterOptions>>

/** Throws BAD_ARGUMENT if an option is invalid. */
export function checkClusterOptions(options: ClusterOptions) {
  const { cluster, name, host = '127.0.0.1', port = CLUSTER_PORT, join = [], keys = [] } = options
  const { zone = hostname().slice(0, MAX_ZONE_LENGTH), weight = DEFAULT_WEIGHT, capacity } = options
  if (!ID.test(cluster))
    refuse(
      `cluster is "${cluster}", which is not a valid name.`,
      'Use 1 to 64 letters, digits, dots, dashes or underscores.',
    )
  if (name !== undefined && !NAME.test(name))
    refuse(`name is "${name}", which is not a valid name.`, 'Use 1 to 128 letters, digits, dots or dashes.')
  if (isIP(host) === 0)
    refuse(
      `host is "${host}", which is not an IP address.`,
      'Give an IP address of this machine, or 0.0.0.0 for all of them.',
    )
  if (!Number.isInteger(port) || port < 0 || port > 65_535) refuse(`port is ${port}.`, 'Take 0 to 65535.')
  if (keys.length === 0 && !isLoopback(host)) {
    refuse(
      `host is ${host}, but there are no keys, so anyone who can reach this port could act as a shard.`,
      'Set `keys`, or --key-file (one from `openssl rand -base64 32`, the same for all shards), or listen at 127.0.0.1.',
    )
  }
  if (capacity !== undefined && !(Number.isInteger(capacity) && capacity >= 0))
    refuse(`capacity is ${capacity}.`, 'Give a number of players, 0 or more.')
  if (!Number.isInteger(weight) || weight < 1 || weight > 100) refuse(`weight is ${weight}.`, 'Take 1 to 100.')
  const bootstrap = bootstrapOf(options)
  const { dataDir, authority } = options
  const advertise = parseAdvertise(options.advertise)
  // At a loopback address, all shards of the cluster share one container.
  const isZoneOfContainer = options.zone === undefined && !isLoopback(host) && isContainerName(zone, process.env)
  const placement = { zone, isZoneOfContainer, weight, capacity }
  return { cluster, name, host, port, advertise, join, bootstrap, authority, keys, dataDir, ...placement }
}

/** The IP address at which other shards reach this shard. */
export function advertisedHost({ advertise, host }: CheckedClusterOptions): string {
  if (advertise.host !== undefined) return advertise.host
  if (host !== '0.0.0.0' && host !== '::') return host
  const family = host === '::' ? undefined : 'IPv4'
  const all = Object.values(networkInterfaces()).flatMap((entries) => entries ?? [])
  const found = all.find((entry) => !entry.internal && (entry.family === family || family === undefined))
  if (found !== undefined) return found.address
  return refuse(
    `host is ${host}, but this machine has no fitting address except loopback addresses.`,
    'Set `advertise` to the IP address at which other shards reach this one.',
  )
}

/** Whether a host name is that of a Kubernetes pod or a Docker container, which several on one machine do not share. */
function isContainerName(name: string, env: NodeJS.ProcessEnv): boolean {
  return env.KUBERNETES_SERVICE_HOST !== undefined || /^[0-9a-f]{12}$/.test(name)
}

function isLoopback(host: string): boolean {
  return host === '::1' || (isIP(host) === 4 && host.startsWith('127.'))
}

function bootstrapOf({ found, join = [], authority }: ClusterOptions): Bootstrap {
  if (found === undefined) return { kind: join.length > 0 ? 'join' : 'alone' }
  if (found === 'alone' || found === 'join') {
    if (found === 'join' && join.length === 0 && authority === undefined)
      refuse('found is "join", but `join` lists no shards.', 'List some shards in `join`.')
    return { kind: found }
  }
  if (found.length === 0 || new Set(found).size !== found.length)
    refuse(
      `found is [${found.join(', ')}], which is empty or has a name twice.`,
      'List the names of the first shards, each once.',
    )
  return { kind: 'list', names: found }
}

function parseAdvertise(text: string | undefined): { host: string | undefined; port: number | undefined } {
  if (text === undefined) return { host: undefined, port: undefined }
  if (isIP(text) !== 0) return { host: text, port: undefined }
  const { host, port } = splitHostPort(text)
  if (isIP(host) === 0)
    refuse(`advertise is "${text}", which is not an IP address.`, 'Give an IP address, with a port or without.')
  return { host, port }
}

/** Accepts `host`, `host:port`, `1.2.3.4:5`, `[::1]:5` and `::1`. */
export function splitHostPort(text: string): { readonly host: string; readonly port: number | undefined } {
  const match = /^(?:\[([^\]]+)\]|([^:]+))(?::([0-9]{1,5}))?$/.exec(text)
  if (match === null) return { host: text, port: undefined }
  return { host: match[1] ?? match[2] ?? '', port: match[3] === undefined ? undefined : Number(match[3]) }
}

/** Splits an address into host and port. Returns undefined if it is not an IP address with a port. */
export function targetOf(address: ClusterAddress): { readonly host: string; readonly port: number } | undefined {
  const { host, port = 0 } = splitHostPort(address)
  return isIP(host) === 0 || port < 1 || port > 65_535 ? undefined : { host, port }
}

function refuse(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', problem, remedy)
}
