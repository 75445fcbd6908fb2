import { expect, it } from 'vitest'
import { partsOf } from './parts-rig.ts'

/** Runs empty ticks until the room ends, and returns how many seconds that took. */
function emptySeconds(more: Parameters<typeof partsOf>[1] = {}, hasPlayed = false): number {
  const { closePolicy, seats, time, calls, features } = partsOf({}, more)
  seats.hasPlayed = hasPlayed
  for (let tick = 1; tick <= 60 * 400; tick++) {
    if (closePolicy.isDue) return Math.round(tick / 60)
    closePolicy.endTick(tick, seats, time.handle, features)
  }
  throw new Error(`the room did not end: ${calls}`)
}

it('an empty room ends after a second, or after its idle time if somebody has played in it', () => {
  expect([emptySeconds(), emptySeconds({}, true)]).toEqual([1, 5])
})

it('a room that was made with attributes waits five minutes for its first player', () => {
  expect(emptySeconds({ created: { mode: 'duel' } })).toBe(300)
})

it('the end waits until the standbys have the last tick, but at most a second', () => {
  const standby = { heldTick: 0, urls: [], append: () => {} } as const
  const { closePolicy, seats, time, calls, features } = partsOf({}, { standby })
  closePolicy.reason = { code: 'ROOM_CLOSED', message: 'over' }
  closePolicy.endTick(10, seats, time.handle, features)
  closePolicy.endOnceCommitted(70, 60)
  expect([closePolicy.isDue, calls]).toEqual([true, []])
  closePolicy.endOnceCommitted(71, 60)
  expect(calls).toEqual(['over'])
})
