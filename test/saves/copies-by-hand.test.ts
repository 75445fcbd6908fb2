/** Rules that copy a character into fields by hand. A copy that does not fit throws, so no cut value is ever copied back. */
import { enumeration, fixed, int, list, record, saturates } from 'tickmesh'
import { expect, it } from 'vitest'
import { knights, MENDABLE, NARROWED, RICH, stored } from './knights.ts'
import { byHand, character, type KnightRules, knightsLab, withAnn } from './knights-lab.ts'

const CUTS = Object.entries({
  ...NARROWED,
  ...MENDABLE,
  'a smaller part': { home: record({ x: int(0, 2), y: int(0, 9) }) },
  'a smaller fraction': { luck: fixed(0, 1 / 2, 1 / 4) },
  'an unknown name behind a count that is too high': {
    bag: list(record({ item: enumeration('potion', 'sword'), count: int(1, 9) }), 3),
  },
})

it('a copy that fits comes back with what was earned', async () => {
  const { room, join, stop, database } = knightsLab(byHand(), withAnn(RICH))
  const { knight } = await join('ann')
  room().call(() => (knight().gold += 5))
  await stop()
  expect(stored(database, 'ann')).toEqual({ ...RICH, gold: 1_005 })
})

it.each(CUTS)('a copy into %s fails the join, and keeps the save', async (_, changed) => {
  const { join, stop, database, lines } = knightsLab(byHand(), withAnn(RICH), knights(changed))
  await expect(join('ann')).rejects.toMatchObject({ code: 'INTERNAL' })
  await stop()
  expect(stored(database, 'ann')).toEqual(RICH)
  expect(lines.map(({ message }) => message).join()).toContain(`knight.${Object.keys(changed)}`)
})

it.each(['an unknown name in a list', 'a shorter list', 'an unknown part in a list'] as const)(
  'a copy item by item into %s loses no item',
  async (kind) => {
    const onJoin: KnightRules['onJoin'] = (room, player) => {
      const { bag } = room.spawn('knight', { owner: player.seat })
      for (const stack of character.of(player).bag) bag.push(stack as never)
    }
    const { join, stop, database } = knightsLab({ ...byHand(), onJoin }, withAnn(RICH), knights(NARROWED[kind]))
    await expect(join('ann')).rejects.toMatchObject({ code: 'INTERNAL' })
    await stop()
    expect(stored(database, 'ann')).toEqual(RICH)
  },
)

it('a badge that saturates shows a saved number, and limits neither the join nor a change', async () => {
  const { onLeave: _, ...showsOnly } = byHand()
  const { room, join, events } = knightsLab(showsOnly, withAnn(RICH), knights({ gold: saturates(int(0, 99)) }))
  const { player, knight } = await join('ann')
  expect(knight().gold).toBe(99)
  for (const gold of [2_000, 99]) {
    room().call(() => character.change(player, (data) => Object.assign(data, { gold })))
    expect([character.of(player).gold, events()]).toEqual([gold, []])
  }
})
