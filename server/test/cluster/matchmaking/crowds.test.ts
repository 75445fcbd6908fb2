/** What quick match does when many players come at once. Costs are counted in operations and round trips. */
import { expect, it } from 'vitest'
import type { Answer } from '../../../src/lobby/matchmaking/peer-rpc.ts'
import { A, B, party, Rig, roomOf, SEATS_IN_ROOM } from './match-rig.ts'

const crowd = (rig: Rig, count: number, shard = B) => Array.from({ length: count }, () => rig.seek(shard))
const isSeated = ([answer]: readonly Answer[]) => answer?.ok === true

it('a crowd costs as many reads of the room list among 5,000 rooms as among 50', () => {
  const readsAmong = (rooms: number): number => {
    const rig = new Rig()
    for (let n = 0; n < rooms; n++) rig.list(`room-${n}`, n < 50 ? 2 : SEATS_IN_ROOM)
    rig.wait(0)
    rig.reads = 0
    const seekers = crowd(rig, 300)
    rig.settle()
    expect([seekers.every(isSeated), rig.created]).toEqual([true, 50])
    return rig.reads
  }
  expect(readsAmong(5_000)).toBe(readsAmong(50))
})

it('the rooms that a crowd needs open at the same time, and no more than it fills', () => {
  const rig = new Rig()
  const seekers = Array.from({ length: 200 }, (_, n) => rig.seek(A, { attributes: { mode: n % 5 } }))
  expect(rig.creating).toHaveLength(50)
  rig.settle()
  expect(seekers.every(isSeated)).toBe(true)
  expect([...rig.rooms.values()]).toEqual(Array(50).fill(SEATS_IN_ROOM))
})

it('a search waits for an opening room only if that room will suit it', () => {
  const rig = new Rig()
  const seekers = [
    { attributes: { mode: 'duel', region: 'eu' }, skill: 1_000 },
    { attributes: { region: 'eu' }, skill: 1_100, mayCreate: false },
    { attributes: { region: 'eu' }, skill: 2_000 },
    { attributes: { mode: 'duel' }, players: party(3) },
    { attributes: { region: 'us' }, mayCreate: false },
  ].map((seeker) => rig.seek(A, seeker))
  expect(rig.creating).toHaveLength(3)
  rig.settle()
  expect(seekers.map(roomOf)).toEqual(['made-1', 'made-1', 'made-2', 'made-3', 'TOO_FAST'])
})

it('a search goes on if others fill its new room before the answer to its creation has come', () => {
  const rig = new Rig()
  const first = rig.seek(A)
  rig.list('made-1', 0)
  const others = crowd(rig, SEATS_IN_ROOM, A)
  rig.settle()
  expect([first, ...others].map(roomOf)).toEqual(['made-2', ...Array(SEATS_IN_ROOM).fill('made-1')])
})

it('rooms that the list wrongly shows as free cost one refusal each, and cause no new rooms', () => {
  const rig = new Rig()
  for (let n = 0; n < 5; n++) {
    rig.list(`stale-${n}`, 3)
    rig.rooms.set(`stale-${n}`, SEATS_IN_ROOM)
  }
  rig.list('true', 0)
  rig.seek(A)
  rig.settle()
  const next = rig.seek(A)
  expect(rig.network).toMatchObject([{ message: { body: { room: 'true' } } }])
  rig.settle()
  rig.list('stale-3', 3)
  const last = rig.seek(A)
  rig.settle()
  expect([roomOf(next), roomOf(last), rig.created]).toEqual(['true', 'stale-3', 0])
})

it.each([
  ['has timed out', (rig: Rig) => rig.wait(8_000)],
  ['was removed', (rig: Rig) => rig.calls.get(A)?.shardRemoved(B)],
])('no seat is reserved for a search whose shard %s', (_name, giveUp) => {
  const rig = new Rig()
  crowd(rig, 3)
  rig.deliver()
  giveUp(rig)
  rig.settle()
  expect([...rig.rooms]).toEqual([['made-1', 0]])
  const later = rig.seek(A)
  rig.settle()
  expect(roomOf(later)).toBe('made-1')
})

it('a shard sends a crowd of 10,000 to the matchmaker in parts, and refuses the rest at once', {
  tags: ['long'],
}, () => {
  const rig = new Rig()
  const seekers = crowd(rig, 10_300)
  expect(rig.network).toHaveLength(256)
  expect(seekers.flat()).toMatchObject(Array(44).fill({ code: 'NOT_READY', retryAfterMs: 2_000 }))
  rig.settle()
  expect([seekers.filter(isSeated).length, rig.created]).toEqual([10_256, 10_256 / SEATS_IN_ROOM])
})

it('searches that get no answer hold up the others for only a second', () => {
  const rig = new Rig()
  rig.list('den', 0, { mode: 'quick' })
  for (let n = 0; n < 256; n++) rig.seek(A, { attributes: { mode: 'slow' } })
  rig.creating.length = 0
  const other = rig.seek(A, { attributes: { mode: 'quick' } })
  rig.wait(1_000)
  rig.settle()
  expect(roomOf(other)).toBe('den')
})

it('at three times its capacity, the matchmaker keeps its throughput, and nearly all refusals come at once', {
  tags: ['long'],
}, () => {
  const rig = new Rig()
  const late: Answer[][] = []
  const unread = new Map<number, Rig['network'][number]>()
  const read = new Set<number>()
  let [refused, seatedBefore] = [0, 0]
  const seated = () => [...rig.rooms.values()].reduce((sum, players) => sum + players, 0)
  for (let step = 0; step < 200; step++) {
    if (step === 100) seatedBefore = seated()
    for (const answers of crowd(rig, 90))
      if (answers[0]?.ok === false && (answers[0].retryAfterMs ?? 0) >= 2_000) refused++
      else late.push(answers)
    // The matchmaker has time for 30 searches in 100 ms. A repeated search keeps its place in the socket's buffer.
    for (const sent of rig.network.splice(0)) if (!read.has(sent.message.id)) unread.set(sent.message.id, sent)
    for (const [id, { message }] of [...unread].slice(0, 30)) {
      unread.delete(id)
      read.add(id)
      rig.calls.get(A)?.receive(B, message, rig.nowMs)
    }
    for (const make of rig.creating.splice(0)) make()
    // Requests for seats, their replies, and the answers to the searches.
    for (let hop = 0; hop < 3; hop++) {
      for (const sent of rig.network.splice(0))
        if (sent.to === A && sent.message.k === 'call') unread.set(sent.message.id, sent)
        else rig.calls.get(sent.to)?.receive(sent.from, sent.message, rig.nowMs)
    }
    rig.wait(100)
  }
  expect(seated() - seatedBefore).toBeGreaterThan(0.95 * 3_000)
  expect(late.flat().filter(({ ok }) => !ok).length).toBeLessThan(refused / 10)
})
