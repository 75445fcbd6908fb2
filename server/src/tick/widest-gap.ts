/** Chooses when the ticks of a new room run, so that they disturb those of other rooms least. */

interface PlannedTicks {
  readonly wakeMs: number
  readonly rate: number
}

/**
 * If the ticks of two rooms would be closer together than this, they run at the same moment instead. This saves a
 * wake-up of the process, which costs as much as a tick of a small room.
 */
const LEAST_SPACING_MS = 2
/** Ticks that are this close together count as the same moment. */
const SAME_MOMENT_MS = 0.01
/** Of more rooms than this, only a sample is looked at, so that a new room costs the same on any server. */
const MOST_LOOKED_AT = 256

/**
 * Returns in how many ms a new room should run its first tick. That is the middle of the widest gap between the ticks
 * that other rooms have planned within `intervalMs`. If even that gap is too narrow, the room ticks at the same moment
 * as some other rooms, but if possible not as `main`.
 */
export function phaseInWidestGap(
  entries: readonly PlannedTicks[],
  nowMs: number,
  intervalMs: number,
  main?: PlannedTicks,
): number {
  const phases: number[] = []
  const shared: number[] = []
  const stride = Math.ceil(entries.length / MOST_LOOKED_AT)
  for (let index = 0; index < entries.length; index += stride) {
    const entry = entries[index]
    if (entry === undefined) break
    const { wakeMs, rate } = entry
    const times = Math.max(1, Math.round((intervalMs * rate) / 1000))
    for (let n = 0; n < times; n++) {
      const at = Math.max(0, wakeMs - nowMs + (n * 1000) / rate) % intervalMs
      phases.push(at)
      if (entry !== main) shared.push(at)
    }
  }
  phases.sort((a, b) => a - b)
  const last = phases.at(-1)
  if (last === undefined) return intervalMs
  let widestMs = 0
  let phase = 0
  let before = last - intervalMs
  for (const at of phases) {
    if (at - before > widestMs) {
      widestMs = at - before
      phase = before + widestMs / 2
    }
    before = at
  }
  if (widestMs < 2 * LEAST_SPACING_MS) return leastCrowded(shared.length > 0 ? shared.sort((a, b) => a - b) : phases)
  return phase > 0 ? phase : phase + intervalMs
}

/** Returns the moment at which the fewest other ticks are planned. `phases` must be sorted. */
function leastCrowded(phases: readonly number[]): number {
  let best = phases[0] ?? 0
  let fewest = Number.POSITIVE_INFINITY
  for (let at = 0; at < phases.length; ) {
    const moment = phases[at] ?? 0
    let count = 0
    while (at < phases.length && (phases[at] ?? 0) - moment < SAME_MOMENT_MS) {
      count++
      at++
    }
    if (count < fewest) {
      fewest = count
      best = moment
    }
  }
  return best
}
