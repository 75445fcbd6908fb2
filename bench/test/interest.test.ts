import { describe, expect, it } from 'vitest'
import { AIMED_IN_VIEW, fieldSize, VIEW_RADIUS } from '../src/interest/interest-game.ts'

describe('the field of the interest bench', () => {
  it('is sized so that an average view, edges included, holds the intended number of entities', () => {
    for (const entities of [300, 1000, 4000]) {
      const size = fieldSize({ entities, players: 10 })
      let within = 0
      const pairs = 200_000
      let seed = 1
      const next = () => {
        seed = (Math.imul(seed, 1664525) + 1013904223) | 0
        return ((seed >>> 8) / 2 ** 24) * size
      }
      for (let n = 0; n < pairs; n++) if (Math.hypot(next() - next(), next() - next()) <= VIEW_RADIUS) within++
      expect(((within / pairs) * entities) / AIMED_IN_VIEW).toBeGreaterThan(0.93)
      expect(((within / pairs) * entities) / AIMED_IN_VIEW).toBeLessThan(1.07)
    }
  })
})
