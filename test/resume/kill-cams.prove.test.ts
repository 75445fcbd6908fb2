/** A watch goes on with its match, and so does the timer that ends it. */
import { expect, it } from 'vitest'
import { ResumeRig, WAYS, yardGame } from './resume-rig.ts'

const PEEK_MS = 6_000
const PEEK_TICKS = 120
const timers = { unwatch: (room, seat) => room.players.get(seat)?.watch(undefined) }

it.each(['move', 'failover', 'upgrade', 'restart'] as const)('a watch continues until its timer: %s', async (way) => {
  const yard = new ResumeRig(WAYS[way].game, { timers }, { game: yardGame(), rules: { timers } })
  const { player: ann } = await yard.join('ann')
  const { player: bob } = await yard.join('bob')
  const { room } = yard
  ann.watch(bob, { secrets: true })
  room.schedule('unwatch', PEEK_MS, ann.seat)
  const endTick = room.tick + PEEK_TICKS
  const watchedAt = (tick: number) => {
    for (let n = 0; n < 200 && yard.room.tick < tick; n++) yard.rig.run(100)
    expect(yard.room.tick).toBeGreaterThanOrEqual(tick)
    return yard.room.players.get(ann.seat)?.watching
  }
  yard.rig.run(300)
  await WAYS[way].go(yard)
  expect(yard.room).not.toBe(room)
  expect([watchedAt(endTick - 5), watchedAt(endTick)]).toEqual([bob.seat, undefined])
})
