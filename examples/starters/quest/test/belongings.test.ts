import { NO_ENTITY } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { bots, game, rules } from '../src/server.ts'
import { terrainOf, tileUnder } from '../src/terrain.ts'
import { twoHeroes, WOODS } from './two-heroes.ts'

const TERMS = { item: 'potion', price: 5 } as const
const potions = (count: number) => [{ item: 'potion', count }]

/** Ann has offered Bob a potion. Bob has 12 gold. */
async function withOffer() {
  const town = await twoHeroes()
  const { match, ann, bob, heroOf } = town
  match.room.call(() => (heroOf(bob).gold = 12))
  const offer = (price: number) => ann.request('offer', { ...TERMS, price, to: heroOf(bob).id })
  const accept = (price: number) => bob.request('acceptOffer', { ...TERMS, price, from: heroOf(ann).id })
  await offer(5)
  return { ...town, offer, accept }
}

test('a trade happens once, at the price that both have seen, and shows in the leaderboard', async () => {
  const { match, ann, offer, accept } = await withOffer()
  await expect(offer(12)).rejects.toMatchObject({ text: 'Bob has an offer to answer first.' })
  await expect(accept(1)).rejects.toMatchObject({ text: 'That offer is over.' })
  await accept(5)
  await expect(accept(5)).rejects.toMatchObject({ text: 'That offer is over.' })
  expect(match.state('hero')).toMatchObject([{ bag: potions(1) }, { bag: potions(3) }])
  await match.run(11_000)
  expect((await ann.request('richest')).top).toEqual([
    { name: 'Bob', gold: 7 },
    { name: 'Ann', gold: 5 },
  ])
})

test('a trade changes nothing if the item, the gold, room in the bag or the seller is missing', async () => {
  const { match, ann, bob, heroOf, put, offer, accept } = await withOffer()
  match.room.call(() => heroOf(ann).bag.clear())
  await expect(accept(5)).rejects.toMatchObject({ text: 'Ann has no Potion.' })
  match.room.call(() => heroOf(ann).bag.push({ item: 'potion', count: 1 }))
  bob.send('declineOffer')
  await match.run(500)
  await offer(13)
  await expect(accept(13)).rejects.toMatchObject({ text: 'You need 1 more gold.' })
  match.room.call(() => heroOf(bob).bag.assign(Array(10).fill({ item: 'bone', count: 1 })))
  bob.send('declineOffer')
  await match.run(500)
  await offer(5)
  await expect(accept(5)).rejects.toMatchObject({ text: 'Your bag is full.' })
  put(ann, WOODS)
  await expect(accept(5)).rejects.toMatchObject({ text: 'You are too far apart.' })
  expect(match.state('hero')).toMatchObject([{ gold: 0, bag: potions(1) }, { gold: 12 }])
})

test('a hero cannot trade with itself or with a bot', async () => {
  const match = testMatch(game, rules, { bots })
  const ann = await match.join()
  await match.until(() => match.room.world.hero.count > 1)
  for (const { id } of match.state('hero')) {
    await expect(ann.request('offer', { ...TERMS, to: id })).rejects.toMatchObject({
      text: 'Trade with another person.',
    })
  }
})

test('a second tab takes the hero over', async () => {
  const { match, ann, heroOf } = await twoHeroes()
  await ann.request('dropParcel', { item: 'potion' })
  const again = await match.join({ auth: 'ann' })
  expect(heroOf(again).bag.toArray()).toEqual(potions(1))
  expect(match.state('hero').filter(({ name }) => name === 'Ann')).toHaveLength(1)
})

test('a hero takes its gold into the cave and back', async () => {
  const { match, ann, heroOf, put, terrain } = await twoHeroes()
  await expect(ann.request('takeStairs')).rejects.toMatchObject({ text: 'Come to the stairs first.' })
  match.room.call(() => (heroOf(ann).gold = 30))
  put(ann, terrain.stairs)
  await ann.request('takeStairs')
  await match.run(4_000)
  expect(terrainOf(ann.room.level).isCave).toBe(true)
  expect(ann.own('hero')?.gold).toBe(30)
  expect(match.state('hero')).toMatchObject([{ name: 'Bob' }])
  ann.press('go', { ...tileUnder(terrainOf(ann.room.level).stairs), target: NO_ENTITY })
  await match.run(2_500)
  await ann.request('takeStairs')
  await match.run(4_000)
  expect(heroOf(ann)).toMatchObject({ name: 'Ann', gold: 30 })
})

test('what a hero has dropped lies in the town after a restart, and only one hero gets it', async () => {
  const before = await twoHeroes()
  await before.ann.request('dropParcel', { item: 'potion' })
  await before.match.stop()
  const { match, ann, bob, heroOf, put } = await twoHeroes({}, before.match.database)
  expect(match.state('hero')).toMatchObject([{ bag: potions(1) }, { bag: potions(2) }])
  const parcel = match.room.world.parcel.at(0)
  for (const player of [ann, bob]) {
    put(player, parcel)
    player.press('go', { ...tileUnder(parcel), target: parcel.id })
  }
  await match.run(1_000)
  expect(match.state('parcel')).toEqual([])
  expect((heroOf(ann).bag.at(0)?.count ?? 0) + (heroOf(bob).bag.at(0)?.count ?? 0)).toBe(4)
})

test('a crash doubles nothing when only the buyer has left', async () => {
  const before = await withOffer()
  await before.accept(5)
  await before.ann.request('dropParcel', { item: 'potion' })
  await before.bob.leave()
  await before.match.run(2_000)
  const { match } = await twoHeroes({}, before.match.database)
  expect(match.state('hero')).toMatchObject([
    { gold: 5, bag: [] },
    { gold: 7, bag: potions(3) },
  ])
  expect(match.state('parcel')).toHaveLength(1)
})
