/** A short round of `npm run bench -- quality --game football`, with the three goals of `predict: 'near'`. */
import { beforeAll, describe, expect, it } from 'vitest'
import { countMatch } from '../src/quality/football/figures.ts'
import { type Choice, playMatch } from '../src/quality/football/match.ts'
import { type Figures, figuresOf } from '../src/quality/football/result.ts'

const PLAYERS = 4
const condition = { link: 'ordered', rttMs: 100, jitterMs: 20, lossPct: 2 } as const

async function play(predict: Choice): Promise<Figures> {
  const settings = { condition, predict, jitterShape: 'uniform', seed: 1, warmUpSeconds: 1, seconds: 15 } as const
  return figuresOf([countMatch(await playMatch({ ...settings, players: PLAYERS }))], PLAYERS)
}

describe("football over a bad network, with predict: 'near'", () => {
  let own: Figures
  let near: Figures

  beforeAll(async () => {
    own = await play('own')
    near = await play('near')
  })

  it("draws no player inside the ball, as 'own' does", () => {
    expect(own.toucher.insidePct).toBeGreaterThan(50)
    for (const { contactFrames, insidePct } of [near.toucher, near.watcher]) {
      expect(contactFrames).toBeGreaterThan(20)
      expect(insidePct).toBeLessThanOrEqual(2)
    }
  })

  it("jolts the ball less often than 'own'", () => {
    // A screen watches while one of the other players is at the ball.
    const jolts = ({ toucher, watcher }: Figures) => toucher.joltsPerMinute + (PLAYERS - 1) * watcher.joltsPerMinute
    expect(jolts(near)).toBeLessThan(jolts(own))
  })

  it('shows an own kick in the next frame', () => {
    expect(near.kicks).toBeGreaterThan(2)
    expect(near.kickFramesMedian).toBe(1)
  })
})
