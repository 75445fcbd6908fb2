/** Players of this game cannot affect each other. So each correction of their own entity is the fault of the move. */
import { describe, expect, it } from 'vitest'
import { CorrectionCauses } from '../../bench/src/shards/correction-causes.ts'
import { BATTERY, MigratingMatch, type MoveConditions } from './migrating-match.ts'

describe('a planned move', () => {
  it.each<[string, Omit<MoveConditions, 'seed'>]>([
    ['players have a long round trip', { rttMs: 200 }],
    ['the next shard is farther away', { rttMs: 40, fartherMs: 20 }],
    ["the next shard's clock is ahead", { rttMs: 40, clockErrorMs: 5 }],
  ])('makes no input late and corrects no player, although %s', { tags: ['long'] }, async (_name, conditions) => {
    const match = new MigratingMatch(BATTERY, { seed: 1, ...conditions })
    await match.join()
    await match.run(3_000)
    const before = match.players.map(({ stats }) => ({ ...stats }))
    await match.move()
    await match.run(4_000)
    for (const [n, { stats }] of match.players.entries()) {
      const { lateInputs, ownCorrections, leadMs = 0 } = before[n] ?? {}
      expect(stats).toMatchObject({ moves: 1, lateInputs, ownCorrections })
      // The reserve for the move is gone again.
      expect(stats.leadMs).toBeLessThan(leadMs + (conditions.fartherMs ?? 0) / 2 + 8)
    }
  })

  it.each([
    ['never stops the screen', 1, false],
    ['never stops the screen', 75, false],
    ['never stops the screen', 200, false],
    ['stops the screen, and reports a stall,', 300, true],
  ])('%s if the handoff takes %i ms', { tags: ['long'] }, async (_name, handoffMs, stands) => {
    const match = new MigratingMatch(BATTERY, { seed: 1, rttMs: 4, players: 1, handoffMs })
    await match.join()
    await match.run(1_500)
    const viewTicks: number[] = []
    const reports: unknown[] = []
    for (const player of match.players) {
      player.onFrame((_view, { viewTick }) => viewTicks.push(viewTick))
      player.onStall((stall) => reports.push(stall))
      player.onConnection((state) => reports.push(state))
    }
    await match.move()
    await match.run(1_000)
    expect(match.players[0]?.stats.moves).toBe(1)
    expect(reports.length > 0).toBe(stands)
    expect(viewTicks.length).toBeGreaterThan(50)
    expect(viewTicks.some((tick, at) => tick === viewTicks[at - 1])).toBe(stands)
  })
})

describe('the bench of moves', () => {
  it('blames a correction on a missed input only in the same snapshot or in the next one', () => {
    const causes = new CorrectionCauses()
    const masks = [0b111, 0b100, 0b111, 0b111]
    for (const [n, usedMask] of masks.entries()) causes.snapshot({ usedMask, usedCount: 3 }, n + 1)
    expect(causes).toMatchObject({ missedInputs: 2, afterMissedInput: 2 })
  })
})
