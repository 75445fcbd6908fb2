/**
 * The one public port of `tickmesh start --shards`. It reads the first line of each connection, and hands the socket to a
 * shard. All further bytes go between the player and that shard.
 */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { portInUse } from '@tickmesh/server/internal'
import type { MachineSettings } from './ipc-messages.ts'
import { handleOf } from './socket-handle.ts'

/** `wanted` is the number of the shard that the request names. Returns false if no shard can take the connection now. */
export type PassSocket = (socket: Socket, head: string, wanted: number | undefined) => boolean

/** How long a connection may take to send its first line, and wait for a shard. */
const WAIT_MS = 10_000
/** With more waiting connections, the oldest is closed. Players send their first line at once, so it is seldom theirs. */
const MAX_WAITING = 4_096
const MAX_LINE_BYTES = 8_192
const NO_SHARD =
  'HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\n\r\nNo shard is ready. Try again in a second.\n'

interface Waiting {
  readonly sinceMs: number
  head: string
  isRead: boolean
}

export class Gateway {
  readonly #handOver: PassSocket
  readonly #waiting = new Map<Socket, Waiting>()

  constructor(handOver: PassSocket) {
    this.#handOver = handOver
  }

  /** Resolves with the port. Throws PORT_IN_USE. */
  async open({ port, host, hasTls }: MachineSettings, onError: (error: Error) => void): Promise<number> {
    const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => this.#accept(socket, hasTls))
    server.listen({ port, backlog: MAX_WAITING, ...(host !== undefined && { host }) })
    await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
      throw error.code === 'EADDRINUSE' ? portInUse(port, 'is used by another program') : error
    })
    server.on('error', onError)
    return (server.address() as AddressInfo).port
  }

  /** Call this several times a second. */
  retry(): void {
    for (const [socket, waiting] of this.#waiting) {
      if (waiting.isRead && this.#pass(socket, waiting)) continue
      if (performance.now() - waiting.sinceMs > WAIT_MS) this.#refuse(socket)
    }
  }

  #accept(socket: Socket, hasTls: boolean): void {
    const [oldest] = this.#waiting.keys()
    if (oldest !== undefined && this.#waiting.size >= MAX_WAITING) this.#refuse(oldest)
    const waiting = { sinceMs: performance.now(), head: '', isRead: hasTls }
    this.#waiting.set(socket, waiting)
    socket.on('error', () => socket.destroy()).on('close', () => this.#waiting.delete(socket))
    if (hasTls) return void this.#pass(socket, waiting)
    socket.resume().on('data', (bytes) => {
      waiting.head += bytes.toString('latin1')
      if (!waiting.head.includes('\n') && waiting.head.length < MAX_LINE_BYTES) return
      // `pause` would let Node read on into its buffer, and the shard would never get those bytes.
      handleOf(socket)?.readStop()
      waiting.isRead = true
      this.#pass(socket, waiting)
    })
  }

  #pass(socket: Socket, { head }: Waiting): boolean {
    const [, wanted] = /^\S+ \S*[?&]shard=(\d+)[ &]/.exec(head) ?? []
    return (
      this.#handOver(socket, head, wanted === undefined ? undefined : Number(wanted)) && this.#waiting.delete(socket)
    )
  }

  #refuse(socket: Socket): void {
    if (this.#waiting.get(socket)?.head.includes('\n')) socket.write(NO_SHARD)
    this.#waiting.delete(socket)
    socket.destroy()
  }
}
