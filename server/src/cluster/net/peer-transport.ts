/**
 * Sends messages between shards, authenticated and encrypted. Small messages that may be lost go as datagrams. All
 * others go in order over TLS. Nothing that arrives can make this code throw, and all waiting data is limited.
 */
import type { Socket } from 'node:net'
import { createServer, type Server, type TLSSocket } from 'node:tls'
import type { NoteEvent } from '../../core/cluster-events.ts'
import type { PeerLane } from '../../core/protocol-interface.ts'
import type { ClusterAddress } from '../../core/shard-id.ts'
import { joinAddress } from '../gossip/addresses.ts'
import type { PeerEnvelope } from '../node/cluster-node-api.ts'
import { targetOf } from './cluster-options.ts'
import { DatagramCipher, SEAL_BYTES } from './datagram-cipher.ts'
import { FrameDecoder } from './frame-decoder.ts'
import type { Keyring } from './keyring.ts'
import { packEnvelope, unpackEnvelope } from './peer-codec.ts'
import { PEER_TLS, PeerStream } from './peer-stream.ts'
import { CONSOLE_STREAM, PLAYER_STREAM } from './proxy-dialer.ts'

/** The most bytes in a datagram after encryption. Larger messages go over TLS. */
const MAX_DATAGRAM_BYTES = 1_200
/** A crash notice is a JSON object. No other datagram begins with this byte. */
const NOTICE = 0x7b
const MAX_PEERS = 1_024
/** For connections that have proved the cluster's key. `cluster-port.ts` has lower limits for others. */
const MAX_INBOUND = 1_024
const HANDSHAKE_MS = 3_000
const CHECK_MS = 500
const SAY_AGAIN_MS = 10_000
/** After this long without a TCP connection to a shard that still sends datagrams, a firewall is probably to blame. */
const ONLY_UDP_MS = 10_000

export const NO_PEER_COUNTS = {
  sent: 0,
  received: 0,
  /** Messages that could not be packed or waited too long, and incoming connections above the limit. */
  dropped: 0,
  malformed: 0,
  replayed: 0,
  undecryptable: 0,
  /** Open streams in both directions. */
  connections: 0,
  /** Incoming streams whose sender has not yet proved that it has the cluster's key. */
  handshakes: 0,
}

export type PeerCounts = Readonly<typeof NO_PEER_COUNTS>

export interface PeerTransportOptions {
  readonly cluster: string
  readonly keyring: Keyring
  readonly sendDatagram: (to: ClusterAddress, bytes: Uint8Array) => void
  readonly noticed?: ((notice: string) => void) | undefined
  /** Gets each message from a sender with the cluster's key. It may be meant for another shard id. */
  readonly received: (envelope: PeerEnvelope, from: ClusterAddress | undefined) => void
  /** Called when a connection is refused, because no shard runs at that address, but not when a connection breaks. */
  readonly refused: (address: ClusterAddress) => void
  readonly note: NoteEvent
  /** Receives connections from other shards: players that they pass on, and calls of their consoles. */
  readonly player: (socket: TLSSocket) => void
}

export class PeerTransport {
  readonly #options: PeerTransportOptions
  readonly #seal: DatagramCipher
  readonly #tls: Server
  readonly #peers = new Map<ClusterAddress, PeerStream>()
  /** The addresses to which connections stay open, and when the last datagram came from each. */
  readonly #kept = new Map<ClusterAddress, number>()
  readonly #inbound = new Set<TLSSocket>()
  /** Connections of players whom other shards pass on. The limits for players count them. */
  readonly #players = new Set<TLSSocket>()
  /** Incoming connections whose sender has not yet proved that it has the cluster's key, by remote address. */
  readonly #handshakes = new Map<string, { readonly socket: Socket; readonly proved: () => void }>()
  readonly #watch: NodeJS.Timeout
  readonly #counts = { ...NO_PEER_COUNTS }
  #sentMs = Number.NEGATIVE_INFINITY
  #closed = false

  constructor(options: PeerTransportOptions) {
    this.#options = options
    this.#seal = new DatagramCipher(options.keyring)
    const pskCallback = (_: TLSSocket, identity: string): Buffer | null =>
      options.keyring.streamKeys().find((key) => key.identity === identity)?.psk ?? null
    const protocols = { ALPNProtocols: [CONSOLE_STREAM, PLAYER_STREAM] }
    this.#tls = createServer({ ...PEER_TLS, ...protocols, handshakeTimeout: HANDSHAKE_MS, pskCallback })
    this.#tls.on('secureConnection', (socket) => this.#joined(socket))
    this.#tls.on('tlsClientError', (_, socket) => {
      this.#counts.undecryptable++
      socket.destroy()
    })
    this.#watch = setInterval(() => this.#check(), CHECK_MS)
    this.#watch.unref()
  }

  get counts(): PeerCounts {
    let connections = this.#inbound.size
    for (const peer of this.#peers.values()) if (peer.connected) connections++
    return { ...this.#counts, connections, handshakes: this.#handshakes.size }
  }

  /** Never throws. A message that cannot be packed or exceeds a limit is dropped, counted and logged. */
  send(address: ClusterAddress, envelope: PeerEnvelope, lane: PeerLane): void {
    if (this.#closed) return
    const bytes = packEnvelope(envelope)
    if (bytes === undefined)
      return this.#drop(
        1,
        `dropped a message (${envelope.part}) to ${address}: it is too large or cannot be packed. If this continues, report it with the log`,
      )
    this.#counts.sent++
    if (lane === 'datagram' && bytes.length + SEAL_BYTES <= MAX_DATAGRAM_BYTES)
      this.#options.sendDatagram(address, this.#seal.seal(bytes))
    else this.#peer(address)?.send(bytes)
  }

  /** Sends a crash notice before it returns. It may be called in the middle of any other code. */
  sendNotice(address: ClusterAddress, notice: string): void {
    if (!this.#closed) this.#options.sendDatagram(address, this.#seal.sealInInterrupt(Buffer.from(notice)))
  }

  /** Keeps connections to these addresses open, so that the end of a process is noticed immediately. */
  keepOpen(addresses: readonly ClusterAddress[]): void {
    if (this.#closed) return
    const wanted = new Set(addresses)
    for (const address of this.#kept.keys()) {
      if (wanted.has(address)) continue
      this.#peers.get(address)?.keep(false)
      this.#kept.delete(address)
    }
    for (const address of wanted) {
      const peer = this.#peer(address)
      if (peer !== undefined && !this.#kept.has(address)) this.#kept.set(address, Number.NEGATIVE_INFINITY)
      peer?.keep(true)
    }
  }

  datagram(from: ClusterAddress, bytes: Uint8Array): void {
    const opened = this.#seal.open(bytes)
    if (typeof opened === 'string') {
      this.#counts[opened]++
      return
    }
    if (this.#kept.has(from)) this.#kept.set(from, performance.now())
    if (opened[0] === NOTICE) this.#options.noticed?.(Buffer.from(opened).toString())
    else this.#take(opened, from)
  }

  accept(socket: Socket, from: ClusterAddress, proved: () => void): void {
    if (this.#closed || this.#inbound.size >= MAX_INBOUND) {
      this.#counts.dropped++
      socket.destroy()
      return
    }
    this.#handshakes.set(from, { socket, proved })
    socket.once('close', () => this.#handshakes.delete(from))
    this.#tls.emit('connection', socket)
  }

  close(): void {
    this.#closed = true
    clearInterval(this.#watch)
    for (const peer of this.#peers.values()) peer.close()
    for (const socket of [...this.#inbound, ...this.#players]) socket.destroy()
    for (const { socket } of this.#handshakes.values()) socket.destroy()
  }

  #joined(socket: TLSSocket): void {
    const from = joinAddress(socket.remoteAddress ?? '', socket.remotePort ?? 0)
    this.#handshakes.get(from)?.proved()
    this.#handshakes.delete(from)
    const isPlayer = socket.alpnProtocol === PLAYER_STREAM || socket.alpnProtocol === CONSOLE_STREAM
    const open = isPlayer ? this.#players : this.#inbound
    open.add(socket)
    socket.on('error', () => {})
    socket.on('close', () => open.delete(socket))
    if (isPlayer) return this.#options.player(socket)
    const frames = new FrameDecoder()
    socket.setKeepAlive(true, 2_000)
    socket.on('data', (bytes: Buffer) => {
      const sound = frames.take(bytes, (frame) => this.#take(frame))
      if (sound) return
      this.#counts.malformed++
      socket.destroy()
    })
  }

  #take(bytes: Uint8Array, from?: ClusterAddress): void {
    if (this.#closed) return
    const envelope = unpackEnvelope(bytes, this.#options.cluster)
    if (envelope === undefined) {
      this.#counts.malformed++
      return
    }
    this.#counts.received++
    this.#options.received(envelope, from)
  }

  #peer(address: ClusterAddress): PeerStream | undefined {
    const known = this.#peers.get(address)
    if (known !== undefined) return known
    const target = targetOf(address)
    if (target === undefined) return undefined
    if (this.#peers.size >= MAX_PEERS) {
      this.#drop(
        1,
        `dropped a message to ${address}: this shard is already connected to ${MAX_PEERS} others, the maximum. Run fewer shards in this cluster`,
      )
      return undefined
    }
    const { keyring, refused } = this.#options
    const peer = new PeerStream({
      ...target,
      keyring,
      refused: () => !this.#closed && refused(address),
      dropped: (frames) =>
        this.#drop(
          frames,
          `dropped ${frames} messages to ${address}: it does not accept them fast enough, or not at all. If this continues, check that shard and the network`,
        ),
    })
    this.#peers.set(address, peer)
    return peer
  }

  #check(): void {
    const nowMs = performance.now()
    for (const [address, peer] of this.#peers) {
      peer.look(nowMs)
      const isHeard = nowMs - (this.#kept.get(address) ?? Number.NEGATIVE_INFINITY) < 2 * CHECK_MS
      if (isHeard && peer.downMs(nowMs) > ONLY_UDP_MS)
        this.#options.note(
          'no-tcp',
          `${address} answers over UDP, but not over TCP. Open its cluster port for TCP, in both directions`,
        )
      if (!peer.idle) continue
      peer.close()
      this.#peers.delete(address)
    }
  }

  #drop(frames: number, message: string): void {
    this.#counts.dropped += frames
    const nowMs = performance.now()
    if (nowMs - this.#sentMs < SAY_AGAIN_MS) return
    this.#sentMs = nowMs
    this.#options.note('peer-message-dropped', message)
  }
}
