/** Collects the pieces of a room's level in a client. It outlives the connection, so no piece has to come twice. */

import { FragmentReassembler } from '../bytes/fragmentation.ts'
import type { CloseReason } from '../link/link.ts'
import { unpackLevel } from './level-codec.ts'
import { LEVEL_ACK_BYTES, LEVEL_HEAD_BYTES, MAX_LEVEL_BYTES } from './level-limits.ts'

export interface LevelListener {
  /** Sends a control message to the server. */
  send(message: object): void
  /** Called once, when all of the level is there. */
  use(level: object): void
  end(reason: CloseReason): void
}

const DAMAGED: CloseReason = {
  code: 'MALFORMED',
  message: 'the server sent a level that cannot be decoded. Reload the page.',
}
const REPLACED: CloseReason = {
  code: 'RESUME_REFUSED',
  message: 'the server replaced this room with one that has another level. Join again.',
}

export class LevelDownload {
  /** How many bytes of the level are here. */
  have = 0
  readonly #listener: LevelListener
  #hash = 0
  #size = 0
  /** Undefined after the last piece. */
  #pieces: FragmentReassembler | undefined = new FragmentReassembler()

  constructor(listener: LevelListener) {
    this.#listener = listener
  }

  /** The `level` of the next hello. */
  get held(): readonly [hash: number, have: number] {
    return [this.#hash, this.have]
  }

  /** Takes a message of the kind LEVEL_PIECE. */
  receive(message: Uint8Array): void {
    const listener = this.#listener
    if (message.length <= LEVEL_HEAD_BYTES) return listener.end(DAMAGED)
    const head = new DataView(message.buffer, message.byteOffset + 1)
    const [hash, size, at] = [head.getUint32(0, true), head.getUint32(4, true), head.getUint32(8, true)]
    const end = at + message.length - LEVEL_HEAD_BYTES
    if (size > MAX_LEVEL_BYTES || end > size || at > this.have) return listener.end(DAMAGED)
    if (this.have === 0) {
      this.#hash = hash
      this.#size = size
    } else if (hash !== this.#hash || size !== this.#size) return listener.end(REPLACED)
    if (end % LEVEL_ACK_BYTES === 0) listener.send({ t: 'level', have: end })
    const pieces = this.#pieces
    // A server to which the room has moved may repeat pieces that came after the hello to it.
    if (pieces === undefined || end <= this.have) return
    pieces.add(new Uint8Array(message.subarray(this.have - end)))
    this.have = end
    if (end < size) return
    this.#pieces = undefined
    const level = unpackLevel(pieces.join())
    if (level?.hash === hash) listener.use(level.data)
    else listener.end(DAMAGED)
  }
}
