import { NO_ENTITY } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { hatch } from '../src/fights.ts'
import { has } from '../src/items.ts'
import { bots, game, rules } from '../src/server.ts'
import { fullHealth } from '../src/strength.ts'
import { distance, middleOf, TILE, tileUnder } from '../src/terrain.ts'
import { MEADOW, twoHeroes, WOODS } from './two-heroes.ts'

test('a click shows its path at once, and the hero walks around a house', async () => {
  const { match, ann, heroOf, terrain } = await twoHeroes({ rttMs: 200 })
  const behindHouse = { x: 55, y: 98 }
  ann.press('go', { ...behindHouse, target: NO_ENTITY })
  await match.run(70)
  expect(ann.own('hero')?.path.at(-1)).toEqual(behindHouse)
  expect(heroOf(ann).path.length).toBe(0)
  await match.until(() => {
    const { x, y } = tileUnder(heroOf(ann))
    expect(terrain.isFree(x, y)).toBe(true)
    return distance(heroOf(ann), middleOf(behindHouse)) === 0
  })
})

test('a hero defeats a slime, and only its own player sees the loot in the bag', async () => {
  const { match, ann, bob, heroOf, put } = await twoHeroes()
  put(ann, MEADOW)
  match.room.call(() => hatch(match.room, { kind: 'slime', home: MEADOW }))
  await match.until(() => heroOf(ann).bag.length === 2)
  await match.run(500)
  expect(ann.own('hero')).toMatchObject({ xp: 4, bag: [{ item: 'potion' }, { item: 'jelly', count: 1 }] })
  expect(bob.state('hero').find(({ name }) => name === 'Ann')?.bag).toEqual([])
})

test('the shop buys loot and sells a sword, and says why it refuses', async () => {
  const { match, ann, heroOf, put, terrain } = await twoHeroes()
  const buy = (item: 'sword' | 'crown') => ann.request('buy', { item })
  await expect(buy('sword')).rejects.toMatchObject({ text: 'Come to the shop first.' })
  put(ann, { x: terrain.shop.x, y: terrain.shop.y + TILE })
  await expect(buy('sword')).rejects.toMatchObject({ text: 'You need 20 more gold.' })
  await expect(buy('crown')).rejects.toMatchObject({ text: 'That is not for sale.' })
  match.room.call(() => heroOf(ann).bag.push({ item: 'jelly', count: 7 }))
  expect(await ann.request('sellLoot')).toEqual({ earned: 21 })
  expect(await buy('sword')).toEqual({ paid: 20 })
  expect(heroOf(ann).gold).toBe(1)
  expect(heroOf(ann).bag.toArray()).toMatchObject([{ item: 'potion' }, { item: 'sword' }])
})

test('a potion heals before the server knows of it', async () => {
  const { match, ann, heroOf, put } = await twoHeroes({ rttMs: 200 })
  put(ann, MEADOW)
  match.room.call(() => (heroOf(ann).health = 5))
  await match.run(500)
  ann.press('drink')
  await match.run(70)
  expect(ann.own('hero')?.health).toBeGreaterThanOrEqual(25)
  expect(ann.own('hero')?.bag).toEqual([{ item: 'potion', count: 1 }])
  expect(heroOf(ann).bag.at(0)?.count).toBe(2)
})

test('only the members of a party see each other’s health, at any distance', async () => {
  const { match, ann, bob, heroOf, put } = await twoHeroes()
  const bobOnAnnsScreen = () => ann.state('hero').find(({ name }) => name === 'Bob')
  expect(bobOnAnnsScreen()?.health).toBe(0)
  await expect(bob.request('answer', { accepts: true })).rejects.toMatchObject({ text: 'The invitation is over.' })
  await ann.request('invite', { guest: heroOf(bob).id })
  await bob.request('answer', { accepts: true })
  put(bob, WOODS)
  await match.run(1_000)
  expect(bobOnAnnsScreen()).toMatchObject({ ...WOODS, health: fullHealth(1) })
  bob.send('leaveParty')
  await match.run(1_000)
  expect(bobOnAnnsScreen()).toBeUndefined()
})

test('only those who see a hero get what it says', async () => {
  const { match, ann, bob, put } = await twoHeroes()
  ann.send('say', { line: 'Hello' })
  await match.run(1_000)
  put(bob, WOODS)
  ann.send('say', { line: 'Where are you?' })
  await match.run(1_000)
  expect(bob.messages('said')).toMatchObject([{ name: 'Ann', line: 'Hello' }])
  expect(ann.messages('said')).toHaveLength(2)
})

test('a hero who falls wakes in the village, with its bag and half of its gold', async () => {
  const { match, ann, heroOf, put, terrain } = await twoHeroes()
  put(ann, WOODS)
  match.room.call(() => {
    heroOf(ann).gold = 30
    hatch(match.room, { kind: 'golem', home: WOODS })
  })
  await match.until(() => terrain.isInVillage(heroOf(ann)))
  await match.run(500)
  expect(ann.own('hero')).toMatchObject({ gold: 15, health: fullHealth(1), bag: [{ item: 'potion', count: 2 }] })
})

test('a hero who defeats the golem wins the crown, and all players learn it', async () => {
  const { match, ann, bob, heroOf, put } = await twoHeroes()
  put(ann, WOODS)
  match.room.call(() => {
    hatch(match.room, { kind: 'golem', home: WOODS })
    match.room.world.monster.at(0).health = 1
  })
  await match.until(() => heroOf(ann).hasCrown)
  await match.run(500)
  expect(bob.messages('news')).toEqual([{ line: 'Ann has won the crown back!' }])
})

test('an invited bot joins the party, and follows the player', async () => {
  const match = testMatch(game, rules, { bots })
  const ann = await match.join()
  await match.until(() => match.room.world.hero.count > 1)
  const guest = match.state('hero').find(({ owner }) => owner !== ann.seat)?.id ?? NO_ENTITY
  await ann.request('invite', { guest })
  const bridge = { x: 64, y: 68 }
  ann.press('go', { ...bridge, target: NO_ENTITY })
  await match.run(10_000)
  const bot = ann.state('hero').find(({ id }) => id === guest)
  expect(bot?.health).toBeGreaterThan(0)
  expect(bot && distance(bot, middleOf(bridge))).toBeLessThan(8 * TILE)
})

test('bots hunt, sell their loot and buy a sword, while a player gets few of the monsters', async () => {
  const match = testMatch(game, rules, { bots })
  const ann = await match.join()
  expect(match.room.world.monster.count).toBeGreaterThan(250)
  await match.until(() => [...match.room.world.hero].some(({ bag }) => has(bag, 'sword')), 120_000)
  expect(ann.state('monster').length).toBeLessThan(80)
})
