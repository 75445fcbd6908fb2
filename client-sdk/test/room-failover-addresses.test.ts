import type { EpochTriple } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { RoomFailoverAddresses } from '../src/session/room-failover-addresses.ts'

const moved = (url: string, epoch?: EpochTriple) =>
  ({ t: 'moved', room: 'main', url, ...(epoch === undefined ? {} : { epoch }) }) as const

it('a client follows at most five redirects until a server accepts it', () => {
  const where = new RoomFailoverAddresses('ws://a')
  for (let hop = 0; hop < 5; hop++) expect(where.follow(where.url, moved(`ws://${hop}`))).toBe(true)
  expect(where.follow(where.url, moved('ws://z'))).toBe(false)
  expect(where.arrive('ws://a', {})).toBe(true)
  expect(where.follow(where.url, moved('ws://z'))).toBe(true)
  expect(where.next()).toBe('ws://z')
})

it('a client follows redirects only to WebSockets, and from a secure address only to secure ones', () => {
  const [plain, secure] = [new RoomFailoverAddresses('ws://a'), new RoomFailoverAddresses('wss://a')]
  for (const url of ['http://b', 'javascript:alert(1)', '', '//b', ' ws://b'])
    expect(plain.follow('ws://a', moved(url))).toBe(false)
  expect(new RoomFailoverAddresses('ws://a').follow('ws://a', moved('wss://b'))).toBe(true)
  expect(secure.follow('wss://a', moved('ws://b'))).toBe(false)
  expect([plain.url, secure.url]).toEqual(['ws://a', 'wss://a'])
  expect(new RoomFailoverAddresses().follow('', moved('http://b'))).toBe(false)
})

it('a client dials the newest address first, then all known ones in turn', () => {
  const where = new RoomFailoverAddresses('ws://a')
  expect([where.next(), where.next()]).toEqual(['ws://a', 'ws://a'])
  where.follow(where.url, moved('ws://b'))
  expect([where.next(), where.next(), where.next()]).toEqual(['ws://b', 'ws://a', 'ws://b'])
  where.next()
  where.arrive('ws://a', {})
  // After a server has accepted the client, the client tries that server's address first.
  expect([where.url, where.next(), where.next()]).toEqual(['ws://a', 'ws://a', 'ws://b'])
})

it('a client remembers the greatest epoch, and refuses servers with a lower one or without one', () => {
  const where = new RoomFailoverAddresses('ws://a')
  expect(where.arrive('ws://a', { epoch: [1, 4, 0] })).toBe(true)
  where.follow(where.url, moved('ws://b', [1, 5, 0]))
  expect(where.arrive('ws://a', { epoch: [1, 4, 9] })).toBe(false)
  expect(where.arrive('ws://a', {})).toBe(false)
  where.follow(where.url, moved('ws://c', [1, 3, 0]))
  expect(where.epoch).toEqual([1, 5, 0])
  expect(where.arrive('ws://a', { epoch: [1, 5, 0] })).toBe(true)
})

it('a client keeps at most two standbys, and only secure ones if its room has a secure address', () => {
  const where = new RoomFailoverAddresses('wss://a')
  where.arrive('wss://a', { standby: ['ws://b', 'wss://c', 'http://d', 'wss://e', 'wss://f'] })
  expect(where.standbys).toEqual(['wss://c', 'wss://e'])
  where.stand(['wss://g'])
  expect(where.standbys).toEqual(['wss://g'])
  where.arrive('wss://g', {})
  expect(where.isProtected).toBe(false)
})

it('a client also tries earlier standbys, and remembers at most six addresses', () => {
  const where = new RoomFailoverAddresses('ws://a')
  where.arrive('ws://a', { standby: ['ws://b'] })
  where.stand(['ws://c'])
  where.stand([])
  expect([where.next(), where.next(), where.next(), where.next()]).toEqual(['ws://a', 'ws://c', 'ws://b', 'ws://a'])
  for (let n = 0; n < 9; n++) where.stand([`ws://${n}`])
  const dialled = Array.from({ length: 12 }, () => where.next())
  expect([new Set(dialled).size, dialled.includes('ws://a'), dialled.includes('ws://8')]).toEqual([6, true, true])
})
