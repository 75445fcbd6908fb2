/**
 * Players' uplinks stall, and late inputs run in their own ticks. All other invariants must still hold.
 * With `bodies` or `attachments`, the steps share a tick, so the server guesses late inputs for good.
 */
import type { MakeFeature } from '../feature.ts'

const EVERY_MS = 3_000
/** Presses survive most stalls. In a long one, the server may stop waiting, and then refuses some. */
const STALL = { shortMs: 450, longMs: 1_500, longShare: 0.1 }

export const stalls: MakeFeature = (stage) => {
  const random = stage.fork()
  const counts = { guessedTicks: 0 }
  return {
    play(page) {
      if (page.isSpectator) return
      page.every(EVERY_MS, () => {
        const isLong = !stage.isGentle && random.next() < STALL.longShare
        page.player.stall((isLong ? STALL.longMs : STALL.shortMs) * random.next())
      })
    },
    ticked({ seats }) {
      for (const { input } of seats.players) if (input.wait?.open.hasGuess === true) counts.guessedTicks++
    },
    counts: () => counts,
  }
}
