/** Opens a link: a WebSocket or WebRTC. WebRTC's code is loaded only when it is needed. */

import { NetError } from '@tickmesh/shared'
import { atOrAbort } from '../at-or-abort.ts'
import type { DialledLink, DialOptions } from './dial-options.ts'
import { connectWebSocket } from './websocket-link.ts'

export type { DialOptions, LinkChoice, LinkKind } from './dial-options.ts'

const DEFAULT_TIMEOUT_MS = 10_000

/**
 * Resolves with an open link. Call the link's `attach` before your next `await`. Rejects with a NetError:
 * CONNECT_FAILED, BAD_ARGUMENT if `url` is not valid, or LEFT if `signal` cancelled the attempt.
 */
export function dial(url: string, options: DialOptions): Promise<DialledLink> {
  return options.link === 'webrtc' ? loadAndDial(url, options) : connectWebSocket(url, options)
}

/** The time limit includes loading the code for WebRTC. */
function loadAndDial(url: string, options: DialOptions): Promise<DialledLink> {
  const { scheduler, signal, timeoutMs = DEFAULT_TIMEOUT_MS } = options
  const untilMs = scheduler.now() + timeoutMs
  return loadWebRtc(options, untilMs).then<DialledLink, DialledLink>(
    ({ connectWebRtc }) => connectWebRtc(url, { ...options, timeoutMs: Math.max(0, untilMs - scheduler.now()) }),
    // After a cancel, the WebSocket's code rejects at once, with the usual error.
    (error: unknown) => (signal?.aborted === true ? connectWebSocket(url, options) : Promise.reject(error)),
  )
}

/** Rejects at `untilMs`, or when `signal` cancels. */
function loadWebRtc({ scheduler, signal }: DialOptions, untilMs: number): Promise<typeof import('./webrtc-link.ts')> {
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
    import('./webrtc-link.ts').finally(stop).then(resolve, reject)
  })
}
