import { defineCharacter, enumeration, fixed, int, list, record, toPlain } from 'tickmesh'
import { expect, it } from 'vitest'
import { knights, MENDABLE, NARROWED, NEW, RICH, stored } from './knights.ts'
import { byHand, character, copyBack, type KnightRules, knightsLab, withAnn } from './knights-lab.ts'

const LONG = { tags: ['long'] }
const CUTS = {
  ...NARROWED,
  ...MENDABLE,
  'a smaller part': { home: record({ x: int(0, 2) }) },
  'a smaller x': { home: record({ x: int(0, 2), y: int(0, 9) }) },
}
const cutsOf = (...kinds: (keyof typeof CUTS)[]) => kinds.map((kind) => [kind, CUTS[kind]] as const)
const NAMES = cutsOf('an unknown name', 'an unknown name in a list', 'an unknown flag')
const DROPPED = cutsOf('a shorter list', 'an unknown part in a list', 'an unknown part')
const { onLeave: _, ...showsOnly } = byHand()
const empty: KnightRules = { character, onJoin: (room, { seat }) => room.spawn('knight', { owner: seat }) }

const LOSSES = [
  ...DROPPED,
  ...NAMES,
  ...cutsOf('a smaller part'),
  [
    'an unknown name behind a clamped count',
    { bag: list(record({ item: enumeration('potion', 'sword'), count: int(1, 9) }), 3) },
  ] as const,
]

it.each(LOSSES)('a copy back from %s fails as a whole', async (_, changed) => {
  const { join, stop, database, events } = knightsLab(byHand(), withAnn(RICH), knights(changed))
  ;(await join('ann')).knight().luck = 0.25
  await stop()
  expect(stored(database, 'ann')).toEqual(RICH)
  expect(events()).toContain('character-refused')
})

it.each(LOSSES)('so does a copy back from %s in a tick, and only its player is removed', LONG, async (_, changed) => {
  const onTick: KnightRules['onTick'] = (room) => {
    for (const player of room.players.values()) if (character.of(player).isNoble) copyBack(character, room, player)
  }
  const { lab, room, join, stop, database } = knightsLab({ ...byHand(), onTick }, withAnn(RICH), knights(changed))
  const bob = await join('bob')
  await Promise.allSettled([join('ann')])
  await lab.run(200)
  expect([[...room().players.keys()], bob.closed]).toEqual([[bob.player.seat], []])
  await stop()
  expect(stored(database, 'ann')).toEqual(RICH)
})

it.each([
  ['a smaller range', { gold: 999 }],
  ['a smaller range in a list', { bag: [{ item: 'potion', count: 9 }, RICH.bag[1]] }],
  ['a smaller x', { home: { x: 2, y: 4 } }],
  ['a shorter text', { name: 'Ann' }],
] as const)('a copy back from %s counts, and is logged', async (kind, cut) => {
  const { join, stop, database, events } = knightsLab(byHand(), withAnn(RICH), knights(CUTS[kind]))
  await join('ann')
  await stop()
  expect(stored(database, 'ann')).toEqual({ ...RICH, ...cut })
  expect(events()).toContain('character-may-be-cut')
})

it('a player spends the coin that a field does not show', async () => {
  const { join } = knightsLab(showsOnly, withAnn(RICH), knights(CUTS['a smaller range']))
  const [ann, bob] = [await join('ann'), await join('bob')]
  const gold = character.of(ann.player).gold - 1
  character.change([ann.player, bob.player], (from, to) => {
    from.gold = gold
    to.gold++
  })
  expect([ann, bob].map(({ player }) => character.of(player).gold)).toEqual([999, NEW.gold + 1])
})

it.each(Object.entries(CUTS))('a trade of what %s has cut changes both sides or neither', async (kind, changed) => {
  const { join } = knightsLab(showsOnly, withAnn(RICH), knights(changed))
  const [ann, bob] = [await join('ann'), await join('bob')]
  const shown = JSON.parse(JSON.stringify(ann.knight()))
  const rest = Object.fromEntries(Object.keys(changed).map((name) => [name, shown[name]]))
  const trade = () =>
    character.change([ann.player, bob.player], (from, to) => {
      Object.assign(from, rest)
      to.isNoble = true
    })
  // A clamped number or a shortened text fails no change.
  const counts = /range|text| x$/.test(kind)
  if (counts) trade()
  else expect(trade).toThrow('the character stays as it is')
  expect([character.of(ann.player), character.of(bob.player).isNoble]).toEqual([
    { ...RICH, ...(counts && rest) },
    counts,
  ])
})

const WEALTHY = { ...RICH, gold: 5_000 }
const SMALL_PURSE = knights(CUTS['a smaller range'])

it.each([
  [-50, int(0, 999), 0],
  [-5_000, int(-999, 999), -999],
  [5_000.5, int(0, 999), 999],
  [2.75, fixed(0, 1, 1 / 4), 1],
  [5_000, int(0, NEW.gold), NEW.gold],
])('a copy back of %d gold that its field has clamped is logged', async (gold, field, clamped) => {
  const { join, stop, database, events } = knightsLab(byHand(), withAnn({ ...RICH, gold }), knights({ gold: field }))
  await join('ann')
  await stop()
  expect([stored(database, 'ann').gold, events()]).toEqual([clamped, ['character-may-be-cut']])
})

it('so is a clamped purse from which the player has spent some', async () => {
  const { join, stop, database, events } = knightsLab(byHand(), withAnn(WEALTHY), SMALL_PURSE)
  ;(await join('ann')).knight().gold -= 100
  await stop()
  expect([stored(database, 'ann').gold, events()]).toEqual([899, ['character-may-be-cut']])
})

it.each([
  ['uses one up', RICH, 1],
  ['pays a price', WEALTHY, 4_500],
])('a player who %s of a saved number that a field only shows has less', async (_, data, price) => {
  const { join } = knightsLab(showsOnly, withAnn(data), SMALL_PURSE)
  const { player, knight } = await join('ann')
  const gold = character.of(player).gold - price
  knight().gold = gold
  character.change(player, (own) => Object.assign(own, { gold }))
  expect(character.of(player).gold).toBe(data.gold - price)
})

it.each([...NAMES, ...DROPPED])('a sale of what %s has cut pays nothing if the item stays', async (_, changed) => {
  const name = Object.keys(changed)[0] as keyof typeof NEW
  const sell: KnightRules['onJoin'] = (room, player) => {
    const rest = JSON.parse(JSON.stringify(room.world.knight.ownedBy(player.seat)))[name]
    character.change(player, (data) => Object.assign(data, { [name]: rest, gold: data.gold + 1 }))
  }
  const later: KnightRules = {
    ...showsOnly,
    onLeave: (room, player) => character.of(player)[name] && sell(room, player),
  }
  const atOnce: KnightRules = {
    character,
    onJoin: (room, player) => showsOnly.onJoin?.(room, player) && sell(room, player),
  }
  for (const rules of [later, atOnce]) {
    const { join, stop, database, events } = knightsLab(rules, withAnn(RICH), knights(changed))
    await Promise.allSettled([join('ann')])
    await stop()
    expect(stored(database, 'ann')).toEqual(RICH)
    expect(events()).toContain('character-refused')
  }
})

it('a character with a cut value is still frozen, plain data', async () => {
  const { join } = knightsLab(showsOnly, withAnn(RICH), knights(CUTS['a shorter list']))
  const { player } = await join('ann')
  const data = character.of(player)
  expect([structuredClone(data), Object.isFrozen(data), data === character.of(player)]).toEqual([RICH, true, true])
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
  const { lab, join, database, events } = knightsLab(byHand(), withAnn(RICH), knights(NARROWED['a shorter list']))
  const [ann, bob] = [await join('ann'), await join('bob')]
  ann.knight().bag.clear()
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
  'a copy item by item into %s loses no item',
  LONG,
  async (kind) => {
    const { room, join } = knightsLab(empty, withAnn(RICH), knights(NARROWED[kind]))
    const { player, knight } = await join('ann')
    for (const { item, count } of character.of(player).bag) knight().bag.push({ item: item as 'gem', count })
    expect(() => copyBack(character, room(), player)).toThrow('knight.bag')
    expect(character.of(player).bag).toEqual(RICH.bag)
  },
)

it('a cut list is protected after a change of the character, and after a despawn', LONG, async () => {
  const { lab, room, join } = knightsLab(showsOnly, withAnn(RICH), knights(NARROWED['a shorter list']))
  const { player, knight } = await join('ann')
  character.change(player, (data) => void data.gold++)
  const old = knight()
  room().despawn(old)
  await lab.run(100)
  const copy = () => character.change(player, (data) => Object.assign(data, { bag: toPlain(old.bag) }))
  expect(copy).toThrow('knight.bag')
  expect(character.of(player).bag).toEqual(RICH.bag)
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
  const game = knights({ dice: list(int(0, 19), 2), kinds: list(enumeration('dog', 'cat'), 2) })
  const { join } = knightsLab({ ...empty, character: hero }, undefined, game)
  const { player, knight } = await join('ann')
  const { rolls, pets } = hero.of(player)
  const fields = Object.assign(knight(), { dice: rolls, kinds: pets.map(({ kind }) => kind) })
  expect(() => hero.change(player, (data) => Object.assign(data, { rolls: toPlain(fields.dice) }))).toThrow(
    'knight.dice',
  )
  const copyPets = () =>
    hero.change(player, (data) => data.pets.splice(0, 2, ...fields.kinds.map((kind) => ({ kind }))))
  expect(copyPets).toThrow('knight.kinds')
  expect(hero.of(player)).toEqual({ rolls, pets })
})

it('two new players with the same initial value are both protected', LONG, async () => {
  const hero = defineCharacter({ initial: RICH })
  const { join, stop, database } = knightsLab(byHand(hero), undefined, knights(NARROWED['an unknown name']))
  for (const account of ['ann', 'bob']) (await join(account)).knight().luck = 0
  await stop()
  for (const account of ['ann', 'bob']) expect(stored(database, account)).toEqual(RICH)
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
