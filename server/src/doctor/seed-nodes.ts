/**
 * Asks the shards that `--join` names, by UDP and by TCP, as a new shard would do it. The questions change nothing on
 * these shards: an empty list of members, and a ping.
 */
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import pTimeout from 'p-timeout'
import { formatAddress } from '../cluster/gossip/addresses.ts'
import { PacketCodec } from '../cluster/gossip/packet-codec.ts'
import { StreamCodec } from '../cluster/gossip/stream-codec.ts'
import { decodeTags } from '../cluster/gossip/tags.ts'
import { targetOf } from '../cluster/net/cluster-options.ts'
import type { ClusterPort, PortReceiver } from '../cluster/net/cluster-port.ts'
import { exchangeGossip } from '../cluster/net/gossip-stream.ts'
import type { Keyring } from '../cluster/net/keyring.ts'
import type { ClusterAddress } from '../core/shard-id.ts'
import { protocolIn, STOP_ALL_SHARDS } from '../core/shard-protocol.ts'
import { type Finding, ok, problem, warning } from './finding.ts'

export interface ProbedShard {
  readonly name: string
  readonly address: ClusterAddress
  /** The name of its cluster. */
  readonly cluster: string
  readonly protocol: number
  /** Where players reach it. */
  readonly url: string
  /** Empty or missing if it is unknown. */
  readonly zone?: string
}

/**
 * What a seed answered by TCP:
 * - `closed`: nothing listens there, or a firewall is between
 * - `silent`: a program accepts the connection, and does not answer
 */
export type SeedAnswer =
  | { readonly kind: 'closed'; readonly reason: string }
  | { readonly kind: 'silent' }
  | { readonly kind: 'shards'; readonly shards: readonly ProbedShard[] }

export interface ProbedSeed {
  readonly address: ClusterAddress
  readonly tcp: SeedAnswer
  /** Whether the seed answered a ping by UDP. */
  readonly udp: boolean
}

const TCP_MS = 3_000
const UDP_MS = 400
const PINGS = 5
const NOTHING = new Uint8Array(0)

/** Sends pings from the shard's own port. */
export class SeedNodePinger {
  readonly #packets = new PacketCodec()
  readonly #answered = new Map<number, () => void>()

  /** Pass these to the port. It answers nobody. */
  readonly receiver: PortReceiver = {
    packet: (_from, packet) => {
      for (const message of this.#packets.read(packet, () => {}))
        if (message.kind === 'ack') this.#answered.get(message.seqNo)?.()
    },
    asked: () => 'close',
    datagram: () => {},
    stream: (socket) => socket.destroy(),
  }

  /** Returns whether one of a few pings was answered. */
  async ping(port: Pick<ClusterPort, 'sendGossip'>, to: ClusterAddress): Promise<boolean> {
    const seqNo = randomInt(1, 2 ** 31)
    const ping = this.#packets.encode({ kind: 'ping', seqNo, node: '', source: undefined })
    const answered = new Promise<boolean>((resolve) => this.#answered.set(seqNo, () => resolve(true)))
    for (let n = 0; n < PINGS; n++) {
      port.sendGossip(to, this.#packets.pack([ping], false))
      if (await pTimeout(answered, { milliseconds: UDP_MS, message: false })) return true
    }
    return false
  }

  /** The time of the quickest of a few pings. Undefined if none was answered. */
  async roundTripMs(port: Pick<ClusterPort, 'sendGossip'>, to: ClusterAddress): Promise<number | undefined> {
    const times: number[] = []
    for (let n = 0; n < PINGS; n++) {
      const sentMs = performance.now()
      if (!(await this.ping(port, to))) break
      times.push(performance.now() - sentMs)
    }
    return times.length > 0 ? Math.min(...times) : undefined
  }
}

/** Asks a seed for its list of members. Never rejects. */
export async function probeSeed(address: ClusterAddress, keyring: Keyring): Promise<SeedAnswer> {
  const target = targetOf(address)
  if (target === undefined) return { kind: 'closed', reason: 'this is no address' }
  const streams = new StreamCodec()
  const request = streams.encode({ kind: 'pushPull', join: false, nodes: [], userState: NOTHING })
  const { promise, resolve } = Promise.withResolvers<[answer: unknown, reason?: string | undefined]>()
  const socket = exchangeGossip(target, request, keyring, TCP_MS, (...ended) => resolve(ended))
  const [answer, reason = `no connection within ${TCP_MS / 1000} s`] = await promise
  if (socket?.closed === false) await once(socket, 'close')
  if (answer === 'closed') return { kind: 'closed', reason }
  if (!(answer instanceof Uint8Array)) return { kind: 'silent' }
  const read = streams.read(answer)
  if (read.kind !== 'message' || read.message.kind !== 'pushPull') return { kind: 'silent' }
  const shards = read.message.nodes.flatMap(({ name, address: endpoint, meta, state }) => {
    const tags = decodeTags(meta) ?? {}
    const { role, cluster = '', url = '', zone = '' } = tags
    return state === 'alive' && role === 'tickmesh'
      ? [{ name, address: formatAddress(endpoint), cluster, protocol: protocolIn(tags), url, zone }]
      : []
  })
  return { kind: 'shards', shards }
}

export function checkSeed({ address, tcp, udp }: ProbedSeed, cluster: string): Finding {
  const alone = 'This shard cannot join, so it accepts no players.'
  const between = `Open port ${address.split(':').at(-1)} for UDP and TCP, in both directions between every two shards.`
  if (tcp.kind === 'shards') {
    const other = tcp.shards.find((shard) => shard.cluster !== cluster)
    if (other !== undefined) {
      const remedy = `Set --cluster ${other.cluster}, or name other shards in --join.`
      return problem(
        'OTHER_CLUSTER',
        `The shard at ${address} belongs to the cluster "${other.cluster}", not to "${cluster}".`,
        alone,
        remedy,
      )
    }
    const stranger = tcp.shards.find(({ protocol }) => protocol !== PROTOCOL_VERSION)
    if (stranger !== undefined) {
      const message = `The shard at ${stranger.address} speaks protocol ${stranger.protocol} of Tickmesh, and this one protocol ${PROTOCOL_VERSION}.`
      return problem('OTHER_PROTOCOL', message, 'They cannot share a cluster.', `${STOP_ALL_SHARDS}.`)
    }
    if (udp) return ok('SEED', `The shard at ${address} answers by UDP and TCP, with the same key.`)
    const message = `The shard at ${address} answers by TCP, but not by UDP.`
    return problem('UDP_CLOSED', message, 'This shard gets no lease, so nobody can play on it.', between)
  }
  if (udp) {
    const reason = tcp.kind === 'closed' ? ` (${tcp.reason})` : ''
    return problem('TCP_CLOSED', `The shard at ${address} answers by UDP, but not by TCP${reason}.`, alone, between)
  }
  if (tcp.kind === 'silent') {
    const remedy = `Use the same key on all shards (--key-file or TICKMESH_CLUSTER_KEY), and check that --join names cluster ports, not players' ports.`
    return problem(
      'KEY_REFUSED',
      `A program at ${address} accepts connections, but does not understand this shard: it has another key, or is no shard.`,
      alone,
      remedy,
    )
  }
  const message = `No shard answers at ${address}: ${tcp.reason}.`
  return warning(
    'SEED_AWAY',
    message,
    'None, if another shard of --join answers, or if that one starts later.',
    `If it runs, look at firewalls. ${between}`,
  )
}
