/** Tests that a resting room is recorded, taken over and moved like one that runs. */
import type { Rules } from '@tickmesh/server'
import { defineGame, int, openJournal, press, Replay } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { MigratingMatch } from './migrating-match.ts'

const BELL_TICK = 180

const game = defineGame({
  id: 'bells',
  tickRate: 20,
  snapshotRate: 10,
  input: { tap: press() },
  entities: {
    hand: {
      fields: { taps: int(0, 999) },
      step(hand, { tap }) {
        hand.taps += tap
      },
    },
    bell: { fields: { tick: int(0, 99_999), pitch: int(0, 999) } },
  },
})
type Bells = ShapeOf<typeof game>

const rules: Rules<Bells> = {
  onCreate: (room) => void room.schedule('bell', BELL_TICK * 50),
  onJoin: (room, { seat }) => void room.spawn('hand', { owner: seat }),
  timers: { bell: (room) => void room.spawn('bell', { tick: room.tick, pitch: Math.floor(room.random() * 999) }) },
}

/** A match whose room has rested for about two seconds. */
async function resting(clockErrorMs = 0): Promise<MigratingMatch<Bells>> {
  const match = new MigratingMatch({ game, rules, hands: () => () => ({}) }, { seed: 1, rttMs: 40, clockErrorMs })
  await match.join()
  await match.run(5_000 - match.nowMs)
  expect([match.first.lifecycle.idle.isOn, match.copy.restsUntil]).toEqual([true, BELL_TICK])
  return match
}

function bellsOf({ players }: MigratingMatch<Bells>): number[][] {
  return players.map((player) => [...player.debug.server.bell].map(({ tick }) => tick))
}

function tapsOf({ room }: MigratingMatch<Bells>): number[] {
  return [...(room?.world.hand ?? [])].map(({ taps }) => taps)
}

describe('a resting room', () => {
  it('is taken over at the tick of the clock, so its timer is not late, and its players need not wait', async () => {
    const match = await resting()
    const { tick } = match.first.forRules
    await match.fail()
    expect(match.room?.tick).toBe(tick + 2)
    await match.run(BELL_TICK * 50 + 600 - match.nowMs)
    expect(bellsOf(match)).toEqual(Array(4).fill([BELL_TICK]))
  })

  it.each([
    ['the takeover takes long', 0, 6_000],
    ["the new owner's clock is far ahead", 60_000, 100],
  ])('skips no timer if %s', { tags: ['long'] }, async (_case, clockErrorMs, afterMs) => {
    const match = await resting(clockErrorMs)
    await match.fail(afterMs)
    expect(match.room?.tick).toBe(BELL_TICK - 1)
    await match.run(1_000)
    expect([...(match.room?.world.bell ?? [])].map(({ tick }) => tick)).toEqual([BELL_TICK])
  })

  it.each([100, 700, 1_500])(
    'loses no press that is made as its owner dies, if the takeover takes %i ms',
    { tags: ['long'] },
    async (ms) => {
      const match = await resting()
      match.players[0]?.press('tap')
      await match.fail(ms)
      await match.run(2_000)
      expect(tapsOf(match).sort()).toEqual([0, 0, 0, 1])
    },
  )

  it('moves without a lost press or a late timer', async () => {
    const match = await resting()
    match.players[0]?.press('tap')
    await match.move()
    await match.run(BELL_TICK * 50 + 300 - match.nowMs)
    expect([bellsOf(match), tapsOf(match).sort()]).toEqual([Array(4).fill([BELL_TICK]), [0, 0, 0, 1]])
  })

  it('is recorded in few records, which replay like those of a room that never rests', { tags: ['long'] }, async () => {
    async function record(rests: boolean) {
      const chunks: Uint8Array[] = []
      const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes), end: () => {} }
      const record = () => ({ sink, startedAt: '' })
      const lab = new Lab<Bells>({ game, rules: { ...rules, rests }, seed: 3, record })
      const player = await lab.join({ path: { rttMs: 40 } })
      await lab.run(15_000)
      player.press('tap')
      await lab.run(25_000)
      lab.host.close()
      const replay = new Replay(openJournal(new Uint8Array(Buffer.concat(chunks)), game))
      const bells: string[] = []
      while (replay.step()) bells.push([...(replay.world.byName.bell ?? [])].map((bell) => JSON.stringify(bell)).join())
      return { bells, world: replay.world.ints, records: replay.journal.ticks.length }
    }
    const [rested, awake] = [await record(true), await record(false)]
    expect(rested).toEqual({ ...awake, records: expect.any(Number) })
    expect(awake.bells.at(-1)).toContain(`${BELL_TICK}`)
    expect(rested.records).toBeLessThan(awake.records / 5)
  })
})
