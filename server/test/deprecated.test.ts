/**
 * Programs that were written for earlier releases import RoomHost from `@tickmesh/server`, and use old names for the
 * members of a room. Tests that such programs still work.
 */
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { RoomHost } from '../src/index.ts'
import { walkerRules, walkers } from './test-game.ts'

it('a room of the deprecated RoomHost also has the member names of earlier releases', () => {
  const scheduler = new VirtualScheduler()
  const timer = { nowMs: () => scheduler.now(), wakeAt: (ms: number, run: () => void) => scheduler.at(ms, run) }
  const host = new RoomHost(walkers, walkerRules, { timer })
  const standby = { mode: 'states', heldTick: 0, urls: [], append() {} } as const
  const room = host.openRoom('old', { standby })
  expect(room.facade).toBe(host.rooms.get('old'))
  expect([room.frozen, room.epochMs, room.stage]).toEqual([room.paused, room.tickZeroMs, room.feed])
  expect([room.news, room.end, room.lifecycle.rest]).toEqual([room.notifier, room.closePolicy, room.lifecycle.idle])
  expect(room.parts.arrived).toBe(room.parts.inputQueue)
  expect(room.parts.tools).toBe(host.games.first.codecs)
  expect(host.games.first.tools).toBe(host.games.first.codecs)
  const replica = host.openReplica(room.keyframe())
  expect(replica.ledger).toBe(replica.stateTables)
  expect(host.roomNamed('old')).toBe(room)
  expect(host.roomNamed('other')).toBeUndefined()
  expect([host.runner.totals.rooms, room.match.watchedTicks]).toEqual([1, 0])
  const reason = { code: 'ROOM_CLOSED', message: 'The match is over.' } as const
  room.end.adopt(reason, 5)
  // Only a restarted room ends without another tick.
  expect([room.closeReason, room.end.endAgain(room.match)]).toEqual([reason, false])
})
