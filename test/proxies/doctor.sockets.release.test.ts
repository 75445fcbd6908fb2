/** Examines a server behind real proxies: as docs/operations/proxies.md configures them, and with what people often forget. */
import { request } from 'node:https'
import { type Server, serve } from '@tickmesh/server'
import { examineServer } from '@tickmesh/server/internal'
import { afterAll, afterEach, describe, expect, it } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { eventually } from '../../scripts/rigs/eventually.ts'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { type Crowd, crowd, crowdRules } from './crowd.ts'
import { blockOf, Certificate, type ProxyProgram, RealProxy } from './real-proxy.ts'

const LOOPBACK = { host: '127.0.0.1', development: false, log: () => {} } as const
/** An address of this machine that is not its usual one. So its pages are let in only if the proxy passes on `Host`. */
const PUBLIC_HOST = '127.0.0.2'
const certificate = new Certificate()
afterAll(() => certificate.remove())

let server: Server<Crowd> | undefined
let proxy: RealProxy | undefined
afterEach(async () => {
  await proxy?.stop()
  await server?.close()
})

/** Whether the proxy passes requests on. */
function isUp(port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port, path: '/boats/readyz', rejectUnauthorized: false, agent: false }
    request(options, (response) => resolve(response.resume().statusCode === 200))
      .on('error', reject)
      .end()
  })
}

interface Examined {
  readonly trustedProxies: readonly string[]
  /** Ends the server first, and waits until the proxy has noticed it. */
  readonly isStopped?: boolean
}

/** Returns what the doctor says about the way through the proxy. */
async function examineBehind(program: ProxyProgram, block: string, { trustedProxies, isStopped = false }: Examined) {
  server = await serve(crowd, crowdRules, { ...LOOPBACK, port: 0, trustedProxies })
  const { port } = server
  const publicPort = await freePort()
  proxy = new RealProxy(program, certificate.dir, publicPort, [port, port, port], block)
  await proxy.ready(() => isUp(publicPort))
  if (isStopped) {
    await server.close()
    // nginx notices it at the first request that fails, and HAProxy by its checks.
    expect(await isUp(publicPort)).toBe(false)
    const hasNoticed = () => program === 'nginx' || proxy?.printed.includes('has no server available') === true
    await eventually('the proxy to notice that the server has stopped', hasNoticed)
  }
  const publicUrl = `wss://${PUBLIC_HOST}:${publicPort}/boats/tickmesh`
  const findings = await examineServer({ options: { ...LOOPBACK, port, trustedProxies }, publicUrl })
  return findings.filter(({ code }) => /^(PUBLIC|PROXY|ORIGIN)/.test(code)).map(({ level, code }) => `${level} ${code}`)
}

describe.each(['nginx', 'haproxy'] as const)('the doctor behind %s', (program) => {
  const test = it.skipIf(findServer(program) === undefined)

  test('is content with the configuration in the docs', async () => {
    expect(await examineBehind(program, blockOf(program), { trustedProxies: ['loopback'] })).toEqual([
      'ok PUBLIC_URL',
      'ok PROXY',
    ])
  })

  test('waits for its health check if the server does not run yet', async () => {
    const findings = await examineBehind(program, blockOf(program), { trustedProxies: ['loopback'], isStopped: true })
    expect(findings).toEqual(['ok PUBLIC_URL', 'ok PROXY'])
  })

  test('notices that the server does not trust the proxy', async () => {
    expect(await examineBehind(program, blockOf(program), { trustedProxies: [] })).toEqual([
      'problem PROXY_NOT_TRUSTED',
      'ok PUBLIC_URL',
    ])
  })

  test('notices a proxy that does not say where players come from', async () => {
    const block = blockOf(program).replace(/.*(X-Forwarded-For|option forwardfor).*\n/, '')
    expect(await examineBehind(program, block, { trustedProxies: ['loopback'] })).toEqual([
      'problem PROXY_HIDES_PLAYERS',
      'ok PUBLIC_URL',
    ])
  })
})

describe('the doctor behind nginx with its defaults', () => {
  const test = it.skipIf(findServer('nginx') === undefined)

  test('notices that WebSockets do not get through', async () => {
    const block = blockOf('nginx').replace(/.*proxy_(set_header|http_version).*\n/g, '')
    const findings = await examineBehind('nginx', block, { trustedProxies: ['loopback'] })
    expect(findings).toEqual(['problem PUBLIC_URL_NO_UPGRADE', 'problem PROXY_HIDES_PLAYERS'])
  })

  test('notices that the server refuses its own page', async () => {
    const block = blockOf('nginx').replace(/.*proxy_set_header Host.*\n/, '')
    expect(await examineBehind('nginx', block, { trustedProxies: ['loopback'] })).toEqual([
      'problem ORIGIN_REFUSED',
      'ok PROXY',
    ])
  })
})
