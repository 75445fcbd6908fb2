import { defineGame, defineRules, fixed, int, type Shape } from 'tickmesh'
import { type CheckedGame, testMatch } from 'tickmesh/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { checkWithCopies } from '../../src/testing/check/check-game.ts'

type Cause = 'current' | 'speed' | 'cargo' | 'teleport' | 'drift'

/** Once a second, the server changes something that clients cannot foresee. */
function river(cause: Cause) {
  const game = defineGame({
    id: 'river',
    tickRate: 10,
    snapshotRate: 10,
    input: {},
    entities: {
      raft: {
        fields: { x: fixed(0, 9000, 1 / 4), speed: int(0, 99), cargo: int(0, 99) },
        step(raft, _input, { world, tick, predicting }) {
          raft.x += raft.speed + (world.current.at(0)?.speed ?? 0)
          if (cause === 'drift' && !predicting) raft.x++
          if (predicting || tick % 10 !== 0) return
          if (cause === 'speed' || cause === 'cargo') raft[cause]++
          if (cause !== 'teleport') return
          raft.x += 50
          raft.teleported()
        },
      },
      current: {
        fields: { speed: int(0, 99) },
        step(current, _input, { tick }) {
          if (cause === 'current' && tick % 10 === 0) current.speed++
        },
      },
    },
  })
  const rules = defineRules(game, {
    onCreate: (room) => room.spawn('current', {}),
    onJoin: (room, { seat }) => room.spawn('raft', { owner: seat }),
  })
  return { game, rules }
}

async function play(cause: Cause, hasCompany = false, loss = 0) {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const { game, rules } = river(cause)
  const match = testMatch(game, rules, { network: { rttMs: 200, loss, link: 'webrtc' } })
  const { room } = await match.join()
  if (hasCompany) await match.join()
  // Until the input lead has settled, the client skips guessed snapshots, and errors spread to other fields.
  await match.run(7_000)
  const early = { own: room.stats.ownCorrections, counts: room.debug.corrections ?? [] }
  await match.run(14_000)
  const own = room.stats.ownCorrections - early.own
  const counts = room.debug.corrections?.flatMap(({ field, count, own }) => {
    const before = early.counts.find((one) => one.field === field) ?? { count: 0, own: 0 }
    return count === before.count ? [] : { field, count: count - before.count, own: own - before.own }
  })
  expect(own).toBeGreaterThan(10)
  return { own, counts, warnings: warn.mock.calls.flat().filter((text) => /lone/.test(text)) }
}

it('a correction counts for the field that differed in the snapshot, and a lone player is warned once', async () => {
  const { own, counts, warnings } = await play('speed')
  expect(counts).toEqual([{ field: 'raft.speed', count: own, own }])
  expect(warnings).toEqual([expect.stringContaining('raft.speed')])
})

describe('corrections', { tags: ['long'] }, () => {
  it.each([
    ['current', false, 'raft.x', 1],
    ['current', true, 'raft.x', 0],
    ['cargo', false, 'raft.cargo', 0],
    ['teleport', false, 'raft.x', 0],
  ] as const)('by %s (with company: %s) count for %s, with %i warnings', async (cause, hasCompany, field, length) => {
    const { own, counts, warnings } = await play(cause, hasCompany)
    expect(counts).toEqual([{ field, count: own, own }])
    expect(warnings).toHaveLength(length)
  })

  it('that never end count as one, even if snapshots get lost', async () => {
    expect((await play('drift', false, 0.3)).warnings).toEqual([])
  })

  it('are listed by the check', async () => {
    const checked = river('speed') as unknown as CheckedGame<Shape>
    const copies = { forServer: async () => checked, forPage: async () => checked.game }
    const problems = await checkWithCopies(checked, copies, { seconds: 4, notes: true })
    expect(problems.find(({ code }) => code === 'CORRECTIONS')?.message).toMatch(/raft\.speed \(\d\)/)
  })
})
