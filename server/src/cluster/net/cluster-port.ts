/**
 * The port that a shard uses in its cluster: UDP and TCP on the same number. Gossip and the shards' own messages share
 * it. The first byte tells them apart:
 *
 *     UDP 'T'      a datagram between shards
 *     UDP others   gossip
 *     TCP 0x16     a TLS stream between shards
 *     TCP others   gossip: one request and one answer
 *
 * Nothing that arrives can make this code throw, or use more memory than its limits allow. Gossip is encrypted if the
 * cluster has a key. Data that no key decrypts is counted and dropped.
 */

import { createSocket, type RemoteInfo, type SocketOptions, type Socket as UdpSocket } from 'node:dgram'
import { lookup as lookUpName } from 'node:dns'
import { once } from 'node:events'
import { createServer, isIP, isIPv4, isIPv6, type Server, type Socket } from 'node:net'
import { NetError } from '@tickmesh/shared'
import { parseAddress, rateLimitKey } from '../../connections/ip-range-set.ts'
import { dropOldest } from '../../core/bounded-map.ts'
import type { NoteEvent } from '../../core/cluster-events.ts'
import type { ClusterAddress } from '../../core/shard-id.ts'
import { joinAddress } from '../gossip/addresses.ts'
import { targetOf } from './cluster-options.ts'
import { ConnectivityWarnings } from './connectivity-warnings.ts'
import { exchangeGossip, GossipStream } from './gossip-stream.ts'
import type { Keyring } from './keyring.ts'

export interface PortReceiver {
  packet(from: ClusterAddress, packet: Uint8Array): void
  /**
   * `request` has all data so far of a gossip connection, decrypted. Returns the answer, or whether to wait for more.
   */
  asked(from: ClusterAddress, request: Uint8Array): Uint8Array | 'more' | 'close'
  datagram(from: ClusterAddress, bytes: Uint8Array): void
  /**
   * Called for a new TLS connection, before any of its data is read. Call `proved` when the other side has shown that
   * it has the cluster's key. Until then, the limits for unknown senders apply.
   */
  stream(socket: Socket, from: ClusterAddress, proved: () => void): void
}

export interface PortOptions {
  readonly host: string
  /** 0: any port that is free for both UDP and TCP. */
  readonly port: number
  readonly keyring: Keyring
  readonly receiver: PortReceiver
  readonly note: NoteEvent
}

export const PEER_DATAGRAM = 0x54
const TLS_HANDSHAKE = 0x16
/**
 * The most incoming connections from unknown hosts. Hosts that have proved that they have the cluster's key have a
 * limit of their own, of the same size, so that unknown hosts cannot keep out shards.
 */
const MAX_INBOUND = 128
const MAX_PROVED_HOSTS = 1_024
/** The most data that is kept for all incoming gossip connections together. */
const MAX_INBOUND_BYTES = 16 * 1024 * 1024
const MAX_INBOUND_PER_HOST = 32
/** For connections from this machine itself. It is higher, because a whole cluster may run on one machine. */
const MAX_INBOUND_LOOPBACK = 96
const MAX_OUTBOUND = 64
const FIRST_BYTE_MS = 3_000
const GOSSIP_MS = 10_000
const RECEIVE_BUFFER_BYTES = 2 * 1024 * 1024
const PORT_TRIES = 32
const NOTHING = new Uint8Array(0)

/** Answers at once for an IP address. Node's own lookup is asynchronous, which would delay each datagram. */
const lookup: SocketOptions['lookup'] = (host, options, done) => {
  const family = isIP(host)
  if (family === 0) lookUpName(host, options, done)
  else done(null, host, family)
}

export class ClusterPort {
  readonly port: number
  readonly counts = { undecryptable: 0, limited: 0 }
  readonly #options: PortOptions
  readonly #contacts: ConnectivityWarnings
  readonly #isIpv6: boolean
  readonly #udp: UdpSocket
  readonly #tcp: Server
  /** Incoming connections that count towards the limits. */
  readonly #inbound = new Map<Socket, { readonly host: string; readonly isProved: boolean }>()
  /** Hosts from which a shard has connected with the cluster's key. The host that did so longest ago comes first. */
  readonly #provedHosts = new Set<string>()
  readonly #all = new Set<Socket>()
  #inboundBytes = 0
  #outbound = 0
  #closed = false

  private constructor(options: PortOptions, udp: UdpSocket, tcp: Server, port: number) {
    this.#options = options
    this.#contacts = new ConnectivityWarnings(options.note)
    this.#isIpv6 = isIPv6(options.host)
    this.#udp = udp
    this.#tcp = tcp
    this.port = port
    udp.on('message', (bytes, info) => this.#packet(bytes, info))
    tcp.on('connection', (socket) => this.#connected(socket))
    const failed = (protocol: string, { message }: Error): void => {
      const problem = `the ${protocol} socket of the cluster port failed: ${message}`
      options.note('cluster-port', `${problem}. If other shards lose contact with this one, restart it`)
    }
    udp.on('error', (error) => failed('UDP', error))
    tcp.on('error', (error) => failed('TCP', error))
    try {
      udp.setRecvBufferSize(RECEIVE_BUFFER_BYTES)
    } catch {
      // The system allows only a smaller buffer. Bursts then lose more packets, which gossip tolerates.
    }
  }

  /** Opens the port. Throws PORT_IN_USE if that fails. */
  static async open(options: PortOptions): Promise<ClusterPort> {
    for (let tries = 1; ; tries++) {
      const tcp = createServer({ noDelay: true })
      const udp = createSocket({ type: isIPv6(options.host) ? 'udp6' : 'udp4', lookup })
      try {
        tcp.listen({ port: options.port, host: options.host })
        await once(tcp, 'listening')
        const bound = tcp.address()
        const port = typeof bound === 'object' && bound !== null ? bound.port : options.port
        const listening = once(udp, 'listening')
        udp.bind({ port, address: options.host, exclusive: true })
        await listening
        return new ClusterPort(options, udp, tcp, port)
      } catch (error) {
        tcp.close()
        udp.close()
        if (options.port === 0 && tries < PORT_TRIES) continue
        const problem = `cannot listen at ${joinAddress(options.host, options.port)} (UDP and TCP): ${error instanceof Error ? error.message : error}.`
        throw new NetError('PORT_IN_USE', problem, 'Use another cluster port, or 0 for any free one.')
      }
    }
  }

  /** Returns why this shard is alone, if the reason is its key. */
  get otherKey(): string | undefined {
    return this.#contacts.otherKey(performance.now())
  }

  sendGossip(to: ClusterAddress, packet: Uint8Array): void {
    this.sendDatagram(to, this.#options.keyring.sealPacket(packet))
  }

  /** Sends the bytes as they are. The caller must have encrypted them. */
  sendDatagram(to: ClusterAddress, bytes: Uint8Array): void {
    const target = targetOf(to)
    if (this.#closed || target === undefined) return
    try {
      // An IPv6 socket needs IPv4 addresses in their IPv6 form. Errors are ignored, as if the packet was lost on the
      // way.
      const host = this.#isIpv6 && isIPv4(target.host) ? `::ffff:${target.host}` : target.host
      this.#udp.send(bytes, target.port, host)
    } catch {
      // The address is invalid, or the socket cannot send to this IP version. The packet then counts as lost.
    }
  }

  /** Sends a gossip request. `done` gets the answer, or undefined. It is never called before `exchange` returns. */
  exchange(to: ClusterAddress, request: Uint8Array, done: (answer: Uint8Array | undefined) => void): void {
    const target = targetOf(to)
    if (this.#closed || target === undefined || this.#outbound >= MAX_OUTBOUND) {
      if (this.#outbound >= MAX_OUTBOUND) this.counts.limited++
      setImmediate(done, undefined)
      return
    }
    this.#outbound++
    const socket = exchangeGossip(target, request, this.#options.keyring, GOSSIP_MS, (answer, reason) => {
      this.#outbound--
      if (answer === 'undecryptable') this.counts.undecryptable++
      if (this.#closed) return
      const failure = answer === 'closed' || answer === 'silent' ? answer : 'unanswered'
      const contact = typeof answer === 'string' ? failure : 'answered'
      this.#contacts.ended(to, contact, reason, performance.now())
      // If the keys differ, the log of the other shard can name the port that this packet comes from.
      if (contact === 'unanswered') this.sendGossip(to, NOTHING)
      done(typeof answer === 'string' ? undefined : answer)
    })
    this.#remember(socket)
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    for (const socket of this.#all) socket.destroy()
    await Promise.all([
      new Promise<void>((resolve) => this.#udp.close(() => resolve())),
      new Promise<void>((resolve) => this.#tcp.close(() => resolve())),
    ])
  }

  #packet(bytes: Uint8Array, info: RemoteInfo): void {
    const { keyring, receiver } = this.#options
    const from = this.#isIpv6 ? joinAddress(info.address, info.port) : `${info.address}:${info.port}`
    if (bytes[0] === PEER_DATAGRAM) return receiver.datagram(from, bytes)
    const packet = keyring.openPacket(bytes)
    if (packet === undefined) this.#unreadable(from, 'UDP')
    else receiver.packet(from, packet)
  }

  #connected(socket: Socket): void {
    const from = joinAddress(socket.remoteAddress ?? '', socket.remotePort ?? 0)
    socket.on('error', () => {})
    this.#remember(socket)
    if (!this.#admit(socket)) {
      this.counts.limited++
      socket.destroy()
      return
    }
    const deadline = setTimeout(() => socket.destroy(), FIRST_BYTE_MS)
    socket.once('close', () => {
      clearTimeout(deadline)
      this.#inbound.delete(socket)
    })
    socket.once('data', (first: Buffer) => {
      clearTimeout(deadline)
      if (first[0] !== TLS_HANDSHAKE) return this.#gossip(socket, from, first)
      socket.pause()
      socket.unshift(first)
      this.#options.receiver.stream(socket, from, () => this.#proved(socket))
    })
  }

  #gossip(socket: Socket, from: ClusterAddress, first: Uint8Array): void {
    const { keyring, receiver } = this.#options
    const stream = new GossipStream(keyring)
    const deadline = setTimeout(() => {
      this.counts.limited++
      socket.destroy()
    }, GOSSIP_MS)
    let kept = 0
    socket.once('close', () => {
      clearTimeout(deadline)
      this.#inboundBytes -= kept
    })
    const take = (bytes: Uint8Array) => {
      kept += bytes.length
      this.#inboundBytes += bytes.length
      const read = this.#inboundBytes > MAX_INBOUND_BYTES ? 'limited' : stream.take(bytes)
      if (read === 'more') return
      if (typeof read === 'string') {
        if (read === 'undecryptable') this.#unreadable(from, 'TCP')
        else this.counts[read]++
        socket.destroy()
        return
      }
      const answer = receiver.asked(from, read)
      if (answer === 'more' && !keyring.encrypts) return
      socket.off('data', take)
      if (typeof answer === 'string') socket.destroy()
      else socket.end(keyring.sealStream(answer))
    }
    socket.on('data', take)
    take(first)
  }

  #unreadable(from: ClusterAddress, by: 'UDP' | 'TCP'): void {
    this.counts.undecryptable++
    this.#contacts.undecryptable(from, by, performance.now())
  }

  /** Counts a new incoming connection. Returns false, and does not count it, if a limit is reached. */
  #admit(socket: Socket): boolean {
    const host = countedHost(socket)
    const isProved = this.#provedHosts.has(host)
    const max = /^(127\.|0:0:0:0::)/.test(host) ? MAX_INBOUND_LOOPBACK : MAX_INBOUND_PER_HOST
    let ofKind = 0
    let ofHost = 0
    for (const other of this.#inbound.values()) {
      if (other.isProved === isProved) ofKind++
      if (other.host === host) ofHost++
    }
    if (ofKind >= MAX_INBOUND || ofHost >= max) return false
    this.#inbound.set(socket, { host, isProved })
    return true
  }

  /** The other side has shown that it is a shard, so the limits for unknown senders do not apply to it any more. */
  #proved(socket: Socket): void {
    const host = countedHost(socket)
    this.#inbound.delete(socket)
    this.#provedHosts.delete(host)
    this.#provedHosts.add(host)
    dropOldest(this.#provedHosts, MAX_PROVED_HOSTS)
  }

  #remember(socket: Socket): void {
    this.#all.add(socket)
    socket.once('close', () => this.#all.delete(socket))
  }
}

/** The host for which a connection is counted. All IPv6 addresses in the same /64 network count as one host. */
function countedHost({ remoteAddress = '' }: Socket): string {
  const groups = parseAddress(remoteAddress)
  return groups === undefined ? '' : rateLimitKey(groups)
}
