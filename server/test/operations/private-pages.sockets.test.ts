/** Tests who may read metrics and dashboard without a token, and that such a reader gets no secret. */
import { connect } from 'node:net'
import { hostname } from 'node:os'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { endingsInBackground } from '../../../scripts/rigs/in-background.ts'
import { type ServeOptions, serve } from '../../src/index.ts'
import type { DashboardState } from '../../src/operations/dashboard/dashboard-state.ts'
import { redactSecrets } from '../../src/operations/dashboard/redact-secrets.ts'
import { walkerRules, walkers } from '../test-game.ts'
import { skipWithout } from '../transport/native-uws.ts'
import { exampleState } from './dashboard-example.ts'

const inBackground = endingsInBackground()
const LOOPBACK = { host: '127.0.0.1', log: () => {} }

/** Sends a request as it is written here, and returns the status of the answer. */
async function statusOf(port: number, headers: readonly string[], version = '1.1'): Promise<number> {
  const socket = connect(port, '127.0.0.1')
  const lines = headers.map((line) => line.replace('PORT', String(port)))
  socket.write([`GET /metrics HTTP/${version}`, ...lines, 'Connection: close', '', ''].join('\r\n'))
  return Number((await text(socket)).split(' ')[1])
}

describe.each(['ws', 'uWebSockets.js'] as const)('without a token, over %s,', (transport) => {
  async function start(): Promise<number> {
    skipWithout(transport)
    const server = await serve(walkers, walkerRules, { ...LOOPBACK, transport })
    onTestFinished(() => server.close())
    return server.port
  }

  it.each(['localhost', 'LOCALHOST', 'game.localhost', '127.0.0.1', '127.0.1.1', '[::1]', '0.0.0.0', hostname()])(
    'a program that asks %s gets the metrics',
    async (name) => {
      expect(await statusOf(await start(), [`Host: ${name}:PORT`])).toBe(200)
    },
  )

  it.each([
    ['a proxy that passes on the name of the site', ['Host: game.example']],
    ['a page that has pointed its name at 127.0.0.1', ['Host: other.example:PORT']],
    ['a name that only begins with localhost', ['Host: localhost.other.example:PORT']],
    ['a name that only ends with localhost', ['Host: notlocalhost:PORT']],
    ['a name that only begins like a loopback address', ['Host: 127.0.0.1.other.example:PORT']],
    ['a proxy that is asked by its public address', ['Host: 203.0.113.7:PORT']],
    ['a proxy that drops the port of a made-up host', ['Host: localhost']],
    ['a tunnel from another port', ['Host: localhost:1']],
    ['a proxy that announces an upgrade in every request', ['Connection: upgrade', 'Host: 127.0.0.1:PORT']],
    ['a proxy that only names the protocol', ['Host: 127.0.0.1:PORT', 'X-Forwarded-Proto: https']],
    ['a tunnel of Cloudflare', ['Host: localhost:PORT', 'CF-Connecting-IP: 203.0.113.7']],
  ])('%s is refused', async (_, headers) => {
    expect(await statusOf(await start(), headers)).toBe(403)
  })
})

it('without a token, a proxy that speaks HTTP/1.0 and names the address of the server is refused', async () => {
  const server = await serve(walkers, walkerRules, LOOPBACK)
  onTestFinished(() => server.close())
  expect(await statusOf(server.port, ['Host: 127.0.0.1:PORT'], '1.0')).toBe(403)
  expect(await statusOf(server.port, [], '1.0')).toBe(403)
})

describe('in production, a request from loopback, which may be that of a tunnel,', { tags: ['long'] }, () => {
  const token = 'a-token-for-the-metrics'

  /** Asks a shard that waits for another one. */
  async function ask(options: ServeOptions, headers = {}) {
    const cluster = { cluster: 'two', name: 'a', host: '127.0.0.1', port: 0, found: ['a', 'hidden-b', 'hidden-c'] }
    const shard = await serve(walkers, walkerRules, { ...LOOPBACK, development: false, cluster, ...options })
    onTestFinished(() => inBackground(shard.close()))
    const get = (path: string) => fetch(`http://127.0.0.1:${shard.port}${path}`, { headers })
    return {
      metrics: (await get('/metrics')).status,
      isTabClosed: [401, 403].includes((await get('/dashboard/state.json')).status),
      namesShards: (await (await get('/readyz')).text()).includes('hidden-b'),
    }
  }

  it('gets no metrics, and learns nothing of the shards', async () => {
    expect(await ask({})).toEqual({ metrics: 403, isTabClosed: true, namesShards: false })
    expect(await ask({ ops: { metrics: { token } } })).toEqual({ metrics: 401, isTabClosed: true, namesShards: false })
  })

  it('gets the metrics and the details of /readyz with the token', async () => {
    const seen = await ask({ ops: { metrics: { token } } }, { Authorization: `Bearer ${token}` })
    expect(seen).toEqual({ metrics: 200, isTabClosed: true, namesShards: true })
  })

  it('gets everything if the server trusts loopback', async () => {
    expect(await ask({ ops: { trustLoopback: true } })).toEqual({ metrics: 200, isTabClosed: false, namesShards: true })
  })
})

describe('the dashboard of a shard with private rooms', () => {
  const TOKEN = 'a-token-for-the-dashboard'
  const SECRETS = ['K7M2PQ', 'our-secret-den']

  /** Starts a shard with one public room and two private ones, and returns what its dashboard says. */
  async function stateText(dashboard: true | { token: string }, headers = {}): Promise<string> {
    const cluster = { cluster: 'alone', name: 'a', port: 0, found: 'alone', dashboard } as const
    const shard = await serve(walkers, walkerRules, { ...LOOPBACK, cluster })
    onTestFinished(() => inBackground(shard.close()))
    await expect.poll(() => shard.cluster?.status()?.views.leaseLeftMs ?? 0, { timeout: 20_000 }).toBeGreaterThan(0)
    await shard.cluster?.create({ id: 'plaza' })
    await shard.cluster?.create({ id: 'K7M2PQ' })
    await shard.cluster?.create({ id: 'our-secret-den', attributes: { private: true } })
    await expect.poll(() => [...(shard.cluster?.lobby?.rooms() ?? [])].length).toBe(3)
    return (await fetch(`http://127.0.0.1:${shard.port}/dashboard/state.json`, { headers })).text()
  }

  it('shows their ids nowhere if it has no token', { tags: ['long'] }, async () => {
    const json = await stateText(true)
    for (const secret of SECRETS) expect(json).not.toContain(secret)
    const { rooms }: DashboardState = JSON.parse(json)
    const hidden = expect.stringMatching(/^hidden \w{8}$/)
    expect(rooms.map(({ id }) => id).sort()).toEqual([hidden, hidden, 'plaza'])
  })

  it('shows their ids to a reader with the token', { tags: ['long'] }, async () => {
    const json = await stateText({ token: TOKEN }, { Authorization: `Bearer ${TOKEN}` })
    for (const secret of SECRETS) expect(json).toContain(secret)
  })
})

it('standbys, moves, journeys and events do not name a private room, and the room has one label in all tables', () => {
  const example = exampleState()
  const moving = [{ room: 'match-1', to: 'other', step: 'holding', sinceMs: 0 } as const]
  const state: DashboardState = {
    ...example,
    cluster: { ...example.cluster, moves: { ...example.cluster.moves, moving } },
    rooms: example.rooms.map((room) => ({ ...room, isPrivate: true })),
    journeys: [{ atMs: 0, room: 'match-that-has-ended', kind: 'lost', from: 'a', to: '' }],
    events: [{ atMs: 0, level: 'info', event: 'room-moved', message: 'room "match-1" has moved', times: 1 }],
  }
  const shown = redactSecrets(state, Uint8Array.of(1))
  expect(JSON.stringify(shown)).not.toContain('match-')
  expect(shown.cluster.standby.rooms[0]?.id).toBe(shown.rooms[0]?.id)
  expect(shown.cluster.moves.moving[0]?.room).toBe(shown.rooms[0]?.id)
  expect(redactSecrets(state, Uint8Array.of(2)).rooms[0]?.id).not.toBe(shown.rooms[0]?.id)
})
