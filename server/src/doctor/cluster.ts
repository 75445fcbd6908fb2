/** Checks the cluster port of a shard, and what it finds at the addresses of `--join`. */
import { messageOf } from '@tickmesh/shared/internal'
import { joinAddress } from '../cluster/gossip/addresses.ts'
import {
  advertisedHost,
  type CheckedClusterOptions,
  CLUSTER_PORT,
  checkClusterOptions,
  splitHostPort,
} from '../cluster/net/cluster-options.ts'
import { ClusterPort } from '../cluster/net/cluster-port.ts'
import { Keyring } from '../cluster/net/keyring.ts'
import { IpRangeSet, parseAddress } from '../connections/ip-range-set.ts'
import type { ClusterAddress } from '../core/shard-id.ts'
import type { ServeClusterOptions } from '../shard/options.ts'
import { type ClockReading, clockIn } from './clock-skew.ts'
import { checkClusterPlan } from './cluster-redundancy.ts'
import { type Finding, type Findings, problem, problemOf, warning } from './finding.ts'
import { localHost, NETWORK, type Network } from './network-queries.ts'
import {
  checkSeed,
  type ProbedSeed,
  type ProbedShard,
  probeSeed,
  type SeedAnswer,
  SeedNodePinger,
} from './seed-nodes.ts'
import { checkDistance, checkZones } from './shard-placement.ts'
import { checkTieBreaker } from './tie-breaker.ts'
import { atPath } from './url-diagnosis.ts'

const CANNOT_START = 'The shard does not start, so players cannot join it.'
const MAX_SEEDS = 16
const PRIVATE = new IpRangeSet(['private', 'linklocal'])

/**
 * `isRunning`: the shard runs already, and has its port. Returns whether any address in `--join` is on another machine.
 * Adds the clocks of those machines to `clocks`.
 */
export async function* checkCluster(
  options: ServeClusterOptions,
  isRunning: boolean,
  clocks: ClockReading[],
  network: Network = NETWORK,
): Findings<boolean> {
  const pings = new SeedNodePinger()
  let opened: ClusterPort | undefined
  try {
    const checked = checkClusterOptions(options)
    const { cluster, host, keys, bootstrap } = checked
    const keyring = new Keyring(cluster, keys)
    const number = isRunning ? 0 : checked.port
    const port = await ClusterPort.open({ host, port: number, keyring, receiver: pings.receiver, note: () => {} })
    opened = port
    const own = joinAddress(advertisedHost(checked), checked.advertise.port ?? (checked.port || port.port))
    yield* checkOwnUrl(options, checked)
    const addresses = yield* findSeeds(checked, own, network)
    const seeds = await Promise.all(addresses.map((address) => seeSeed(address, port, pings, keyring)))
    const found = seeds.map((seed) => checkSeed(seed, cluster))
    yield* found
    const needsSeed = bootstrap.kind === 'join' && checked.authority === undefined
    if (needsSeed && !isRunning && found.length > 0 && found.every(({ code }) => code === 'SEED_AWAY')) {
      const message = 'None of the shards in --join answers, and this shard may not start a cluster.'
      const remedy = 'Start one of them, correct --join, or set --found to the names of the first shards.'
      yield problem('NO_SEED', message, 'It waits for them, and accepts no players until then.', remedy)
    }
    const answers = seeds.map(({ tcp }) => tcp)
    if (isRunning && checked.port > 0)
      answers.push(await probeSeed(joinAddress(localHost(host), checked.port), keyring))
    yield* checkPlan(own, checked, isRunning, answers)
    const distant = seeds.filter(({ address }) => !network.isHere(splitHostPort(address).host))
    for (const { address, udp } of distant)
      if (udp) yield* checkDistance(address, await pings.roundTripMs(port, address))
    clocks.push(...(await Promise.all(distant.map((seed) => readClock(seed, network)))).flat())
    return distant.length > 0
  } catch (error) {
    yield problemOf(opened === undefined ? 'CLUSTER_PORT' : 'CLUSTER', error, CANNOT_START)
    return false
  } finally {
    await opened?.close()
  }
}

/** Players whose room is on this shard are sent to its URL. */
function* checkOwnUrl({ url, ingress }: ServeClusterOptions, checked: CheckedClusterOptions): Iterable<Finding> {
  const host = advertisedHost(checked)
  if (url !== undefined || ingress === 'proxy' || !PRIVATE.has(parseAddress(host) ?? [])) return
  const message = `There is no --public-url, so players whose room is on this shard are sent to ${host}.`
  const effect = 'That is a private address: players outside of this network cannot get into their rooms.'
  yield warning('NO_PUBLIC_URL', message, effect, 'Set --public-url, or --ingress proxy on all shards.')
}

async function* checkPlan(
  own: ClusterAddress,
  checked: CheckedClusterOptions,
  isRunning: boolean,
  answers: readonly SeedAnswer[],
): Findings {
  const { cluster, name = own, bootstrap, join, authority } = checked
  const others = new Map<string, ProbedShard>()
  for (const shard of answers.flatMap((answer) => (answer.kind === 'shards' ? answer.shards : []))) {
    const isThis = shard.address === own || (isRunning && shard.name === name)
    if (shard.cluster === cluster && !isThis) others.set(shard.name, shard)
  }
  const found = bootstrap.kind === 'list' ? bootstrap.names : bootstrap.kind
  const store = authority === undefined ? undefined : await checkTieBreaker(authority)
  if (store !== undefined) yield store
  yield* checkClusterPlan(
    {
      name,
      found,
      joins: join.length > 0,
      hasAuthority: store !== undefined,
      isAuthorityAway: store?.level === 'problem',
    },
    [...others.values()],
  )
  yield* checkZones(checked, [...others.values()], store !== undefined)
}

/** Returns the addresses in `--join`, without that of the shard itself. */
async function* findSeeds(
  { join, host: ownHost, port: ownPort }: CheckedClusterOptions,
  own: ClusterAddress,
  { lookUp, isHere }: Network,
): Findings<readonly ClusterAddress[]> {
  const found = new Set<ClusterAddress>()
  // Other shards may have the same port at other addresses of this machine.
  const listensAt = (ip: string): boolean => (['0.0.0.0', '::'].includes(ownHost) ? isHere(ip) : ip === ownHost)
  for (const name of join) {
    const { host, port = CLUSTER_PORT } = splitHostPort(name)
    try {
      for (const ip of await lookUp(host)) {
        const address = joinAddress(ip, port)
        if (address !== own && !(port === ownPort && listensAt(ip))) found.add(address)
      }
    } catch (error) {
      const message = `${host} in --join cannot be looked up: ${messageOf(error)}.`
      const effect = 'This shard finds the others only if another name in --join works.'
      yield warning('SEED_DNS', message, effect, 'Correct the name, or create its DNS record.')
    }
  }
  if (found.size > MAX_SEEDS) {
    const message = `--join leads to ${found.size} addresses, of which only ${MAX_SEEDS} were checked.`
    yield warning('SEEDS_LEFT_OUT', message, 'None.', 'To check others, name them alone in --join.')
  }
  return [...found].slice(0, MAX_SEEDS)
}

async function seeSeed(
  address: ClusterAddress,
  port: ClusterPort,
  pings: SeedNodePinger,
  keyring: Keyring,
): Promise<ProbedSeed> {
  const [tcp, udp] = await Promise.all([probeSeed(address, keyring), pings.ping(port, address)])
  return { address, tcp, udp }
}

/**
 * Reads the clock of a seed, from an answer at its players' port. Asks only at the address that the operator named: other
 * shards, and other hosts that a seed's URL may name, get no request.
 */
async function readClock({ address, tcp }: ProbedSeed, { ask }: Network): Promise<readonly ClockReading[]> {
  const { url = '' } = (tcp.kind === 'shards' && tcp.shards.find((shard) => shard.address === address)) || {}
  if (!URL.canParse(url) || new URL(url).hostname.replace(/^\[|\]$/g, '') !== splitHostPort(address).host) return []
  return clockIn(await ask(atPath(new URL(url), '/healthz')), address)
}
