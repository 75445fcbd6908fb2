/** Tests what new players hear from a shard that stops. Other shards are fakes. */
import { createLinkPair } from '@tickmesh/shared/internal'
import { describe, expect, it, vi } from 'vitest'
import type {
  OtherShard,
  ProxyConnection,
  RoomDirectory,
  RoomLookupResult,
} from '../../src/connections/room-directory.ts'
import type { PeerInfo } from '../../src/host/peer-info.ts'
import { RawClient, TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

const ELSEWHERE = 'ws://shard-2/tickmesh'

function start(
  other: OtherShard | undefined,
  found: RoomLookupResult | Promise<RoomLookupResult>,
  proxy?: Partial<ProxyConnection>,
) {
  const directory: RoomDirectory = {
    find: () => found,
    create: () => found,
    carry: () => (proxy === undefined ? undefined : { send: () => {}, close: () => {}, ...proxy }),
    otherShard: () => other,
  }
  const server = new TestServer(walkers, walkerRules, { directory })
  server.host.runner.openRoom('main')
  return server
}

const HERE: RoomLookupResult = { kind: 'here', epoch: [1, 1, 1] }
const THERE: RoomLookupResult = {
  kind: 'there',
  place: { room: 'main', url: ELSEWHERE, shard: 'other', epoch: [1, 1, 1] },
}

function enter(server: TestServer<Walkers>, info: PeerInfo = {}) {
  const client = server.connect({}, undefined, true, info)
  client.hello({ room: 'main' })
  server.run(50)
  return client
}

describe('a shard that stops', () => {
  it.each([
    ['to another shard', { url: ELSEWHERE }, {}, 'moved', 'MOVED'],
    ['to the same address, if that leads to all shards', { url: undefined }, {}, 'refused', 'NOT_READY'],
    ['back to the shard that proxies them', { url: ELSEWHERE }, { carried: true }, 'refused', 'NOT_READY'],
    ['away, if there is no other shard', undefined, {}, 'refused', 'SERVER_STOPPING'],
  ] as const)('sends new players %s', async (_, other, info, message, code) => {
    const server = start(other, new Promise(() => {}))
    const waiting = enter(server, info)
    server.host.close()
    server.run(50)
    const late = enter(server, info)
    for (const client of [waiting, late]) {
      expect([client.messages.map(({ t }) => t), client.closed?.code]).toEqual([[message], code])
      if (message === 'moved') expect(client.of('moved')).toEqual([{ t: 'moved', room: 'main', url: ELSEWHERE }])
    }
  })

  it.each([
    ['may try again, because the room will be elsewhere', { url: ELSEWHERE }, 'NOT_READY'],
    ['hear that the server stops, if there is no other shard', undefined, 'SERVER_STOPPING'],
  ] as const)('lets its own matches end. New players %s', (_, other, code) => {
    const server = start(other, HERE)
    server.host.drain(5_000)
    expect(enter(server).of('refused')).toMatchObject([{ code }])
  })

  it.each([
    ['who have no seat yet join anew', true, 'NOT_READY'],
    ['who play come back to their seats', false, 'CONNECTION_LOST'],
  ] as const)('ends the connections that it proxies: players %s', async (_, isEntering, code) => {
    const server = start({ url: undefined }, THERE, { outlivesUs: true, isEntering })
    const client = enter(server)
    await new Promise((resolve) => setImmediate(resolve))
    server.host.close()
    server.run(50)
    expect(client.closed?.code).toBe(code)
  })

  it('tells the shards of the rooms that it is not their players who leave', async () => {
    const close = vi.fn<ProxyConnection['close']>()
    const server = start(undefined, THERE, { outlivesUs: true, close })
    enter(server)
    await new Promise((resolve) => setImmediate(resolve))
    server.host.close()
    server.run(50)
    expect(close.mock.calls[0]).toMatchObject([{ code: 'SERVER_STOPPING' }, true])
  })
})

/** Joins over a link that another shard proxies, sends no input, and returns to the seat long after the link has ended. */
function comeBack(isCut: boolean): RawClient {
  const server = new TestServer(walkers, walkerRules, { graceMs: 5_000 })
  const [near, far] = createLinkPair(server.scheduler, {}, {})
  const attach = far.attach.bind(far)
  let lose = (): void => {}
  far.attach = (receiver) => {
    lose = () => receiver.onClose({ code: 'CONNECTION_LOST', message: '' }, isCut)
    attach(receiver)
  }
  server.host.accept(far, { carried: true })
  const client = new RawClient(walkers, near)
  client.hello({ room: 'main' })
  server.run(50)
  lose()
  server.run(4_800)
  const again = server.connect()
  again.hello({ room: 'main', resume: client.welcome?.resume ?? '' })
  server.run(50)
  return again
}

describe('a player who has just joined through another shard', () => {
  it('keeps its seat for the whole grace time if that shard dies or stops', () => {
    expect(comeBack(true)).toMatchObject({ closed: undefined, welcome: { resumed: true } })
  })

  it('keeps it for a second if it has left by itself', () => {
    expect(comeBack(false).closed?.code).toBe('RESUME_REFUSED')
  })
})
