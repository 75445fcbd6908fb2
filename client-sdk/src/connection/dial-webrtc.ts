/** Opens a link for `link: 'webrtc'` and `link: 'auto'`. Only pages with one of these options load this file. */
import { NetError } from '@tickmesh/shared'
import type { DialledLink, DialOptions } from './dial-options.ts'
import { connectWebRtc } from './webrtc-link.ts'
import type { ConnectOptions } from './websocket-link.ts'

/** Passed in: if this file imported it, bundlers would move its code into one more file that every page loads. */
type ConnectWebSocket = (url: string, options: ConnectOptions) => Promise<DialledLink>

const DEFAULT_TIMEOUT_MS = 10_000
const DEFAULT_WEBRTC_TIMEOUT_MS = 3_000
/** With `auto`, WebRTC gets this head start. If it is not open by then, a WebSocket is dialled as well. */
const HEAD_START_MS = 250

export function dialWebRtc(url: string, options: DialOptions, fallback: ConnectWebSocket): Promise<DialledLink> {
  return options.link === 'auto' ? new Race(url, options, fallback).run() : connectWebRtc(url, options)
}

const OTHER_USED = { code: 'LEFT', message: 'another link opened first and is used instead.' } as const
const CANCELLED = {
  code: 'LEFT',
  message: 'connecting was cancelled by `signal`. Connect again with a new one.',
} as const

/** Tries WebRTC. If it is slow to open, dials a WebSocket as well, and uses that if WebRTC fails. */
class Race {
  readonly #url: string
  readonly #options: DialOptions
  readonly #connectWebSocket: ConnectWebSocket
  readonly #stop = new AbortController()
  readonly #startedMs: number
  #settled = false
  #webSocketDialled = false
  #webrtcFailed = false
  /** An open WebSocket, used only if WebRTC fails. */
  #reserve: DialledLink | undefined
  #webSocketError: unknown

  constructor(url: string, options: DialOptions, connectWebSocket: ConnectWebSocket) {
    this.#url = url
    this.#options = options
    this.#connectWebSocket = connectWebSocket
    this.#startedMs = options.scheduler.now()
  }

  run(): Promise<DialledLink> {
    const options = this.#options
    const stop = this.#stop
    const { scheduler, signal, timeoutMs = DEFAULT_TIMEOUT_MS, webrtcTimeoutMs = DEFAULT_WEBRTC_TIMEOUT_MS } = options
    return new Promise((resolve, reject) => {
      const cancel = scheduler.at(this.#startedMs + HEAD_START_MS, () => this.#dialWebSocket(take, giveUp))
      const settle = (): boolean => {
        if (this.#settled) return false
        this.#settled = true
        cancel()
        signal?.removeEventListener('abort', onAbort)
        return true
      }
      const take = (link: DialledLink): void => {
        if (!settle()) return link.close(OTHER_USED)
        stop.abort()
        if (this.#reserve !== link) this.#reserve?.close(OTHER_USED)
        resolve(link)
      }
      const giveUp = (error: unknown): void => {
        if (!settle()) return
        stop.abort()
        this.#reserve?.close(CANCELLED)
        reject(error)
      }
      const onAbort = (): void => giveUp(new NetError(CANCELLED.code, CANCELLED.message, ''))
      signal?.addEventListener('abort', onAbort, { once: true })
      if (signal?.aborted === true) return onAbort()
      const attempt = { ...options, signal: stop.signal, timeoutMs: Math.min(webrtcTimeoutMs, timeoutMs) }
      // In a promise, so that a URL that WebRTC cannot use also leads to the WebSocket.
      new Promise<DialledLink>((opened) => opened(connectWebRtc(this.#url, attempt))).then(take, () => {
        this.#webrtcFailed = true
        if (this.#reserve !== undefined) take(this.#reserve)
        else if (this.#webSocketError !== undefined) giveUp(this.#webSocketError)
        else this.#dialWebSocket(take, giveUp)
      })
    })
  }

  #dialWebSocket(take: (link: DialledLink) => void, giveUp: (error: unknown) => void): void {
    if (this.#settled || this.#webSocketDialled) return
    this.#webSocketDialled = true
    const { scheduler, timeoutMs = DEFAULT_TIMEOUT_MS } = this.#options
    const leftMs = Math.max(0, this.#startedMs + timeoutMs - scheduler.now())
    this.#connectWebSocket(this.#url, { scheduler, timeoutMs: leftMs, signal: this.#stop.signal }).then(
      (link) => {
        if (this.#webrtcFailed || this.#settled) take(link)
        else this.#reserve = link
      },
      (error: unknown) => {
        this.#webSocketError = error
        if (this.#webrtcFailed) giveUp(error)
      },
    )
  }
}
