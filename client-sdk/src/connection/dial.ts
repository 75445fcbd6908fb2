/** Opens a link: a WebSocket, WebRTC, or whichever works. WebRTC's code is loaded only when it is needed. */
import type { DialledLink, DialOptions } from './dial-options.ts'
import { connectWebSocket } from './websocket-link.ts'

export type { DialOptions, LinkChoice, LinkKind } from './dial-options.ts'

/**
 * Resolves with an open link. Call the link's `attach` before your next `await`. Rejects with a NetError:
 * CONNECT_FAILED, BAD_ARGUMENT if `url` is not valid, or LEFT if `signal` cancelled the attempt.
 */
export function dial(url: string, options: DialOptions): Promise<DialledLink> {
  const { link } = options
  if (link !== 'webrtc' && link !== 'auto') return connectWebSocket(url, options)
  return import('./dial-webrtc.ts').then(
    ({ dialWebRtc }) => dialWebRtc(url, options, connectWebSocket),
    (error: unknown) => (link === 'auto' ? connectWebSocket(url, options) : Promise.reject(error)),
  )
}
