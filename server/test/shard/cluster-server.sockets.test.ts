/** Tests servers that are the only shard of their cluster, or lose the other one. */
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join as joinPath } from 'node:path'
import { afterEach, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { endingsInBackground } from '../../../scripts/rigs/in-background.ts'
import { type Server, serve } from '../../src/index.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

let shard: Server<Walkers> | undefined
const inBackground = endingsInBackground()

afterEach(() => shard && inBackground(shard.close()))

it('a question that no room can answer does not take the shard out of its cluster', { tags: ['long'] }, async () => {
  const cluster = { cluster: 'alone', name: 'a', port: 0, keys: [Buffer.alloc(32, 7).toString('base64')] }
  shard = await serve(walkers, walkerRules, {
    host: '127.0.0.1',
    log: () => {},
    cluster: { ...cluster, found: 'alone' },
  })
  await expect.poll(() => shard?.cluster?.status()?.views.leaseLeftMs ?? 0, { timeout: 20_000 }).toBeGreaterThan(0)
  expect(await shard.cluster?.locate('no room id!')).toEqual({ kind: 'none' })
  expect(await shard.cluster?.create({ id: 'no room id!' })).toEqual({ kind: 'none' })
  const attributes = { mode: () => 'not plain data' } as never
  await expect(shard.cluster?.create({ id: 'bad', attributes })).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  expect(await shard.cluster?.create({ id: 'good' })).toMatchObject({ kind: 'here' })
})

it('a shard that waits for others names them on /readyz, but only to programs on its machine', async () => {
  const cluster = {
    cluster: 'three',
    name: 'a',
    port: 0,
    join: ['127.0.0.1:1'],
    found: ['a', 'b', 'c'],
    dashboard: false,
  }
  shard = await serve(walkers, walkerRules, { host: '127.0.0.1', log: () => {}, cluster })
  const url = new URL('/readyz', shard.url.replace('ws:', 'http:'))
  const answer = await fetch(url)
  expect([answer.status, await answer.text()]).toEqual([
    503,
    'not in the cluster: no lease (it has found no other shard; 2 of a, b, c must start the cluster together. Missing: b, c)\n',
  ])
  const far = await fetch(url, { headers: { 'X-Forwarded-For': '203.0.113.7' } })
  expect(await far.text()).toBe('not in the cluster: no lease\n')
})

it('a shard tells others its public URL with the path of the server, and does not start with a wrong URL', async () => {
  const start = (url: string) =>
    serve(walkers, walkerRules, {
      ...{ host: '127.0.0.1', log: () => {}, path: '/play' },
      cluster: { cluster: 'alone', port: 0, found: 'alone', url },
    })
  await expect(start('game-1.example')).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  shard = await start('https://game-1.example')
  const urls = () => shard?.cluster?.status()?.views.view?.members.map(({ url }) => url)
  await expect.poll(urls, { timeout: 20_000 }).toEqual(['wss://game-1.example/play'])
})

it('a page goes on at another shard, by WebSocket and WebRTC, when the shard that it came from is gone', {
  tags: ['long'],
}, async () => {
  const folder = mkdtempSync(joinPath(tmpdir(), 'tickmesh-pages-'))
  const start = (name: string, join: readonly string[]) =>
    serve(walkers, walkerRules, {
      ...{ host: '127.0.0.1', log: () => {}, development: false, webrtc: true },
      cluster: { cluster: 'pages', name, port: 0, join, url: `wss://${name}.example`, dataDir: joinPath(folder, name) },
    })
  shard = await start('a', [])
  const members = (of = shard) =>
    of?.cluster
      ?.status()
      ?.views.view?.members.map(({ name }) => name)
      .sort()
  const other = await start('b', [shard.cluster?.address ?? ''])
  try {
    await expect.poll(() => members(), { timeout: 20_000 }).toEqual(['a', 'b'])
    // Shard a cannot remove b without b's vote, and b votes only once it knows that it is a member.
    await expect.poll(() => members(other), { timeout: 20_000 }).toEqual(['a', 'b'])
    await expect.poll(() => other.cluster?.status()?.views.leaseLeftMs, { timeout: 20_000 }).toBeGreaterThan(0)
  } finally {
    await other.close()
  }
  await expect.poll(() => members(), { timeout: 20_000 }).toEqual(['a'])

  const connect = async (origin: string) => {
    const page = new WebSocket(shard?.url ?? '', { origin })
    const [event] = await Promise.race([
      once(page, 'open').then(() => ['open']),
      once(page, 'unexpected-response').then(([, { statusCode }]) => [statusCode]),
    ])
    page.terminate()
    const signalling = await fetch(`${shard?.url.replace('ws:', 'http:')}/rtc`, {
      method: 'OPTIONS',
      headers: { Origin: origin },
    })
    return [event, signalling.headers.get('Access-Control-Allow-Origin')]
  }
  expect(await connect('https://b.example')).toEqual(['open', 'https://b.example'])
  expect(await connect('https://c.example')).toEqual([403, null])

  await shard.close()
  shard = await start('a', [])
  expect(await connect('https://b.example')).toEqual(['open', 'https://b.example'])
  rmSync(folder, { recursive: true, force: true })
})
