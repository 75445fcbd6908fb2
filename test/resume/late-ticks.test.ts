import { expect, it } from 'vitest'
import { LAST_TICK } from '../../server/src/room/lifecycle/room-end.ts'
import { WAYS, Yard } from './ways.ts'

/** Saves the world as if it had run `tick` ticks, and wakes it. Its timer is due 30 s later. */
function wakeAt(yard: Yard, tick: number): void {
  const { match, time } = yard.core
  time.handle.wake()
  match.skipTo(tick, false)
  time.handle.renumber(tick)
  yard.room.spawn('box', { size: 7 })
  yard.room.schedule('ring', 30_000, 'late')
  yard.room.effect('post', 'late')
  yard.sleep()
  yard.open()
}

const CASES = Object.keys(WAYS).flatMap((way) =>
  [2 ** 30 - 100, LAST_TICK - 5_000, LAST_TICK].map((tick) => [way, tick]),
)

it.each(CASES)('%s keeps the world, timers and effects from tick %i on', { tags: ['long'] }, async (way, tick) => {
  const yard = new Yard(WAYS[way].game)
  wakeAt(yard, tick)
  await yard.join('bob')
  await WAYS[way].go(yard)
  expect([...yard.room.world.box].map(({ size }) => size)).toEqual([7])
  expect(yard.room.tick - (tick === LAST_TICK ? 0 : tick)).toSatisfy((ticks) => ticks > 0 && ticks < 600)
  expect(yard.calls).toEqual([])
  yard.isOutsideAway = false
  yard.core.core.features.add({ keepsOpen: true })
  yard.rig.run(36_000)
  expect([...new Set(yard.calls)].sort()).toEqual(['post late', 'ring late'])
})
