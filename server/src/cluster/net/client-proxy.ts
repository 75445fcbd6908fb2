/**
 * Passes messages between one client and the shard that runs its room, in order. If too much data from the client is
 * waiting, both connections are closed with TOO_SLOW.
 *
 * A shard is identified by its id, because all shards may have the same public URL: that of a load balancer.
 *
 * If the room has already moved when the client joins, the proxy connects to the new shard. If the room's shard dies,
 * moves the room away or leaves the cluster later, the client's connection ends, and the client connects again.
 */
import type { Duplex } from 'node:stream'
import { type CloseReason, NetError } from '@tickmesh/shared'
import {
  CONTROL,
  decodeControl,
  fromWebSocketClose,
  type HelloMessage,
  type Link,
  packControl,
  parseServerMessage,
  SERVER_CONTROL_LIMITS,
  toWebSocketClose,
} from '@tickmesh/shared/internal'
import { WebSocket } from 'ws'
import type { ProxyConnection, RemoteRoom } from '../../connections/room-directory.ts'
import { isShardId, type ShardId } from '../../core/shard-id.ts'
import { VOUCHER_HEADER } from '../../transport/listener.ts'

const MAX_HOPS = 3
/** The WebSocket close code of a program that stops. */
const GOING_AWAY = 1001
const CONNECT_MS = 3_000
const MAX_MESSAGE_BYTES = 1_048_576
/** The most bytes from the client that may wait to be sent to the room's shard. */
const MAX_WAITING_BYTES = 262_144
/** Players are not told more, because errors of sockets name the shard's address inside the cluster. */
const SILENT = 'it does not answer'
/** The connection to the room's shard is open already, so this address is only a text in the handshake. */
const OPEN_ALREADY = 'ws://shard/'

export interface ClientProxyOptions {
  /** Returns the client's IP address with a signature, so that the room's shard can trust it. */
  readonly voucher: () => string
  /** Connects to a shard's cluster port, or rejects. */
  readonly reach: (shard: ShardId) => Promise<Duplex>
  /** Called when the connection to the room's shard has ended. */
  readonly onOver?: (proxy: ClientProxy) => void
}

export class ClientProxy implements ProxyConnection {
  readonly outlivesUs = true
  readonly #link: Link
  readonly #options: ClientProxyOptions
  readonly #hello: Uint8Array
  readonly #room: string
  readonly #isNew: boolean
  #socket: WebSocket | undefined
  /** The shard that runs the room. */
  #shard: ShardId
  /** Messages that the client sent before the connection to the room's shard was open. */
  #early: Uint8Array[] = []
  #earlyBytes = 0
  #hops = 0
  /** Whether the room's shard has answered, and did not redirect the connection to another shard. */
  #arrived = false
  /** True from when the hello is sent until its shard redirects it. That shard may have seated the client. */
  #hasAsked = false
  #ended = false

  constructor(hello: HelloMessage, link: Link, place: RemoteRoom, options: ClientProxyOptions) {
    this.#link = link
    this.#options = options
    this.#hello = packControl(hello)
    this.#room = place.room
    this.#isNew = hello.resume === undefined
    this.#shard = place.shard
    void this.#dial()
  }

  get isEntering(): boolean {
    return this.#isNew && !this.#arrived
  }

  send(bytes: Uint8Array): void {
    if (this.#ended) return
    const socket = this.#socket
    if (socket?.readyState === WebSocket.OPEN && this.#early.length === 0) {
      socket.send(bytes.slice())
      if (socket.bufferedAmount > MAX_WAITING_BYTES) this.#tooSlow()
      return
    }
    this.#early.push(bytes.slice())
    this.#earlyBytes += bytes.length
    if (this.#earlyBytes > MAX_WAITING_BYTES) this.#tooSlow()
  }

  /**
   * Call this when the client's connection has closed. If the client timed out or this shard had an error, the room's
   * shard hears that the connection was lost, and keeps the seat. If this shard stops (`isByUs`), it also keeps the
   * seats of players who have just joined.
   */
  close(reason: CloseReason, isByUs = false): void {
    if (!this.#isFirst()) return
    if (isByUs) return this.#hangUp(GOING_AWAY, '')
    const isLost = reason.code === 'TIMED_OUT' || reason.code === 'INTERNAL'
    const { code, text } = toWebSocketClose(isLost ? { ...reason, code: 'CONNECTION_LOST' } : reason)
    this.#hangUp(code, text)
  }

  /** Ends the connection if the room's shard has left the cluster. That shard may hang, and never close it. */
  keep(members: readonly { readonly life: ShardId }[]): void {
    if (members.some(({ life }) => life === this.#shard)) return
    // A new player has no seat to reconnect to. After a refusal, `join` tries again.
    if (this.isEntering && !this.#ended) return this.#refuse('it has left the cluster')
    this.#end({ code: 'CONNECTION_LOST', message: 'the server that ran the room is gone. Connect again.' })
    this.#hangUp(GOING_AWAY, '')
  }

  #isFirst(): boolean {
    if (this.#ended) return false
    this.#ended = true
    this.#options.onOver?.(this)
    return true
  }

  #tooSlow(): void {
    const reason = {
      code: 'TOO_SLOW',
      message: 'the server that runs the room accepts data too slowly. Connect again.',
    } as const
    const { code, text } = toWebSocketClose(reason)
    this.#end(reason)
    this.#hangUp(code, text)
  }

  #hangUp(code: number, text: string): void {
    const socket = this.#socket
    this.#socket = undefined
    if (socket === undefined) return
    socket.removeAllListeners()
    socket.on('error', () => {})
    if (socket.readyState === WebSocket.CONNECTING) socket.terminate()
    else socket.close(code, text)
  }

  async #dial(): Promise<void> {
    try {
      const stream = await this.#options.reach(this.#shard)
      if (this.#ended) stream.destroy()
      else this.#socket = this.#open(stream)
    } catch {
      if (!this.#ended) this.#refuse(SILENT)
    }
  }

  #open(stream: Duplex): WebSocket {
    const socket = new WebSocket(OPEN_ALREADY, {
      perMessageDeflate: false,
      handshakeTimeout: CONNECT_MS,
      maxPayload: MAX_MESSAGE_BYTES,
      headers: { [VOUCHER_HEADER]: this.#options.voucher() },
      createConnection: () => stream,
    })
    let failure = SILENT
    socket.on('open', () => this.#opened(socket))
    socket.on('message', (data) => {
      if (data instanceof Uint8Array) this.#fromOwner(data)
    })
    socket.on('error', ({ message }) => {
      if (message.startsWith('Unexpected server response')) failure = message
    })
    socket.on('close', (code, text) => {
      if (this.#ended || socket !== this.#socket) return
      if (this.#arrived) this.#end(fromWebSocketClose(code, text.toString()))
      else this.#refuse(code === 1006 ? failure : text.toString())
    })
    return socket
  }

  #opened(socket: WebSocket): void {
    this.#hasAsked = true
    socket.send(this.#hello)
    for (const bytes of this.#early.splice(0)) socket.send(bytes)
    this.#earlyBytes = 0
  }

  #fromOwner(bytes: Uint8Array): void {
    if (this.#ended) return
    if (!this.#arrived) {
      const shard = movedTo(bytes)
      if (shard !== undefined) return this.#follow(shard)
      this.#arrived = true
    }
    this.#link.send('reliable', bytes)
  }

  #follow(shard: ShardId): void {
    this.#hasAsked = false
    if (++this.#hops > MAX_HOPS) return this.#refuse(`shards redirected the connection more than ${MAX_HOPS} times`)
    this.#hangUp(GOING_AWAY, '')
    this.#shard = shard
    void this.#dial()
  }

  /** Ends the client's connection with an error after which the client may try again. */
  #refuse(why: string): void {
    const problem = `cannot reach the shard that runs the room "${this.#room}": ${why}.`
    const error = new NetError('NOT_READY', problem, 'Try again in a second.')
    this.#link.send('reliable', packControl({ t: this.#hasAsked ? 'bye' : 'refused', ...error.reason }))
    this.#end(error.reason)
    this.#hangUp(GOING_AWAY, '')
  }

  #end(reason: CloseReason): void {
    if (this.#isFirst()) this.#link.close(reason)
  }
}

/** Returns the shard that a redirect names. */
function movedTo(bytes: Uint8Array): ShardId | undefined {
  if (bytes[0] !== CONTROL) return undefined
  const decoded = decodeControl(bytes.subarray(1), SERVER_CONTROL_LIMITS)
  const parsed = decoded.ok ? parseServerMessage(decoded.value) : undefined
  if (!decoded.ok || parsed?.ok !== true || parsed.message.t !== 'moved') return undefined
  const { shard } = decoded.value as { readonly shard?: unknown }
  return isShardId(shard) ? shard : undefined
}
