import { expect, it } from 'vitest'
import { RoomReplica } from '../../../src/room/backup/room-replica.ts'
import { StandbyBackup } from '../../../src/room/backup/standby-backup.ts'
import type { TickRecord } from '../../../src/room/match/standby-stream.ts'
import { TIMERS } from '../../../src/room/rules/tick-timers.ts'
import { walkers } from '../../test-game.ts'
import { partsOf } from '../parts-rig.ts'

it('a standby computes the same match from the copy and the ticks that it gets', () => {
  const records: TickRecord[] = []
  const standby = {
    heldTick: 0,
    urls: [],
    append: (record: TickRecord) => records.push(record),
  } as const
  const { match, copied, timers, hooks } = partsOf({}, { standby })
  const backup = new StandbyBackup(copied)
  backup.start()
  const replica = new RoomReplica(walkers, backup.keyframe(), { nowMs: () => 0 })
  for (let tick = 1; tick <= 30; tick++) {
    match.begin(tick)
    if (tick === 5) match.sim.world.spawnByRules(0, match.sim.world.takeId(), 0)
    if (tick === 9) hooks.transact(undefined, () => timers.schedule(tick, 1_000, false, 'bell', { loud: true }))
    match.stepper.step(tick)
    match.store()
    backup.endTick(tick)
    match.inTick = false
  }
  for (const record of records) replica.append(record)
  replica.replay(Number.POSITIVE_INFINITY)
  expect([replica.tick, replica.diverged, replica.hash()]).toEqual([30, undefined, expect.any(Number)])
  expect(replica.match.sim.world.ints).toEqual(match.sim.world.ints)
  expect(replica.stateTables.rowsOf(TIMERS)).toMatchObject([{ name: 'bell', dueTick: 69, data: { loud: true } }])
})

it('a room without standbys cannot be copied, and says why', () => {
  const { copied } = partsOf()
  const backup = new StandbyBackup(copied)
  backup.start()
  expect(() => backup.keyframe()).toThrow(/no standby stream/)
})
