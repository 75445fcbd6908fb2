/** What `useHall` and `useRoom` make of links, against real servers. */
import { defineGame, defineRules, type LobbyPlace } from 'tickmesh'
import { join, lobby, type Regions, roomAddress, spectate } from 'tickmesh/client'
import { type ServeOptions, serve } from 'tickmesh/server'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { type HallOptions, useHall } from '../src/react/index.ts'
import { Tab } from './fake-tab.ts'
import { hooked } from './react-root.ts'

const game = defineGame({ id: 'hall', maxPlayers: 2 })
const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 20_000, interval: 5 })
const LONG = { tags: ['long'] }
const NONE = { error: { code: 'ROOM_NOT_FOUND' }, isBusy: false, place: undefined }

async function start(options: ServeOptions = {}) {
  const server = await serve(game, defineRules(game, {}), { host: '127.0.0.1', lobby: true, log: () => {}, ...options })
  onTestFinished(() => server.close())
  return server
}

async function enter(...asked: [LobbyPlace, { guest?: string; retryMs?: number }?]) {
  const room = await join(game, ...asked)
  onTestFinished(() => room.leave())
  return room
}

/** A host creates a room, and sits in it. */
async function hostRoom(url: string): Promise<string> {
  const hall = await lobby(game, url)
  const place = await hall.create({ code: true }).finally(() => hall.close())
  return (await enter(place)).id
}

async function open(end: string, url: string | Regions, options: HallOptions = {}) {
  const tab = new Tab(`http://game.test/${end}`)
  const hall = await hooked((props: HallOptions) => useHall(game, url, props), options)
  const close = () => hall.unmount()
  onTestFinished(close)
  const place = async () => {
    await soon(() => hall.now?.place ?? hall.now?.error).toHaveProperty('room')
    return hall.now?.place as LobbyPlace
  }
  return { tab, hall, place, close }
}

afterAll(async () => {
  // React's scheduler may still look at the window.
  await new Promise(setImmediate)
  vi.unstubAllGlobals()
})

it('a mangled link finds its room and is corrected, and a wrong one creates nothing', async () => {
  const server = await start()
  const code = await hostRoom(server.url)
  const { tab, hall, place } = await open(`#${code.toLowerCase()}%22).`, server.url)
  const found = await place()
  expect([(await enter(found)).id, tab.location.href]).toEqual([code, `http://game.test/#${code}`])

  tab.click(`#${code.toLowerCase()}`)
  await soon(() => tab.location.href).toBe(`http://game.test/#${code}`)
  expect(hall.now?.place).toBe(found)

  for (const wrong of [code.slice(1), 'ZZZZZZ', 'café']) {
    tab.click(`#${wrong}`)
    await soon(() => hall.now).toMatchObject(NONE)
    hall.now?.leave()
    await soon(() => hall.now?.error).toBeUndefined()
  }
  expect([...server.rooms.keys()]).toEqual([code])
})

it('a room that ends between the lookup and the join stays ended, and the join does not retry', LONG, async () => {
  const server = await start({ spectators: { minDelayMs: 0 } })
  const code = await hostRoom(server.url)
  const found = await (await open(`#${code}`, server.url)).place()
  const room = server.rooms.get(code)
  room?.call(() => room.close())
  await soon(() => server.rooms.size).toBe(0)
  await expect(enter(found, { retryMs: 600_000 })).rejects.toMatchObject({ code: 'ROOM_NOT_FOUND' })
  await expect(spectate(game, found, { retryMs: 600_000 })).rejects.toMatchObject({ code: 'ROOM_NOT_FOUND' })
  expect(server.rooms.size).toBe(0)
})

it('a full room is found by its own players and by spectators, by link and by code', LONG, async () => {
  const server = await start({ spectators: { minDelayMs: 0 } })
  const code = await hostRoom(server.url)
  const guest = 'the secret of the second player'
  const { seat } = await enter({ room: code, url: server.url }, { guest })
  const { hall, place } = await open(`?room=${code.toLowerCase()}`, server.url, { parameter: 'room' })
  const watched = await spectate(game, await place())
  await watched.leave()
  expect((await enter(await place(), { guest })).seat).toBe(seat)

  hall.now?.leave()
  await soon(() => hall.now?.place).toBeUndefined()
  hall.now?.find(`Come! http://game.test/?lang=en&room=${code}.`)
  expect((await enter(await place(), { guest })).seat).toBe(seat)
})

it("a reload returns to the tab's own room without the lobby, and recreates it after a restart", LONG, async () => {
  const before = await start()
  const code = await hostRoom(before.url)
  const first = await open(`#${code}`, before.url)
  await first.place()
  first.close()
  const reloaded = vi.spyOn(performance, 'getEntriesByType').mockReturnValue([{ type: 'reload' } as never])
  onTestFinished(() => reloaded.mockRestore())
  // A new page has only the tab's storage.
  new Tab('http://game.test/')
  expect(roomAddress().place).toBeUndefined()
  const after = await start({ lobby: false })
  const second = await open(`#${code}`, after.url)
  expect((await enter(await second.place())).id).toBe(code)
})

it('a link is looked up again when its player has logged in', LONG, async () => {
  const server = await start({ authenticate: ({ auth }) => (auth === 'secret' ? { id: 'ann' } : undefined) })
  const room = await join(game, server.url, { room: 'den', auth: 'secret' })
  onTestFinished(() => room.leave())
  const { hall } = await open('#den', server.url)
  await soon(() => hall.now?.error?.code).toBe('UNAUTHENTICATED')
  hall.render({ auth: 'secret' })
  await soon(() => hall.now?.place?.room).toBe('den')
})

it('with regions, a link or a pasted text leads to the region that it names', LONG, async () => {
  const [eu, us] = [await start({ region: 'eu' }), await start({ region: 'us-east' })]
  const regions = { eu: eu.url, 'us-east': us.url }
  const code = await hostRoom(us.url)
  await enter({ room: 'den', url: us.url })
  const { tab, hall, place } = await open(`#${code.toLowerCase()}.`, regions, { region: 'eu' })
  const room = await enter(await place())
  expect([room.id, room.region, tab.location.href]).toEqual([code, 'us-east', `http://game.test/#${code}`])
  await room.leave()
  tab.click('#US-east.den')
  await soon(() => hall.now?.place).toMatchObject({ room: 'den', region: 'us-east' })
  tab.click('#den')
  await soon(() => hall.now).toMatchObject(NONE)
  for (const [text, id] of [
    ['Join http://game.test/#us-east.den!', 'den'],
    [`${code.replaceAll('-', ' ').toLowerCase()}.`, code],
    [`The code is ${code}!`, code],
  ] as const) {
    hall.now?.leave()
    await soon(() => hall.now).toMatchObject({ place: undefined, error: undefined })
    hall.now?.find(text)
    expect(await place()).toMatchObject({ room: id, region: 'us-east' })
  }
  expect(eu.rooms.size).toBe(0)
})
