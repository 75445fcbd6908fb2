// @module-tag long
/** A watch goes on with its match, but the callbacks that would end it do not. */
import { expect, it } from 'vitest'
import { ResumeRig, WAYS } from './resume-rig.ts'

const PEEK_MS = 3_000
const PEEK_TICKS = 60

it.each(['move', 'failover', 'upgrade', 'restart'] as const)(
  'a watch continues, whatever callbacks were lost: %s',
  async (way) => {
    const yard = new ResumeRig(WAYS[way].game)
    const { player: ann } = await yard.join('ann')
    const { player: bob } = await yard.join('bob')
    const { room } = yard
    room.after(0, () => {
      ann.watch(bob, { secrets: true })
      room.after(PEEK_MS, () => ann.watch(undefined))
    })
    const endTick = room.tick + 1 + 2 * PEEK_TICKS
    yard.rig.run(300)
    await WAYS[way].go(yard)
    expect(yard.room).not.toBe(room)
    for (let n = 0; n < 200 && yard.room.tick < endTick; n++) yard.rig.run(100)
    expect(yard.room.tick).toBeGreaterThanOrEqual(endTick)
    expect(yard.room.players.get(ann.seat)?.watching).toBe(bob.seat)
  },
)
