/** Runs the rooms bench against a real server process, with few rooms. */
import { expect, it } from 'vitest'
import { runRooms } from '../src/rooms/run-rooms.ts'

it('the bench counts the ticks of played and of empty rooms, and joins an empty one', async () => {
  const result = await runRooms({ emptyRooms: 20, rocksMove: true, playedRooms: 2, seconds: 3, warmUpMs: 500 })
  for (const ticksPerSecond of [result.playedTicksPerSecond, result.emptyTicksPerSecond]) {
    expect(ticksPerSecond).toBeGreaterThan(45)
    expect(ticksPerSecond).toBeLessThan(70)
  }
  expect(result.readiness).toMatch(/^200 ready/)
  expect(result.joinMs).toBeGreaterThan(0)
}, 60_000)
