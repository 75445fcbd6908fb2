import { describe, expect, it } from 'vitest'
import { SEATS } from '../../../src/lobby/matchmaking/matchmaker.ts'
import type { Answer } from '../../../src/lobby/matchmaking/peer-rpc.ts'
import { parseRpcMessage } from '../../../src/lobby/matchmaking/rpc-messages.ts'
import { A, B, party, Rig, roomOf, SEATS_IN_ROOM } from './match-rig.ts'

describe('the matchmaker', () => {
  it('fills the fullest room that has a free seat, whichever shard gets the request', () => {
    const rig = new Rig()
    rig.list('full', 4)
    rig.list('fuller', 3)
    rig.list('emptier', 1)
    const answers = rig.seek(B)
    rig.settle()
    expect(answers).toEqual([{ ok: true, body: { room: 'fuller', url: 'ws://b', tickets: ['ticket-fuller-3'] } }])
    expect(rig.created).toBe(0)
  })

  it('creates one room for all players who come at once, and another when it is full', () => {
    const rig = new Rig()
    const seekers = Array.from({ length: 6 }, (_, at) => rig.seek(at % 2 === 0 ? A : B))
    rig.settle()
    expect(seekers.map(roomOf).sort()).toEqual(['made-1', 'made-1', 'made-1', 'made-1', 'made-2', 'made-2'])
  })

  it('sends players only to rooms whose shard runs the same version of the game', () => {
    const rig = new Rig()
    rig.schemas.set(A, 'old').set(B, 'new')
    rig.list('den', 1)
    const [same, other] = [rig.seek(A, { version: 'new' }), rig.seek(A, { version: 'old' })]
    rig.settle()
    expect([roomOf(same), roomOf(other)]).toEqual(['den', 'SCHEMA_MISMATCH'])
  })

  it('says that it has created a room if the players get no seat there, and finds that room the next time', () => {
    const rig = new Rig()
    let refuses = true
    rig.calls.get(B)?.handle(SEATS, (body, _from, _nowMs, answer) => {
      const { room } = body as { room: string }
      if (refuses) answer({ ok: false, code: 'NOT_READY', message: 'not yet' })
      else answer({ ok: true, body: { tickets: [`for ${room}`] } })
    })
    const first = rig.seek(B)
    rig.settle()
    expect(first).toEqual([{ ok: false, code: 'NOT_READY', message: 'not yet', hasMadeRoom: true }])
    refuses = false
    const second = rig.seek(B)
    rig.settle()
    expect([roomOf(second), rig.created]).toEqual(['made-1', 1])
  })

  it('keeps a party together', () => {
    const rig = new Rig()
    rig.list('nearly', 3)
    const answers = rig.seek(A, { players: party(3) })
    rig.settle()
    expect(roomOf(answers)).toBe('made-1')
    expect(rig.rooms.get('made-1')).toBe(3)
  })

  it('chooses only public rooms with the wanted attributes, and among them the one with the nearest skill', () => {
    const rig = new Rig()
    rig.list('us', 3, { region: 'us' })
    rig.list('secret', 3, { region: 'eu', private: true })
    rig.list('E4MESK', 3, { region: 'eu' })
    rig.list('far', 3, { region: 'eu', skill: 1900 })
    rig.list('near', 1, { region: 'eu', skill: 1520 })
    const near = rig.seek(A, { attributes: { region: 'eu' }, skill: 1500 })
    rig.settle()
    expect(roomOf(near)).toBe('near')
    const nobody = rig.seek(A, { attributes: { region: 'eu' }, skill: 500 })
    rig.settle()
    expect(roomOf(nobody)).toBe('made-1')
  })

  it('tries the next room when the owner says that there is no free seat', () => {
    const rig = new Rig()
    rig.list('stale', 3)
    rig.rooms.set('stale', 4)
    rig.list('true', 2)
    const answers = rig.seek(A)
    rig.settle()
    expect(roomOf(answers)).toBe('true')
  })

  it('takes a seat only once if the network repeats the request', () => {
    const rig = new Rig()
    rig.list('room', 1)
    const answers = rig.seek(B)
    rig.settle(3)
    expect(answers).toHaveLength(1)
    expect(rig.rooms.get('room')).toBe(2)
  })

  it('repeats a lost request, and gives up if no answer arrives in time', () => {
    const rig = new Rig()
    rig.list('room', 1)
    const answers = rig.seek(B)
    rig.network.length = 0
    rig.nowMs = 600
    rig.calls.get(B)?.tick(rig.nowMs)
    rig.settle()
    expect(roomOf(answers)).toBe('room')
    const lost = rig.seek(B)
    for (; rig.nowMs < 10_000; rig.nowMs += 100) {
      rig.calls.get(B)?.tick(rig.nowMs)
      rig.network.length = 0
    }
    expect(roomOf(lost)).toBe('NOT_READY')
    expect(rig.calls.get(B)?.nextMs).toBeGreaterThan(rig.nowMs)
  })

  it('does not count a promised seat again when the room list shows it', () => {
    const rig = new Rig()
    rig.list('one', 0)
    rig.list('two', 0)
    const rooms: string[] = []
    for (let taken = 1; taken <= SEATS_IN_ROOM; taken++) {
      const answers = rig.seek(A)
      rig.settle()
      rooms.push(String(roomOf(answers)))
      rig.list(rooms[0] ?? '', taken)
    }
    expect(new Set(rooms).size).toBe(1)
    expect(rig.created).toBe(0)
  })

  it('gives up after creating a few rooms if all owners refuse', () => {
    const rig = new Rig()
    for (const calls of rig.calls.values())
      calls.handle(SEATS, (_body, _from, _nowMs, answer) => answer({ ok: false, code: 'ROOM_FULL', message: 'no' }))
    const answers = rig.seek(A)
    rig.settle()
    expect(roomOf(answers)).toBe('ROOM_FULL')
    expect(rig.created).toBeLessThan(8)
  })

  it('answers NOT_READY on shards that do not make the matches', () => {
    const rig = new Rig()
    rig.singleton = undefined
    expect(roomOf(rig.seek(A))).toBe('NOT_READY')
    const answers: Answer[] = []
    rig.calls.get(B)?.ask(A, 'match', { players: party(1) }, 0, (answer) => answers.push(answer))
    rig.settle()
    expect(roomOf(answers)).toBe('NOT_READY')
  })

  it('refuses malformed match requests and malformed messages', () => {
    const rig = new Rig()
    for (const body of [
      undefined,
      3,
      {},
      { players: [] },
      { players: party(65) },
      { players: party(5) },
      { players: [{}] },
      { players: party(1), attributes: { a: {} } },
    ]) {
      const answers: Answer[] = []
      rig.calls.get(B)?.ask(A, 'match', body, 0, (answer) => answers.push(answer))
      rig.settle()
      expect(roomOf(answers)).toBe('BAD_ARGUMENT')
    }
    for (const value of [
      null,
      'x',
      {},
      { k: 'call', id: -1, method: 'm' },
      { k: 'call', id: 1, method: 'm'.repeat(99) },
      { k: 'reply', id: 1.5 },
    ])
      expect(parseRpcMessage(value)).toBeUndefined()
  })
})
