/** Compares each hit with the victim's true path: where the server finally had it, after all late inputs. */
import { mean, percentile } from '../../figures.ts'
import { HEAD_WIDTH, type Hit, type Place, type PlayerId, type Referee } from './duel-rules.ts'

/** Where a player's own screen drew it, and how often the player had pressed the key to turn by then. */
export interface OwnFrame extends Readonly<Place> {
  readonly nowMs: number
}

type JudgedHit = Hit & { readonly judgedMs: number }

export class HitLog implements Referee {
  judgedShots = 0
  readonly hits: JudgedHit[] = []
  readonly #paths = new Map<PlayerId, Map<number, Place>>()
  readonly #nowMs: () => number

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  onShot(hit: Hit | undefined): void {
    this.judgedShots++
    if (hit) this.hits.push({ ...hit, judgedMs: this.#nowMs() })
  }

  onStep(player: PlayerId, step: number, { y, turns }: Readonly<Place>): void {
    const path = this.#paths.get(player) ?? new Map<number, Place>()
    this.#paths.set(player, path.set(step, { y, turns }))
  }

  /** Call this when the duel is over, because late inputs change the paths. Without hits, all figures are 0. */
  figures(framesOf: (player: PlayerId) => readonly OwnFrame[]) {
    const { hits } = this
    const agesMs = hits.length === 0 ? [0] : hits.map((hit) => ageMs(hit, framesOf(hit.victim)))
    const pct = (matches: (hit: Hit) => boolean) => (100 * hits.filter(matches).length) / Math.max(1, hits.length)
    return {
      hitAgeMs: mean(agesMs),
      hitAgeP95Ms: percentile(agesMs, 0.95),
      misplacedHitsPct: pct((hit) => this.#isMisplaced(hit)),
      phantomHitsPct: pct((hit) => this.#isPhantom(hit)),
    }
  }

  /** True if the head that was hit does not touch the true head of that moment. */
  #isMisplaced({ victim, step, y }: Hit): boolean {
    if (step === undefined) return false
    const path = this.#paths.get(victim)
    const [before, after] = [path?.get(Math.floor(step)), path?.get(Math.ceil(step))]
    // No step has replaced the server's guess, so the guess is the true path.
    if (before === undefined || after === undefined) return false
    return Math.abs(before.y + (after.y - before.y) * (step % 1) - y) > HEAD_WIDTH
  }

  /** True if it touches the true head at no moment of that leg. Other legs cross the same places only by chance. */
  #isPhantom({ victim, turns, y }: Hit): boolean {
    let [minY, maxY] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]
    for (const place of this.#paths.get(victim)?.values() ?? []) {
      if (Math.abs(place.turns - turns) >= 1) continue
      minY = Math.min(minY, place.y)
      maxY = Math.max(maxY, place.y)
    }
    return y < minY - HEAD_WIDTH || y > maxY + HEAD_WIDTH
  }
}

/** The time since the victim's own screen was nearest to the place of the hit, on that leg. */
function ageMs({ y, turns, judgedMs }: JudgedHit, frames: readonly OwnFrame[]): number {
  let nearest: OwnFrame | undefined
  for (const frame of frames) {
    if (frame.nowMs > judgedMs || frame.turns > Math.round(turns)) break
    const isNewLeg = frame.turns !== nearest?.turns
    if (isNewLeg || Math.abs(frame.y - y) <= Math.abs((nearest?.y ?? 0) - y)) nearest = frame
  }
  return judgedMs - (nearest?.nowMs ?? judgedMs)
}
