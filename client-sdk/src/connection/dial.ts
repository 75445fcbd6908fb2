/** Opens a link: a WebSocket or WebRTC. WebRTC's code is loaded only when it is needed. */

import { NetError } from '@tickmesh/shared'
import { atOrAbort } from '../platform/abortable-timer.ts'
import type { DialledLink, DialOptions } from './dial-options.ts'
import { importWebRtc } from './import-webrtc.ts'
import { WEBRTC_PARTS } from './webrtc-parts.ts'
import { connectWebSocket } from './websocket-link.ts'

export type { DialOptions, LinkChoice, LinkKind } from './dial-options.ts'

const DEFAULT_TIMEOUT_MS = 10_000
const DEFAULT_WEBRTC_TIMEOUT_MS = 3_000
/** With `auto`, a WebSocket gets this head start, and at most a third of the time limit. */
const HEAD_START_MS = 2_000

/**
 * Resolves with an open link. Call the link's `attach` before your next `await`. Rejects with a NetError:
 * CONNECT_FAILED, BAD_ARGUMENT if `url` is not valid, or LEFT if `signal` cancelled the attempt.
 */
export function dial(url: string, options: DialOptions): Promise<DialledLink> {
  if (options.link === 'auto' && !options.signal?.aborted) return dialEither(url, options)
  return options.link === 'webrtc' ? loadAndDial(url, options) : connectWebSocket(url, options)
}

/** Also dials WebRTC if the WebSocket fails or hangs, as behind a proxy that refuses upgrades. */
function dialEither(url: string, options: DialOptions): Promise<DialledLink> {
  const { scheduler, signal, timeoutMs = DEFAULT_TIMEOUT_MS, webrtcTimeoutMs = DEFAULT_WEBRTC_TIMEOUT_MS } = options
  const startMs = scheduler.now()
  const stop = new AbortController()
  const abort = () => stop.abort()
  signal?.addEventListener('abort', abort)
  const either = { ...options, signal: stop.signal }
  const webSocket = connectWebSocket(url, either)
  const webRtc = new Promise<void>((start) => {
    atOrAbort(scheduler, startMs + Math.min(HEAD_START_MS, timeoutMs / 3), stop.signal, start)
    webSocket.catch(start)
  }).then(() => {
    const leftMs = startMs + timeoutMs - scheduler.now()
    return loadAndDial(url, { ...either, timeoutMs: Math.min(webrtcTimeoutMs, leftMs) })
  })
  // If both fail, the WebSocket's error is the one to report. After a cancel, a new dial rejects at once with LEFT.
  return Promise.any([webSocket, webRtc])
    .catch(() => (signal?.aborted ? connectWebSocket(url, options) : webSocket))
    .finally(() => {
      signal?.removeEventListener('abort', abort)
      abort()
    })
}

/** The time limit includes loading the code for WebRTC. */
function loadAndDial(url: string, options: DialOptions): Promise<DialledLink> {
  const { scheduler, signal, timeoutMs = DEFAULT_TIMEOUT_MS } = options
  const untilMs = scheduler.now() + timeoutMs
  return loadWebRtc(options, untilMs).then<DialledLink, DialledLink>(
    ({ connectWebRtc }) =>
      connectWebRtc(url, { ...options, timeoutMs: Math.max(0, untilMs - scheduler.now()) }, WEBRTC_PARTS),
    // After a cancel, the WebSocket's code rejects at once, with the usual error.
    (error: unknown) => (signal?.aborted === true ? connectWebSocket(url, options) : Promise.reject(error)),
  )
}

/** Rejects at `untilMs`, or when `signal` cancels. */
function loadWebRtc({ scheduler, signal }: DialOptions, untilMs: number): ReturnType<typeof importWebRtc> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject()
    const stop = atOrAbort(scheduler, untilMs, signal, () =>
      reject(
        new NetError(
          'CONNECT_FAILED',
          'the code for WebRTC did not load in time.',
          'Check your network and try again.',
        ),
      ),
    )
    importWebRtc().finally(stop).then(resolve, reject)
  })
}
