/**
 * An entity's flags count its teleports, and the count must not tell of teleports out of sight, such as through a vent.
 * So a viewer's count begins at 0 whenever the entity comes into view. The *shift* is how far it is behind the true count.
 */
import { TELEPORT_MASK } from '@tickmesh/shared/internal'
import type { ClientInterest } from './client-interest.ts'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import type { VisibleSetFinder } from './visible-set-finder.ts'

/** Returns an entity's flags as a viewer gets them. */
export function shiftedFlags(flags: number, shift: number): number {
  return (flags & ~TELEPORT_MASK) | ((flags - shift) & TELEPORT_MASK)
}

/** Finds the shifts for one client's snapshot message. */
export class TeleportShifts {
  /** For each visible entity, in the finder's order. */
  readonly ofVisible: Uint8Array
  /** False if all of them are 0. */
  hasAny = false
  private readonly setup: CompiledInterest

  constructor(setup: CompiledInterest) {
    this.setup = setup
    this.ofVisible = new Uint8Array(setup.total)
  }

  /** `map` translates entity indices from the client's newest snapshot to `current`. */
  find(
    { seat, sent }: ClientInterest,
    { place, count }: Pick<VisibleSetFinder, 'place' | 'count'>,
    map: Int32Array | undefined,
    current: Int32Array,
  ): void {
    const { ofVisible } = this
    const { tables } = this.setup
    const { rows, shifts } = sent
    const record = map === undefined ? -1 : sent.find(sent.newest)
    const end = sent.end(record)
    let n = sent.start(record)
    let all = 0
    for (let index = 0, i = 0; index < tables.length; index++) {
      const { first, max, plan, always } = tables[index] as InterestTable
      for (; i < count && (place[i] as number) < first + max; i++) {
        const at = place[i] as number
        let shift = (current[plan.flags + at - first] as number) & TELEPORT_MASK
        // A client names its own entities by their true count, in the origins of its shots.
        if (always || current[plan.owners + at - first] === seat) shift = 0
        else if (map !== undefined && (shift !== 0 || shifts !== undefined)) {
          while (n < end && (map[rows[n] as number] as number) < at) n++
          if (n < end && map[rows[n] as number] === at && sent.isThere(n)) shift = shifts?.[n] ?? 0
        }
        ofVisible[i] = shift
        all |= shift
      }
    }
    this.hasAny = all !== 0
  }
}
