import { expect, it } from 'vitest'
import { LAST_TICK } from '../../server/src/room/lifecycle/room-close-policy.ts'
import { skipTicks } from '../../server/src/room/match/skip-ticks.ts'
import { ResumeRig, WAYS } from './resume-rig.ts'

/** Saves the world as if it had run `tick` ticks, and wakes it. Its timer is due 30 s later. */
function wakeAt(resumeRig: ResumeRig, tick: number): void {
  const { match, time } = resumeRig.core
  time.handle.wake()
  skipTicks(match, tick, false)
  time.handle.renumber(tick)
  resumeRig.room.call(() => {
    resumeRig.room.spawn('box', { size: 7 })
    resumeRig.room.schedule('ring', 30_000, 'late')
    resumeRig.room.effect('post', 'late')
  })
  resumeRig.sleep()
  resumeRig.open()
}

const CASES = Object.keys(WAYS).flatMap((way) =>
  [2 ** 30 - 100, LAST_TICK - 5_000, LAST_TICK].map((tick) => [way, tick]),
)

it.each(CASES)('%s keeps the world, timers and effects from tick %i on', { tags: ['long'] }, async (way, tick) => {
  const resumeRig = new ResumeRig(WAYS[way].game)
  wakeAt(resumeRig, tick)
  await resumeRig.join('bob')
  await WAYS[way].go(resumeRig)
  expect([...resumeRig.room.world.box].map(({ size }) => size)).toEqual([7])
  expect(resumeRig.room.tick - (tick === LAST_TICK ? 0 : tick)).toSatisfy((ticks) => ticks > 0 && ticks < 600)
  expect(resumeRig.calls).toEqual([])
  resumeRig.isOutsideAway = false
  resumeRig.core.core.features.add({ keepsOpen: true })
  resumeRig.rig.run(36_000)
  expect([...new Set(resumeRig.calls)].sort()).toEqual(['post late', 'ring late'])
})
