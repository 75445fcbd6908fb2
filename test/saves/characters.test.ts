import { defineCharacter, type Player } from 'tickmesh'
import { expect, it } from 'vitest'
import { unpackCharacter } from '../../server/src/room/saves/character-data.ts'
import { hero, savingLab } from './saving-lab.ts'

const pay = (from: Player, to: Player, gold: number) =>
  hero.change([from, to], (a, b) => {
    a.gold -= gold
    b.gold += gold
  })

async function market() {
  const rig = savingLab()
  return { ...rig, ann: await rig.join('ann'), bob: await rig.join('bob') }
}

it('a trade is saved by itself, and the room rests afterwards', async () => {
  const { lab, ann, bob, saved } = await market()
  await lab.run(5_000)
  pay(ann.player, bob.player, 3)
  await lab.run(2_200)
  expect([saved('ann'), saved('bob')]).toMatchObject([{ gold: 7 }, { gold: 13 }])
  expect(lab.host.rooms.get('main')?.stats.isResting).toBe(true)
})

it('a second tab in another room replaces the first, and gets its newest data', async () => {
  const { join, ann, bob, saved } = await market()
  pay(ann.player, bob.player, 3)
  const second = await join('ann', 'other')
  expect([hero.of(second.player).gold, ann.closed, saved('bob')]).toMatchObject([7, ['REPLACED'], { gold: 13 }])
  expect(() => pay(ann.player, bob.player, 1)).toThrow('too late')
  expect(() => pay(second.player, bob.player, 1)).toThrow('no player of this room')
})

it('a second tab gets the seat of the first, also in a full room', async () => {
  const { lab, join, ann, bob } = await market()
  pay(ann.player, bob.player, 3)
  await expect(join('ann')).rejects.toMatchObject({ code: 'NOT_READY' })
  void bob.page.leave()
  await lab.run(100)
  const second = await join('ann')
  const third = await join('ann')
  expect([hero.of(third.player).gold, ann.closed, second.closed]).toEqual([7, ['REPLACED'], ['REPLACED']])
})

it('a change that cannot be saved whole changes no character', async () => {
  const { ann, bob } = await market()
  const circle: unknown[] = []
  circle.push(circle)
  const give = (item: unknown) => () =>
    hero.change([ann.player, bob.player], (a, b) => {
      a.gold = 0
      b.bag.push(item)
    })
  expect(give(Number.NaN)).toThrow('bag.0 is NaN')
  expect(give(undefined)).toThrow('bag.0 is undefined')
  expect(give({ at: new Date() })).toThrow('bag.0.at is a Date')
  expect(give(new Map())).toThrow('a Map')
  expect(give(circle)).toThrow('levels deep')
  expect(give('€'.repeat(22_000))).toThrow('TOO_LARGE')
  expect(() => pay(ann.player, ann.player, 1)).toThrow('same player twice')
  expect(() => hero.change(ann.player, async (a) => a.gold++)).toThrow('async')
  expect(() => hero.change(ann.player, () => pay(ann.player, bob.player, 1))).toThrow('within change')
  expect(() => (hero.of(ann.player).bag as unknown[]).push(1)).toThrow(TypeError)
  expect([hero.of(ann.player), hero.of(bob.player)]).toEqual([hero.definition.initial, hero.definition.initial])
})

it.each(['isAway', 'losesAnswers'] as const)(
  'while the database %s, trades go on, joins are refused, and nothing is lost',
  async (fault) => {
    const { lab, join, ann, bob, database, saved, events } = await market()
    database[fault] = true
    pay(ann.player, bob.player, 3)
    let isDurable = false
    void lab.host.rooms
      .get('main')
      ?.save()
      .then(() => (isDurable = true))
    await expect(join('cat', 'other')).rejects.toThrow('database does not answer')
    pay(ann.player, bob.player, 1)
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
  pay(ann.player, bob.player, 3)
  memory.ask('deleteAccount', { account: 'ann', silentMs: 0 }, () => {})
  await lab.run(3_000)
  expect([bob.closed, saved('bob')]).toMatchObject([['ROOM_LOST'], { gold: 10 }])
})

it('a newer server migrates the data, and an older one refuses it and leaves it as it is', async () => {
  const { lab, ann, bob, memory, saved } = await market()
  pay(ann.player, bob.player, 3)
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
  expect(saved('ann')).toEqual({ cents: 700, level: 1 })
})

it.each(['', '{"gold":', 'null', '[]', '7'])('the saved text %j counts as damaged', (text) => {
  expect(() => unpackCharacter(hero.definition, 0, text)).toThrow('it is damaged')
})

it('saved data that is too large, or whose migration fails, is refused with the cause', () => {
  expect(() => unpackCharacter(hero.definition, 0, JSON.stringify({ bag: 'x'.repeat(70_000) }))).toThrow(
    'bytes as JSON',
  )
  expect(() => unpackCharacter({ initial: {}, migrations: [async () => ({})] }, 0, '{}')).toThrow('no plain object')
})
