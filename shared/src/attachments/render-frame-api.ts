/** What the code for children and riders uses of a client's display, while that finishes a frame. */
import type { NearFrame } from '../sim/near-prediction.ts'
import type { View, World } from '../world/world.ts'

/** On average, a screen shows the present this long before the tick of the input that it leads to. */
export const FRAME_TICKS = 1

export interface AttachmentDisplay extends NearFrame {
  readonly screen: {
    readonly world: World
    readonly past: World
    readonly present: World
    /** The world of the last frame. */
    readonly drawn: Int32Array
    /** Has the tick at which an entity is drawn on its way back from the present to playback. */
    readonly leaving: { readonly entities: ReadonlyMap<number, { readonly moment: number }> } | undefined
  }
  readonly prediction: NearFrame['prediction'] & {
    readonly seat: number
    readonly worlds: readonly World[]
    predicts(view: View, world: World): boolean
  }
  readonly smoothing: {
    /** `before` and `after` are the newest predicted tick. `confirmed` is the snapshot from which `before` followed. */
    onRiders: ((before: Int32Array, after: Int32Array, confirmed: Int32Array) => void) | undefined
  }
}
