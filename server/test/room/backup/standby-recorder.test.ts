/** Tests the records that a room sends to its standbys. */

import { Replica } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { packHead, type StandbyHead, unpackHead } from '../../../src/room/backup/keyframe-header.ts'
import { ReplicaStateTables } from '../../../src/room/backup/replica-state-tables.ts'
import { RoomReplica } from '../../../src/room/backup/room-replica.ts'
import { packNotes, unpackNotes } from '../../../src/room/backup/state-change-codec.ts'
import { CLOSING } from '../../../src/room/lifecycle/closing-state.ts'
import type { StateNote } from '../../../src/room/state/replicated-state-api.ts'
import { knownSavesOf, RUN } from '../../../src/room/state/save-session-state.ts'
import { LOST, protectedRoom } from './standby-rig.ts'

const kinds = (notes: readonly StateNote[]): string[] => notes.map(([kind]) => kind)
const of = (notes: readonly StateNote[], wanted: string): StateNote[] => notes.filter(([kind]) => kind === wanted)

describe('records', () => {
  it('are empty until the first keyframe, and from then on a standby computes the same match from them', () => {
    const { server, core, line: standbyStream } = protectedRoom({ timers: { tick: () => {} } })
    const first = server.join()
    server.play([first], 30, [60])
    expect(standbyStream.records.filter(({ journal }) => journal.length > 0)).toEqual([])
    const keyframe = core.backup.keyframe()
    const head = unpackHead(keyframe.about)
    expect(head).toMatchObject({ game: 'walkers', tickRate: 60, worldInts: core.match.game.worldInts, created: {} })
    const replica = new Replica(core.match.game, head ?? { historyTicks: 1 })
    replica.load(keyframe.journal)
    const from = standbyStream.records.length
    const second = server.join()
    server.play([first, second], 60, [-60])
    const later = standbyStream.records.slice(from)
    expect(later.map(({ tick }) => tick)).toEqual(later.map((_, n) => keyframe.tick + 1 + n))
    expect(later.every(({ journal }) => replica.apply(journal))).toBe(true)
    expect(replica.sim.world.ints).toEqual(core.match.sim.world.ints)
    expect([...replica.book.players.keys()]).toEqual([1, 2])
  })

  it('may wait only between snapshots, and only if they have no news of players', () => {
    const { server, core, line } = protectedRoom()
    const hasSnapshot = (tick: number) => tick % core.match.game.ticksPerSnapshot === 0
    for (let joins = 0; joins < 3; joins++) server.play([server.join()], 10 + joins, [60])
    const waiting = line.records.filter(({ mayWait }) => mayWait)
    expect(waiting.length).toBeGreaterThan(line.records.length / 3)
    expect(line.records.some(({ tick, session }) => !hasSnapshot(tick) && session.length > 0)).toBe(true)
    expect(waiting.filter(({ tick, session }) => hasSnapshot(tick) || session.length > 0)).toEqual([])
  })

  it('have states, so that a standby runs no step', () => {
    const { server, core, line } = protectedRoom()
    const client = server.join()
    const { game } = core.match
    const entities = game.entities.map((type) => ({ ...type, step: () => expect.unreachable() }))
    const replica = new RoomReplica({ ...game, entities }, core.backup.keyframe(), { nowMs: () => 0 })
    const from = line.records.length
    server.play([client], 30, [60])
    for (const record of line.records.slice(from)) replica.append(record)
    replica.replay(Number.POSITIVE_INFINITY)
    expect([replica.diverged, replica.match.sim.world.ints]).toEqual([undefined, core.match.sim.world.ints])
  })

  it('contain who joins with which resume token, who loses the connection, resumes, plays and leaves', async () => {
    const { server, line: standbyStream } = protectedRoom({}, { authenticate: () => ({ name: 'Ada' }) })
    const client = server.connect()
    client.hello({ room: 'main', options: { colour: 3 } })
    server.run(1)
    await new Promise((done) => setImmediate(done))
    server.run(100)
    expect(kinds(standbyStream.notes())).toEqual(['who', 'secrets'])
    expect(standbyStream.notes()[0]?.[2]).toMatchObject({ identity: { name: 'Ada' }, options: { colour: 3 } })
    const sent = standbyStream.notes()[1]
    expect(sent).toEqual(['secrets', 1, null, expect.any(Uint8Array)])
    let from = standbyStream.records.length
    server.play([client], 10)
    expect(kinds(standbyStream.notes(from)).sort()).toEqual(['played', 'secrets'])
    expect(of(standbyStream.notes(from), 'secrets')[0]?.[2]).toEqual(sent?.[3])
    from = standbyStream.records.length
    client.link.close(LOST)
    server.run(100)
    expect(standbyStream.notes(from)).toEqual([
      [
        'away',
        1,
        { ...LOST, untilMs: expect.closeTo(server.scheduler.now() + 15_000, -3), sinceTick: expect.any(Number) },
      ],
    ])
    from = standbyStream.records.length
    const again = server.connect()
    again.hello({ resume: client.welcome?.resume })
    server.run(100)
    expect(kinds(standbyStream.notes(from)).sort()).toEqual(['away', 'secrets'])
    from = standbyStream.records.length
    again.control({ t: 'leave' })
    server.run(100)
    expect(standbyStream.notes(from)).toEqual([['gone', 1]])
  })

  it('contain messages, timers and random numbers, and a keyframe contains all that is still needed', () => {
    const { server, core, line: standbyStream, room } = protectedRoom({ timers: { end: () => {} } })
    const client = server.join()
    const from = standbyStream.records.length
    client.say('say', { text: 'x', n: 1 })
    room().call(() => room().broadcast('said', { text: 'a', seat: 0 }))
    room().call(() => {
      room().list({ state: 'closed' })
      room().schedule('end', 60_000, { n: 1 })
    })
    server.run(40)
    expect(kinds(standbyStream.notes(from)).sort()).toEqual(['heard', 'listing', 'said', 'secrets', 'timer'])
    const all = unpackNotes(core.backup.keyframe().session) ?? []
    expect(kinds(all)).toEqual(['listing', 'timer', 'who', 'secrets', 'heard', 'said'])
    expect(of(all, 'said')).toEqual(of(standbyStream.notes(from), 'said'))
    const quiet = standbyStream.records.length
    server.run(1000)
    expect(kinds(standbyStream.notes(quiet))).toEqual(['idle'])
  })

  it('contain seat reservations, in cluster time', () => {
    const { server, core, line: standbyStream } = protectedRoom({}, {}, 7_000)
    server.run(150)
    const untilMs = server.scheduler.now() + 1_000
    core.seats.free.reserve('ticket', untilMs)
    server.run(150)
    core.seats.free.release('ticket')
    server.run(150)
    expect(standbyStream.notes()).toEqual([
      ['reserve', 1, 'ticket', untilMs + 7_000],
      ['unreserve', 1],
    ])
  })
})

describe('a match that 0.8.0 has stored', () => {
  it('loses the wrapper around its notes, and the timer that marks its end', () => {
    const stored: StateNote[] = [
      ['effect-done', '', 'fields', 1, '{}'],
      ['closing', 'Over.', 'ended', true, 7],
      ['timer', 0, 0, 0, 'ended under Tickmesh 0.7 or later', null],
    ]
    expect(unpackNotes(packNotes(stored))).toEqual([['fields', 1, '{}'], stored[1]])
  })

  it('keeps its known saves, and the tick of its last save', () => {
    const tables = new ReplicaStateTables()
    tables.apply([
      ['run', 'one', [], null, 2, null, 7, ['a', 'b']],
      ['closing', 'Over.', 'ended', true, 7],
    ])
    expect([tables.rowsOf(RUN).map(knownSavesOf), tables.rowsOf(CLOSING)[0]?.savedTick]).toEqual([[['a', 'b']], 7])
  })
})

describe('session notes', () => {
  const hash = new Uint8Array(32).fill(7)
  const notes: StateNote[] = [
    ['who', 1, { id: 'a', identity: { name: 'Ada' }, options: { n: [1] }, ticketId: 't' }],
    ['gone', 2],
    ['secrets', 1, null, hash],
    ['away', 1, { code: 'CONNECTION_LOST', message: '', untilMs: 1.5 }],
    ['away', 1, null],
    ['played', 1],
    ['heard', 1, 7],
    ['said', 1, 8, new Uint8Array(100_000).fill(3)],
    ['timer', 1, 60, 0, 'end', null],
    ['timer-off', 1],
    ['effect', 'main/00000001/3/0', 3, 'score', { points: 1 }],
    ['effect-done', 'main/00000001/3/0'],
    ['random', -1, 2, 3, 4],
    ['listing', { state: 'open', attributes: { mode: 'duel' } }],
    ['reserve', 3, 'ticket', 12.25],
    ['unreserve', 3],
    ['closing', 'Over.'],
  ]
  const head: StandbyHead = {
    game: 'g',
    schema: 0xffff_ffff,
    tickRate: 60,
    worldInts: 9,
    historyTicks: 9,
    secretSeed: 0xffff_ffff,
    publicSeed: -5,
    created: { mode: 'duel' },
  }

  it('can be read back, including binary values, and take no bytes if there are none', () => {
    expect(unpackNotes(packNotes(notes))).toEqual(notes)
    expect(packNotes([]).length).toBe(0)
    expect(unpackNotes(new Uint8Array(0))).toEqual([])
    expect(unpackHead(packHead(head))).toEqual(head)
  })

  it('are refused if they are damaged', { tags: ['long'] }, async () => {
    const whole = packNotes(notes.slice(0, 7))
    expect(unpackNotes(whole.subarray(0, whole.length - 1))).toBeUndefined()
    expect(unpackNotes(new Uint8Array([...whole, 0]))).toBeUndefined()
    for (const bad of [
      ['who', 0, { id: 'a' }],
      ['secrets', 1, null, new Uint8Array(31)],
      [7, 1],
      ['heard', 1, -1],
    ])
      expect(unpackNotes(packNotes([bad as never]))).toBeUndefined()
    expect(unpackHead(packHead({ ...head, schema: -1 }))).toBeUndefined()
    await fc.assert(
      fc.property(fc.nat(whole.length - 1), fc.nat(255), (at, byte) => {
        const damaged = whole.slice()
        damaged[at] = byte
        unpackNotes(damaged)
        unpackHead(damaged)
      }),
      { numRuns: 2_000 },
    )
  })
})
