import { encodeControl, runToCompletion, SERVER_CONTROL_LIMITS } from '@tickmesh/shared/internal'
import { defineCharacter, int, ownerOnly, press, teamOnly } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it, vi } from 'vitest'
import { accountsFor } from '../../server/src/database/accounts.ts'
import { makePatch } from '../../server/src/features/worlds/byte-patch.ts'
import { withErasedSeats } from '../../server/src/features/worlds/erased-seats.ts'
import { lineOf, packWorld } from '../../server/src/features/worlds/stored-world.ts'
import { ReplicaStateTables } from '../../server/src/room/backup/replica-state-tables.ts'
import { packNotes } from '../../server/src/room/backup/state-change-codec.ts'
import { worldNotesOf } from '../../server/src/room/backup/upgrade-timers-and-effects.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { purse, ResumeRig, WAYS, yardGame } from '../resume/resume-rig.ts'
import { cardGame, cardTable, endOf, PATH } from './card-table.ts'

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

describe('a saved seat that does not fit the new version', () => {
  const card = (value: object, more = {}) => ({ entities: { card: { fields: { value }, ...more } } })
  const BOB = 'bob 2 team 2'

  /** Ann has the card 11, and Bob the card 12 and the score 5. `left` gets what each `onLeave` sees. */
  async function wake(changes: object, more = {}, graceMs?: number) {
    const { database } = await sleepingTable(graceMs)
    const left: string[] = []
    function onLeave(room, { identity, seat, team, attributes }) {
      const value = room.world.card.ownedBy(seat)?.value
      left.push(`${identity.id} ${seat} team ${team} score ${attributes.score} card ${value}`)
    }
    const next = (seed: number) => cardTable({ lasting: true, onLeave, ...more }, { database, seed }, cardGame(changes))
    const table = next(2)
    if (graceMs !== undefined) await table.match.run(2 * graceMs)
    await table.sit('ann')
    const cards = (match = table.match) => match.state('card').map(({ owner, value }) => `${owner}: ${value}`)
    return { ...table, left, cards, next }
  }

  it('leaves once, with its attributes and entities, if maxPlayers is below it', async () => {
    const { match, left, cards, next } = await wake({ maxPlayers: 1 })
    expect([left, cards()]).toEqual([[`${BOB} score 5 card 12`], ['1: 11']])
    await match.stop()
    const later = next(3)
    await later.sit('ann')
    expect([left.length, cards(later.match)]).toEqual([1, ['1: 11']])
  })

  it.each([
    ['its entities stay', { maxPlayers: 1 }, { keepEntities: true }, 'score 5 card 12', ['1: 11', '0: 12']],
    [
      'its entity has no room',
      { maxPlayers: 1, ...card(int(0, 99), { max: 1 }) },
      {},
      'score 5 card undefined',
      ['1: 11'],
    ],
    ['a value is out of range', card(int(0, 11)), {}, 'score 5 card undefined', ['1: 11']],
  ])('leaves alone if %s', LONG, async (_, changes, rules, seen, after) => {
    const { left, cards } = await wake(changes, rules)
    expect([left, cards()]).toEqual([[`${BOB} ${seen}`], after])
  })

  it('leaves with its old value if an attribute has another type', LONG, async () => {
    const { left } = await wake({ attributes: { player: { score: '' } } })
    expect(left).toEqual(['ann 1 team 0 score 0 card 11', `${BOB} score 5 card 12`])
  })

  it('leaves if it has expired, too', LONG, async () => {
    const { left, cards } = await wake({ maxPlayers: 1 }, {}, 200_000)
    expect([left.sort(), cards()]).toEqual([['ann 1 team 0 score 0 card 11', `${BOB} score 5 card 12`], ['1: 11']])
  })

  it.each([
    ['its value is out of range', card(int(0, 11)), ['0: 12', '1: 11']],
    ['its type is full', card(int(0, 99), { max: 1 }), ['0: 12', '1: 11']],
    ['its type is removed', { entities: { coin: { fields: {} } } }, ['0: 11', '0: 12']],
  ])('has its entity set aside if %s, which returns without an owner', LONG, async (_, changes, returned) => {
    const { database } = await sleepingTable()
    using warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    const narrow = cardTable({ lasting: true, onJoin() {} }, { database, seed: 2 }, cardGame(changes))
    await narrow.sit('ann')
    await narrow.match.stop()
    const { match, sit } = cardTable({ lasting: true, onJoin() {} }, { database, seed: 3 })
    await sit('ann')
    const cards = match.state('card').map(({ owner, value }) => `${owner}: ${value}`)
    expect(cards.sort()).toEqual(returned)
    expect(warn).toHaveBeenCalledWith(expect.stringMatching(/set aside: \d × card/))
  })

  it('leaves the rest of the world as it was, if it has expired and maxPlayers is below it', LONG, async () => {
    const { match, sit, database } = await sleepingTable(200_000)
    await sit('ann')
    match.room.call(() => void match.room.spawn('card', { value: 3 }))
    await match.stop()
    const later = cardTable({ lasting: true }, { database, seed: 2 }, cardGame({ maxPlayers: 1 }))
    await later.match.run(400_000)
    await later.sit('cy')
    expect(later.calls.toSorted()).toEqual(['join 1', 'leave 1', 'leave 2'])
    expect(later.match.state('card').map(({ value }) => value)).toEqual([3, 11])
  })

  it('writes no team into the entities, and leaves even if its onLeave throws', LONG, async () => {
    const { database } = await sleepingTable()
    const rules = { lasting: true, onLeave: () => JSON.parse('a mistake') }
    const game = cardGame({ maxPlayers: 1, ...card(teamOnly(int(0, 99))) })
    const { match, sit } = cardTable(rules, { database, seed: 2 }, game)
    await expect(sit('ann')).rejects.toThrow('onLeave')
    await match.run(2_000)
    expect(match.state('card')).toMatchObject([{ id: 1, owner: 1, value: 11 }])
  })
})

describe('a saved seat in a game that has gained characters', () => {
  const pay = (player, gold: number) =>
    void purse.change(player, (own) => Object.assign(own, { gold: own.gold + gold }))
  const refunding = {
    lasting: (id: string) => id === 'main',
    character: purse,
    onJoin() {},
    onLeave(room, player) {
      const stake = room.world.card.ownedBy(player.seat)?.value ?? 0
      pay(player, stake)
    },
  }
  const goldOf = async (database: MemoryStore, account: string) => JSON.parse(await savedText(database, account)).gold
  const savedText = (database: MemoryStore, account: string) =>
    new Promise<string>((resolve) =>
      database.ask('exportAccount', { account }, ({ result }) => resolve(result.characters[0]?.data ?? '{}')),
    )
  function wakeAfterCrash(yard: ResumeRig): void {
    yard.rig.run(20_000)
    // The first attempt finds the world still locked.
    for (let attempt = 0; attempt < 2; attempt++) {
      yard.open(2)
      yard.rig.run(6_000)
    }
  }
  const golds = (database: MemoryStore) => Promise.all(['ann', 'bob'].map((account) => goldOf(database, account)))

  it.each([
    [2, 'ann'],
    [1, 'ann'],
    [1, 'bob'],
    [2, 'cy'],
  ])('refunds its real character once (%i seats, %s wakes the room)', async (maxPlayers, waker) => {
    const { database } = await sleepingTable()
    for (const seed of [2, 3]) {
      const { match, sit } = cardTable(refunding, { database, seed }, cardGame({ maxPlayers }))
      const { seat } = await sit(waker)
      expect(purse.of(match.room.players.get(seat)).gold).toBe({ ann: 11, bob: 12, cy: 0 }[waker])
      await match.stop()
      expect(await golds(database)).toEqual([11, 12])
    }
  })

  it.each([2, 1])('refunds through a saved field (%i seats)', LONG, async (maxPlayers) => {
    const { database } = await sleepingTable()
    const game = cardGame({ maxPlayers, entities: { card: { fields: { value: int(0, 99), gold: int(0, 99) } } } })
    function onLeave(room, { seat }) {
      const card = room.world.card.ownedBy(seat)
      if (card !== undefined) card.gold += card.value
    }
    const rules = { ...refunding, savedFields: { card: ['gold'] }, onLeave }
    const { match, sit } = cardTable(rules, { database, seed: 2 }, game)
    await sit('cy')
    await match.stop()
    expect(await golds(database)).toEqual([11, 12])
  })

  it('takes its character from the room in which it plays, with its progress', LONG, async () => {
    const { database } = await sleepingTable()
    const onJoin = (_room, player) => pay(player, 100)
    const { match, sit } = cardTable({ ...refunding, onJoin }, { database, seed: 2 })
    const end = endOf(await sit('bob', { room: 'inn' }))
    await sit('ann')
    await match.stop()
    expect([end.reason?.code, await golds(database)]).toEqual(['REPLACED', [111, 112]])
  })

  it('keeps its stake while its character cannot be read', LONG, async () => {
    const { database } = await sleepingTable()
    const character = defineCharacter({ initial: { gold: 0 }, migrations: [(old) => old] })
    const newer = cardTable({ character, onJoin() {} }, { database, seed: 2 })
    await newer.sit('bob', { room: 'inn' })
    await newer.match.stop()
    const older = cardTable(refunding, { database, seed: 3 })
    await expect(older.sit('ann')).rejects.toThrow('needs the character')
    await older.match.run(5_000)
    await new Promise((resolve) => database.ask('deleteAccount', { account: 'bob' }, resolve))
    await older.sit('ann')
    await older.match.stop()
    expect(await goldOf(database, 'ann')).toBe(11)
  })

  it('is refunded once if the shard dies during onRestore', LONG, async () => {
    let restores = 0
    const rules = {
      onLeave: (_room, player) => pay(player, 7),
      onRestore: () => (restores++ === 0 ? new Promise<void>(() => {}) : undefined),
    }
    const yard = new ResumeRig(yardGame(), rules, { game: yardGame(), rules: { character: undefined } })
    yard.room.call(() => yard.room.setGrace('match'))
    const { client } = await yard.join('bob')
    client.link.close({ code: 'CONNECTION_LOST', message: '' })
    yard.rig.run(150_000)
    yard.open(1)
    yard.rig.run(1_000)
    expect([restores, await goldOf(yard.store, 'bob')]).toEqual([1, undefined])
    yard.kill()
    wakeAfterCrash(yard)
    expect([restores, await goldOf(yard.store, 'bob')]).toEqual([2, 7])
  })

  it.each(['move', 'failover', 'restart'] as const)('of an awake room sleeps first, at a %s', LONG, async (way) => {
    const onLeave = (_room, player) => pay(player, 7)
    const yard = new ResumeRig(yardGame(), { onLeave }, { game: yardGame(), rules: { character: undefined } })
    yard.room.call(() => yard.room.setGrace('match'))
    await yard.join('bob')
    yard.rig.run(11_000)
    await WAYS[way].go(yard)
    yard.rig.run(20_000)
    if (way === 'move') yard.kill()
    wakeAfterCrash(yard)
    expect(yard.log).toContain('must sleep first')
    expect(await goldOf(yard.store, 'bob')).toBe(7)
  })
})

it('room.close ends the seats, but a kick outlasts the sleep', LONG, async () => {
  const { match, calls, sit } = await sleepingTable()
  await sit('ann')
  match.room.call(() => match.room.kick(match.room.players.get(2), 'Too slow.'))
  await match.run(1_000)
  match.room.call(() => match.room.close())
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
    yard.room.call(() => yard.room.setGrace('match'))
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

it('an erasure disconnects a spectator of that account', LONG, async () => {
  const lab = new Lab({
    seed: 1,
    game: cardGame(),
    rules: { lasting: true, messages: { act() {} } },
    spectators: { max: 1, minDelayMs: 0 },
  })
  await lab.join({ auth: 'ann', path: PATH, displayHz: 0 })
  const bob = await lab.join({ auth: 'bob', path: PATH, displayHz: 0, spectateMs: 0 })
  await lab.run(1_000)
  expect(bob.open).toBe(true)
  lab.database.ask('deleteAccount', { account: 'bob' }, () => {})
  await lab.run(1_000)
  expect(bob.open).toBe(false)
})

it('an erasure reaches a room that wakes before its world is rewritten', LONG, async () => {
  const { database } = await sleepingTable()
  const { match, calls, sit } = cardTable({ lasting: (id) => id === 'main' }, { database, seed: 2 })
  // The clock of each match begins anew.
  await match.run(10_000)
  await sit('cy', { room: 'inn' })
  database.ask('deleteAccount', { account: 'bob' }, () => {})
  await match.run(2_000)
  const { ask } = database
  // A save would find the erasure, too.
  database.ask = (name, given, done) => name !== 'save' && ask.call(database, name, given, done)
  await sit('ann')
  expect(calls).toEqual(['join 1', 'back 1', 'leave 2'])
})

describe('an erasure in a cluster', () => {
  const erase = ({ store }: ResumeRig, account: string) => store.ask('deleteAccount', { account }, () => {})
  const accountsIn = ({ room }: ResumeRig) => [...room.players.values()].map(({ identity }) => identity.id ?? identity)

  async function seated() {
    const rules = { character: undefined }
    const yard = new ResumeRig(yardGame(), rules, { game: yardGame(), rules })
    yard.room.call(() => yard.room.setGrace('match'))
    await yard.join('ann')
    return { yard, bob: await yard.join('bob') }
  }

  it('reaches the shard of the room', async () => {
    const { yard, bob } = await seated()
    erase(yard, 'bob')
    yard.rig.run(1_000)
    expect([accountsIn(yard), bob.client.closed?.code]).toEqual([['ann'], 'REPLACED'])
  })

  it('reaches a room that resumes after it', LONG, async () => {
    const { yard } = await seated()
    const keyframe = yard.core.backup.keyframe('for-restart')
    erase(yard, 'bob')
    const { ask } = yard.store
    // A save would find the erasure, too.
    yard.store.ask = (name, given, done) => name !== 'save' && ask.call(yard.store, name, given, done)
    yard.restart(keyframe)
    yard.rig.run(4_000)
    expect(accountsIn(yard)).toEqual(['ann'])
  })

  it.each(['move', 'failover'] as const)('spares an account that has come back, also after a %s', LONG, async (way) => {
    const { yard } = await seated()
    erase(yard, 'bob')
    yard.rig.run(1_000)
    await yard.join('bob')
    await WAYS[way].go(yard)
    erase(yard, 'cy')
    yard.rig.run(3_000)
    expect(accountsIn(yard)).toEqual(['ann', 'bob'])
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

  it('lets the account come back with a new seat, until it is erased again', LONG, async () => {
    const { match, calls, sitBob, hasBob, erase } = await freshTable()
    await erase()
    await match.run(12_000)
    await sitBob()
    await match.run(25_000)
    expect([await hasBob(), calls.at(-1)]).toEqual([true, 'join 2'])
    await erase()
    expect(await hasBob()).toBe(false)
    await match.run(1_000)
    expect([await hasBob(), calls.at(-1)]).toEqual([false, 'leave 2'])
  })

  it('removes the player from a room that saves no seats, too', LONG, async () => {
    const { match, calls, bob, erase } = await freshTable({ onCreate() {} })
    const end = endOf(bob)
    await erase()
    await match.run(1_000)
    expect([calls.at(-1), end.reason?.message]).toEqual(['leave 2', expect.stringContaining('deleted')])
  })
})
