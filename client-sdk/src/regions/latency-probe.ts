/**
 * Measures the round trip to a region over a WebSocket. So the probe passes the same proxies, origin check and
 * connection limit as a player, and the time for DNS and TLS does not count.
 */
import type { Link } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'
import type { ClientDependencies } from './injected-client-functions.ts'
import { type Region, spreadUrls } from './region-list.ts'

/** The shortest of these round trips counts, because a busy page or network only ever adds time. */
const ROUND_TRIPS = 3
/** The maximum number of a region's URLs that the client dials at once. */
const MAX_DIALLED = 3

export interface Prober {
  readonly host: ClientHost
  readonly open: (...given: Parameters<ClientDependencies['dial']>) => Promise<Link>
  readonly parts: ClientDependencies
}

export interface ProbeResult {
  readonly region: Region
  /** The URL that answered. */
  readonly url: string
  readonly pingMs: number
}

/** Never rejects. Resolves to undefined if the region is down, refuses this page, or has no connection left. */
export async function probe(
  prober: Prober,
  region: Region,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<ProbeResult | undefined> {
  if (signal?.aborted) return undefined
  const { host, open } = prober
  const stop = new AbortController()
  const stopWaiting = prober.parts.atOrAbort(host, host.now() + timeoutMs, signal, () => stop.abort())
  const urls = spreadUrls(region, () => host.random()).slice(0, MAX_DIALLED)
  const measure = async (url: string): Promise<ProbeResult> => {
    const link = await open(url, { scheduler: host, timeoutMs, signal: stop.signal })
    const { pingMs, name } = await roundTrips(prober, link, stop.signal)
    if (name !== region.name)
      host.warn?.(
        `the server at ${url} is ${name === undefined ? 'in no region' : `in the region "${name}"`}, so its codes do not lead to "${region.name}". Start it with --region ${region.name}.`,
      )
    return { region, url, pingMs }
  }
  const probed = await Promise.any(urls.map(measure)).catch(() => undefined)
  stopWaiting()
  stop.abort()
  return probed
}

interface Answered {
  readonly pingMs: number
  /** The server's option `region`. */
  readonly name: unknown
}

/** Closes the link at the end. Rejects if the link closes or `signal` aborts before the first answer. */
function roundTrips({ host, parts }: Prober, link: Link, signal: AbortSignal): Promise<Answered> {
  return new Promise((resolve, reject) => {
    let best: Answered | undefined
    let sent = 0
    let sentMs = 0
    const end = (): void => {
      signal.removeEventListener('abort', end)
      if (best === undefined) reject()
      else resolve(best)
      link.close({ code: 'LEFT', message: 'the probe is over.' })
    }
    const send = (): void => {
      sent++
      sentMs = host.now()
      link.send('reliable', parts.packControl({ t: 'probe' }))
    }
    link.attach({
      onClose: end,
      onMessage(_lane, bytes) {
        const { t, region } = fieldsOf(bytes, parts)
        if (t !== 'probed') return end()
        best = { pingMs: Math.min(host.now() - sentMs, best?.pingMs ?? Number.POSITIVE_INFINITY), name: region }
        if (sent < ROUND_TRIPS) send()
        else end()
      },
    })
    if (signal.aborted) return end()
    signal.addEventListener('abort', end)
    send()
  })
}

/** Before the hello, a server sends only control messages. */
function fieldsOf(
  bytes: Uint8Array,
  { decodeControl }: ClientDependencies,
): { readonly t?: unknown; readonly region?: unknown } {
  const decoded = decodeControl(bytes.subarray(1))
  return (decoded.ok && decoded.value) || {}
}
