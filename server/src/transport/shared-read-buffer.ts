/**
 * Lets a TCP socket read into one reused buffer, as `net.connect({ onread })` does; Node offers that only for outgoing
 * connections. Normally Node allocates 64 KiB for every read, which is about a tenth of the CPU cost of a player. This
 * code uses internal fields of `net.Socket`. If a version of Node lacks them, the socket reads in the normal way.
 */
import type { Duplex } from 'node:stream'
import { TLSSocket } from 'node:tls'
import { TimestampedRead } from './timestamped-read.ts'

const READING_BYTES = 65_536
/** For each length below this limit, a `Uint8Array` is kept and reused. Longer messages get a new array each time. */
const KEPT_VIEWS = 512

/** The read buffer that all sockets of a process share. Each chunk is processed before the next read. */
export class SharedReadBuffer {
  readonly buffer = Buffer.allocUnsafeSlow(READING_BYTES)
  /** True while a chunk is being processed. */
  isInUse = false
  #timestamped: { readonly read: TimestampedRead | undefined } | undefined
  /** The reusable arrays. The array at index n is for messages of n bytes. */
  readonly #views: Uint8Array[] = []
  readonly #viewsAt: number

  /** `viewsAt` is the offset in the buffer at which most messages begin. */
  constructor(viewsAt: number) {
    this.#viewsAt = viewsAt
  }

  /** Returns what reads into this buffer with timestamps, if this system can. The first call loads it. */
  timestamped(): TimestampedRead | undefined {
    this.#timestamped ??= { read: TimestampedRead.into(this.buffer) }
    return this.#timestamped.read
  }

  /** Returns a part of a chunk without copying it. It is not a Buffer, so that its `slice` makes a copy. */
  view(chunk: Buffer, from: number, length: number): Uint8Array {
    if (chunk !== this.buffer || from !== this.#viewsAt || length >= KEPT_VIEWS)
      return new Uint8Array(chunk.buffer, chunk.byteOffset + from, length)
    const views = this.#views
    for (let next = views.length; next <= length; next++) views.push(new Uint8Array(chunk.buffer, from, next))
    return views[length] ?? new Uint8Array(chunk.buffer, from, length)
  }
}

interface ReadingHandle {
  useUserBuffer(buffer: Buffer): void
}

/** Reads all further data of the socket into `buffer`. Returns false if the socket does not support this. */
export function readThrough(
  socket: Duplex,
  buffer: Buffer,
  reader: { read(buffer: Buffer, length: number): void },
): boolean {
  // This does not work for TLS, because decrypted data does not pass through the buffer.
  if (socket instanceof TLSSocket) return false
  const inside = socket as unknown as Record<symbol, unknown> & { readonly _handle?: Partial<ReadingHandle> | null }
  const handle = inside._handle
  const symbols = Object.getOwnPropertySymbols(socket)
  const symbolOf = (name: string) => symbols.find(({ description }) => description === name)
  const kBuffer = symbolOf('kBuffer')
  const kCallback = symbolOf('kBufferCb')
  const kGenerator = symbolOf('kBufferGen')
  if (kBuffer === undefined || kCallback === undefined || kGenerator === undefined) return false
  if (inside[kBuffer] !== null || typeof handle?.useUserBuffer !== 'function') return false
  inside[kBuffer] = buffer
  inside[kGenerator] = null
  inside[kCallback] = (length: number) => {
    reader.read(buffer, length)
    return true
  }
  handle.useUserBuffer(buffer)
  return true
}
