import { defineCharacter, enumeration, int, list, record, toPlain } from 'tickmesh'
import { expect, it } from 'vitest'
import { knights, MENDABLE, NARROWED, NEW, RICH, stored } from './knights.ts'
import { byHand, character, copyBack, type KnightRules, knightsLab, withAnn } from './knights-lab.ts'

const LONG = { tags: ['long'] }
const CUTTING = Object.entries({ ...NARROWED, ...MENDABLE, 'a smaller part': { home: record({ x: int(0, 2) }) } })
const { onLeave: _, ...showsOnly } = byHand()
const empty: KnightRules = { character, onJoin: (room, { seat }) => room.spawn('knight', { owner: seat }) }

it.each(CUTTING)('with %s, the player plays, and the save keeps what the field has cut', async (_, changed) => {
  const { join, stop, database } = knightsLab(byHand(), withAnn(RICH), knights(changed))
  ;(await join('ann')).knight().luck = 0.25
  await stop()
  expect(stored(database, 'ann')).toEqual({ ...RICH, luck: 0.25 })
})

it.each(CUTTING)('so it does with %s and a copy in each tick', LONG, async (_, changed) => {
  const onTick: KnightRules['onTick'] = (room) => {
    for (const player of room.players.values()) copyBack(character, room, player)
  }
  const { lab, join, stop, database } = knightsLab({ ...byHand(), onTick }, withAnn(RICH), knights(changed))
  const { closed } = await join('ann')
  await lab.run(200)
  expect(closed).toEqual([])
  await stop()
  expect(stored(database, 'ann')).toEqual(RICH)
})

it('a field that only shows a saved value neither refuses the player nor stops a change', async () => {
  const { join, lab, events } = knightsLab(showsOnly, withAnn(RICH), knights(NARROWED['a smaller range']))
  const { player, closed } = await join('ann')
  character.change(player, (data) => void data.gold++)
  character.change(player, (data) => Object.assign(data, { gold: 2_000 }))
  await lab.run(200)
  expect([character.of(player).gold, closed, events()]).toEqual([2_000, [], []])
})

type Knight = ReturnType<Awaited<ReturnType<ReturnType<typeof knightsLab>['join']>>['knight']>
type Edit = (data: typeof NEW, knight: Knight) => unknown

it.each<[string, object, Edit, object]>([
  ['counts down to the shown number', NARROWED['a smaller range'], (data) => data.gold--, { gold: 999 }],
  [
    'also shows the new number',
    NARROWED['a smaller range'],
    (data, knight) => Object.assign(knight, { gold: Object.assign(data, { gold: data.gold - 500 }).gold }),
    { gold: 500 },
  ],
  ...[0, NEW.gold].map((gold): [string, object, Edit, object] => [
    `resets the number and its field to ${gold}`,
    NARROWED['a smaller range'],
    (data, knight) => [data, knight].map((one) => Object.assign(one, { gold })),
    { gold },
  ]),
  ['drops the item that is not shown', NARROWED['a shorter list'], (data) => data.bag.pop(), { bag: [RICH.bag[0]] }],
  [
    'deletes the part that is not shown',
    NARROWED['an unknown part'],
    (data) => Reflect.deleteProperty(data.home, 'y'),
    { home: { x: 3 } },
  ],
])('a change that %s counts, and is logged', LONG, async (_, changed, edit, next) => {
  const { join, events } = knightsLab(showsOnly, withAnn(RICH), knights(changed))
  const { player, knight } = await join('ann')
  character.change(player, (data) => void edit(data, knight()))
  expect(character.of(player)).toEqual({ ...RICH, ...next })
  expect(events()).toContain('character-may-be-cut')
})

it.each<[string, object, (knight: Knight) => unknown]>([
  ['number', NARROWED['a smaller range'], (knight) => knight.gold--],
  ['list', NARROWED['an unknown name in a list'], (knight) => knight.bag.removeAt(0)],
  ['name', NARROWED['an unknown name'], (knight) => Object.assign(knight, { weapon: 'axe' })],
])('a cut %s that has changed in play is not saved, and its player is removed', LONG, async (_, changed, play) => {
  const { lab, room, join, database, events } = knightsLab(byHand(), withAnn(RICH), knights(changed))
  const ann = await join('ann')
  ann.knight().luck = 0
  play(ann.knight())
  expect(() => copyBack(character, room(), ann.player)).toThrow(`into knight.${Object.keys(changed)}`)
  await lab.run(500)
  expect([ann.closed, stored(database, 'ann')]).toEqual([['JOIN_REFUSED'], RICH])
  expect(events()).toContain('character-refused')
})

it('nor is it saved when the player leaves', LONG, async () => {
  const { lab, join, database, events } = knightsLab(byHand(), withAnn(RICH), knights(NARROWED['a smaller range']))
  const [ann, bob] = [await join('ann'), await join('bob')]
  ann.knight().gold--
  void ann.page.leave()
  await lab.run(500)
  expect([stored(database, 'ann'), bob.closed]).toEqual([RICH, []])
  expect(events()).toContain('character-refused')
})

it('a new text replaces the saved one', LONG, async () => {
  const game = knights(MENDABLE['a shorter text'])
  const { join, stop, database } = knightsLab(byHand(), withAnn(RICH), game)
  ;(await join('ann')).knight().name = 'Bea'
  await stop()
  expect(stored(database, 'ann')).toEqual({ ...RICH, name: 'Bea' })
})

it.each(['an unknown name in a list', 'a shorter list'] as const)(
  'a copy item by item into %s is kept',
  LONG,
  async (kind) => {
    const { room, join } = knightsLab(empty, withAnn(RICH), knights(NARROWED[kind]))
    const { player, knight } = await join('ann')
    for (const { item, count } of character.of(player).bag) knight().bag.push({ item: item as 'gem', count })
    copyBack(character, room(), player)
    expect(character.of(player).bag).toEqual(RICH.bag)
  },
)

it('a cut number is kept after a change of the character, and after a respawn', LONG, async () => {
  const { lab, room, join } = knightsLab(showsOnly, withAnn(RICH), knights(NARROWED['a smaller range']))
  const { player, knight } = await join('ann')
  character.change(player, (data) => void data.gold++)
  const old = knight()
  room().despawn(old)
  await lab.run(100)
  character.change(player, (data) => Object.assign(data, { gold: old.gold }))
  room().spawn('knight', { owner: player.seat, gold: 500 })
  expect(character.of(player).gold).toBe(1_001)
  expect(() => character.change(player, (data) => Object.assign(data, { gold: knight().gold }))).toThrow('knight.gold')
})

it('a number of another name may be equal by chance, so it is only logged', LONG, async () => {
  const { lab, join, events } = knightsLab(empty, withAnn(RICH))
  const { player, knight, closed } = await join('ann')
  knight().hp = RICH.gold
  character.change(player, (data) => Object.assign(data, { gold: 100 }))
  await lab.run(200)
  expect([character.of(player).gold, closed, events()]).toEqual([100, [], ['character-may-be-cut']])
})

it('a list is protected under any name, and in any shape', LONG, async () => {
  const hero = defineCharacter({ initial: { rolls: [3, 12, 15], pets: [{ kind: 'cat' }, { kind: 'owl' }] } })
  const game = knights({ dice: list(int(0, 9), 3), kinds: list(enumeration('dog', 'cat'), 2) })
  const { join } = knightsLab({ ...empty, character: hero }, undefined, game)
  const { player, knight } = await join('ann')
  const { rolls, pets } = hero.of(player)
  const fields = Object.assign(knight(), { dice: rolls, kinds: pets.map(({ kind }) => kind) })
  hero.change(player, (data) => Object.assign(data, { rolls: toPlain(fields.dice) }))
  const copyPets = () =>
    hero.change(player, (data) => data.pets.splice(0, 2, ...fields.kinds.map((kind) => ({ kind }))))
  expect(copyPets).toThrow('knight.kinds')
  expect(hero.of(player)).toEqual({ rolls, pets })
})

it('two new players with the same initial value are both protected', LONG, async () => {
  const hero = defineCharacter({ initial: RICH })
  const { join, stop, database } = knightsLab(byHand(hero), undefined, knights(NARROWED['a smaller range']))
  for (const account of ['ann', 'bob']) (await join(account)).knight().luck = 0
  await stop()
  for (const account of ['ann', 'bob']) expect(stored(database, account)).toEqual({ ...RICH, luck: 0 })
})

it('a full list says nothing about a longer array of another name', LONG, async () => {
  const hero = defineCharacter({ initial: { quests: [1, 2, 3, 4] } })
  const { join } = knightsLab({ ...empty, character: hero })
  const { player, knight } = await join('ann')
  for (let n = 0; n < 4; n++) knight().bag.push({ count: 1 })
  knight().bag.clear()
  hero.change(player, (data) => Object.assign(data, { quests: [] }))
  expect(hero.of(player).quests).toEqual([])
})
