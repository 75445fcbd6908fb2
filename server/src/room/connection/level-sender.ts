/**
 * Sends a room's level over one connection, before its first snapshot. Only a part is on its way at a time, so a large level
 * never fills the connection's buffer.
 */
import type { CloseReason } from '@tickmesh/shared'
import {
  FragmentSendWindow,
  LEVEL_ACK_BYTES,
  LEVEL_FRAGMENT_BYTES,
  LEVEL_HEAD_BYTES,
  LEVEL_PIECE,
  type PackedLevel,
} from '@tickmesh/shared/internal'

/** The part of a `PlayerConnection` that is needed here. */
interface Connection {
  sendNow(message: Uint8Array): void
  end(reason: CloseReason): void
}

export class LevelSender {
  /** True once snapshots may follow. */
  isDone = false
  /** What the client's hello says that it has. Undefined once this was compared with the level. */
  private cached: readonly [hash: number, have: number] | undefined
  private readonly window = new FragmentSendWindow(LEVEL_FRAGMENT_BYTES, 4 * LEVEL_ACK_BYTES)
  /** When the client last confirmed more; NaN if that was since the last `send`. */
  private progressMs = Number.NaN

  constructor(cached: readonly [hash: number, have: number] = [0, 0]) {
    this.cached = cached
  }

  /**
   * Sends the pieces that are due. Ends the connection if the client has acknowledged nothing for `stuckMs`. `ranMs` is
   * how long the room has run, so a stall of the server does not count.
   */
  send({ bytes, hash }: PackedLevel, connection: Connection, ranMs: number, stuckMs: number): void {
    const { window } = this
    if (this.cached !== undefined) {
      const [cachedHash, have] = this.cached
      if (cachedHash === hash)
        window.confirm(have >= bytes.length ? bytes.length : have - (have % LEVEL_FRAGMENT_BYTES))
      this.cached = undefined
    }
    if (Number.isNaN(this.progressMs)) this.progressMs = ranMs
    while (window.isOpen(bytes.length)) connection.sendNow(pieceOf(bytes, hash, window.take(bytes.length), window.sent))
    // A snapshot behind many pieces would be old when it arrives.
    this.isDone = bytes.length - window.confirmed < LEVEL_ACK_BYTES
    if (this.isDone || ranMs - this.progressMs <= stuckMs) return
    const message = `The client received less than ${LEVEL_ACK_BYTES} bytes of the level in ${stuckMs} ms. It reconnects by itself.`
    connection.end({ code: 'TOO_SLOW', message })
  }

  /** Call this when the client says how many bytes it has. */
  acknowledge(have: number): void {
    const { window } = this
    if (have <= window.sent && have % LEVEL_ACK_BYTES === 0 && window.confirm(have)) this.progressMs = Number.NaN
  }
}

function pieceOf(level: Uint8Array, hash: number, at: number, end: number): Uint8Array {
  const piece = new Uint8Array(LEVEL_HEAD_BYTES + end - at)
  const head = new DataView(piece.buffer)
  head.setUint8(0, LEVEL_PIECE)
  head.setUint32(1, hash, true)
  head.setUint32(5, level.length, true)
  head.setUint32(9, at, true)
  piece.set(level.subarray(at, end), LEVEL_HEAD_BYTES)
  return piece
}
