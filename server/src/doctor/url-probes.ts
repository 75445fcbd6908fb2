/**
 * Finds out where a public URL leads: sends marked requests to it, and looks whether they arrive at this server. A load
 * balancer may send each request to another server. It sends none to a server whose health it has not checked yet, so the
 * requests are repeated for some seconds.
 */

import { randomBytes } from 'node:crypto'
import { messageOf, parseJson } from '@tickmesh/shared/internal'
import { type ClockReading, clockIn } from './clock-skew.ts'
import { type Finding, problem, warning } from './finding.ts'
import type { HttpAnswer, HttpClient, Network } from './network-queries.ts'
import type { ProbeResponse, ReceivedProbe } from './request-echo-route.ts'
import { atPath, isProxyWithoutServer, leadsElsewhere, notTickmesh, type PublicServer } from './url-diagnosis.ts'

/** HAProxy and Caddy check a server's health every 2 s, as docs/operations/proxies.md has it. nginx waits 10 s after an error. */
const ROUNDS = 11
const PAUSE_MS = 1_000
const FIRST_VISITS = 12
const MORE_VISITS = 4

export interface ProbeResult {
  /** Set if the URL does not lead here, or if that cannot be said. */
  readonly finding?: Finding | undefined
  readonly visit?: ReceivedProbe
}

/** Sends marked requests until one arrives at this server. Adds the time of each answer to `clocks`. */
export async function probeBy(
  url: URL,
  server: PublicServer,
  clocks: ClockReading[],
  { ask, pause }: Pick<Network, 'ask' | 'pause'>,
): Promise<ProbeResult> {
  const others = new Set<string>()
  let refused: HttpAnswer | undefined
  for (let round = 0; round < ROUNDS; round++) {
    if (round > 0) await pause(PAUSE_MS)
    refused = undefined
    for (let n = 0; n < (round === 0 ? FIRST_VISITS : MORE_VISITS); n++) {
      const { mark, answer, visited } = await sendProbe(url, ask)
      if (visited === undefined) {
        if (!isProxyWithoutServer(answer)) return { finding: await notTickmesh(url, answer, server, ask) }
        refused = answer
        break
      }
      clocks.push(...clockIn(answer, url.host))
      try {
        const visit = await server.arrived(mark)
        if (visit !== undefined) return { visit, finding: others.size === 0 ? undefined : sharedUrl(url, server) }
      } catch (error) {
        return { finding: unsure(url, error) }
      }
      others.add(visited.server)
    }
    // A server that says itself that it is not ready gets no requests. A server that runs alone has no load balancer.
    if (server.notReady || (refused === undefined && server.ingress === undefined)) break
  }
  if (refused !== undefined && others.size === 0) return { finding: await notTickmesh(url, refused, server, ask) }
  return { finding: leadsElsewhere(url, others.size, server) }
}

function unsure(url: URL, error: unknown): Finding {
  return warning(
    'PUBLIC_URL_UNSURE',
    `${url} leads to a Tickmesh server, but it cannot be checked whether it is this one: ${messageOf(error)}.`,
    'None, if it is the right one.',
    'Run this on the same machine or in the same container as the server, with the same --metrics-token.',
  )
}

/** Several servers may share a URL if they pass players on to each other. */
function sharedUrl(url: URL, { ingress }: PublicServer): Finding | undefined {
  if (ingress === 'proxy') return undefined
  if (ingress === 'redirect')
    return problem(
      'PUBLIC_URL_SHARED',
      `${url} leads to several servers in turn, but this shard sends players to it who must reach exactly this shard.`,
      'Players get into their rooms only by chance.',
      'Set --ingress proxy on all shards, or give each a --public-url of its own.',
    )
  return problem(
    'PUBLIC_URL_SHARED',
    `${url} leads to several servers in turn, which are no cluster.`,
    'Friends who join the same room get into different ones, and players who lose the connection do not come back.',
    'Send all players to one server, or make the servers shards of a cluster: set --cluster on all.',
  )
}

/** Sends a marked request. `visited` is undefined if no Tickmesh server answers. */
export async function sendProbe(url: URL, ask: HttpClient) {
  const mark = randomBytes(16).toString('hex')
  const answer = await ask(probeUrl(url, mark), { method: 'POST' })
  return { mark, answer, visited: answer.status === 200 ? readProbe(answer) : undefined }
}

/** `url` is that at which players connect. */
export function probeUrl(url: URL, mark: string): URL {
  const to = atPath(url, `${url.pathname.replace(/\/+$/, '')}/visit`)
  to.protocol = url.protocol.replace('ws', 'http')
  to.search = `?tickmesh&mark=${mark}`
  return to
}

/** Returns undefined if the answer does not come from a Tickmesh server. */
export function readProbe({ body }: HttpAnswer): ProbeResponse | undefined {
  const read = parseJson(body) as Partial<ProbeResponse> | null | undefined
  return read?.tickmesh === 'visit' && typeof read.server === 'string' ? (read as ProbeResponse) : undefined
}
