/**
 * Sends something large in fragments, and joins them again: levels, large snapshots, and keyframes for standbys. Each of these
 * has messages of its own.
 */

/** Cuts fragments, and lets only a part be on its way at a time, so that no buffer overflows. It counts in bytes. */
export class FragmentSendWindow {
  sent = 0
  confirmed = 0
  readonly #pieceBytes: number
  readonly #windowBytes: number

  constructor(fragmentBytes: number, windowBytes: number) {
    this.#pieceBytes = fragmentBytes
    this.#windowBytes = windowBytes
  }

  /** Whether a piece before `end` may be sent now. */
  isOpen(end: number, windowBytes = this.#windowBytes): boolean {
    return this.sent < end && this.sent - this.confirmed < windowBytes
  }

  /** Counts the next piece before `end` as sent, and returns where it begins. It ends at `sent`. */
  take(end: number): number {
    const at = this.sent
    this.sent = Math.min(end, at + this.#pieceBytes)
    return at
  }

  /** Call this when the receiver says how much it has. Returns whether that is news. */
  confirm(have: number): boolean {
    if (have <= this.confirmed) return false
    this.confirmed = have
    this.sent = Math.max(this.sent, have)
    return true
  }
}

/** Collects fragments in their order. It takes memory only for what has arrived. */
export class FragmentReassembler {
  /** How many bytes are here. */
  have = 0
  #pieces: Uint8Array[] = []

  /** Keeps the piece that begins at `have`, without copying it. */
  add(piece: Uint8Array): void {
    this.#pieces.push(piece)
    this.have += piece.length
  }

  join(): Uint8Array {
    const bytes = new Uint8Array(this.have)
    let at = 0
    for (const piece of this.#pieces) {
      bytes.set(piece, at)
      at += piece.length
    }
    return bytes
  }
}
