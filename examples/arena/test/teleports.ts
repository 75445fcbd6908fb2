/** Finds jumps of the player's own fighter in the frames that a page has drawn. */

/** The greatest distance per tick, in world units: about twice a fighter's top speed. */
const MAX_PER_TICK = 10
/** After a correction, the client lets the fighter slide to its new place. After this time, 1/e of the way is left. */
const SLIDE_MS = 80
/** A shard that takes a match over may compute its last ticks again, with other inputs. */
const REPEATED_TICKS = 6

interface Place {
  readonly id: number
  readonly x: number
  readonly y: number
}

export interface Moment {
  readonly nowMs: number
  readonly tick: number
  /** Where the fighter was drawn. Undefined while it is dead. */
  readonly own: Place | undefined
  /** Where it is in the newest snapshot. */
  readonly onServer: Place | undefined
  /** These three are from `room.stats`. */
  readonly serverTick: number
  readonly corrections: number
  readonly lastCorrection: number
}

/** Describes each jump in one line. A slide is no jump, although it goes on while the ticks stand still. */
export function teleportsIn(moments: readonly Moment[]): string[] {
  const found: string[] = []
  let slideLeft = 0
  for (const [at, now] of moments.entries()) {
    const before = moments[at - 1]
    if (before === undefined) continue
    const check = (where: string, distance: number, max: number): void => {
      if (distance > max)
        found.push(`${Math.round(distance)} > ${Math.round(max)} ${where}: ${JSON.stringify([before, now])}`)
    }
    const serverTicks = Math.abs(now.serverTick - before.serverTick) + REPEATED_TICKS
    check('on the server', distanceOf(before.onServer, now.onServer), MAX_PER_TICK * serverTicks)

    // The prediction can be wrong by this much, if the fighter really went the other way since the last snapshot.
    const maxError = MAX_PER_TICK * (now.tick - before.serverTick)
    const corrections = now.corrections - before.corrections
    // The stats have only the last correction, and of that only the greatest change of one field.
    if (corrections > 0) slideLeft += corrections === 1 ? Math.SQRT2 * now.lastCorrection : maxError
    const slid = slideLeft * (1 - Math.exp((before.nowMs - now.nowMs) / SLIDE_MS))
    slideLeft -= slid
    // If the server has overtaken the prediction, play continues from the server's state, without a slide.
    const walked = now.serverTick > before.tick ? maxError : MAX_PER_TICK * Math.max(1, now.tick - before.tick)
    check('on the screen', distanceOf(before.own, now.own), walked + slid)
  }
  return found
}

/** Returns 0 if the fighter has died or spawned in between. */
function distanceOf(from: Place | undefined, to: Place | undefined): number {
  return from === undefined || to?.id !== from.id ? 0 : Math.hypot(to.x - from.x, to.y - from.y)
}
