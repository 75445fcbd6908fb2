/** Waits until a run has recovered from its faults, and stays healthy. */
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import { passUntil } from './pass-time.ts'
import type { GameplayDriver } from './play/gameplay-driver.ts'
import { GRACE_MS } from './play/played-rooms.ts'
import { waitingForSeats, wrongInPlay } from './play/recovery-check.ts'
import { type Hosting, needsFix, PATCHES } from './throw-trials.ts'

/**
 * The cluster must recover within this time after the faults. All shards must find each other again, and those that
 * were removed must become members again.
 */
const HEAL_MS = 45_000
/** A player who waited for a seat must have joined this long after the seat became free. */
const REJOIN_MS = 5_000
export const CHECK_EVERY_MS = 500
/** After it has recovered, the cluster must stay healthy for this long. */
const STAYS_MS = 2_000

/** `healedMs` is how long the recovery took, and `wrong` lists what has not recovered. */
export async function awaitRecovery(
  time: VirtualScheduler,
  play: GameplayDriver,
  hosting: Hosting | undefined,
  wrongInCluster: () => readonly string[] = () => [],
): Promise<{ readonly healedMs: number | undefined; readonly wrong: readonly string[] }> {
  const fromMs = time.now()
  let wrong: readonly string[] = []
  let healedMs: number | undefined
  let untilMs = fromMs + HEAL_MS
  for (let atMs = fromMs + CHECK_EVERY_MS; atMs <= untilMs; atMs += CHECK_EVERY_MS) {
    await passUntil(time, atMs)
    wrong = wrongInCluster()
    if (wrong.length === 0 && hosting !== undefined && needsFix(play.stage)) {
      await hosting.deployPatch(PATCHES.fix)
      return awaitRecovery(time, play, hosting, wrongInCluster)
    }
    if (wrong.length === 0) {
      wrong = wrongInPlay(play)
      // The grace time is longer than `HEAL_MS`. If only kept seats are in the way, the run waits until they are free.
      const isOnlySeats = wrong.length > 0 && wrong.length === waitingForSeats(play)
      if (isOnlySeats && atMs < fromMs + HEAL_MS + GRACE_MS) untilMs = Math.max(untilMs, atMs + REJOIN_MS)
    }
    if (wrong.length > 0) healedMs = undefined
    else healedMs ??= atMs - fromMs
    if (healedMs !== undefined && atMs - fromMs >= healedMs + STAYS_MS) break
  }
  return { healedMs, wrong }
}
