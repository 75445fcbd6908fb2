/** A server whose database is 250 ms away, with the queue that PostgreSQL's store uses. */
import { defineCharacter, defineGame, defineRules } from 'tickmesh'
import { expect, it } from 'vitest'
import { ConnectionPoolQueue, type Queued, type QueueHost } from '../../server/src/database/connection-pool-queue.ts'
import type { Outcome } from '../../server/src/database/thread-messages.ts'
import type { Operation, Save, Store } from '../../server/src/store/store-api.ts'
import { regionsLab } from './regions-lab.ts'

const RTT_MS = 250
const CONNECT_MS = 6 * RTT_MS
const game = defineGame({ id: 'mint', tickRate: 10, input: {}, entities: {} })
const purse = defineCharacter({ initial: { coins: 0 } })
const rules = defineRules(game, {
  character: purse,
  onTick(room) {
    if (room.tick % 5 === 0) for (const player of room.players.values()) purse.change(player, (data) => data.coins++)
  },
})

function farDatabase() {
  const { clock, memory, start, run } = regionsLab(game, rules)
  const after = (ms: number, work: () => void) => void clock.at(clock.now() + ms, work)
  const state = { connected: 0, isDown: false, refuses: (_request: Queued) => false }
  const messages: (readonly Queued[])[] = []
  const host: QueueHost = {
    nowMs: () => clock.now(),
    connected: () => state.connected,
    connect: (done) =>
      after(CONNECT_MS, () => {
        if (state.isDown) return done({ ok: false, problem: 'it is down' })
        state.connected++
        done()
      }),
    send(requests, done) {
      messages.push(requests)
      after(RTT_MS, () => {
        if (requests.some(state.refuses)) return done({ ok: false, problem: 'refused', isRefused: true })
        const outcomes: Outcome[] = []
        for (const { name, given } of requests)
          memory.ask(name as Operation, given as never, (one) => outcomes.push(one))
        done(outcomes)
      })
    },
  }
  const queue = new ConnectionPoolQueue(host, 4)
  const store: Store = { ask: (name, given, done) => queue.add({ name, given }, done as (one: Outcome) => void) }
  /** Returns what has become of a request, and after how many ms. */
  function ask(name: Queued['name'], given: unknown) {
    const [fromMs, seen] = [clock.now(), { ms: -1, problem: '' }]
    queue.add({ name, given }, (one) => Object.assign(seen, { ms: clock.now() - fromMs }, one.ok || one))
    return seen
  }
  return { clock, start, run, state, messages, store, ask }
}

const saveOf = (id: string, length = 0): Save => ({
  run: id,
  id,
  known: [''],
  rows: [{ key: id, hold: 1, frees: false, mayBeFree: false, content: { version: 0, data: 'x'.repeat(length) } }],
})

it('beside 100 saving rooms, a join takes under 2 s, and saves and renewals keep up', { tags: ['long'] }, async () => {
  const { start, store, run, clock, state, messages } = farDatabase()
  const server = start('far', { store, hasGuests: true })
  async function timeJoin(room: string): Promise<number> {
    const fromMs = clock.now()
    await server.join('', room, { guest: `the secret of ${room} ${fromMs}` })
    return clock.now() - fromMs
  }
  await timeJoin('room-0')
  await Promise.all(Array.from({ length: 99 }, (_, at) => timeJoin(`room-${at + 1}`)))
  await run(2_500)
  const [fromMs, from] = [clock.now(), messages.length]
  const joinsMs: number[] = []
  for (let at = 0; at < 4; at++) joinsMs.push(await timeJoin(`room-${at}`), await timeJoin(`new-${at}`))
  const perSecond = (name: string) =>
    (1000 *
      messages
        .slice(from)
        .flat()
        .filter((one) => one.name === name).length) /
    (clock.now() - fromMs)
  // Two round trips, their waits for a connection, and the room's ticks.
  expect(Math.max(...joinsMs)).toBeLessThan(1_200)
  // A room saves 2 s after its first change, and changes every 0.5 s.
  expect(perSecond('save')).toBeGreaterThan(100 / 2.75)
  expect(perSecond('renew')).toBeGreaterThan(0.8)
  expect([state.connected, server.saves.database.counts.failures]).toEqual([4, 0])
})

it('the first join of a room needs two round trips, and the spare run ends with the last player', async () => {
  const { start, away, run, clock, memory } = regionsLab(game, rules)
  const server = start('far', { store: away(1_000), hasGuests: true })
  await run(1_100)
  const pages = [await server.join('', 'first')]
  await run(2_000)
  const fromMs = clock.now()
  pages.push(await server.join('', 'second', { guest: 'a secret of some length' }))
  expect(Math.floor((clock.now() - fromMs) / 1_000)).toBe(2)
  for (const { page } of pages) void page.leave()
  await run(8_000)
  const runs = Array.from({ length: 20 }, (_, at) => `run-${at}`)
  expect(await new Promise((done) => memory.ask('renew', { runs }, done))).toMatchObject({ result: { missing: runs } })
  server.asked.length = 0
  await run(3_000)
  expect(server.asked).toEqual([])
})

it('a flood in the lane of saves or of joins leaves a connection to the other, and renewals go first', async () => {
  // No batch takes these requests.
  for (const flood of ['countEffects', 'issuers'] as const) {
    const { ask, state, run } = farDatabase()
    state.connected = 4
    const given = { ...saveOf('a'), account: 'ann' }
    const many = Array.from({ length: 100 }, () => ask(flood, null))
    const others = [ask(flood === 'countEffects' ? 'isAdopted' : 'save', given), ask('renew', { runs: [] })]
    await run(4_000)
    expect(others.map(({ ms }) => ms)).toEqual([RTT_MS, 2 * RTT_MS])
    expect(many.at(-1)?.problem).toBe('all 4 connections were busy for 3000 ms')
  }
})

it('a request takes a connection that becomes free before a new one is open', async () => {
  const { ask, state, run } = farDatabase()
  state.connected = 1
  const both = [ask('openRun', null), ask('openRun', null)]
  await run(2_000)
  expect([both.map(({ ms }) => ms), state.connected]).toEqual([[RTT_MS, 2 * RTT_MS], 2])
})

it('a request learns why no connection opens', async () => {
  const { ask, state, run } = farDatabase()
  state.isDown = true
  const asked = ask('openRun', null)
  await run(2_000)
  expect(asked).toEqual({ ms: CONNECT_MS, ok: false, problem: 'it is down' })
})

it('large saves and worlds travel alone', async () => {
  const { ask, state, run, messages } = farDatabase()
  state.connected = 4
  for (const length of [0, 0, 0, 50_000, 50_000, 50_000, 200_000, 0]) ask('save', saveOf('a', length))
  await run(1_000)
  for (let at = 0; at < 5; at++) ask('take', { run: 'a', key: `room:mint:${at}` })
  await run(1_000)
  expect(messages.map(({ length }) => length)).toEqual([1, 1, 1, 2, 1, 1, 1, 1, 1, 1, 1, 1])
})

it.each([0, 13, 31])('a refused request at place %i of a full batch makes no other one late', async (place) => {
  const { ask, state, run } = farDatabase()
  state.connected = 4
  state.refuses = ({ given }) => (given as { account: string }).account === `${3 + place}`
  // The first three take the connections, so the next 32 form a batch.
  const asked = Array.from({ length: 200 }, (_, at) => ask('isAdopted', { account: `${at}` }))
  await run(4_000)
  expect(asked.map(({ problem }) => problem).filter(Boolean)).toEqual(['refused'])
  expect(asked[3 + place]?.problem).toBe('refused')
  expect(asked.filter(({ ms }) => ms < 0 || ms > 2_000)).toEqual([])
})

it('a save that the database refuses fails no other, and spoils no batch when it is repeated', async () => {
  const { ask, state, run, messages } = farDatabase()
  state.connected = 4
  state.refuses = ({ given }) => (given as Save).id === 'bad'
  for (let round = 0; round < 2; round++) {
    messages.length = 0
    const saves = ['a', 'b', 'c', 'd', 'bad', 'e'].map((id) => ask('save', saveOf(id)))
    await run(1_500)
    expect(saves.map(({ problem, ms }) => ms > 0 && problem)).toEqual(['', '', '', '', 'refused', ''])
  }
  expect(messages.filter((batch) => batch.length > 1 && batch.some(state.refuses))).toEqual([])
})
