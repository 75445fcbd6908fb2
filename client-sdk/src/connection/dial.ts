/** Opens a link: a WebSocket, WebRTC, or whichever works. WebRTC's code is loaded only when it is needed. */
import type { DialledLink, DialOptions } from './dial-options.ts'
import { connectWebSocket } from './websocket-link.ts'

export type { DialOptions, LinkChoice, LinkKind } from './dial-options.ts'

/**
 * Resolves with an open link. Call the link's `attach` before your next `await`. Rejects with a NetError:
 * CONNECT_FAILED, BAD_ARGUMENT if `url` is not valid, or LEFT if `signal` cancelled the attempt.
 */
export function dial(url: string, options: DialOptions): Promise<DialledLink> {
  const { link, signal } = options
  if (link !== 'webrtc' && link !== 'auto') return connectWebSocket(url, options)
  // The file may take long to load. After a cancel, the WebSocket's code rejects at once, with the usual error.
  const loading = new Promise<typeof import('./dial-webrtc.ts')>((resolve, reject) => {
    if (signal?.aborted === true) return reject()
    signal?.addEventListener('abort', reject)
    void import('./dial-webrtc.ts').then(resolve, reject).then(() => signal?.removeEventListener('abort', reject))
  })
  return loading.then(
    ({ dialWebRtc }) => dialWebRtc(url, options, connectWebSocket),
    (error: unknown) =>
      link === 'auto' || signal?.aborted === true ? connectWebSocket(url, options) : Promise.reject(error),
  )
}
