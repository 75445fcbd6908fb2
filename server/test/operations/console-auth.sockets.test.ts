/** Tests who gets into the console, on a single server and on shards. */
import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { text } from 'node:stream/consumers'
import { createServer as createTlsServer } from 'node:tls'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Keyring } from '../../src/cluster/net/keyring.ts'
import { PEER_TLS } from '../../src/cluster/net/peer-stream.ts'
import { CONSOLE_STREAM, ProxyDialer } from '../../src/cluster/net/proxy-dialer.ts'
import { type LogLine, serve } from '../../src/index.ts'
import type { InnerOptions } from '../../src/internal.ts'
import { ACTIONS } from '../../src/operations/dashboard/admin-action-table.ts'
import { ConsoleRpc } from '../../src/shard/console-rpc.ts'
import { walkerRules, walkers } from '../test-game.ts'
import { skipWithout } from '../transport/native-uws.ts'
import { SocketPeer } from './socket-peer.ts'

const READS = 'a-token-that-only-reads'
const CHANGES = 'a-token-that-also-changes'
const TABLES = 'a-token-for-the-dashboard'
const TOKENS = { readTokens: [{ name: 'ann', token: READS }], changeTokens: [{ name: 'bob', token: CHANGES }] }
const ALONE = { cluster: 'door', name: 'a', port: 0, found: 'alone' } as const

async function start(options: InnerOptions, base = '') {
  const lines: LogLine[] = []
  const server = await serve(walkers, walkerRules, { host: '127.0.0.1', log: (line) => lines.push(line), ...options })
  onTestFinished(() => server.close())
  const send = async (path: string, method: string, headers: object, body?: string) => {
    const to = { host: '127.0.0.1', port: server.port, path: `${base}/dashboard${path}`, agent: false }
    // After a refusal, the server may reset the connection.
    const asked = request({ ...to, method, headers: { ...headers } }).on('error', () => {})
    const [answer] = await once(asked.end(body), 'response')
    const said = await text(answer)
    const isJson = answer.headers['content-type'] === 'application/json'
    return { status: answer.statusCode, headers: answer.headers, body: isJson ? JSON.parse(said) : said }
  }
  const shown = (token = '') => (token === '' ? {} : { authorization: `Bearer ${token}` })
  return {
    server,
    lines,
    get: (path: string, token?: string) => send(path, 'GET', shown(token)),
    act: (name: string, token?: string, headers = {}, body = '{}') =>
      send(`/api/${name}`, 'POST', { 'content-type': 'application/json', ...shown(token), ...headers }, body),
  }
}

it('without a token, a single server leaves /dashboard to the game, also in development', async () => {
  const { get, act } = await start({ development: true, handleRequest: (_, response) => response.end('the game') })
  expect([(await get('')).body, (await act('overview')).body]).toEqual(['the game', 'the game'])
})

describe.each(['ws', 'uWebSockets.js'] as const)('over %s,', (transport) => {
  it('only a token opens the console, and only in its header', async () => {
    skipWithout(transport)
    const { act, get, lines } = await start({ transport, console: TOKENS })
    expect((await act('session', READS)).body).toMatchObject({ name: 'ann', rights: ['read'], hasCluster: false })
    expect((await act('session', CHANGES)).body).toMatchObject({ name: 'bob', rights: ['read', 'change'] })
    const strangers = [
      act('rooms'),
      act('rooms', `${READS}x`),
      act(`rooms?token=${READS}`),
      act('rooms', '', { cookie: READS }),
    ]
    expect((await Promise.all(strangers)).map(({ status }) => status)).toEqual([401, 401, 401, 401])
    expect((await act('rooms', READS)).body).toEqual({ count: 0, rooms: [], missing: [] })
    expect((await get('')).headers['content-security-policy']).toContain("frame-ancestors 'none'")
    expect(JSON.stringify(lines)).not.toContain('a-token')
  })
})

it('a token that only reads adds nothing to the record, whichever action it tries', async () => {
  const { act, server } = await start({ database: 'memory', console: TOKENS })
  const args = JSON.stringify({ account: 'eve', subject: 'eve', board: 'gold', room: 'main', text: 'eve' })
  await act('account.export', CHANGES, {}, args)
  for (const name of Object.keys(ACTIONS)) await act(name, READS, {}, args)
  expect(await server.accounts?.record()).toMatchObject([{ by: 'bob', action: 'export' }])
})

it('a request that is no action gets a clear refusal', async () => {
  const { act, get } = await start({ console: TOKENS })
  const refused = await Promise.all([
    get('/api/rooms', READS),
    act('constructor', READS),
    ...['', '[]', 'null', '{"a'].map((body) => act('rooms', READS, {}, body)),
  ])
  expect(refused.map(({ status, body }) => `${status} ${body.code}`)).toEqual(Array(6).fill('400 BAD_ARGUMENT'))
  expect((await act('rooms', READS, { 'content-length': 2_000_000 })).status).toBe(413)
})

it('under dev, the author needs no token, and other sites, names and proxies do not pass for the author', async () => {
  const { act, server } = await start({ isUnderDev: true })
  const own = { origin: `http://127.0.0.1:${server.port}`, 'sec-fetch-site': 'same-origin' }
  expect((await act('session', '', own)).body.rights).toEqual(['read', 'change', 'dev'])
  const rebound = `other.example:${server.port}`
  for (const [status, headers] of [
    [401, { origin: 'http://127.0.0.1:5173' }],
    [401, { origin: 'null' }],
    [401, { host: rebound, origin: `http://${rebound}` }],
    [401, { host: `0.0.0.0:${server.port}` }],
    [401, { host: 'localhost:5173' }],
    [401, { 'x-forwarded-for': '127.0.0.1' }],
    [403, { 'sec-fetch-site': 'same-site' }],
    [400, { 'content-type': 'text/plain' }],
    [400, { 'content-type': 'application/x-www-form-urlencoded' }],
  ] as const)
    expect((await act('rooms', '', headers)).status, JSON.stringify(headers)).toBe(status)
})

it('a game that is attached to an app has the actions below its path', async () => {
  const app = createServer((_, response) => response.end('the app'))
  await once(app.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void app.close())
  const { act } = await start({ attachTo: app, console: TOKENS }, '/tickmesh')
  expect((await act('overview', READS)).body).toMatchObject({ verdict: 'fine', database: 'none' })
})

it("the token of the cluster's tables, and a shard's own machine, get no action", { tags: ['long'] }, async () => {
  const guarded = await start({ cluster: { ...ALONE, dashboard: { token: TABLES } }, console: TOKENS })
  const open = await start({ cluster: ALONE })
  const off = await start({ cluster: { ...ALONE, dashboard: false }, console: TOKENS })
  expect((await guarded.act('session', TABLES)).body).toMatchObject({ rights: [], hasCluster: true })
  const answers = [
    [guarded.act('rooms', TABLES), open.act('rooms'), open.act('session', TABLES)],
    [TABLES, READS, ''].map((token) => guarded.get('/state.json', token)),
    [READS, ''].map((token) => off.get('/state.json', token)),
  ]
  expect((await Promise.all(answers.flat())).map(({ status }) => status)).toEqual([
    403, 403, 401, 200, 200, 401, 200, 401,
  ])
})

it('each shard shows the whole cluster, and names a shard that has other tokens', { tags: ['long'] }, async () => {
  const NO_LEASE = expect.stringContaining('no lease')
  const keys = [Buffer.alloc(32, 7).toString('base64')]
  const a = await start({ cluster: { ...ALONE, keys }, console: TOKENS })
  const joins = { cluster: 'door', name: 'b', port: 0, keys, join: [a.server.cluster?.address ?? ''] }
  const b = await start({ cluster: joins, console: { readTokens: TOKENS.readTokens } })
  for (const { act } of [a, b])
    await expect
      .poll(async () => (await act('overview', READS)).body, { timeout: 20_000 })
      .toMatchObject({
        shards: ['a', 'b'].map((shard) => ({ shard })),
        reasons: expect.not.arrayContaining([NO_LEASE]),
      })
  const place = await a.server.cluster?.create({ id: 'plaza' })
  const [owner, name] = place?.kind === 'here' ? [a, 'a'] : [b, 'b']
  await SocketPeer.join(owner.server.url, walkers, { room: 'plaza' })
  for (const { act } of [a, b]) {
    const answerTo = (action: string) => expect.poll(async () => (await act(action, READS)).body)
    await answerTo('overview').toMatchObject({ players: 1, rooms: 1 })
    await answerTo('rooms').toMatchObject({ rooms: [{ id: 'plaza', players: 1, shard: name }] })
  }
  // A busy machine may add other reasons.
  const { reasons } = (await a.act('overview', CHANGES)).body
  expect(reasons).toContainEqual(expect.stringContaining('the shard b does not know your token'))
})

it('the operator learns that a shard which did not answer may have acted', async () => {
  const keyring = new Keyring('door', [])
  const pskCallback = () => keyring.streamKeys()[0]?.psk ?? null
  const other = createTlsServer({ ...PEER_TLS, ALPNProtocols: [CONSOLE_STREAM], pskCallback }, (socket) => {
    socket.on('error', () => {}).on('data', () => socket.end('{"result":'))
  })
  await once(other.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void other.close())
  const member = { name: 'b', address: `127.0.0.1:${Object(other.address()).port}` }
  const calls = new ConsoleRpc(new ProxyDialer(keyring), () => [])
  await expect(calls.ask(member, {})).rejects.toThrow('the shard b did not answer. It may have acted')
})
