/** Edition 3 guesses whether a jump will end on its parent, unless that has a `platformRadius`. */
import { AttachmentSystem } from '../attachment-system.ts'
import type { HierarchyType } from '../hierarchy-schema.ts'
import { DISTANCE, IN_AIR, measured, ParentHistory, type ParentTickRanges, SPARE } from '../parent-history.ts'
import { LiveFamilyLagCompensation } from './live-families.ts'

/** The floats of a span: the greatest horizontal distance from the parent's origin at which the entity has stood on it. */
const REACH = SPARE
/** That distance, and x, y and z, in the span's first tick. */
const START_DISTANCE = SPARE + 1
const START = SPARE + 2

export class AttachmentsWithGuessedLandings extends AttachmentSystem {
  protected override readonly History = GuessingParentHistory
  protected override readonly Rewind = LiveFamilyLagCompensation
}

class GuessingParentHistory extends ParentHistory {
  protected override hasLeft(parent: HierarchyType, kind: HierarchyType, spans: ParentTickRanges): boolean {
    if (parent.type.platformRadius !== undefined) return super.hasLeft(parent, kind, spans)
    return spans.ints[IN_AIR] === 1 && headsAway(kind, spans.floats)
  }

  protected override noteSpan(
    { floats }: ParentTickRanges,
    isNew: boolean,
    hasSameParent: boolean,
    isInAir: boolean,
  ): void {
    if (!isInAir) floats[REACH] = Math.max(hasSameParent ? (floats[REACH] as number) : 0, measured[DISTANCE] as number)
    if (!isNew) return
    floats[START_DISTANCE] = measured[DISTANCE] as number
    for (let axis = 0; axis < 3; axis++) floats[START + axis] = measured[axis] as number
  }
}

/**
 * Guesses that the `measured` jump will not end on its parent, whose size only the game's code knows. The character must
 * be farther out than it has stood, and neither just keep pace with the parent nor hop on the spot while that moves on.
 */
function headsAway({ pose }: HierarchyType, span: Float32Array): boolean {
  let squares = 0
  for (let axis = 0; axis < 3; axis++) {
    const gap = (measured[axis] as number) - (span[START + axis] as number)
    if (axis !== pose.upAxis) squares += gap * gap
  }
  const flown = Math.sqrt(squares)
  const distance = measured[DISTANCE] as number
  const outwards = distance - (span[START_DISTANCE] as number)
  return distance > (span[REACH] as number) && outwards > flown / 4 && flown > outwards / 8
}
