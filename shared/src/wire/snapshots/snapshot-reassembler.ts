/** The messages in which a large snapshot travels. "Frames in pieces" in PROTOCOL.md describes them. */
import { FragmentReassembler } from '../../bytes/fragmentation.ts'
import { SNAPSHOT_FRAGMENT } from '../messages/message-kind.ts'

/** About twice what the largest world that `defineGame` accepts takes if it is full of noise. */
export const MAX_SNAPSHOT_BYTES = 67_108_864
/** Before the bytes of a piece: the kind of the message, and its flags. */
export const FRAGMENT_HEADER_BYTES = 2
/** Flag: this piece ends its snapshot. */
export const FRAGMENT_LAST = 1
/** Flag: the client must answer with `took`. */
export const FRAGMENT_ACK = 2

/** Joins the pieces that arrive over one link. */
export class SnapshotReassembler {
  #pieces = new FragmentReassembler()

  /** Returns the snapshot if this piece ends it. A snapshot that cannot be right is returned empty, and so is malformed. */
  add(piece: Uint8Array): Uint8Array | undefined {
    // A copy, also of a Buffer of Node, whose `slice` makes none.
    const data = new Uint8Array(piece.subarray(FRAGMENT_HEADER_BYTES))
    if (this.#pieces.have + data.length > MAX_SNAPSHOT_BYTES || data.length === 0) return data.subarray(0, 0)
    this.#pieces.add(data)
    if (!((piece[1] ?? 0) & FRAGMENT_LAST)) return undefined
    const frame = this.#pieces.join()
    this.#pieces = new FragmentReassembler()
    return frame[0] === SNAPSHOT_FRAGMENT ? frame.subarray(0, 0) : frame
  }
}
