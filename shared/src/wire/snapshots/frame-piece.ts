/** The messages in which a large frame travels. "Frames in pieces" in PROTOCOL.md describes them. */
import { ArrivingPieces } from '../../bytes/pieces.ts'
import { FRAME_PIECE } from '../messages/message-kind.ts'

/** About twice what the largest world that `defineGame` accepts takes if it is full of noise. */
export const MAX_FRAME_BYTES = 67_108_864
/** Before the bytes of a piece: the kind of the message, and its flags. */
export const PIECE_HEAD_BYTES = 2
/** Flag: this piece ends its frame. */
export const PIECE_LAST = 1
/** Flag: the client must answer with `took`. */
export const PIECE_CONFIRM = 2

/** Joins the pieces that arrive over one link. */
export class PieceJoiner {
  #pieces = new ArrivingPieces()

  /** Returns the frame if this piece ends it. A frame that cannot be right is returned empty, and so is malformed. */
  add(piece: Uint8Array): Uint8Array | undefined {
    // A copy, also of a Buffer of Node, whose `slice` makes none.
    const data = new Uint8Array(piece.subarray(PIECE_HEAD_BYTES))
    if (this.#pieces.have + data.length > MAX_FRAME_BYTES || data.length === 0) return data.subarray(0, 0)
    this.#pieces.add(data)
    if (!((piece[1] ?? 0) & PIECE_LAST)) return undefined
    const frame = this.#pieces.join()
    this.#pieces = new ArrivingPieces()
    return frame[0] === FRAME_PIECE ? frame.subarray(0, 0) : frame
  }
}
