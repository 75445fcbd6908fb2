import { expect, it, vi } from 'vitest'
import { ReplicaStateTables } from '../../server/src/room/backup/replica-state-tables.ts'
import { packNotes, unpackNotes } from '../../server/src/room/backup/state-change-codec.ts'
import { DEPARTURES, OutgoingPlayerTransfers } from '../../server/src/room/seats/outgoing-player-transfers.ts'

it('a room and its standbys keep the newest 1,000 departures, and forget those that have expired', () => {
  let nowMs = 0
  const travels = { book: () => ({ game: 'town', room: 'inn' }), remember() {} }
  const options = { id: 'main', graceMs: 15_000, clock: { nowMs: () => nowMs }, standby: {}, travels }
  const departures = new OutgoingPlayerTransfers('town', [], { dismissOnceLogged() {} }, { afterLogged() {} }, options)
  const outsideCalls = { onUndo() {}, onCommit: (run) => run() }
  const send = (id: string) =>
    departures.begin({ id, who: {}, presence: { state: 'here' }, connection: {} }, {}, outsideCalls)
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

it('a departure outlasts an outage if the copy still has the seat of its player', () => {
  const remember = vi.fn()
  const options = { id: 'main', graceMs: 15_000, clock: { nowMs: () => 100_000 }, travels: { remember } }
  const players = [{ id: 'seated', connection: { end() {} } }]
  const rows = ['gone', 'seated'].map((player) => ({ departure: { player, to: { room: 'inn' }, untilMs: 45_000 } }))
  const match = { book: { epochMs: 0 }, tick: 1, sim: { game: { tickRate: 20 } } }
  new OutgoingPlayerTransfers('town', players, {}, {}, options).adopt({ stateTables: { rowsOf: () => rows }, match })
  expect(remember.mock.calls.map(([, untilMs]) => untilMs)).toEqual([45_000, 145_000])
})
