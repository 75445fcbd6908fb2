import { expect, it } from 'vitest'
import { ReplicaStates } from '../../server/src/room/backup/replica-states.ts'
import { packNotes, unpackNotes } from '../../server/src/room/backup/state-note-codec.ts'
import { DEPARTURES, TravellingPlayers } from '../../server/src/room/seats/travelling-players.ts'

it('a room and its standbys keep the newest 1,000 departures, and forget those that have expired', () => {
  let nowMs = 0
  const travels = { book: () => ({ game: 'town', room: 'inn' }), remember() {} }
  const options = { id: 'main', graceMs: 15_000, clock: { nowMs: () => nowMs }, standby: {}, travels }
  const departures = new TravellingPlayers('town', [], { dismiss() {} }, options)
  const send = (id: string) => departures.begin({ id, who: {}, stay: { state: 'here' }, connection: {} }, {})
  const copy = (which: 'all' | 'changes', replicaStates = new ReplicaStates()) => {
    const notes = []
    departures.note(notes, which)
    expect(replicaStates.apply(unpackNotes(packNotes(notes)) ?? expect.unreachable())).toBe(true)
    return [...replicaStates.of(DEPARTURES).keys()]
  }
  const standby = new ReplicaStates()
  copy('changes', standby)
  const ids = Array.from({ length: 1_002 }, (_, n) => `player ${n}`)
  ids.forEach(send)
  expect([copy('changes', standby), copy('all')]).toEqual([ids.slice(2), ids.slice(2)])
  nowMs = 60_000
  send('late')
  expect([copy('changes', standby), copy('all')]).toEqual([['late'], ['late']])
})
