/**
 * Checks the blends that a shot reports (blend-report.ts). The server computes their offsets itself, so this only has to
 * make sure that an honest screen can have had them. Allocates nothing.
 */
import {
  BLEND_SPEED,
  type Blend,
  blendTicks,
  type CompiledGame,
  extrapolationTicks,
  FRACTION_ONE,
  MAX_BLENDS,
  pastOlder,
  type ShotOrigin,
  STARVED_KEY,
  SUB_TICK_KEY,
  TAKEN_BACK_KEY,
  unpackBlend,
} from '@tickmesh/shared/internal'

/** A view stamp that the server has accepted. */
interface BelievedView {
  readonly older: number
  readonly newer: number
  readonly fraction: number
  /** The oldest moment that the player's screen can have shown, in ticks. */
  readonly oldestView: number
}

const blend: Blend = { from: 0, older: 0, newer: 0, start: 0 }

/** False if the origin has neither a blend nor a sub-tick, or if one of them is impossible. */
export function hasPossibleBlends(
  game: CompiledGame,
  origin: ShotOrigin,
  view: BelievedView,
  sent: { has(tick: number): boolean },
): boolean {
  const maxStarved = extrapolationTicks(1000 / game.tickRate) * FRACTION_ONE
  const maxTime = blendTicks(game) * FRACTION_ONE
  // Times are in 256ths of a tick. `now` counts from the view's older snapshot.
  let now = pastOlder(view.older, view.newer, view.fraction)
  let behind = 0
  let count = 0
  let hasSubTick = false
  let starvedTo = -1
  let takenBackTo = -1
  for (let at = 0; at < origin.length; at += 2) {
    const key = origin[at]
    const value = origin[at + 1] ?? 0
    if (key === SUB_TICK_KEY) {
      const isExtrapolating = view.older === view.newer && now < maxStarved
      if (hasSubTick || count > 0 || !isExtrapolating || value <= 0 || value >= FRACTION_ONE) return false
      hasSubTick = true
      now += value
    } else if (key === STARVED_KEY || key === TAKEN_BACK_KEY) {
      unpackBlend(value, view.older, blend)
      const { from, older, newer, start } = blend
      const span = (newer - older) * FRACTION_ONE
      const elapsed = now + (view.older - older) * FRACTION_ONE - start
      if (++count > MAX_BLENDS || elapsed < 0 || (span > 0 ? start >= span : start > maxStarved)) return false
      if (newer > view.newer || !sent.has(from) || !sent.has(older) || !sent.has(newer)) return false
      // Blends of one kind must not overlap, or they would count one jump several times.
      if (key === STARVED_KEY) {
        if (from < starvedTo || from === newer || elapsed > maxTime) return false
        starvedTo = newer
        const frozen = (older - from) * FRACTION_ONE + start - maxStarved
        behind += Math.max(0, Math.floor(Math.min(frozen, maxTime * BLEND_SPEED) - elapsed * BLEND_SPEED))
      } else {
        if (older < takenBackTo || from !== older || span === 0 || start + elapsed - span > maxTime) return false
        takenBackTo = newer
      }
    }
  }
  // A screen that has stood still shows its rivals at an earlier moment. That must be one at which it may still shoot.
  return (hasSubTick || count > 0) && (behind === 0 || view.older + (now - behind) / FRACTION_ONE >= view.oldestView)
}
