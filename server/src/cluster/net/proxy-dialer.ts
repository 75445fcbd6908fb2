/**
 * Connects to the cluster ports of other shards, to pass players on to them. Every shard of the cluster can reach that
 * port, also where the players' port is behind a proxy or a load balancer.
 */
import { createSecureContext, type TLSSocket } from 'node:tls'
import type { ClusterAddress } from '../../core/shard-id.ts'
import { targetOf } from './cluster-options.ts'
import type { Keyring } from './keyring.ts'
import { CONNECT_MS, connectToShard, PEER_TLS } from './peer-stream.ts'

/** The protocol name (ALPN) of connections for players. */
export const PLAYER_STREAM = 'tickmesh-player'
/** The protocol name for the console's calls. */
export const CONSOLE_STREAM = 'tickmesh-console'

/** A player who has waited longer than this has given up, so no connection is made for it. */
const MAX_WAIT_MS = 8_000
/**
 * The most handshakes with one shard at the same time. Further connections wait, because a shard refuses hosts that
 * begin too many. When a shard dies, many players come back in the same moment.
 */
const MAX_HANDSHAKES = 16

interface Queue {
  /** The number of handshakes at the moment. */
  handshakes: number
  readonly waiting: (() => void)[]
}

export class ProxyDialer {
  readonly #keyring: Pick<Keyring, 'streamKeys'>
  readonly #queues = new Map<ClusterAddress, Queue>()
  /** Made once, because Node takes longer for that than for a handshake. */
  readonly #secureContext = createSecureContext(PEER_TLS)

  constructor(keyring: Pick<Keyring, 'streamKeys'>) {
    this.#keyring = keyring
  }

  /** Rejects if the shard cannot be reached. */
  async open(address: ClusterAddress, protocol = PLAYER_STREAM): Promise<TLSSocket> {
    const sinceMs = performance.now()
    const queue = this.#queues.getOrInsert(address, { handshakes: 0, waiting: [] })
    if (queue.handshakes < MAX_HANDSHAKES) queue.handshakes++
    else await new Promise<void>((resolve) => void queue.waiting.push(resolve))
    try {
      if (performance.now() - sinceMs > MAX_WAIT_MS) throw new Error(`too many players wait for ${address}`)
      return await this.#connect(address, protocol)
    } finally {
      // The next one in the queue gets this place.
      const next = queue.waiting.shift()
      if (next === undefined) queue.handshakes--
      else next()
      if (queue.handshakes === 0) this.#queues.delete(address)
    }
  }

  #connect(address: ClusterAddress, protocol: string): Promise<TLSSocket> {
    const target = targetOf(address)
    if (target === undefined) return Promise.reject(new Error(`its cluster address is "${address}"`))
    return new Promise((resolve, reject) => {
      const secure = { secureContext: this.#secureContext, ALPNProtocols: [protocol] }
      const socket = connectToShard(this.#keyring, { ...target, ...secure })
      const late = new Error(`${address} did not answer within ${CONNECT_MS} ms`)
      const deadline = setTimeout(() => socket.destroy(late), CONNECT_MS)
      socket.on('error', reject)
      socket.on('close', () => {
        clearTimeout(deadline)
        reject(new Error(`${address} closed the connection`))
      })
      socket.once('secureConnect', () => {
        clearTimeout(deadline)
        resolve(socket)
      })
    })
  }
}
