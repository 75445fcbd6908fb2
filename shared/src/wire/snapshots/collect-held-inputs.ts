/**
 * Collects the inputs that players held, for the encoder. If a client sees only a part of the world, the inputs of
 * players that it does not see are left out. Inputs that are not public are always neutral.
 */
import { SEAT_PRESENT } from '../../game/compiled-game.ts'
import type { BodyPart } from './encoder-input.ts'
import type { HeldInputTimeline } from './held-input-timeline.ts'
import type { HeldInputPlan, SnapshotLayout } from './snapshot-layout.ts'

/** Returns what clients may know of a player's input in `memory`. */
export function publicValue({ isWithheld, initial, offset }: HeldInputPlan, memory: Int32Array, seat: number): number {
  return isWithheld ? initial : (memory[offset + seat] ?? 0)
}

/** Sets the inputs that all players held in the baseline. */
export function beginAllInputs(
  timeline: HeldInputTimeline,
  { levels, game }: SnapshotLayout,
  baseline: Int32Array | undefined,
  current: Int32Array,
  steps: number,
): void {
  timeline.begin(baseline, current, steps)
  for (let l = 0; l < levels.length; l++) {
    const level = levels[l]
    if (level?.isWithheld) for (let seat = 0; seat < game.seatRows; seat++) timeline.set(-1, l, seat, level.initial)
  }
}

/** Adds the inputs of one tick to the timeline, from `memory`, a snapshot. Empty seats get neutral inputs. */
export function collectAllInputs(
  timeline: HeldInputTimeline,
  { levels, game }: SnapshotLayout,
  step: number,
  memory: Int32Array,
  current: Int32Array,
): void {
  const { seatRows } = game
  const present = game.seatBase + SEAT_PRESENT * seatRows
  for (let l = 0; l < levels.length; l++) {
    const level = levels[l]
    if (level === undefined) continue
    for (let seat = 0; seat < seatRows; seat++) {
      const known = current[present + seat] !== 0 && memory[present + seat] !== 0
      timeline.set(step, l, seat, known ? publicValue(level, memory, seat) : level.initial)
    }
  }
}

/**
 * Sets the inputs that the players in `seats` held in the baseline. Do not read the inputs of other seats: they are
 * left over from an earlier snapshot.
 */
export function beginVisibleInputs(
  timeline: HeldInputTimeline,
  layout: SnapshotLayout,
  { seats, seatCount }: BodyPart,
  baseline: Int32Array | undefined,
  current: Int32Array,
  steps: number,
): void {
  const { levels, game } = layout
  const present = game.seatBase + SEAT_PRESENT * game.seatRows
  timeline.steps = steps
  timeline.stirred.fill(0)
  for (let n = 0; n < seatCount; n++) {
    const seat = seats[n] ?? 0
    const known = baseline !== undefined && current[present + seat] !== 0 && baseline[present + seat] !== 0
    for (let l = 0; l < levels.length; l++) {
      const level = levels[l]
      if (level !== undefined) timeline.set(-1, l, seat, known ? publicValue(level, baseline, seat) : level.initial)
    }
  }
}

/**
 * Adds the inputs of one tick to the timeline, for the players in `seats`. Inputs that the client may not know are
 * replaced by neutral ones.
 */
export function collectVisibleInputs(
  timeline: HeldInputTimeline,
  layout: SnapshotLayout,
  { seats, seatCount, since }: BodyPart,
  step: number,
  tick: number,
  memory: Int32Array,
  current: Int32Array,
): void {
  const { levels, game } = layout
  const present = game.seatBase + SEAT_PRESENT * game.seatRows
  for (let n = 0; n < seatCount; n++) {
    const seat = seats[n] ?? 0
    const from = since[seat] ?? -1
    const known = from >= 0 && tick >= from && current[present + seat] !== 0 && memory[present + seat] !== 0
    for (let l = 0; l < levels.length; l++) {
      const level = levels[l]
      if (level !== undefined) timeline.set(step, l, seat, known ? publicValue(level, memory, seat) : level.initial)
    }
  }
}
