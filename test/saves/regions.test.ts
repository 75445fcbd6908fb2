import { expect, it } from 'vitest'
import { BlamedRows } from '../../server/src/features/saves/blamed-rows.ts'
import { SaveRowLoader } from '../../server/src/features/saves/save-row-loader.ts'
import { SaveSession } from '../../server/src/features/saves/save-session.ts'
import { regionsLab } from './regions-lab.ts'
import { coinsIn, drop, purse, type TownRoom, town, townRules } from './town.ts'

const goldIn = (room: TownRoom) => [...room.players.values()].map((player) => purse.of(player).gold)
const spend = (room: TownRoom) => drop(room, 1)
const homeIs = (region: string) => ({ code: 'JOIN_REFUSED', region })

function twoRegions(rules = townRules) {
  const { start, away, run } = regionsLab(town, rules)
  return { start, run, eu: start('eu'), us: start('us', { store: away(250) }) }
}

it('a player who goes from region to region takes the character along, also between rooms with the same id', async () => {
  const { eu, us, run } = twoRegions()
  const ends: string[][] = []
  for (const [turn, region] of [eu, us, eu, us].entries()) {
    ends.push((await region.join('ann', 'match')).closed)
    const players = [eu, us].map(({ lab }) => lab.host.rooms.get('match')?.players.size ?? 0)
    expect([goldIn(region.room('match')), players.toSorted()]).toEqual([[10 - turn], [0, 1]])
    spend(region.room('match'))
  }
  await run(1_000)
  expect(ends).toEqual([['REPLACED'], ['REPLACED'], ['REPLACED'], []])
})

it.each([0, 200, 400, 600])(
  'a player who joins two regions within %i ms never plays in both',
  { tags: ['long'] },
  async (gapMs) => {
    const { eu, us, run } = twoRegions()
    const playing = () => [eu, us].flatMap(({ lab }) => [...(lab.host.rooms.get('match')?.players.values() ?? [])])
    const joins = [us.join('ann', 'match'), run(gapMs).then(() => eu.join('ann', 'match'))].map((one) =>
      one.catch(String),
    )
    for (let ms = 0; ms < 5_000; ms += 10) {
      await run(10)
      expect(playing().length).toBeLessThan(2)
    }
    await Promise.all(joins)
    expect(playing()).toHaveLength(1)
  },
)

it('other regions name the home of a persistent room, whether it runs or sleeps, and keep no character', async () => {
  const { eu, us, run } = twoRegions()
  const { page } = await eu.join('ann')
  drop(eu.room(), 3)
  await expect(us.join('bob')).rejects.toMatchObject(homeIs('eu'))
  const bob = await eu.join('bob')
  expect(eu.room().players.size).toBe(2)
  for (const one of [page, bob.page]) void one.leave()
  await run(4_000)
  expect([eu.lab.host.rooms.size, us.lab.host.rooms.size]).toEqual([0, 0])
  await expect(us.join('cy', 'main', { spectateMs: 0 })).rejects.toMatchObject(homeIs('eu'))
  await expect(us.join('bob')).rejects.toMatchObject(homeIs('eu'))
  await eu.join('bob')
  expect(coinsIn(eu.room())).toEqual([3])
})

it('of two regions that wake a new room at once, one becomes its home', async () => {
  const { start } = regionsLab(town, townRules)
  const joins = await Promise.allSettled([start('eu').join('ann'), start('us').join('bob')])
  expect(joins).toMatchObject([{ status: 'fulfilled' }, { reason: homeIs('eu') }])
})

it('the rules can name the home, and so move a world out of a region that has crashed', {
  tags: ['long'],
}, async () => {
  const { eu, start, run } = twoRegions({ ...townRules, homeRegion: () => undefined })
  await eu.join('ann')
  drop(eu.room(), 3)
  await run(11_000)
  eu.crash()
  const rules = { ...townRules, homeRegion: 'us' }
  await expect(start('asia', { rules }).join('ann')).rejects.toMatchObject(homeIs('us'))
  const us = start('us', { rules })
  await us.join('bob', 'match')
  await run(15_000)
  await us.join('ann')
  expect([coinsIn(us.room()), goldIn(us.room())]).toEqual([[3], [7]])
  await expect(start('eu').join('cy')).rejects.toMatchObject(homeIs('us'))
})

it('a world that a region inherits while it runs gets its home there', async () => {
  const { run, start, away, clock } = regionsLab(town, townRules)
  await start(undefined).join('ann')
  const us = start('us')
  await expect(us.join('bob')).rejects.toMatchObject({ code: 'NOT_READY' })
  const host = { database: away(10), nowMs: () => clock.now(), drawId: String, mayAct: () => true, wants() {} }
  const after = (ms: number, work: () => void) => void clock.at(clock.now() + ms, work)
  const inherited = Object.assign(new SaveSession({ ...host, after }, 1), { id: 'run-1', state: 'inherited' })
  const blamed = new BlamedRows(host.database, () => {})
  new SaveRowLoader(inherited, { ...host, after, blamed, silence: () => ({}) }).settle('room:town:main', 'eu')
  await expect(us.join('bob')).rejects.toMatchObject({ code: 'NOT_READY' })
  Object.assign(inherited, { state: 'open' })
  await run(1_100)
  await expect(us.join('bob')).rejects.toMatchObject(homeIs('eu'))
})

it('a server without a region ignores homes', async () => {
  const { start } = regionsLab(town, { ...townRules, homeRegion: 'eu' })
  const server = start(undefined)
  await server.join('ann')
  expect(goldIn(server.room())).toEqual([10])
})

it('a home that is no name of a region is an error', async () => {
  const { eu } = twoRegions({ ...townRules, homeRegion: () => 'Europe' })
  await expect(eu.join('ann')).rejects.toThrow('rules.homeRegion is "Europe"')
})
