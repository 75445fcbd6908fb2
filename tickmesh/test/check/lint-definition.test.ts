import { defineGame, defineRules, int } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { checkGame } from '../../src/testing/check/check-game.ts'

function gameWith(rates: { tickRate: number; snapshotRate?: number }) {
  const game = defineGame({ id: 'rates', ...rates, input: {}, entities: { dot: { fields: { x: int(0, 9) } } } })
  return { game, rules: defineRules(game, { onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }) }) }
}

it.each([
  [25, 5, 'tickRate: 25, snapshotRate: 25'],
  [29, 1, 'tickRate: 29, snapshotRate: 29'],
  [61, 61, 'tickRate: 60, snapshotRate: 20'],
])(
  'check warns that a tickRate of %i alone gives the snapshotRate %i',
  { tags: ['long'] },
  async (tickRate, snapshotRate, pair) => {
    const checked = gameWith({ tickRate })
    expect(await checkGame(checked, { seconds: 3 })).toMatchObject([
      { level: 'warning', code: 'SNAPSHOT_RATE', where: 'snapshotRate', remedy: expect.stringContaining(pair) },
    ])
    const written = gameWith({ tickRate, snapshotRate })
    expect(await checkGame(written, { seconds: 3 })).toEqual([])
    expect(checked.game.schemaHash).toBe(written.game.schemaHash)
  },
)

it('each pair that the warning names is allowed, and the usual tick rates get no warning', () => {
  for (let tickRate = 1; tickRate <= 240; tickRate++) {
    const advice = gameWith({ tickRate }).game.advice?.[0]
    if (tickRate <= 20 || tickRate % 10 === 0 || tickRate % 16 === 0) expect(advice).toBeUndefined()
    if ([23, 25, 29, 35, 239].includes(tickRate)) expect(advice).toBeDefined()
    if (advice === undefined) continue
    const [, ticks, snapshots] = /tickRate: (\d+), snapshotRate: (\d+)/.exec(advice.remedy) ?? []
    const { game } = gameWith({ tickRate: Number(ticks), snapshotRate: Number(snapshots) })
    expect(game.snapshotRate).toBeGreaterThanOrEqual(15)
  }
})

it('a room in development warns once', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const { game, rules } = gameWith({ tickRate: 25 })
  const match = testMatch(game, rules)
  await match.join()
  expect(warn.mock.calls).toEqual([[expect.stringContaining('tickRate: 25, snapshotRate: 25')]])
})
