/** Tests real shards of two versions in one cluster: the same schema, with the build names "one" and "two". */
import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { afterEach, expect, it } from 'vitest'
import { endingsInBackground } from '../../../scripts/rigs/in-background.ts'
import { type Server, serve } from '../../src/index.ts'
import type { PageHandler } from '../../src/transport/listener.ts'
import { SocketPeer } from '../operations/socket-peer.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

const PATIENT = { timeout: 20_000 }
const shards: Server<Walkers>[] = []
const drains: string[] = []
const inBackground = endingsInBackground()

afterEach(() => {
  drains.length = 0
  inBackground(Promise.all(shards.splice(0).map((shard) => shard.close())))
})

function pageOf(build: string): PageHandler {
  const answer: PageHandler = ({ headers }, response) =>
    response.writeHead(200, { 'Content-Security-Policy': `connect-src ${headers.host}` }).end(`page ${build}`)
  return Object.assign(answer, { hasFile: () => true })
}

async function start(name: string, build: string): Promise<Server<Walkers>> {
  const join = shards.flatMap(({ cluster }) => cluster?.address ?? [])
  const shard = await serve(
    { ...walkers, build },
    { ...walkerRules, upgrade: false, onDrain: (room, _ms, { newVersion }) => drains.push(`${room.id} ${newVersion}`) },
    {
      ...{ host: '127.0.0.1', log: () => {}, spectators: {}, handleRequest: pageOf(build) },
      cluster: {
        ...{ cluster: 'versions', name, port: 0, keys: [Buffer.alloc(32, 7).toString('base64')] },
        ...(join.length === 0 ? { found: 'alone' } : { join }),
      },
    },
  )
  shards.push(shard)
  const known = (one: Server<Walkers>) => {
    const { versions = [], views } = one.cluster?.status() ?? {}
    return (views?.leaseLeftMs ?? 0) > 0 && versions.flatMap((version) => version.shards).length === shards.length
  }
  await expect.poll(() => shards.every(known), PATIENT).toBe(true)
  return shard
}

/** Sends a hello, follows redirects, and returns the connection with its welcome or refusal. */
async function come(url: string, hello: object): Promise<{ peer: SocketPeer; answer: Record<string, unknown> }> {
  const peer = await SocketPeer.connect(url)
  peer.say({ t: 'hello', protocol: PROTOCOL_VERSION, game: walkers.id, schema: walkers.schemaHash, ...hello })
  const answer = await Promise.race(['welcome', 'refused', 'moved'].map((type) => peer.next(type)))
  if (answer.t === 'moved') return come(String(answer.url), hello)
  return answer.code === 'NOT_READY' ? come(url, hello) : { peer, answer }
}

const httpOf = ({ url }: Server<Walkers>) => new URL('/', url.replace('ws:', 'http:'))
const stopping = ({ messages }: SocketPeer) => messages.filter(({ kind }) => kind === 'stopping')

it('rooms, standbys and moves stay within their version, and a current page is never told to reload', {
  tags: ['long'],
  timeout: 120_000,
}, async () => {
  const [a, b, c] = [await start('a', 'one'), await start('b', 'two'), await start('c', 'one')]
  const rooms = ['r1', 'r2', 'r3', 'r4']
  const peers = await Promise.all(rooms.map((room) => come(b.url, { room, build: 'one' })))
  await come(a.url, { room: 'fresh', build: 'two' })
  expect([...b.rooms.keys()]).toEqual(['fresh'])
  const copies = () => [a, b, c].flatMap(({ cluster }) => cluster?.status()?.standby.held.map(({ id }) => id) ?? [])
  await expect.poll(() => copies().sort(), PATIENT).toEqual(rooms)
  expect(b.cluster?.status()?.standby.held).toEqual([])

  expect((await come(b.url, { room: 'r1', build: 'two' })).answer).toMatchObject({
    code: 'ROOM_FULL',
    message: expect.stringContaining('runs another version'),
  })
  const resume = peers[0]?.answer.resume
  expect((await come(b.url, { room: 'r1', build: 'two', resume })).answer.code).toBe('RESUME_REFUSED')
  expect((await come(b.url, { room: 'r1', build: 'zero' })).answer.code).toBe('SCHEMA_MISMATCH')
  expect((await come(b.url, { room: 'r1' })).answer.t).toBe('welcome')

  await a.drain({ timeoutMs: 20_000 })
  expect([...c.rooms.keys()].sort()).toEqual(rooms)
  expect(peers.flatMap(({ peer }) => stopping(peer))).toEqual([])
})

it('while two versions take players, a reload gets the page of the later one from any shard', {
  tags: ['long'],
  timeout: 120_000,
}, async () => {
  const [a, b] = [await start('a', 'one'), await start('b', 'two')]
  const pageAt = async (shard: Server<Walkers>, headers = {}) => (await fetch(httpOf(shard), { headers })).text()
  const reload = { 'Cache-Control': 'max-age=0' }
  expect(await Promise.all([pageAt(a), pageAt(a, reload), pageAt(b, reload)])).toEqual([
    'page one',
    'page two',
    'page two',
  ])
})

it('a match plays on on the last shard of its version, which ends when its players have left', {
  tags: ['long'],
  timeout: 120_000,
}, async () => {
  const old = await start('a', 'one')
  const next = await start('b', 'two')
  const first = await come(next.url, { room: 'den', build: 'one' })
  const drained = old.drain({ timeoutMs: 600_000 })
  const notice = await first.peer.next('notice', 'stopping')
  expect(notice.newVersion).toBe(true)
  expect(notice.ms).toBeGreaterThan(500_000)

  const metrics = () => fetch(new URL('/metrics', httpOf(next))).then((answer) => answer.text())
  await expect.poll(metrics, PATIENT).toContain('tickmesh_cluster_outdated_players 1\n')
  expect(await metrics()).toContain('tickmesh_cluster_version_rooms{version="one"} 1\n')
  expect(await metrics()).toContain('tickmesh_cluster_own_version{version="two"} 1\n')
  expect(next.lobby?.room('den')?.state).toBe('open')

  const second = await come(next.url, { room: 'den', build: 'one' })
  expect(await second.peer.next('notice', 'stopping')).toMatchObject({ newVersion: true })
  const spectator = await come(next.url, { room: 'den', build: 'one', spectate: 0 })
  expect(await spectator.peer.next('notice', 'stopping')).toMatchObject({ newVersion: true })
  for (const { url } of [old, next])
    expect((await come(url, { room: 'other', build: 'one' })).answer.code).toBe('SCHEMA_MISMATCH')
  expect((await come(old.url, { room: 'other', build: 'two' })).answer.t).toBe('welcome')

  const page = await fetch(httpOf(old))
  expect(await page.text()).toBe('page two')
  expect(page.headers.get('content-security-policy')).toBe(`connect-src ${httpOf(old).host}`)
  expect(await (await fetch(new URL('/assets/page.js', httpOf(old)))).text()).toBe('page one')

  expect(drains).toEqual(['den true'])
  expect(stopping(first.peer)).toHaveLength(1)
  for (const { peer } of [first, second]) peer.say({ t: 'leave' })
  await drained
})
