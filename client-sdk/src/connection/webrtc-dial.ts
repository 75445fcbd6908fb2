/** The client's link over WebRTC data channels. One HTTP request to the server's port exchanges offer and answer. */
import type { NetError } from '@tickmesh/shared'
import { DataChannelLink, type IceServers, type IceServersOption } from '@tickmesh/shared/internal'
import { openPeer } from '#webrtc'
import type { PeerEvents, PeerLike } from './webrtc-like.ts'
import type { WebRtcParts } from './webrtc-parts.ts'
import type { ConnectOptions } from './websocket-link.ts'

// In the same chunk, so a client that decides for WebRTC has its code, even if a deploy has replaced the files since.
export { TransportAdvisor } from './transport-advisor.ts'

export interface ConnectWebRtcOptions extends ConnectOptions {
  /** STUN and TURN servers; none by default. */
  readonly iceServers?: IceServersOption
}

const MEBIBYTE = 1_048_576
const REMEDY =
  'Check that the server has the option "webrtc" and that its UDP ports are reachable. Or use link: "auto", which falls back to a WebSocket.'

/**
 * Resolves once both data channels are open. Call the link's `attach` before your next `await`, because only a few
 * messages are kept until then. Rejects with a NetError: CONNECT_FAILED, LEFT if cancelled, or BAD_ARGUMENT if `url` is
 * not valid.
 */
export function connectWebRtc(
  url: string,
  options: ConnectWebRtcOptions,
  parts: WebRtcParts,
): Promise<DataChannelLink> {
  const { NetError, messageOf, remedyFor } = parts
  const { scheduler, signal, timeoutMs = 10_000 } = options
  const signalUrl = signallingUrl(url, parts)
  return new Promise((resolve, reject) => {
    const stop = new AbortController()
    let peer: PeerLike | undefined
    let settled = false
    const settle = (): boolean => {
      if (settled) return false
      settled = true
      cancel()
      signal?.removeEventListener('abort', onAbort)
      return true
    }
    const fail = (error: NetError): void => {
      if (!settle()) return
      stop.abort()
      // Free the peer. If there is a link already, its `onGone` does that.
      if (link === undefined) peer?.free()
      else link.onGone()
      reject(error)
    }
    const failed = (problem: string): void =>
      fail(new NetError('CONNECT_FAILED', `${signalUrl} ${problem}.`, remedyFor(url, REMEDY)))
    const onAbort = (): void =>
      fail(new NetError('LEFT', 'connecting was cancelled by `signal`. Connect again with a new one.', ''))
    const cancel = scheduler.at(scheduler.now() + timeoutMs, () =>
      failed(`opened no channel within ${Math.round(timeoutMs)} ms`),
    )
    let link: DataChannelLink | undefined
    const onOpen = (): void => {
      if (link !== undefined && settle()) resolve(link)
    }
    signal?.addEventListener('abort', onAbort, { once: true })
    if (signal?.aborted === true) return onAbort()
    const events: PeerEvents = {
      onOpen,
      onBytes: (lane, bytes) => link?.onBytes(lane, bytes),
      onText: (lane, text) => link?.onText(lane, text),
      onInterrupted: () => link?.onInterrupted(),
      onRestored: () => link?.onRestored(),
      onGone: () => (settled ? link?.onGone() : failed('answered, but WebRTC found no path to it')),
    }
    serversOf(options, parts)
      .then((iceServers) => openPeer(iceServers, events))
      .then(async (opened) => {
        if (settled) return opened.free()
        peer = opened
        link = new DataChannelLink(opened, limitsOf(options), parts)
        const answer = await exchange(signalUrl + signallingQuery(url), await opened.offer(), stop.signal, parts)
        if (!settled) await opened.accept(answer)
      })
      .catch((error: unknown) => failed(messageOf(error)))
  })
}

async function serversOf({ iceServers = [] }: ConnectWebRtcOptions, { messageOf }: WebRtcParts): Promise<IceServers> {
  if (typeof iceServers !== 'function') return iceServers
  try {
    return await iceServers()
  } catch (error) {
    throw new Error(`was not asked, because the function iceServers failed: ${messageOf(error)}`)
  }
}

function limitsOf({ scheduler, maxMessageBytes = MEBIBYTE, maxBufferedBytes = MEBIBYTE }: ConnectOptions) {
  return { scheduler, maxMessageBytes, maxBufferedBytes }
}

/**
 * Returns the URL for exchanging offer and answer. It is the URL of the WebSocket with http: or https: instead, without
 * a query, and with `/rtc` after its path. If it has no path, the usual one of servers is taken.
 */
function signallingUrl(url: string, { NetError, withDefaultPath }: WebRtcParts): string {
  try {
    const parsed = new URL(withDefaultPath(url))
    if (/^(ws|http)s?:$/.test(parsed.protocol)) {
      return `${parsed.protocol.replace('ws', 'http')}//${parsed.host}${parsed.pathname}/rtc`
    }
  } catch {
    // An invalid URL is reported below.
  }
  throw new NetError(
    'BAD_ARGUMENT',
    `${url} is not a WebSocket URL.`,
    'Pass one like ws://localhost:8080 or wss://play.example.com.',
  )
}

/** `tickmesh` lets the server recognize the request, even if a proxy removes the path. `shard` is for a shared port. */
function signallingQuery(url: string): string {
  const [, shard] = /[?&](shard=\d+)$/.exec(url) ?? []
  return shard ? `?tickmesh&${shard}` : '?tickmesh'
}

/** Sends the WebRTC offer, and returns the server's answer. The error messages lack the URL, which the caller adds. */
async function exchange(url: string, sdp: string, signal: AbortSignal, { messageOf }: WebRtcParts): Promise<string> {
  // The JSON is sent as plain text, because browsers then send no CORS preflight request.
  const response = await fetch(url, {
    method: 'POST',
    body: JSON.stringify({ sdp }),
    signal,
    credentials: 'omit',
  }).catch((error: Error) => {
    // Node's own message is only "fetch failed".
    throw new Error(`could not be reached (${messageOf(error.cause ?? error)})`)
  })
  const body = (await response.json().catch(() => ({}))) as {
    sdp?: unknown
    webrtc?: unknown
    code?: unknown
    message?: unknown
  }
  if (response.ok && typeof body.sdp === 'string') return body.sdp
  if (body.webrtc === false) throw new Error('does not offer WebRTC')
  throw new Error(`refused with ${response.status} ${body.code ?? ''} ${body.message ?? ''}`.trim())
}
