/**
 * The memory in which all rooms of a process build their packets, the messages that contain a snapshot. Clients can
 * share the middle part of a packet. Only the parts before and after it are written for each client.
 */
import { NetError } from '@tickmesh/shared'
import { ByteWriter, MAX_FRAME_HEAD_BYTES, MAX_SNAPSHOT_BYTES } from '@tickmesh/shared/internal'

/** Where the part of a packet begins that clients can share. The part before it is different for each client. */
export const BODY_AT = MAX_FRAME_HEAD_BYTES + 3

const FIRST_CAPACITY = 32 * 1024
/** Each time that the memory is too small, the packet is encoded again. So it grows in few steps. */
const GROWTH = 16
/** Packets up to this length get a reusable `Uint8Array`, which saves an allocation. */
const KEPT_LENGTH = 511
/** Packets with a longer head get a new `Uint8Array` each, which limits the reusable ones to 1 MB. */
const KEPT_HEAD_BYTES = 17

export class PacketBuffer {
  bytes = new Uint8Array(FIRST_CAPACITY)
  readonly head = new Uint8Array(BODY_AT)
  readonly writer = new ByteWriter()
  private views = noMemories()

  /** Enlarges the memory. Bytes that were already written stay at their offsets. */
  grow(): void {
    if (this.bytes.length >= MAX_SNAPSHOT_BYTES) {
      throw new NetError(
        'TOO_LARGE',
        `a frame takes more than ${MAX_SNAPSHOT_BYTES} bytes.`,
        'Lower the `max` of the entity types.',
      )
    }
    const larger = new Uint8Array(Math.min(MAX_SNAPSHOT_BYTES, this.bytes.length * GROWTH))
    larger.set(this.bytes)
    this.bytes = larger
    this.views = noMemories()
  }

  /** Returns a part of the memory. Use it only until `send` returns, because the memory is reused. */
  view(from: number, to: number): Uint8Array {
    const length = to - from
    if (length > KEPT_LENGTH || from < BODY_AT - KEPT_HEAD_BYTES) return this.bytes.subarray(from, to)
    const views = this.views[from] ?? this.viewsFrom(from)
    return views[length] ?? this.bytes.subarray(from, to)
  }

  private viewsFrom(from: number): readonly Uint8Array[] {
    const { bytes } = this
    const views = Array.from({ length: KEPT_LENGTH + 1 }, (_, length) => bytes.subarray(from, from + length))
    this.views[from] = views
    return views
  }
}

function noMemories(): (readonly Uint8Array[] | undefined)[] {
  return Array.from({ length: BODY_AT + 1 })
}
