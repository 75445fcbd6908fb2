/** What the code for children and riders uses of a client's display, while that finishes a frame. */
import type { CompiledEntity } from '../game/compiled.ts'
import type { NearFrame } from '../game/near.ts'
import type { View, World } from '../world/world.ts'

export interface Display extends NearFrame {
  readonly screen: {
    readonly world: World
    readonly past: World
    readonly present: World
    /** The world of the last frame. */
    readonly drawn: Int32Array
    /** Has the tick at which an entity is drawn on its way back from the present to playback. */
    readonly leaving: { readonly entities: ReadonlyMap<number, { readonly moment: number }> } | undefined
  }
  readonly prediction: NearFrame['prediction'] & { readonly seat: number; predicts(view: View, world: World): boolean }
  readonly smoothing: {
    offsetOf(id: number, index: number): number
    onSwitch(
      type: CompiledEntity,
      id: number,
      then: Int32Array,
      oldRow: number,
      now: Int32Array,
      row: number,
      past: boolean,
    ): void
  }
}
