import type { FieldOf, Findable, PartQueries } from './hit-finder.ts'
import type { Part } from './hitbox.ts'

/** What `parts` returns. */
export interface HitboxParts<Name extends string = string> extends Findable {
  readonly kind: 'parts'
  readonly dimensions: 2 | 3
  readonly x: string
  readonly y: string
  /** Not used in 2D. */
  readonly z: string
  readonly angle: string | undefined
  readonly parts: { readonly [Key in Name]: Part }
  /** @internal The parts bring their own code, so that games without them do not load it. */
  queriesFor(fieldOf: FieldOf, isZUp: boolean): PartQueries
}
