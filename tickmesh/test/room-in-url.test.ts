import type { LobbyPlace } from 'tickmesh'
import { roomAddress, roomOfLink } from 'tickmesh/client'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { useRoomAddress } from '../src/react/index.ts'
import { Tab } from './fake-tab.ts'
import { type Hooked, hooked } from './react-root.ts'

const shown: Hooked<object, unknown>[] = []
async function show(...options: Parameters<typeof useRoomAddress>) {
  const page = await hooked(() => useRoomAddress(...options), {})
  shown.push(page)
  await vi.waitFor(() => expect(page.now).toBeDefined())
  return page
}

beforeEach(() => vi.unstubAllGlobals())
afterEach(async () => {
  for (const page of shown.splice(0)) page.unmount()
  // React still tidies up.
  await new Promise(setImmediate)
  vi.unstubAllGlobals()
})

it('follows links, the Back and the Forward button, and brings a ticket only for the first visit', async () => {
  const tab = new Tab('https://party.example/play?lang=en')
  const page = await show()
  const room = () => expect.poll(() => page.now?.place)
  expect(page.now?.place).toBeUndefined()
  const place = { room: 'E4MESK', url: 'wss://eu-1.example/tickmesh', ticket: 't' }
  page.now?.enter(place)
  await room().toBe(place)
  expect(tab.location.href).toBe('https://party.example/play?lang=en#E4MESK')
  tab.go(-1)
  await room().toBeUndefined()
  tab.go(1)
  await room().toEqual({ room: 'E4MESK', url: '/tickmesh' })
  tab.click('#kitten')
  await room().toEqual({ room: 'kitten', url: '/tickmesh' })
  page.now?.leave()
  await room().toBeUndefined()
  tab.go(-1)
  await room().toMatchObject({ room: 'kitten' })
})

it('can keep the room in a parameter of the address', async () => {
  const tab = new Tab('https://party.example/?room=den&lang=en')
  const page = await show({ parameter: 'room', url: 'wss://play.example' })
  expect(page.now?.place).toEqual({ room: 'den', url: 'wss://play.example' })
  page.now?.enter('kitten')
  expect(tab.location.href).toBe('https://party.example/?room=kitten&lang=en')
  page.now?.leave()
  expect(tab.location.href).toBe('https://party.example/?lang=en')
  await expect.poll(() => page.now?.place).toBeUndefined()
})

it.for(['.', '!', ').', '...', ',', '%22', '”', '>', '%E3%80%82', '%20', '&fbclid=1'])(
  'ignores "%s" at the end of a link',
  (end) => {
    new Tab(`https://party.example/#E4MESK${end}`)
    expect(roomAddress().place?.room).toBe('E4MESK')
    new Tab(`https://party.example/?room=den${end}`)
    expect(roomAddress({ parameter: 'room' }).place?.room).toBe('den')
  },
)

it('roomOfLink gives one room for all spellings of a link, and reloads only for another room', () => {
  new Tab('https://yard.example/?name=Ann')
  expect(roomOfLink()).toBe('main')
  const tab = new Tab('https://yard.example/#Our-Yard).')
  expect(roomOfLink()).toBe('our-yard')
  tab.click('#ｏｕｒ–yard')
  expect(tab.location.reload).not.toHaveBeenCalled()
  tab.click('#friends')
  expect(tab.location.reload).toHaveBeenCalled()
})

it('ignores addresses that cannot be a room, and refuses to go there', async () => {
  new Tab('https://party.example/#/a%20b')
  const page = await show()
  expect(page.now?.place).toBeUndefined()
  expect(() => page.now?.enter('a b')).toThrow('"a b" is not a room\'s id.')
})

it('without React, a page shows each room to which the address leads, and is told when to leave it', async () => {
  const tab = new Tab('https://party.example/#kitten')
  const address = roomAddress()
  const shown: string[] = []
  const stop = address.follow((place, signal) => {
    const name = place?.room ?? 'hall'
    shown.push(name)
    signal.onabort = () => shown.push(`${name} left`)
  })
  address.enter({ room: 'E4MESK', url: 'wss://eu-1.example/tickmesh', ticket: 't' })
  expect(address.place?.ticket).toBe('t')
  tab.go(-1)
  address.leave()
  address.leave()
  stop()
  tab.go(-1)
  expect(shown).toEqual([
    'kitten',
    'kitten left',
    'E4MESK',
    'E4MESK left',
    'kitten',
    'kitten left',
    'hall',
    'hall left',
  ])
})

it('a join that ends because the player went elsewhere is no unhandled error', async () => {
  new Tab('https://party.example/#kitten')
  const unhandled = vi.fn()
  process.on('unhandledRejection', unhandled)
  const join = (_place: LobbyPlace | undefined, signal: AbortSignal) =>
    new Promise((_, reject) => {
      signal.onabort = () => reject(new Error('cancelled'))
    })
  roomAddress().follow(join)()
  await new Promise(setImmediate)
  process.off('unhandledRejection', unhandled)
  expect(unhandled).not.toHaveBeenCalled()
})

it('with regions, a link names the region unless its code does, and leads back to it', async () => {
  const regions = { eu: 'wss://eu.example', 'us-east': 'wss://us.example' }
  const tab = new Tab('https://party.example/#kitten')
  const address = roomAddress({ url: regions })
  expect(address.place).toEqual({ room: 'kitten', url: '', regions })
  const place = { room: 'k7pq2xw', url: 'wss://us-1.example', ticket: 't', region: 'us-east', regions }
  address.enter(place)
  expect(tab.location.href).toBe('https://party.example/#us-east.k7pq2xw')
  expect(address.place).toBe(place)
  address.enter('k7pq2xw', 'eu')
  expect(address.place).toEqual({ room: 'k7pq2xw', url: '', region: 'eu', regions })
  tab.go(-1)
  expect(address.place).toEqual({ room: 'k7pq2xw', url: '', region: 'us-east', regions })
  address.enter('US-EAST-E4MESK')
  await expect.poll(() => tab.location.href).toBe('https://party.example/#US-EAST-E4MESK')
})
