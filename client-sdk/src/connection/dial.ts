/** Opens a link: a WebSocket, WebRTC, or whichever works. WebRTC's code is loaded only when it is needed. */
import { NetError } from '@tickmesh/shared'
import type { IceServersOption, Link, Scheduler } from '@tickmesh/shared/internal'
import { connectWebSocket } from './websocket-link.ts'

/** `auto` tries WebRTC and falls back to a WebSocket. */
export type LinkChoice = 'auto' | 'websocket' | 'webrtc'

/** The transport of an open link. */
export type LinkKind = 'websocket' | 'webrtc'

export interface DialledLink extends Link {
  readonly kind: LinkKind
}

export interface DialOptions {
  readonly scheduler: Scheduler
  /** Time limit in ms; 10,000 by default. */
  readonly timeoutMs?: number
  /** Cancels dialling, which then rejects with LEFT. */
  readonly signal?: AbortSignal
  /** `websocket` by default. */
  readonly link?: LinkChoice
  /**
   * STUN and TURN servers, as `stun:host:port`, `turn:user:password@host:port` or `{ urls, username, credential }`; none
   * by default. A function is called again for each connection.
   */
  readonly iceServers?: IceServersOption
  /** Only for `auto`: how long WebRTC may take to open before a WebSocket is used instead, in ms; 3,000 by default. */
  readonly webrtcTimeoutMs?: number
}

const DEFAULT_TIMEOUT_MS = 10_000
const DEFAULT_WEBRTC_TIMEOUT_MS = 3_000
/** With `auto`, WebRTC gets this head start. If it is not open by then, a WebSocket is dialled as well. */
const HEAD_START_MS = 250

/**
 * Resolves with an open link. Call the link's `attach` before your next `await`. Rejects with a NetError:
 * CONNECT_FAILED, BAD_ARGUMENT if `url` is not valid, or LEFT if `signal` cancelled the attempt.
 */
export function dial(url: string, options: DialOptions): Promise<DialledLink> {
  const { timeoutMs = DEFAULT_TIMEOUT_MS } = options
  if (options.link === 'webrtc') return dialWebRtc(url, options, timeoutMs)
  if (options.link === 'auto') return new Race(url, options).run()
  return connectWebSocket(url, options)
}

async function dialWebRtc(url: string, options: DialOptions, timeoutMs: number): Promise<DialledLink> {
  const { connectWebRtc } = await import('./webrtc-link.ts')
  return connectWebRtc(url, { ...options, timeoutMs })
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
  readonly #stop = new AbortController()
  readonly #startedMs: number
  #settled = false
  #webSocketDialled = false
  #webrtcFailed = false
  /** An open WebSocket, used only if WebRTC fails. */
  #reserve: DialledLink | undefined
  #webSocketError: unknown

  constructor(url: string, options: DialOptions) {
    this.#url = url
    this.#options = options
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
      const attempt = { ...options, signal: stop.signal }
      dialWebRtc(this.#url, attempt, Math.min(webrtcTimeoutMs, timeoutMs)).then(take, () => {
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
    connectWebSocket(this.#url, { scheduler, timeoutMs: leftMs, signal: this.#stop.signal }).then(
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
