import { defineCharacter, int, list } from 'tickmesh'
import { expect, it } from 'vitest'
import { knights, MENDABLE, NARROWED, NEW, RICH, stored, storedRow } from './knights.ts'
import { byHand, character, copyBack, type KnightRules, knightsLab, withAnn } from './knights-lab.ts'

it.each(Object.entries(NARROWED))(
  'a copy into a field with %s refuses the player, and writes nothing',
  async (_, changed) => {
    const migrated = defineCharacter({ initial: NEW, migrations: [(old: object) => old] })
    const { join, stop, database } = knightsLab(byHand(migrated), withAnn(RICH), knights(changed))
    await expect(join('ann')).rejects.toThrow(`into knight.${Object.keys(changed)}`)
    await stop()
    expect(storedRow(database, 'ann')).toEqual({ version: 0, data: JSON.stringify(RICH) })
  },
)

it.each(Object.entries(MENDABLE))('with %s, the player plays, and the character keeps the rest', async (_, changed) => {
  const { join, stop, database } = knightsLab(byHand(), withAnn(RICH), knights(changed))
  ;(await join('ann')).knight().gold = 7
  await stop()
  expect(stored(database, 'ann')).toEqual({ ...RICH, gold: 7 })
})

const empty: KnightRules = { character, onJoin: (room, { seat }) => room.spawn('knight', { owner: seat }) }

it('a later copy removes the player, and is not written back', async () => {
  const { lab, room, join, database } = knightsLab(empty, withAnn(RICH), knights(NARROWED['an unknown name in a list']))
  const ann = await join('ann')
  for (const { item, count } of character.of(ann.player).bag) ann.knight().bag.push({ item: item as 'gem', count })
  expect(() => copyBack(character, room(), ann.player)).toThrow('bag.1.item')
  await lab.run(500)
  expect([ann.closed, stored(database, 'ann')]).toEqual([['JOIN_REFUSED'], RICH])
})

it('values that may be equal by chance are logged once, and neither remove the player nor stop a change', async () => {
  const game = knights({ ...NARROWED['a shorter list'], ...NARROWED['a smaller range'] })
  const { lab, join, events } = knightsLab(empty, withAnn(RICH), game)
  const { player, knight, closed } = await join('ann')
  const { gold, name } = character.of(player)
  Object.assign(knight(), { hp: gold, gold, weapon: name, bag: [{ count: 1 }, { count: 2 }] })
  knight().bag.push({ count: 3 })
  const next = { gold: knight().hp, bag: knight().bag.toArray() }
  character.change(player, (data) => Object.assign(data, next))
  await lab.run(200)
  expect([character.of(player), closed, events()]).toEqual([
    { ...RICH, ...next },
    [],
    ['character-may-be-cut', 'write-not-whole'],
  ])
})

it('an onJoin that has not read the character has not copied it', async () => {
  const rules: KnightRules = {
    character,
    onJoin: (room, { seat }) => room.spawn('knight', { owner: seat, gold: 1_000 }),
  }
  const { join } = knightsLab(rules, withAnn(RICH), knights(NARROWED['a smaller range']))
  expect((await join('ann')).knight().gold).toBe(999)
})

it("the character's own array is a copy under any name, and at any time", async () => {
  const { lab, join } = knightsLab(empty, withAnn({ ...NEW, rolls: [3, 12] }), knights({ dice: list(int(0, 9), 2) }))
  const { player, knight, closed } = await join('ann')
  Object.assign(knight(), { dice: Reflect.get(character.of(player), 'rolls') })
  await lab.run(200)
  expect(closed).toEqual(['JOIN_REFUSED'])
})
