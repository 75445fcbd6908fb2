/** Tests the definitions of the football bench on matches that are made up. */
import { describe, expect, it } from 'vitest'
import { countMatch } from '../src/quality/football/figures.ts'
import type { Picture } from '../src/quality/football/match.ts'

const TICKS = 200
const KICK_TICK = 100
/** The ball lies at the player's edge, and is kicked along x. */
const kicked = (tick: number) => 32 + 10 * Math.max(0, tick - KICK_TICK + 1)

/** The screen draws one picture for each tick, with the ball at `drawn`. Its input is for the next tick. */
function count(drawn: (tick: number) => number, real = kicked) {
  const pictures = (ballAt: (tick: number) => number) =>
    Array.from(
      { length: TICKS },
      (_, tick): Picture => ({
        tick,
        ball: { x: ballAt(tick), y: 0 },
        players: [{ x: 0, y: 0 }],
        resting: tick >= KICK_TICK ? [1] : [],
      }),
    )
  const inputs = Array.from({ length: TICKS }, (_, tick) => ({ tick: tick + 1, kicks: tick + 1 === KICK_TICK }))
  const screens = [{ seat: 1, pictures: pictures(drawn), inputs }]
  return countMatch({ screens, server: pictures(real), judged: new Map() })
}

describe('the football bench', () => {
  it('counts a real kick as a sudden change, but not as a jolt, also if it is drawn late', () => {
    expect(count(kicked)).toMatchObject({ toucher: { sudden: 1, jolts: 0, astray: 0 }, kickFrames: [1] })
    expect(count((tick) => kicked(tick - 12))).toMatchObject({ toucher: { sudden: 1, jolts: 0 }, kickFrames: [13] })
  })

  it('counts jolts if a late kick jumps to its place', () => {
    expect(count((tick) => (tick < KICK_TICK + 2 ? 32 : kicked(tick))).toucher.jolts).toBe(2)
  })

  it('counts a jolt and a ball astray if the server had no such kick', () => {
    const { toucher } = count(kicked, () => 32)
    expect(toucher.jolts).toBe(1)
    expect(toucher.astray).toBeGreaterThan(90)
  })

  it('counts a contact as inside if it is deeper than a tenth of the radius', () => {
    const counts = (x: number) => count(() => x).toucher
    expect(counts(33.5)).toMatchObject({ contacts: 0, inside: 0 })
    expect(counts(31)).toMatchObject({ contacts: TICKS - 2, inside: 0 })
    expect(counts(30.5)).toMatchObject({ contacts: TICKS - 2, inside: TICKS - 2 })
  })
})
