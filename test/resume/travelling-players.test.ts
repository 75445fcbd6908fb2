import { expect, it } from 'vitest'
import { ReplicaStateTables } from '../../server/src/room/backup/replica-state-tables.ts'
import { packNotes, unpackNotes } from '../../server/src/room/backup/state-change-codec.ts'
import { DEPARTURES, OutgoingPlayerTransfers } from '../../server/src/room/seats/outgoing-player-transfers.ts'

it('a room and its standbys keep the newest 1,000 departures, and forget those that have expired', () => {
  let nowMs = 0
  const travels = { book: () => ({ game: 'town', room: 'inn' }), remember() {} }
  const options = { id: 'main', graceMs: 15_000, clock: { nowMs: () => nowMs }, standby: {}, travels }
  const departures = new OutgoingPlayerTransfers('town', [], { dismiss() {} }, options)
  const send = (id: string) => departures.begin({ id, who: {}, stay: { state: 'here' }, connection: {} }, {})
  const copy = (which: 'all' | 'changes', replicaStateTables = new ReplicaStateTables()) => {
    const notes = []
    departures.note(notes, which)
    expect(replicaStateTables.apply(unpackNotes(packNotes(notes)) ?? expect.unreachable())).toBe(true)
    return [...replicaStateTables.of(DEPARTURES).keys()]
  }
  const standby = new ReplicaStateTables()
  copy('changes', standby)
  const ids = Array.from({ length: 1_002 }, (_, n) => `player ${n}`)
  ids.forEach(send)
  expect([copy('changes', standby), copy('all')]).toEqual([ids.slice(2), ids.slice(2)])
  nowMs = 60_000
  send('late')
  expect([copy('changes', standby), copy('all')]).toEqual([['late'], ['late']])
})
