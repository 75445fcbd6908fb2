/** Decodes all frames of one player, as a real client does, and keeps them for comparison with the server's state. */
import { type CompiledGame, type FrameHead, type SnapshotDecoder, SnapshotRing } from '@tickmesh/shared/internal'
import { entityCount } from './world-rows.ts'

export interface ShownFrame {
  readonly tick: number
  readonly arrivedMs: number
  readonly world: Int32Array
}

/** This many decoded snapshots are kept, because later ones contain only the differences from one of them. */
const KEPT_FRAMES = 128

export class SnapshotSampler {
  seat = 0
  /** The snapshots that were decoded while `keep` was true. */
  readonly shown: ShownFrame[] = []
  keep = false
  /** The total number of entities in all snapshots that were added to `shown`. */
  entitiesShown = 0
  framesShown = 0
  private readonly game: CompiledGame
  private readonly decoder: SnapshotDecoder
  private readonly frames: SnapshotRing
  private readonly builtOn = new Map<number, number>()

  /** All samples can share one decoder, because it remembers nothing between snapshots. */
  constructor(game: CompiledGame, decoder: SnapshotDecoder) {
    this.game = game
    this.decoder = decoder
    this.frames = new SnapshotRing(KEPT_FRAMES, game.worldInts)
  }

  /**
   * Decodes a snapshot message. `bytes[at]` is the first byte after the header, and `bytes[to - 1]` the last byte of
   * the message. Returns a description of the problem, or undefined.
   */
  take(head: FrameHead, bytes: Uint8Array, at: number, to: number, seat: number): string | undefined {
    const { tick, baselineTick } = head
    const { frames, decoder, builtOn } = this
    this.seat = seat
    const baseline = frames.find(baselineTick)
    if (baselineTick >= 0 && baseline === undefined)
      return `the frame of tick ${tick} needs the frame of tick ${baselineTick}, which this client does not have. The server may only build on frames that the client acknowledged.`
    const bodyBytes = head.bodyBytes < 0 ? to - at : head.bodyBytes
    const from = baselineTick < 0 ? tick : baselineTick
    const earlier = frames.find(builtOn.get(baselineTick) ?? -1)
    const out = new Int32Array(this.game.worldInts)
    let status = decoder.decodeBody(bytes, at, bodyBytes, baseline, from, tick, out, undefined, earlier)
    const tailAt = at + bodyBytes
    if (status === 'ok') status = decoder.decodeTail(bytes, tailAt, to - tailAt, seat, baseline, out)
    if (status !== 'ok')
      return `the frame of tick ${tick} could not be decoded (${status}). Client and server must use the same game definition.`
    frames.put(tick, out)
    builtOn.set(tick, baselineTick)
    builtOn.delete(tick - 2 * KEPT_FRAMES)
    if (!this.keep) return undefined
    this.framesShown++
    this.entitiesShown += entityCount(this.game, out)
    this.shown.push({ tick, arrivedMs: performance.now(), world: out })
    return undefined
  }
}
