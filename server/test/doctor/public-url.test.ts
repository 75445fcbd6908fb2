import { isIP } from 'node:net'
import { expect, test } from 'vitest'
import type { ClockReading } from '../../src/doctor/clock-skew.ts'
import type { Finding } from '../../src/doctor/finding.ts'
import type { HttpAnswer, HttpQuery, Network } from '../../src/doctor/network-queries.ts'
import { checkPublicUrl } from '../../src/doctor/public-url.ts'
import type { PublicServer } from '../../src/doctor/url-diagnosis.ts'

const NOW_MS = Date.now()
const GOOD = {
  names: 'DNS:game.example',
  validFromMs: NOW_MS - 30 * 86_400_000,
  validUntilMs: NOW_MS + 60 * 86_400_000,
  fault: undefined,
}
const ARRIVED = {
  peer: '10.0.0.9',
  isTrusted: true,
  forwardedFor: '203.0.113.7',
  countedAs: '203.0.113.7',
  host: 'game.example',
}

function answer(status: number, body = '', headers = {}): HttpAnswer {
  return { status, headers, body, askedMs: NOW_MS, answeredMs: NOW_MS }
}

function visitOf(server: string): HttpAnswer {
  return answer(200, JSON.stringify({ tickmesh: 'visit', server }), { date: new Date(NOW_MS).toUTCString() })
}

interface Internet extends Partial<Omit<Network, 'ask'>> {
  /** What answers marked requests, in turn. */
  readonly visits?: readonly HttpAnswer[]
  /** What answers them once the proxy has checked the health of this server. */
  readonly later?: readonly HttpAnswer[]
  /** The URLs at which this server answers, whatever else answers. */
  readonly right?: string
  readonly upgrade?: HttpAnswer
}

/** The servers in `visits` are "this" one or others. */
async function check(given: string, internet: Internet = {}, server: Partial<PublicServer> = {}) {
  const { upgrade = answer(101), later, right, ...rest } = internet
  let { visits = [visitOf('this')] } = internet
  const asked: string[] = []
  const here = new Set<string | null>()
  let visit = 0
  const clocks: ClockReading[] = []
  const checks = checkPublicUrl(
    given,
    {
      path: '/tickmesh',
      port: 8080,
      ingress: undefined,
      isRunning: true,
      arrived: async (mark) => (here.has(mark) ? ARRIVED : undefined),
      ...server,
    },
    clocks,
    {
      lookUp: async (host) => [isIP(host) === 0 ? '203.0.113.1' : host],
      seeCertificate: async () => GOOD,
      isHere: (address) => address === '10.0.0.4',
      async pause() {
        if (later !== undefined) visits = later
      },
      async ask(url: URL, { method = 'GET' }: HttpQuery = {}) {
        asked.push(`${method} ${url}`)
        if (method === 'GET') return upgrade
        if (right !== undefined && url.href.startsWith(right)) return visitOf('this')
        const answered = visits[visit++ % visits.length] ?? answer(404)
        if (answered.body.includes('"this"')) here.add(url.searchParams.get('mark'))
        return answered
      },
      ...rest,
    },
  )
  const findings: Finding[] = []
  let step = await checks.next()
  for (; step.done !== true; step = await checks.next()) findings.push(step.value)
  const codes = findings.filter(({ level }) => level !== 'ok').map(({ code }) => code)
  return { findings, codes, asked, clocks, visit: step.value }
}

test('is content with a URL that leads here, and adds the missing path', async () => {
  const { codes, asked, visit, clocks } = await check('wss://game.example')
  expect(codes).toEqual([])
  expect(asked.map((request) => request.replace(/[0-9a-f]{32}$/, 'M'))).toEqual([
    'POST https://game.example/tickmesh/visit?tickmesh&mark=M',
    'GET wss://game.example/tickmesh',
  ])
  expect(visit).toEqual(ARRIVED)
  expect(clocks).toHaveLength(1)
})

test('does not compare the clock of this machine with itself', async () => {
  expect((await check('wss://game.example', { lookUp: async () => ['10.0.0.4'] })).clocks).toEqual([])
})

test('says if the name has no address, and asks nobody then', async () => {
  const lookUp = () => Promise.reject(new Error('getaddrinfo ENOTFOUND game.example'))
  const { codes, asked } = await check('wss://game.example', { lookUp })
  expect({ codes, asked }).toEqual({ codes: ['PUBLIC_URL_DNS'], asked: [] })
})

test('refuses what is no URL for players', async () => {
  expect((await check('game.example:8080')).codes).toEqual(['PUBLIC_URL'])
})

test('warns of a public URL without TLS, but not in a private network', async () => {
  expect((await check('ws://game.example')).codes).toEqual(['PUBLIC_URL_UNENCRYPTED'])
  expect((await check('ws://192.168.0.7:8080')).codes).toEqual([])
})

test.each([
  ['nothing listens', { ...answer(0), failure: 'connect ECONNREFUSED' }, 'PUBLIC_URL_CLOSED'],
  ['it redirects', answer(301, '', { location: 'https://www.game.example/' }), 'PUBLIC_URL_REDIRECT'],
  ['the proxy finds no server', answer(502), 'PUBLIC_URL_NO_SERVER'],
  ['another program answers', answer(404, '<h1>Welcome to nginx!</h1>'), 'PUBLIC_URL_OTHER'],
] as const)('says if %s', async (_, answered, code) => {
  expect((await check('wss://game.example', { visits: [answered], upgrade: answer(404) })).codes).toEqual([code])
})

test('says if a proxy passes on WebSockets alone', async () => {
  const { findings } = await check('wss://game.example', { visits: [answer(404)], upgrade: answer(101) })
  expect(findings.at(-1)).toMatchObject({ level: 'warning', code: 'PUBLIC_URL_UNSURE' })
})

test('says if a proxy does not pass on the upgrade to WebSocket', async () => {
  const { findings } = await check('wss://game.example', { upgrade: answer(404) })
  expect(findings.at(-1)).toMatchObject({ level: 'problem', code: 'PUBLIC_URL_NO_UPGRADE' })
  expect(findings.at(-1)?.remedy).toContain('proxy_set_header Upgrade')
})

test('says if the server refuses its own page, because the proxy changes the host name', async () => {
  const arrived = async () => ({ ...ARRIVED, host: '127.0.0.1:8080' })
  const { findings } = await check('wss://game.example', { upgrade: answer(403, 'ORIGIN_REFUSED') }, { arrived })
  expect(findings.at(-1)?.code).toBe('ORIGIN_REFUSED')
  expect(findings.at(-1)?.message).toContain('sends the host name 127.0.0.1:8080 instead of game.example')
  expect(findings.at(-1)?.remedy).toContain('--origins https://game.example')
})

test('asks only the server that the URL names, also if its path begins with two slashes', async () => {
  const { asked, codes } = await check('wss://game.example//other.example', {
    visits: [answer(404)],
    upgrade: answer(404),
  })
  expect(codes).toEqual(['PUBLIC_URL_OTHER'])
  expect(asked.length).toBeGreaterThan(3)
  for (const request of asked) expect(request).toMatch(/^[A-Z]+ \w+:\/\/game\.example\//)
})

const OTHERS = { visits: [visitOf('other')] }

test('says if another server answers, also after the time for health checks', async () => {
  const { codes, asked } = await check('wss://game.example', OTHERS, { ingress: 'redirect' })
  expect(codes).toEqual(['PUBLIC_URL_ELSEWHERE'])
  expect(asked).toHaveLength(12 + 10 * 4)
  expect((await check('wss://game.example', OTHERS)).asked).toHaveLength(12)
})

test.each([
  ['sends players to other shards', visitOf('other')],
  ['finds no healthy server', answer(503, 'No server is available to handle this request.')],
])('waits until the proxy has checked the health of this server, if it first %s', async (_, first) => {
  const internet = { visits: [first], later: [visitOf('this')] }
  expect((await check('wss://game.example', internet, { ingress: 'proxy' })).codes).toEqual([])
})

test('names the health check as a cause, because the configuration may be right', async () => {
  const remedyFor = async (visits: readonly HttpAnswer[], server: Partial<PublicServer>) =>
    (await check('wss://game.example', { visits }, server)).findings.at(-1)?.remedy
  expect(await remedyFor([visitOf('other')], { ingress: 'proxy' })).toContain('health check')
  expect(await remedyFor([answer(503)], {})).toContain('health check')
  expect(await remedyFor([visitOf('other')], { isRunning: false })).toContain('the same --port or PORT')
})

test('blames no proxy for leaving out a server that takes no new players', async () => {
  const server = { ingress: 'proxy', notReady: 'overloaded: 1 of 1 rooms' } as const
  const { findings } = await check('wss://game.example', OTHERS, server)
  expect(findings.at(-1)).toMatchObject({ level: 'warning', code: 'PUBLIC_URL_UNSURE' })
  expect(findings.at(-1)?.message).toContain('overloaded: 1 of 1 rooms')
  const none = await check('wss://game.example', { visits: [answer(503)] }, server)
  expect(none.findings.at(-1)?.remedy).toContain('Fix the problem that NOT_READY reports')
})

test.each([
  ['https://game.example/game', '/tickmesh', 'wss://game.example/tickmesh'],
  ['https://game.example/arena/', '/tickmesh', 'wss://game.example/arena/tickmesh'],
  ['https://game.example/tickmesh', '/play/', 'wss://game.example/play/'],
])('names the right path if %s misses it', async (given, path, right) => {
  const internet = { visits: [answer(405)], upgrade: answer(404), right: right.replace('wss:', 'https:') }
  const { findings } = await check(given, internet, { path })
  expect(findings.at(-1)).toMatchObject({ code: 'PUBLIC_URL_PATH', remedy: `Set --public-url ${right}.` })
})

test.each([
  ['http://game.example:443', 'https://game.example:443'],
  ['ws://game.example:443/arena', 'wss://game.example:443/arena'],
])('says to write https if the port of %s speaks TLS, and keeps the path', async (given, right) => {
  const visits = [answer(400, 'Client sent an HTTP request to an HTTPS server.')]
  const { findings } = await check(given, { visits, upgrade: answer(400) })
  expect(findings.at(-1)).toMatchObject({ code: 'PUBLIC_URL_TLS', remedy: `Set --public-url ${right}.` })
})

test.each([
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'does not speak TLS'],
  ['ERR_SSL_TLSV1_ALERT_INTERNAL_ERROR', 'no certificate for game.example'],
  ['ERR_SSL_SSL/TLS_ALERT_HANDSHAKE_FAILURE', 'no certificate for game.example'],
])('explains the TLS error %s in words', async (code, text) => {
  const error = Object.assign(new Error('80DC61CCD37F0000:error:0A00010B:SSL routines'), { code })
  const { findings } = await check('https://game.example/arena', { seeCertificate: () => Promise.reject(error) })
  if (text === 'does not speak TLS') expect(findings.at(-1)?.remedy).toContain('http://game.example/arena, or')
  expect(findings.at(-1)?.message).toContain(text)
  expect(findings.at(-1)?.message).not.toContain('routines')
})

test('a URL that several shards share works only if they pass players on', async () => {
  const visits = [visitOf('other'), visitOf('another'), visitOf('this')]
  expect((await check('wss://game.example', { visits }, { ingress: 'redirect' })).codes).toEqual(['PUBLIC_URL_SHARED'])
  expect((await check('wss://game.example', { visits }, { ingress: 'proxy' })).codes).toEqual([])
  expect((await check('wss://game.example', { visits })).codes).toEqual(['PUBLIC_URL_SHARED'])
})

test('says if the server does not tell what arrived', async () => {
  const arrived = () => Promise.reject(new Error('status 403'))
  expect((await check('wss://game.example', {}, { arrived })).codes).toEqual(['PUBLIC_URL_UNSURE'])
})
