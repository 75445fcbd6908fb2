/** Tests a standby's copy of a room. */

import { NetError } from '@tickmesh/shared'
import { encodeControl } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { packHead, type StandbyHead, unpackHead } from '../../../src/room/backup/keyframe-header.ts'
import { ReplicaStateTables } from '../../../src/room/backup/replica-state-tables.ts'
import { ALL_STATES } from '../../../src/room/backup/replicated-state-list.ts'
import { RoomReplica } from '../../../src/room/backup/room-replica.ts'
import { packNotes, unpackNotes } from '../../../src/room/backup/state-change-codec.ts'
import {
  MAX_HANDOFF_BYTES,
  packMigrationInputs,
  unpackMigrationInputs,
} from '../../../src/room/players/migration-inputs.ts'
import { SESSIONS } from '../../../src/room/players/session-state.ts'
import type { StateNote } from '../../../src/room/state/replicated-state-api.ts'
import { makeWalkers } from '../../test-game.ts'
import { LOST, protectedRoom } from './standby-rig.ts'

const game = makeWalkers()
const clock = { nowMs: () => 0 }
const rowsOf = (replicaStateTables: ReplicaStateTables) => ALL_STATES.map((state) => replicaStateTables.of(state))

/** Plays a short match that contains everything that standbys must know about the players' sessions. */
function match() {
  const rig = protectedRoom({
    messages: { say: (room, player, { text }) => room.send(player, 'said', { text, seat: player.seat }) },
    timers: { ring: () => {} },
  })
  const keyframe = rig.core.backup.keyframe()
  const [one, two] = [rig.server.join(), rig.server.join()]
  rig.room().call(() => rig.room().scheduleEvery('ring', 100, 1))
  rig.room().random()
  for (let n = 0; n < 70; n++) {
    one.say('say', { text: `m${n}`, n: 1 })
    if (n === 40) rig.server.play([one, two], 2, [20])
  }
  rig.server.play([one, two], 30, [20])
  two.link.close(LOST)
  rig.server.play([one], 30, [20])
  return { ...rig, keyframe, one, two }
}

describe('the replica of a room', () => {
  it('computes the same world as the room, and the same sessions as a keyframe', () => {
    const { keyframe, line: stream, core } = match()
    const replica = new RoomReplica(game, keyframe, clock)
    for (const record of stream.records) replica.append(record)
    expect(replica.tick).toBe(core.match.tick)
    expect(replica.waiting).toBe(stream.records.length)
    replica.replay(Number.POSITIVE_INFINITY)
    expect([replica.diverged, replica.waiting, replica.replayed]).toEqual([undefined, 0, core.match.tick])
    const now = core.backup.keyframe()
    const other = new RoomReplica(game, now, clock)
    expect(replica.hash()).toBe(other.hash())
    expect(replica.hash()).toBe(core.lifecycle.stop().hash)
    expect(rowsOf(replica.stateTables)).toEqual(rowsOf(other.stateTables))
    expect(replica.stateTables.of(SESSIONS).get(1)?.said).toHaveLength(70)
    expect(replica.stateTables.of(SESSIONS).get(2)?.away).toMatchObject({ code: 'CONNECTION_LOST' })
  })

  it('refuses records out of order, and more than 600 ticks or 8 MB that wait to be replayed', () => {
    const { keyframe, line: stream } = match()
    const replica = new RoomReplica(game, keyframe, clock)
    const [first, second] = stream.records
    if (first === undefined || second === undefined) throw new Error('the match has no records')
    expect(() => replica.append(second)).toThrow('out of order')
    const large = { ...first, journal: new Uint8Array(9 * 1024 * 1024) }
    expect(() => replica.append(large)).toThrow('wait to be replayed')
    for (let n = 0; n < 600; n++) replica.append({ ...first, tick: replica.tick + 1 })
    expect(() => replica.append({ ...first, tick: replica.tick + 1 })).toThrow('600 ticks')
  })

  it('stops at a record that it cannot read and reports it, and replays only as long as the clock allows', () => {
    const { keyframe, line: stream } = match()
    let nowMs = 0
    const replica = new RoomReplica(game, keyframe, { nowMs: () => nowMs++ })
    for (const record of stream.records.slice(0, 20)) replica.append(record)
    replica.replay(5)
    expect(replica.waiting).toBeGreaterThan(12)
    const bad = { tick: replica.tick + 1, journal: new Uint8Array([1, 2, 3]), session: new Uint8Array(0) }
    replica.append(bad)
    replica.replay(Number.POSITIVE_INFINITY)
    expect([replica.replayed, replica.diverged, replica.isDamaged]).toEqual([20, 21, true])
  })

  it('gets the sessions of the ticks that it skips, and then has no world', () => {
    const { keyframe, line: stream, core } = match()
    const replica = new RoomReplica(game, keyframe, clock)
    for (const record of stream.records) replica.append(record)
    replica.close('updating-tables')
    expect([replica.replayed, replica.isDamaged]).toEqual([keyframe.tick, true])
    expect(rowsOf(replica.stateTables)).toEqual(
      rowsOf(new RoomReplica(game, core.backup.keyframe(), clock).stateTables),
    )
  })

  it('refuses keyframes of another game or schema, with the code for each', () => {
    const { keyframe } = match()
    const head = unpackHead(keyframe.about) as StandbyHead
    const open = (changed: Partial<StandbyHead>) => () =>
      new RoomReplica(game, { ...keyframe, about: packHead({ ...head, ...changed }) }, clock)
    const codeOf = (run: () => unknown): string => {
      try {
        run()
      } catch (error) {
        return error instanceof NetError ? error.code : String(error)
      }
      return 'none'
    }
    expect(codeOf(open({}))).toBe('none')
    expect(codeOf(open({ game: 'chess' }))).toBe('GAME_MISMATCH')
    expect(codeOf(open({ schema: 1 }))).toBe('SCHEMA_MISMATCH')
    expect(codeOf(open({ worldInts: 7 }))).toBe('SCHEMA_MISMATCH')
    expect(codeOf(open({ historyTicks: 1e9 }))).toBe('MALFORMED')
    expect(codeOf(() => new RoomReplica(game, { ...keyframe, about: new Uint8Array(2) }, clock))).toBe('MALFORMED')
  })
})

describe('ReplicaStateTables', () => {
  const seat = fc.integer({ min: 1, max: 6 })
  const count = fc.integer({ min: 0, max: 9 })
  const hash = fc.option(fc.uint8Array({ minLength: 32, maxLength: 32 }))
  const id = fc.constantFrom('a', 'b')
  const note: fc.Arbitrary<StateNote> = fc.oneof(
    fc.tuple(fc.constant('who' as const), seat, fc.record({ id })),
    fc.tuple(fc.constant('gone' as const), seat),
    fc.tuple(fc.constant('secrets' as const), seat, hash, hash),
    fc.tuple(fc.constant('away' as const), seat, fc.option(fc.record({ code: id, message: id, untilMs: fc.nat() }))),
    fc.tuple(fc.constant('played' as const), seat),
    fc.tuple(fc.constant('heard' as const), seat, count),
    fc.tuple(fc.constant('said' as const), seat, count, fc.uint8Array({ maxLength: 4 })),
    fc.tuple(fc.constant('timer' as const), count, count, count, id, count),
    fc.tuple(fc.constant('timer-off' as const), count),
    fc.tuple(fc.constant('effect' as const), id, count, id, count),
    fc.tuple(fc.constant('effect-done' as const), id),
    fc.tuple(fc.constant('random' as const), count, count, count, count),
    fc.tuple(fc.constant('reserve' as const), seat, id, fc.nat()),
    fc.tuple(fc.constant('unreserve' as const), seat),
  )

  it('gets the same state from packed notes, also if each comes twice', async () => {
    await fc.assert(
      fc.property(fc.array(note, { maxLength: 60 }), (notes) => {
        const [stateTables, again] = [new ReplicaStateTables(), new ReplicaStateTables()]
        expect(stateTables.apply(notes)).toBe(true)
        expect(again.apply(unpackNotes(packNotes(notes.flatMap((one) => [one, one]))) ?? [])).toBe(true)
        expect(rowsOf(again)).toEqual(rowsOf(stateTables))
      }),
    )
  })

  it('skips the notes of a later release', () => {
    expect(
      unpackNotes(
        packNotes([
          ['weather', 'rain'],
          ['gone', 1],
        ]),
      ),
    ).toEqual([['gone', 1]])
  })

  it('refuses more than 10,000 timers', () => {
    const replicaStateTables = new ReplicaStateTables()
    const timers = Array.from({ length: 10_001 }, (_, n): StateNote => ['timer', n, 5, 0, 'ring', null])
    expect(replicaStateTables.apply(timers)).toBe(false)
  })
})

describe('the inputs in a handoff', () => {
  it('fit into one message for the largest room', { tags: ['long'] }, () => {
    const { core, server } = match()
    const client = server.join()
    server.play([client], 200)
    const player = core.seats.players.find(({ seat }) => seat === core.seats.players.at(-1)?.seat)
    if (player === undefined) throw new Error('there is no player in the room')
    expect(player.input.buffer.ring.find(core.match.tick - 60)).toBeGreaterThanOrEqual(0)
    const many = Array.from({ length: 1_000 }, () => player)
    const bytes = packMigrationInputs(many)
    expect(bytes.length).toBeLessThanOrEqual(MAX_HANDOFF_BYTES)
    expect(bytes.length).toBeGreaterThan(200_000)
  })

  it('can be read back, and damaged ones are refused or at least valid for the game', async () => {
    const { core, server } = match()
    const client = server.join()
    for (let n = 1; n < 9; n++)
      client.input(server.nextTick(client) + n, [n * 3], [n % 2], [core.match.tick, core.match.tick, 0])
    server.run(0.01)
    const bytes = core.lifecycle.stop().late
    const late = unpackMigrationInputs(bytes, game)
    expect(late?.map((player) => player.seat)).toEqual([1, 3])
    expect(late?.[1]?.ticks.length).toBeGreaterThanOrEqual(8)
    await fc.assert(
      fc.property(fc.nat(bytes.length - 1), fc.integer({ min: 1, max: 255 }), (at, flip) => {
        const broken = bytes.slice()
        broken[at] = (broken[at] ?? 0) ^ flip
        const read = unpackMigrationInputs(broken, game)
        for (const { seat, rows, ticks } of read ?? []) {
          expect(seat).toBeLessThanOrEqual(4)
          expect(rows).toHaveLength(ticks.length * game.inputWidth)
        }
      }),
      { numRuns: 400 },
    )
    await fc.assert(
      fc.property(fc.anything(), (anything) => {
        let packed: Uint8Array
        try {
          packed = encodeControl(anything)
        } catch {
          return
        }
        unpackMigrationInputs(packed, game)
      }),
    )
  })
})
