import { encodeControl, runToCompletion, SERVER_CONTROL_LIMITS } from '@tickmesh/shared/internal'
import { int, ownerOnly, press } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { accountsFor } from '../../server/src/database/accounts.ts'
import { makePatch } from '../../server/src/features/worlds/byte-patch.ts'
import { withErasedSeats } from '../../server/src/features/worlds/erased-seats.ts'
import { lineOf, packWorld } from '../../server/src/features/worlds/stored-world.ts'
import { ReplicaStateTables } from '../../server/src/room/backup/replica-state-tables.ts'
import { packNotes } from '../../server/src/room/backup/state-change-codec.ts'
import { worldNotesOf } from '../../server/src/room/backup/upgrade-timers-and-effects.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { purse, ResumeRig, WAYS, yardGame } from '../resume/resume-rig.ts'
import { cardGame, cardTable } from './card-table.ts'

const LONG = { tags: ['long'] }
const DAY_MS = 86_400_000

/** Two players, who have gone away. Their room sleeps. */
async function sleepingTable(graceMs = 3 * DAY_MS) {
  const database = new MemoryStore(() => 0)
  const table = cardTable({ lasting: true, onCreate: (room) => room.setGrace(graceMs) }, { database })
  const { match, sit } = table
  const clients = [await sit('ann'), await sit('bob', { options: { name: 'Bob' } })]
  const bob = match.room.players.get(2)
  match.room.call(() => {
    bob.attributes.score = 5
    bob.team = 2
  })
  for (const client of clients) client.disconnect()
  await match.run(150_000)
  expect(() => match.room).toThrow('has no room')
  return { ...table, bob, database }
}

it('a persistent room sleeps with its seats, and gives each back to its account', async () => {
  const { match, calls, sit, bob } = await sleepingTable()
  const again = await sit('bob')
  const { id, identity, options } = bob
  expect({ ...match.room.players.get(again.seat) }).toMatchObject({ id, identity, options, seat: 2, team: 2 })
  expect([again.own('card').value, again.attributes, match.room.players.get(1).connected]).toEqual([
    12,
    { score: 5 },
    false,
  ])
  expect(calls).toEqual(['join 1', 'join 2', 'back 2'])
})

it('a player who is saved before it has played leaves when the room wakes after a crash', LONG, async () => {
  const database = new MemoryStore(() => 0)
  const onJoin = (room) => void room.save()
  const rules = { lasting: true, onCreate: (room) => room.setGrace(DAY_MS), onJoin }
  const before = cardTable(rules, { database, network: { rttMs: 2_000 } })
  await before.match.join({ guest: 'ann' })
  const { calls, sit, match } = cardTable(rules, { database: before.match.database })
  await sit('bob')
  expect([calls, match.room.players.size]).toEqual([['leave 1'], 1])
})

it.each([3, 140])('a woken seat counts on from its %d presses, and repeats none', LONG, async (presses) => {
  const card = {
    fields: { value: int(0, 999) },
    step(own, { draw }) {
      own.value += Number(draw)
    },
  }
  const game = cardGame({ input: { draw: press() }, entities: { card } })
  const { match, sit } = cardTable({ lasting: true, onCreate: (room) => room.setGrace(DAY_MS) }, {}, game)
  async function draw(client, times) {
    for (let n = 0; n < times; n++) {
      client.press('draw')
      await match.run(200)
    }
    await match.run(1_000)
    return client.own('card').value
  }
  const ann = await sit('ann')
  expect(await draw(ann, presses)).toBe(11 + presses)
  ann.disconnect()
  await match.run(150_000)
  expect(() => match.room).toThrow('has no room')
  expect(await draw(await sit('ann'), 1)).toBe(12 + presses)
})

it('a stranger who wakes the room gets no saved seat', LONG, async () => {
  const { match, sit } = await sleepingTable()
  await expect(match.join({ guest: 'cy' })).rejects.toMatchObject({ code: 'ROOM_FULL' })
  await match.run(150_000)
  expect((await sit('ann')).own('card').value).toBe(11)
})

it('the grace period runs while the room sleeps', LONG, async () => {
  const { match, calls, sit, bob } = await sleepingTable(200_000)
  await match.run(100_000)
  const again = await sit('bob')
  expect(calls).toEqual(['join 1', 'join 2', 'leave 1', 'leave 2', 'join 1'])
  expect(match.room.players.get(again.seat).id).not.toBe(bob.id)
  expect(match.state('card')).toHaveLength(1)
})

it('saved seats are converted for a new version', LONG, async () => {
  const { database } = await sleepingTable()
  const entities = { card: { fields: { value: ownerOnly(int(0, 99)), suit: int(0, 3) } } }
  const game = cardGame({ entities, attributes: { player: { score: 0, isReady: true } } })
  const again = await cardTable({ lasting: true }, { database, seed: 2 }, game).sit('bob')
  expect([again.own('card').value, again.attributes]).toEqual([12, { score: 5, isReady: true }])
})

it.each([
  ['a lower maxPlayers', {}, { maxPlayers: 1 }, 'seat 2 is saved with it, but maxPlayers is now 1'],
  ['characters', { character: purse }, {}, 'seat 1 is saved with it, but a game with characters keeps no seats'],
])('a version with %s refuses the world until its seats have ended', LONG, async (_, rules, changes, cause) => {
  const { database } = await sleepingTable()
  const next = (seed) => cardTable({ lasting: true, ...rules }, { database, seed }, cardGame(changes))
  const refusing = next(2)
  await expect(refusing.sit('ann')).rejects.toMatchObject({
    code: 'JOIN_REFUSED',
    text: expect.stringContaining(cause),
  })
  await refusing.match.run(5_000)
  const earlier = cardTable({ lasting: true }, { database, seed: 3 })
  await earlier.sit('ann')
  earlier.match.room.close()
  await earlier.match.run(3_000)
  expect([refusing.calls, earlier.calls]).toEqual([[], ['back 1', 'leave 1', 'leave 2']])
  expect((await next(4).sit('ann')).seat).toBe(1)
})

it.each([
  ['a lower maxPlayers', {}, { maxPlayers: 1 }],
  ['characters', { character: purse }, {}],
])('expired seats keep a version with %s out only if it has an onLeave to run', LONG, async (_, rules, changes) => {
  const { database } = await sleepingTable(200_000)
  async function wake(seed: number, afterMs: number, more: object) {
    const { match, sit } = cardTable({ lasting: true, ...rules, ...more }, { database, seed }, cardGame(changes))
    await match.run(afterMs)
    const outcome = await sit('cy').then(
      () => match.state('card').length,
      ({ code }) => code,
    )
    await match.run(5_000)
    return outcome
  }
  expect(await wake(2, 100_000, { onLeave: undefined })).toBe('JOIN_REFUSED')
  expect(await wake(3, 300_000, {})).toBe('JOIN_REFUSED')
  expect(await wake(4, 300_000, { onLeave: undefined })).toBe(1)
})

it('room.close ends the seats, but a kick outlasts the sleep', LONG, async () => {
  const { match, calls, sit } = await sleepingTable()
  await sit('ann')
  match.room.kick(match.room.players.get(2), 'Too slow.')
  await match.run(1_000)
  match.room.close()
  await match.run(3_000)
  expect(calls.slice(3)).toEqual(['leave 2', 'leave 1'])
  await expect(match.join({ guest: 'bob' })).rejects.toMatchObject({ code: 'KICKED', text: 'Too slow.' })
  await sit('cy')
  expect([match.room.players.size, match.state('card').length]).toEqual([1, 1])
})

describe.each(['move', 'failover', 'restart', 'upgrade'] as const)('after a %s', (way) => {
  it('the room still sleeps with its seats', LONG, async () => {
    const rules = { character: undefined }
    const yard = new ResumeRig(WAYS[way].game, rules, { game: yardGame(), rules })
    yard.room.setGrace('match')
    await yard.join('ann')
    const { player } = await yard.join('bob')
    await WAYS[way].go(yard)
    yard.rig.run(3_000)
    const { runner } = yard.owner.server.host
    runner.closeRoom('main', { code: 'SERVER_STOPPING', message: '' })
    yard.rig.run(2_000)
    yard.open(1)
    expect((await yard.join('bob')).player.id).toBe(player.id)
    if (way !== 'move') return
    yard.rig.run(1_000)
    yard.kill()
    expect([...yard.room.players.values()].map(({ identity }) => identity.id ?? identity)).toEqual(['ann', 'bob'])
  })
})

it('a world that is saved from a copy has its kicks, grace period and seats', () => {
  const lasting = [
    ['kick', 'bob', 'Go home.'],
    ['room-grace', DAY_MS],
    ['saved-seat', 1, { id: 'a1', identity: 'ann' }, { score: 5 }, 0],
  ]
  const tables = new ReplicaStateTables()
  tables.apply([...lasting, ['player-grace', 'a1', 5]])
  expect(worldNotesOf(tables)).toEqual(lasting)
})

it('erasing finds a seat that only an earlier line of a world in pieces has', () => {
  const none = new Uint8Array(0)
  const worldOf = (notes) => ({ tick: 1, about: none, journal: none, session: packNotes(notes) })
  const [before, now] = [worldOf([['saved-seat', 1, { id: 'a1', identity: 'ann' }, {}, 0]]), worldOf([])]
  const [old, next] = [before, now].map((world) => encodeControl(world, SERVER_CONTROL_LIMITS).slice())
  const text = [old, runToCompletion(makePatch(old, next))].map((bytes) => runToCompletion(lineOf(bytes))).join('\n')
  const erased = (account: string) => runToCompletion(withErasedSeats(text, (one) => one === account))
  expect([erased('ann'), erased('bob')]).toEqual([runToCompletion(packWorld(now)), undefined])
})

describe('an erasure before the first save of a seat', () => {
  const BOB = { id: 'bob-id' }
  /** The operator has only the database, like another shard or the command line. */
  async function freshTable(more = {}) {
    let readings = 0
    const time = { nowMs: () => ++readings / 1_000, wakeAt: (_atMs, run) => void run() }
    const store = new MemoryStore(() => time.nowMs())
    const faults = { failsSaves: false }
    const ask = store.ask.bind(store)
    store.ask = (name, given, done) =>
      name === 'save' && faults.failsSaves ? done({ ok: false, problem: 'down' }) : ask(name, given, done)
    const request = (name, given) => new Promise((resolve) => ask(name, given, ({ result }) => resolve(result)))
    const rules = { lasting: true, onCreate: (room) => room.setGrace('match'), ...more }
    const table = cardTable(rules, { database: store })
    const accounts = accountsFor({ database: { request }, timer: time, record: { add() {} }, games: () => [] }, 'test')
    const sitBob = () => table.sit(BOB.id)
    await table.sit('ann')
    const bob = await sitBob()
    async function hasBob() {
      const states = await request('worldStates', { after: 'room:' })
      return states.some(({ data }) => atob(data.slice(8)).includes(BOB.id))
    }
    expect(await hasBob()).toBe(false)
    return { ...table, bob, sitBob, faults, hasBob, erase: () => accounts.delete(BOB.id) }
  }

  it.each(['online', 'away', 'failing to save'])('keeps it out of all saves, and ends it: %s', LONG, async (how) => {
    const { match, calls, bob, faults, hasBob, erase } = await freshTable()
    faults.failsSaves = how === 'failing to save'
    if (how === 'away') bob.disconnect()
    if (faults.failsSaves) await match.run(11_000)
    await erase()
    faults.failsSaves = false
    for (let step = 0; step < 250; step++) {
      await match.run(100)
      expect(await hasBob()).toBe(false)
    }
    expect([calls, match.room.players.size]).toEqual([['join 1', 'join 2', 'leave 2'], 1])
  })

  it('reaches a player whose grace period is set later', LONG, async () => {
    const { match, calls, hasBob, erase } = await freshTable({ onCreate() {} })
    await erase()
    await match.run(30_000)
    match.room.setGrace('match')
    await match.run(12_000)
    expect([await hasBob(), calls.at(-1)]).toEqual([false, 'leave 2'])
  })

  it('lets the account come back with a new seat, until it is erased again', LONG, async () => {
    const { match, calls, sitBob, hasBob, erase } = await freshTable()
    await erase()
    await match.run(12_000)
    await sitBob()
    await match.run(25_000)
    expect([await hasBob(), calls.at(-1)]).toEqual([true, 'join 2'])
    await expect(erase()).rejects.toMatchObject({ code: 'NOT_READY' })
    match.room.spawn('card', { value: 1 })
    await match.run(12_000)
    await erase()
    expect([await hasBob(), calls.at(-1)]).toEqual([false, 'leave 2'])
  })
})
