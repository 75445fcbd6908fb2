/** Like `RawSocket`, but over the data channels of the real client. */
import { INPUT, type Link } from '@tickmesh/shared/internal'
import { connectWebRtc } from '../../../client-sdk/src/connection/webrtc-link.ts'
import { realTime } from '../../../tickmesh/src/platform/real-time.ts'
import { problemText } from '../problem-text.ts'
import type { ScannerHost } from './frame-scanner.ts'

export class RtcSocket {
  readonly #destroyed = new AbortController()
  #link: Link | undefined

  constructor(port: number, path: string, host: ScannerHost, onOpen: () => void) {
    const { signal } = this.#destroyed
    const end = (why: string) => void (signal.aborted || host.onEnd(why))
    connectWebRtc(`ws://127.0.0.1:${port}${path}`, { scheduler: realTime, signal }).then(
      (link) => {
        this.#link = link
        link.attach({
          onMessage: (_lane, bytes) => host.onMessage(bytes, 0, bytes.length),
          onClose: ({ message }) => end(message),
        })
        onOpen()
      },
      (error) => end(problemText(error)),
    )
  }

  send(bytes: Uint8Array, length = bytes.length): void {
    this.#link?.send(bytes[0] === INPUT ? 'datagram' : 'reliable', bytes.subarray(0, length))
  }

  /** Ends the connection without calling `onEnd`. */
  destroy(): void {
    this.#destroyed.abort()
    this.#link?.close({ code: 'LEFT', message: 'the player left.' })
  }
}
