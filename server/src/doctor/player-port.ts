/**
 * Checks the players' port, and how players reach it. If the server does not run, a small server is started on its port for
 * the time of the checks.
 */

import { NetError } from '@tickmesh/shared'
import { isThisMachine } from '../connections/local-client-detector.ts'
import type { ServeOptions } from '../settings/serve-options.ts'
import { ownAddresses } from '../transport/rtc-reachability.ts'
import type { ClockReading } from './clock-skew.ts'
import { type Findings, ok, problem, problemOf, warning } from './finding.ts'
import { askByHttp } from './network-queries.ts'
import { checkMetrics, checkProxyTrust, checkTrustedRanges } from './proxies.ts'
import { checkPublicUrl } from './public-url.ts'
import { checkReadiness, findRunningServer } from './query-running-server.ts'
import { type StubServer, startStubServer } from './stub-server.ts'
import { type PublicServer, pageOf } from './url-diagnosis.ts'

const NO_START = 'The server does not start, so players cannot join.'
const WAY_UNCHECKED = warning(
  'WAY_UNCHECKED',
  'The network path from players to the server was not checked, because there is no --public-url.',
  'Mistakes of proxies, certificates and names stay hidden.',
  'Run this again with the address of the page, such as --public-url https://game.example.',
)

/** `url` is the public URL, if there is one. Returns whether the server runs already. */
export async function* checkPlayerPort(
  options: ServeOptions,
  url: string | undefined,
  clocks: ClockReading[],
): Findings<boolean> {
  let standIn: StubServer
  try {
    // A shard lets in pages from the hosts of all shards.
    const isShard = options.cluster !== undefined && url !== undefined && URL.canParse(url)
    standIn = await startStubServer(options, isShard ? pageOf(new URL(url)) : undefined)
  } catch (error) {
    if (error instanceof NetError && error.code === 'PORT_IN_USE') return yield* checkRunning(options, url, clocks)
    yield problemOf('CANNOT_START', error, NO_START)
    return false
  }
  try {
    yield ok('PORT', `The players' port ${standIn.port} is free.`)
    yield* checkWay(standIn, options, url, clocks)
  } finally {
    await standIn.close()
  }
  return false
}

/** The port is taken: by the server itself, if it runs already. */
async function* checkRunning(
  options: ServeOptions,
  url: string | undefined,
  clocks: ClockReading[],
): Findings<boolean> {
  const server = await findRunningServer(options, askByHttp)
  if (server === undefined) {
    const message = `Another program has port ${options.port}, or an earlier version of the server.`
    yield problem('PORT_IN_USE', message, NO_START, 'Stop that program, or set another --port.')
    return false
  }
  if (server.notReady !== undefined) yield checkReadiness(server.notReady, server.trouble)
  yield* checkWay(server, options, url, clocks)
  return true
}

/** Checks how players get to the server, how it judges what its proxies say, and what gets through them. */
async function* checkWay(
  server: PublicServer,
  options: ServeOptions,
  url: string | undefined,
  clocks: ClockReading[],
): Findings {
  const { trustedProxies = [], tls } = options
  const visit = url === undefined ? undefined : yield* checkPublicUrl(url, server, clocks)
  if (url === undefined) yield WAY_UNCHECKED
  let hasProxy: boolean | undefined
  if (url !== undefined && visit !== undefined) {
    const page = pageOf(new URL(url))
    const hasTlsProxy = page.startsWith('https:') && tls === undefined
    // A request that was sent to another port, and arrives from loopback, was passed on by a program on this machine.
    const publicPort = Number(new URL(page).port || (page.startsWith('https:') ? 443 : 80))
    const isPassedOn = hasTlsProxy || (isThisMachine(visit.peer) && publicPort !== server.port)
    hasProxy = visit.forwardedFor !== undefined || isPassedOn
    yield checkProxyTrust(visit, isPassedOn, ownAddresses(true))
  }
  const trust = checkTrustedRanges(trustedProxies, hasProxy === undefined ? undefined : !hasProxy)
  if (trust !== undefined) yield trust
  const access = checkMetrics(options, hasProxy === true)
  if (access !== undefined) yield access
}
