import { inspect } from 'node:util'
import * as fc from 'fast-check'
import { defineCharacter, defineGame, defineRules } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it, vi } from 'vitest'
import { searchRounds, searchSeed } from '../../scripts/rigs/rounds.ts'
import { packChange, packCharacter, unpackCharacter } from '../../server/src/features/characters/character-data.ts'
import { readStored, storedText } from '../../server/src/features/characters/stored-character.ts'
import { SaveSession } from '../../server/src/features/saves/save-session.ts'
import { stored } from './knights.ts'
import { withAnn } from './knights-lab.ts'
import { hero, savingLab } from './saving-lab.ts'

type Trader = Awaited<ReturnType<ReturnType<typeof savingLab>['join']>>

const pay = (from: Trader, to: Trader, gold: number) =>
  from.room.call(() =>
    hero.change([from.player, to.player], (a, b) => {
      a.gold -= gold
      b.gold += gold
    }),
  )

async function market() {
  const rig = savingLab()
  const ann = await rig.join('ann')
  return { ...rig, room: ann.room, ann, bob: await rig.join('bob') }
}

it('a trade is saved by itself, and the room rests afterwards', async () => {
  const { lab, ann, bob, saved } = await market()
  await lab.run(5_000)
  pay(ann, bob, 3)
  await lab.run(2_200)
  expect([saved('ann'), saved('bob')]).toMatchObject([{ gold: 7 }, { gold: 13 }])
  expect(lab.host.rooms.get('main')?.stats.isResting).toBe(true)
})

it('a second tab in another room replaces the first, and gets its newest data', async () => {
  const { join, ann, bob, saved } = await market()
  pay(ann, bob, 3)
  const second = await join('ann', 'other')
  expect([hero.of(second.player).gold, ann.closed, saved('bob')]).toMatchObject([7, ['REPLACED'], { gold: 13 }])
  expect(() => pay(ann, bob, 1)).toThrow('too late')
  expect(() => pay(second, bob, 1)).toThrow('no player of this room')
})

it.each([1, 4])('a second tab replaces the first in a locked room with %i seats', async (maxPlayers) => {
  const game = defineGame({ id: 'market', maxPlayers, input: {}, entities: {} })
  const rules = defineRules(game, { character: hero, onJoin: (room) => room.list({ state: 'closed' }) })
  const lab = new Lab({ seed: 1, game, rules, authenticate: ({ auth }) => auth })
  const join = (auth: string) => lab.join({ auth, path: { rttMs: 20 }, displayHz: 0 })
  const first = await join('ann')
  await expect(join('bob')).rejects.toMatchObject({ code: 'ROOM_FULL' })
  const second = await join('ann').catch(() => lab.run(500).then(() => join('ann')))
  await lab.run(200)
  expect([first.open, second.open, lab.host.rooms.get('main')?.players.size]).toEqual([false, true, 1])
})

it('a change that cannot be saved whole changes no character', async () => {
  const { room, ann, bob } = await market()
  const circle: unknown[] = []
  circle.push(circle)
  const give = (item: unknown) => () =>
    room.call(() =>
      hero.change([ann.player, bob.player], (a, b) => {
        a.gold = 0
        b.bag.push(item)
      }),
    )
  expect(give(Number.NaN)).toThrow('bag[0] is NaN')
  expect(give(undefined)).toThrow('bag[0] is undefined')
  expect(give({ at: new Date() })).toThrow('bag[0].at is a Date')
  expect(give(new Map())).toThrow('a Map')
  expect(give(circle)).toThrow('character.bag[0] and character.bag[0][0] are the same object')
  expect(give('€'.repeat(22_000))).toThrow('TOO_LARGE')
  expect(() => pay(ann, ann, 1)).toThrow('same player twice')
  expect(() => room.call(() => hero.change(ann.player, async (a) => a.gold++))).toThrow('async')
  expect(() => room.call(() => hero.change(ann.player, () => pay(ann, bob, 1)))).toThrow('within change')
  expect(() => (hero.of(ann.player).bag as unknown[]).push(1)).toThrow(TypeError)
  expect([hero.of(ann.player), hero.of(bob.player)]).toEqual([hero.definition.initial, hero.definition.initial])
})

it('what a change takes out of a character can only be read afterwards, and what it puts in is copied', async () => {
  const { room, ann, bob } = await market()
  const sword = { wear: 0, gems: ['ruby'] }
  let taken = sword
  room.call(() => hero.change(ann.player, ({ bag }) => [bag.push(sword, { wear: 1, gems: ['ruby'] }), sword.wear++]))
  expect(() => room.call(() => (sword.wear = 9))).toThrow('character.bag[0] is only a copy')
  room.call(() =>
    hero.change([ann.player, bob.player], (a, b) => {
      taken = a.bag[0] as typeof sword
      b.bag.push(a.bag.pop())
      Object(b.bag[0]).gems.push('opal')
      expect([structuredClone(a), inspect(a.bag)]).toEqual([a, inspect([{ wear: 1, gems: ['ruby'] }])])
    }),
  )
  expect(() => room.call(() => (taken.wear = 5))).toThrow('after its `change` had ended')
  room.call(() => hero.change(bob.player, ({ bag }) => bag.push({ ...taken, wear: 5 })))
  expect([hero.of(ann.player).bag, hero.of(bob.player).bag]).toEqual([
    [{ wear: 1, gems: ['ruby'] }],
    [
      { wear: 1, gems: ['ruby', 'opal'] },
      { wear: 5, gems: ['ruby'] },
    ],
  ])
})

it('a change keeps the rest of the character, and neither reads nor serializes it', async () => {
  const { room, ann } = await market()
  room.call(() => hero.change(ann.player, ({ bag }) => bag.push({ item: 'sword' }, { item: 'shield' })))
  const { bag } = hero.of(ann.player)
  const stringify = vi.spyOn(JSON, 'stringify')
  room.call(() => hero.change(ann.player, (own) => own.gold++))
  const texts = stringify.mock.results.map(({ value }) => value).join()
  stringify.mockRestore()
  expect([hero.of(ann.player).bag === bag, texts.includes('sword')]).toEqual([true, false])
  room.call(() => hero.change(ann.player, (own) => own.bag.shift()))
  expect(hero.of(ann.player).bag[0]).toBe(bag[1])
})

it('a change in a call that throws reaches neither the character nor a save', async () => {
  const game = defineGame({ id: 'market', input: {}, entities: {} })
  const rules = defineRules(game, {
    character: hero,
    timers: {
      spend({ players }) {
        for (const player of players.values()) hero.change(player, (own) => own.gold--)
        throw new Error('bug')
      },
    },
  })
  const lab = new Lab({ seed: 1, game, rules, authenticate: ({ auth }) => auth })
  await lab.join({ auth: 'ann', path: { rttMs: 20 }, displayHz: 0 })
  await lab.run(3_000)
  const room = lab.host.rooms.get('main')
  const write = vi.spyOn(SaveSession.prototype, 'write')
  room?.call(() => room.schedule('spend', 0))
  await lab.run(100)
  const writes = write.mock.calls.length
  write.mockRestore()
  expect([writes, [...(room?.players.values() ?? [])].map((player) => hero.of(player).gold)]).toEqual([0, [10]])
})

it('the size that changes add up is that of the saved text, to the byte', async () => {
  const definition = { initial: { gold: 0, bag: [] } }
  const value = fc.oneof(fc.jsonValue({ maxDepth: 3, stringUnit: 'binary' }), fc.constantFrom(undefined, '\ud83d'))
  const changes = fc.array(fc.tuple(fc.constantFrom('gold', 'bag', 'é"'), value))
  await fc.assert(
    fc.property(changes, (all) => {
      let character = packCharacter(definition, definition.initial, [])
      for (const [name, one] of all)
        character = packChange(definition, [], character, { ...character.value, [name]: one })
      const padded = (length: number) =>
        packChange(definition, [], character, { ...character.value, pad: 'x'.repeat(length) })
      const free = 65_536 - Buffer.byteLength(padded(0).content.data)
      expect(Buffer.byteLength(padded(free).content.data)).toBe(65_536)
      expect(() => padded(free + 1)).toThrow('65537 bytes')
    }),
    { numRuns: searchRounds(40, 300, 10_000), seed: searchSeed(1) },
  )
})

it.each(['isAway', 'losesAnswers'] as const)(
  'while the database %s, trades go on, joins are refused, and nothing is lost',
  async (fault) => {
    const { lab, join, ann, bob, database, saved, events } = await market()
    database[fault] = true
    pay(ann, bob, 3)
    let isDurable = false
    void lab.host.rooms
      .get('main')
      ?.save()
      .then(() => (isDurable = true))
    await expect(join('cat', 'other')).rejects.toThrow('database does not answer')
    pay(ann, bob, 1)
    for (const { page } of [ann, bob]) void page.leave()
    await lab.run(20_000)
    expect([isDurable, lab.host.rooms.has('main')]).toEqual([false, true])
    database[fault] = false
    await lab.run(6_000)
    expect([isDurable, saved('ann'), saved('bob'), lab.host.rooms.size]).toMatchObject([
      true,
      { gold: 6 },
      { gold: 14 },
      0,
    ])
    expect(events()).toEqual(expect.arrayContaining(['database-away', 'database-back']))
  },
)

it('a room whose run was deleted closes, and saves no half of a trade', async () => {
  const { lab, ann, bob, memory, saved } = await market()
  await lab.run(3_000)
  pay(ann, bob, 3)
  memory.ask('deleteAccount', { account: 'ann', silentMs: 0 }, () => {})
  await lab.run(3_000)
  expect([bob.closed, saved('bob')]).toMatchObject([['ROOM_LOST'], { gold: 10 }])
})

it('a newer server migrates the data, and an older one refuses it and leaves it as it is', async () => {
  const { lab, ann, bob, memory, saved } = await market()
  pay(ann, bob, 3)
  lab.host.close()
  await lab.run(100)
  const richer = defineCharacter({
    initial: { cents: 0, level: 1 },
    migrations: [({ gold }: { gold: number }) => ({ cents: gold * 100 })],
  })
  const newer = savingLab(richer, memory)
  expect(richer.of((await newer.join('ann')).player)).toEqual({ cents: 700, level: 1 })
  newer.lab.host.close()
  await newer.lab.run(100)
  const older = savingLab(hero, memory)
  await expect(older.join('ann')).rejects.toThrow('it has version 1')
  await older.lab.run(3_000)
  older.lab.host.close()
  await expect(savingLab(hero, memory, 5_000, false).join('ann')).rejects.toThrow(
    'Your saved data cannot be loaded. It',
  )
  expect(saved('ann')).toEqual({ cents: 700, level: 1 })
})

it.each(['', '{"gold":', 'null', '[]', '7'])('the saved text %j counts as damaged', (text) => {
  expect(() => unpackCharacter(hero.definition, 0, text)).toThrow('it is damaged')
})

it('saved data whose migration fails, or makes it huge, is refused with the cause', () => {
  const migrate = (step: () => object) => () => unpackCharacter({ initial: {}, migrations: [step] }, 0, '{}')
  expect(migrate(async () => ({}))).toThrow('no plain object')
  expect(migrate(() => ({ bag: 'x'.repeat(300_000) }))).toThrow(/more than 65536 bytes.*character\.bag/)
})

it('a character that `initial` has made too large loads, and may change, but not grow', async () => {
  const wordy = defineCharacter({ initial: { diary: '', notes: 'x'.repeat(9_000), gold: 10 } })
  const { room, player } = await savingLab(wordy, withAnn({ diary: 'x'.repeat(65_000) })).join('ann')
  room.call(() => wordy.change(player, (data) => data.gold++))
  expect(() => room.call(() => wordy.change(player, (data) => (data.gold *= 10)))).toThrow('TOO_LARGE')
  expect(wordy.of(player).gold).toBe(11)
})

const BAD_SCORES: [string, (gold: number) => Record<string, number>, number][] = [
  ['an infinite score', (gold) => ({ gold, luck: 1 / (gold % 2) }), 1],
  ['NaN', (gold) => ({ gold, luck: Math.sqrt(1 - gold) }), 1],
  ['a bad name', (gold) => ({ gold, [gold > 1 ? '' : 'luck']: 1 }), 1],
  ['too many boards', (gold) => Object.fromEntries(Array.from({ length: gold * 9 }, (_, at) => [at, 1])), 16],
  ['an error', (gold) => (gold > 1 ? JSON.parse('{') : {}), 0],
]

it.each(BAD_SCORES)('a change that causes %s in `boards` throws, and changes nothing', async (_, scoresOf) => {
  const ranked = defineCharacter({ initial: { gold: 1 }, boards: ({ gold }) => ({ name: '', scores: scoresOf(gold) }) })
  const { join, events } = savingLab(ranked)
  const { room, player } = await join('ann')
  expect(() => room.call(() => ranked.change(player, (data) => (data.gold = 4)))).toThrow(
    /BAD_ARGUMENT.*(leaderboard|`boards`)/,
  )
  expect([ranked.of(player).gold, events()]).toEqual([1, []])
})

it.each(BAD_SCORES)('%s in `boards` of stored data stops neither a join nor a change', async (_, scoresOf, count) => {
  const ranked = defineCharacter({ initial: { gold: 1 }, boards: ({ gold }) => ({ name: '', scores: scoresOf(gold) }) })
  const { lab, join, saved, events } = savingLab(ranked, withAnn({ gold: 2 }))
  const { room, player } = await join('ann')
  room.call(() => ranked.change(player, (data) => (data.gold = 4)))
  await lab.run(2_200)
  expect([saved('ann'), events()]).toEqual([{ gold: 4 }, ['score-left-out']])
  expect(Object.keys(unpackCharacter(ranked.definition, 0, '{"gold":4}').content.boards?.scores ?? {})).toHaveLength(
    count,
  )
})

it('a removed property stays away, and an added one comes, through releases and rollbacks', async () => {
  const one = defineCharacter<Record<string, unknown>>({ initial: { weapon: 'sword' } })
  const two = defineCharacter<Record<string, unknown>>({ initial: { weapon: 'sword', pet: 'cat', hat: 'cap' } })
  const database = withAnn({ weapon: 'sword' })
  async function visit(release: typeof one, edit: (data: Record<string, unknown>) => unknown = () => {}) {
    const { lab, join } = savingLab(release, database)
    const { room, player } = await join('ann')
    const found = release.of(player)
    room.call(() => release.change(player, edit))
    lab.host.close()
    await lab.run(100)
    return found
  }
  await visit(one, (data) => delete data.weapon)
  expect(await visit(two, (data) => (data.pet = undefined))).toStrictEqual({ pet: 'cat', hat: 'cap' })
  expect(stored(database, 'ann')).toMatchObject({ weapon: null, pet: null })
  expect(await visit(one, (data) => (data.weapon = null))).toStrictEqual({ hat: 'cap' })
  expect(await visit(two)).toStrictEqual({ weapon: null, hat: 'cap' })
})

it('a removed property that an earlier Tickmesh has set again is no longer removed', () => {
  const written = JSON.parse(storedText({}, ['weapon', 'pet']))
  const { data = {}, removed = [] } = readStored(JSON.stringify({ ...written, weapon: 'axe' })) ?? {}
  // A room that moves here writes the text anew.
  expect(readStored(storedText(data, removed))).toEqual({ data: { weapon: 'axe' }, removed: ['pet'] })
})

it('a migration that renames a removed property does not bring it back', () => {
  const migrations = [({ weapon, ...rest }: { weapon?: string }) => ({ ...rest, hand: weapon })]
  const text = packCharacter({ initial: { weapon: 'sword' } }, {}, []).content.data
  const { value, content } = unpackCharacter({ initial: { hand: 'sword' }, migrations }, 0, text)
  expect([value, unpackCharacter({ initial: { hand: 'sword' }, migrations }, 1, content.data).value]).toEqual([{}, {}])
})

it.each([
  ['stops returning', {}, ['score-kept']],
  ['deletes', { level1: null, level2: null }, []],
])('the log explains at most once that a score stays, if `boards` %s it', async (_, deleted, logged) => {
  const boards = ({ gold }: { gold: number }) => ({ name: '', scores: { ...deleted, [`level${gold}`]: 1 } })
  const ranked = defineCharacter({ initial: { gold: 1 }, boards })
  const { join, events } = savingLab(ranked)
  const { room, player } = await join('ann')
  room.call(() => {
    for (const gold of [2, 3]) ranked.change(player, (data) => (data.gold = gold))
  })
  expect(events()).toEqual(logged)
})
