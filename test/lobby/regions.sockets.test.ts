/** Two regions of real servers with one database, and real clients over loopback. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join as joinPath } from 'node:path'
import { join, type Lobby, type LobbyOptions, lobby, pingRegions, type Regions, spectate } from '@tickmesh/client'
import { type ServeOptions, type Server, serve } from '@tickmesh/server'
import { openStore } from '@tickmesh/server/database'
import type { InnerOptions } from '@tickmesh/server/internal'
import type { LobbyPlace } from '@tickmesh/shared'
import { Impairment, impairLink, type Link } from '@tickmesh/shared/internal'
import { afterEach, expect, it } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'
import { realTime } from '../../tickmesh/src/platform/real-time.ts'

const FAR_MS = 100
const ends: (() => unknown)[] = []
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end()
})

async function start(options: ServeOptions, rules = duelRules): Promise<Server<Duel>> {
  const server = await serve(duel, rules, { host: '127.0.0.1', log: () => {}, lobby: true, spectators: {}, ...options })
  ends.push(() => server.close())
  return server
}

function far(link: Link): Link {
  const direction = () => new Impairment({ delayMs: FAR_MS / 2 })
  return impairLink(link, realTime, { out: direction(), in: direction() })
}

/** The near region is not the first of the list. */
async function startBoth(near: ServeOptions = {}, both: ServeOptions = {}, rules = duelRules) {
  const us = await start({ region: 'us-east', wrapLink: far, ...both }, rules)
  const eu = await start({ region: 'eu', ...near, ...both }, rules)
  return { eu, us, regions: { 'us-east': us.url, eu: eu.url } }
}

async function enter(where: Regions | string, options: LobbyOptions = {}): Promise<Lobby> {
  const hall = await lobby(duel, where, options)
  ends.push(() => hall.close())
  return hall
}

async function play(place: LobbyPlace) {
  const room = await join(duel, place)
  ends.push(() => room.leave())
  return room
}

it('friends of two regions meet by a room code and by a party code', { tags: ['long'] }, async () => {
  const { regions } = await startBoth({}, { wrapLink: (link) => link })
  const [ada, bob] = await Promise.all([enter(regions, { region: 'eu' }), enter(regions, { region: 'us-east' })])
  const place = await bob.create({ code: true })
  expect(place.room).toMatch(/^US-EAST-[A-Z2-9]{6}$/)
  const found = await ada.find(` ${place.room.toLowerCase().replaceAll('-', ' ')}\n`)
  expect([found.room, (await play(found)).region, ada.region]).toEqual([place.room, 'us-east', 'eu'])

  const own = await ada.createParty()
  await expect(ada.joinParty('us-east-2222222')).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
  expect([ada.region, ada.party?.code ?? own.code]).toEqual(['eu', expect.stringMatching(/^EU-[A-Z2-9]{7}$/)])

  const heard: string[] = []
  ada.onClose(() => heard.push('closed'))
  ada.onChat((_channel, lines) => heard.push(...lines.map(({ text }) => text)))
  ada.lines('all')
  const called = new Promise<LobbyPlace>((resolve) => ada.onCalled(resolve))
  const { code } = await bob.createParty()
  expect((await ada.joinParty(code.toLowerCase())).members).toHaveLength(2)
  bob.say('all', 'welcome')
  const match = await bob.quickMatch()
  expect([await called, ada.region]).toMatchObject([{ room: match.room, region: 'us-east' }, 'us-east'])
  await expect.poll(() => heard).toEqual(['welcome'])
  ada.close()
  expect(heard).toEqual(['welcome', 'closed'])
})

it('finds a listed room whose id reads like a code of another region', async () => {
  const { regions } = await startBoth({}, { wrapLink: (link) => link })
  const hall = await enter(regions, { region: 'us-east' })
  await hall.create({ room: 'eu-market' })
  await expect.poll(() => hall.rooms).toHaveLength(1)
  expect(await hall.find('eu-market')).toMatchObject({ room: 'eu-market', region: 'us-east' })
})

it('a client without a list of regions can use their codes, and codes from before the region still work', async () => {
  const { url } = await start({ region: 'eu' })
  const [ada, bob] = await Promise.all([enter(url), enter(url)])
  const { room } = await ada.create({ code: true })
  await ada.create({ room: 'EUXYZ2' })
  const typed = [room.toLowerCase(), room.replace('-', ''), room.slice(3).toLowerCase(), 'eu-xyz2']
  const found = await Promise.all(typed.map((text) => bob.find(text)))
  expect(found.map((place) => place.room)).toEqual([room, room, room, 'EUXYZ2'])
  const { code } = await ada.createParty()
  for (const text of [code, code.replace('-', ''), code.slice(3)]) expect((await bob.joinParty(text)).code).toBe(code)
})

it('a client without a list of regions joins a party whose region has a long name', async () => {
  const { url } = await start({ region: 'south-america' })
  const [ada, bob] = await Promise.all([enter(url), enter(url)])
  const { code } = await ada.createParty()
  expect((await bob.joinParty(code.toLowerCase())).code).toBe(code)
})

it.each([
  ['eu', ['main']],
  [undefined, ['EU-E4MESK', 'main']],
])('an old link makes a private room again, on a server of the region %s', async (region, listed) => {
  const { url } = await start(region === undefined ? {} : { region })
  await Promise.all([play({ url, room: 'EU-E4MESK' }), play({ url, room: 'main' })])
  expect((await enter(url)).rooms.map(({ id }) => id).sort()).toEqual(listed)
})

it('refuses a region whose name cannot begin a code', async () => {
  await expect(start({ region: 'EU West' })).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
})

it('shows each ping, and passes over a region that is down', { tags: ['long'] }, async () => {
  const { eu, regions } = await startBoth()
  const pings = await pingRegions(regions)
  expect(pings.map(({ region }) => region)).toEqual(['eu', 'us-east'])
  expect(pings[1]?.pingMs).toBeGreaterThanOrEqual(FAR_MS - 2)
  await eu.close()
  expect((await enter(regions)).region).toBe('us-east')
  const room = await join(duel, regions)
  await room.leave()
  const again = await room.joinAgain()
  ends.push(() => again.leave())
  expect([room.region, again.region]).toEqual(['us-east', 'us-east'])
  expect((await pingRegions(regions))[1]).toEqual({ region: 'eu', pingMs: undefined })
})

it('creates a room in the next region if its own is full, and spectators find the room', {
  tags: ['long'],
}, async () => {
  const { regions } = await startBoth({ maxRooms: 1 })
  await play({ url: regions.eu, room: 'taken' })
  const [hall, loyal] = await Promise.all([enter(regions), enter(regions, { region: 'eu' })])
  await expect(loyal.create()).rejects.toMatchObject({ code: 'ROOM_FULL' })
  const room = await play(await hall.create())
  const watched = await spectate(duel, regions, { room: room.id })
  ends.push(() => watched.leave())
  expect([hall.region, room.region, watched.region]).toEqual(['eu', 'us-east', 'us-east'])
})

it('enters the next lobby while the nearest server drains', { tags: ['long'] }, async () => {
  const { eu, regions } = await startBoth()
  await play({ url: regions.eu, room: 'main' })
  void eu.drain({ timeoutMs: 30_000 })
  expect((await enter(regions)).region).toBe('us-east')
})

it('a guest has one account in all regions', { tags: ['long'] }, async () => {
  const folder = mkdtempSync(joinPath(tmpdir(), 'tickmesh-regions-'))
  ends.push(() => rmSync(folder, { recursive: true }))
  const identities: unknown[] = []
  const rules: typeof duelRules = { ...duelRules, onJoin: (_room, player) => void identities.push(player.identity) }
  const database = joinPath(folder, 'game.db')
  const store = await openStore(database, { endsRuns: true })
  ends.push(() => store.close())
  const shared: InnerOptions = { database, shareDatabase: async () => database }
  const { regions } = await startBoth({}, shared, rules)
  const [ada, bob] = await Promise.all([enter(regions), enter(regions, { region: 'us-east' })])
  const abroad = await bob.create({ code: true })
  await play(await ada.quickMatch())
  await play(await ada.find(abroad.room))
  await play(abroad)
  expect(identities[1]).toEqual(identities[0])
  expect(identities[2]).not.toEqual(identities[0])
})
