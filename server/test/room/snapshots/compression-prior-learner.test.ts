import { SnapshotEncoder, World } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { CompressionPriorLearner } from '../../../src/room/connection/compression-prior-learner.ts'
import { walkers } from '../../test-game.ts'

/** The body of a room in which nothing happens. It counts how often the encoder reads it. */
function idleBody() {
  const { ints } = new World(walkers)
  const plainTypes = new Uint8Array(walkers.entities.length)
  return {
    reads: 0,
    baseline: ints,
    baselineTick: 0,
    tick: 3,
    heldAt: () => ints,
    events: undefined,
    plainTypes,
    get current() {
      this.reads++
      return ints
    },
  }
}

/** Shows the learner 10 rooms that tick at the same moment, 20 times a second. */
function play(learner: CompressionPriorLearner, fromMs: number, untilMs: number) {
  const rooms = Array.from({ length: 10 }, idleBody)
  for (let nowMs = fromMs; nowMs < untilMs; nowMs += 50) for (const body of rooms) learner.see(body, nowMs)
  return rooms
}

it('after some minutes, the learner samples at most one frame in two seconds, and from all rooms', () => {
  const learner = new CompressionPriorLearner(new SnapshotEncoder(walkers))
  play(learner, 0, 300_000)
  const before = learner.samples
  const rooms = play(learner, 300_000, 600_000)
  expect(learner.samples - before).toBeLessThanOrEqual(150)
  expect(rooms.filter(({ reads }) => reads === 0)).toEqual([])
})
