/**
 * What arrives from other shards in pieces, at most one thing for each room: keyframes for a standby, or the levels of
 * upgrades. Their total size is limited, and each is given up when its sender is silent for 30 seconds.
 */
import { FragmentReassembler } from '@tickmesh/shared/internal'
import { firstDue } from './retry.ts'

const MAX_BYTES = 256 * 1024 * 1024
const SILENT_MS = 30_000

export type ChunkedTransfer<About> = About & {
  /** The size that the sender has announced. */
  readonly size: number
  readonly pieces: FragmentReassembler
  dueMs: number
}

export class ChunkedTransfers<About> extends Map<string, ChunkedTransfer<About>> {
  get nextMs(): number {
    return firstDue(this)
  }

  /** Replaces what was arriving for the room. Returns undefined if there is no space. */
  begin(room: string, about: About, size: number): ChunkedTransfer<About> | undefined {
    this.delete(room)
    if ([...this.values()].reduce((sum, other) => sum + other.size, size) > MAX_BYTES) return undefined
    const arriving = { ...about, size, pieces: new FragmentReassembler(), dueMs: 0 }
    this.set(room, arriving)
    return arriving
  }

  /** Ignores a piece that is not the next one. Returns how many bytes are here now. */
  add(arriving: ChunkedTransfer<About>, piece: Uint8Array, at: number, nowMs: number): number {
    arriving.dueMs = nowMs + SILENT_MS
    if (at === arriving.pieces.have && at + piece.length <= arriving.size) arriving.pieces.add(piece)
    return arriving.pieces.have
  }

  deleteSilent(nowMs: number): void {
    for (const [room, { dueMs }] of this) if (nowMs >= dueMs) this.delete(room)
  }
}
