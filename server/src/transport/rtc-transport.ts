/**
 * WebRTC connections with the package `node-datachannel`: takes offers, returns answers, and delivers a link once both
 * data channels are open. The number of peers is limited, and so is the time that a peer may take to open.
 *
 * The library's threads wake up a hundred times a second, so they start only with the first offer.
 */

import { NetError } from '@tickmesh/shared'
import type { Link, Scheduler } from '@tickmesh/shared/internal'
import { messageOf } from '@tickmesh/shared/internal'
import { hasCandidates, withPublicAddresses } from './rtc-answer.ts'
import { RtcIceServers, unusedTurn } from './rtc-ice-servers.ts'
import { loadRtcNative, type RtcNative } from './rtc-native.ts'
import { readOffer, writeOffer } from './rtc-offer.ts'
import { checkRtcOptions, nativeConfig, publicAddresses, type WebRtcOptions, withResolvedBind } from './rtc-options.ts'
import { RtcPeer } from './rtc-peer.ts'
import { canReach, namedAddresses } from './rtc-reachability.ts'
import { findPortFault, udpProblem } from './udp-diagnosis.ts'

export interface RtcTransportOptions {
  readonly webrtc: WebRtcOptions
  readonly maxMessageBytes: number
  readonly maxBufferedBytes: number
  /** How long a peer may take to open its channels, in ms. After that it is freed. */
  readonly openTimeoutMs: number
  /** How long a peer may take to answer a close, in ms; 2,000 by default. After that it is cut off. */
  readonly closeTimeoutMs?: number
  /** Receives errors that a link's receiver threw in `onMessage`. */
  readonly onDefect: (error: unknown) => void
  /** Gets the reason, for operators, why players cannot use WebRTC: each kind of trouble at most once a minute. */
  readonly onTrouble?: (message: string) => void
  /** Reports each kind of trouble only once. */
  readonly reportsOnce?: boolean
  /** Called once if several peers have timed out and none has ever opened, and once if TURN servers cannot be used. */
  readonly onUnreached?: (message: string) => void
}

interface Refusal {
  readonly ok: false
  readonly status: number
  readonly code: 'MALFORMED' | 'TOO_MANY_CONNECTIONS' | 'NOT_READY'
  readonly message: string
}

/** The result of an offer. If `ok` is true, `answer` must be sent to the client. */
export type OfferResult = { readonly ok: true; readonly answer: string } | Refusal

function refusal(status: number, code: Refusal['code'], message: string): Refusal {
  return { ok: false, status, code, message }
}

const STOPPING = refusal(503, 'TOO_MANY_CONNECTIONS', 'the server is stopping. Connect to another one.')
const MALFORMED = refusal(
  400,
  'MALFORMED',
  'the SDP is not an offer with data channels. Use the SDK, or connect by WebSocket.',
)

type Trouble = 'port' | 'address' | 'iceServers'

const REPORT_AGAIN_MS = 60_000
/** A single peer may time out because its player has left. */
const UNREACHED_PEERS = 2
const DEFAULT_MAX_PEERS = 1_000
const GATHER_TIMEOUT_MS = 1_000
/** The native library says this if it can open no UDP port. */
const NO_PORT = /gather/i

const scheduler: Scheduler = {
  now: () => performance.now(),
  at(timeMs, run) {
    const timer = setTimeout(run, Math.max(0, timeMs - performance.now()))
    return () => clearTimeout(timer)
  },
}

export class RtcTransport {
  readonly #native: RtcNative
  readonly #options: RtcTransportOptions
  readonly #iceServers: RtcIceServers
  /** When each kind of trouble was last reported. */
  readonly #reportedMs = new Map<Trouble, number>()
  readonly #peers = new Set<RtcPeer>()
  #closed = false
  #hasOpened = false
  #hasWarnedOfTurn = false
  #timedOut = 0

  /**
   * Rejects with BAD_STATE if the native library cannot be loaded, and with BAD_ARGUMENT for options that cannot work. If
   * there is no UDP port for players at the moment, only `onTrouble` is called, because there may be one later.
   */
  static async load(given: RtcTransportOptions): Promise<RtcTransport> {
    checkRtcOptions(given.webrtc)
    const options = { ...given, webrtc: await withResolvedBind(given.webrtc) }
    const native = await loadRtcNative()
    const transport = new RtcTransport(native, options)
    await transport.refreshIceServers()
    try {
      native.checkIceServers(transport.#iceServers.current)
    } catch (error) {
      native.release()
      const problem = `node-datachannel does not accept the option "webrtc": ${messageOf(error)}.`
      throw new NetError('BAD_ARGUMENT', problem, 'Look at webrtc.iceServers first.')
    }
    if ((await findPortFault(options.webrtc)) !== undefined) await transport.#reportPort()
    return transport
  }

  private constructor(native: RtcNative, options: RtcTransportOptions) {
    this.#native = native
    this.#options = options
    this.#iceServers = new RtcIceServers(options.webrtc.iceServers ?? [], (error) =>
      this.#report(
        'iceServers',
        () => `The function webrtc.iceServers failed: ${messageOf(error)}. The server keeps using the previous list.`,
      ),
    )
  }

  /** Calls `describe` only if it is time to report this again. */
  async #report(trouble: Trouble, describe: () => string | Promise<string>): Promise<void> {
    if (this.#options.reportsOnce && this.#reportedMs.has(trouble)) return
    const nowMs = performance.now()
    if (nowMs - (this.#reportedMs.get(trouble) ?? Number.NEGATIVE_INFINITY) < REPORT_AGAIN_MS) return
    this.#reportedMs.set(trouble, nowMs)
    this.#options.onTrouble?.(await describe())
  }

  #reportPort(): Promise<void> {
    return this.#report('port', async () => {
      const problem = await udpProblem(this.#options.webrtc)
      return `WebRTC has no UDP port for players, so they connect by WebSocket. ${problem}`
    })
  }

  get peerCount(): number {
    return this.#peers.size
  }

  /** Call this before `isOpenTo` and `answer`. It takes time only if the option `iceServers` is a function that does. */
  async refreshIceServers(): Promise<void> {
    await this.#iceServers.refresh()
    const unused = unusedTurn(this.#iceServers.named, this.#options.webrtc.portRange)
    if (unused === undefined || this.#hasWarnedOfTurn) return
    this.#hasWarnedOfTurn = true
    this.#options.onUnreached?.(`${unused.problem} ${unused.remedy}`)
  }

  /** Whether a player with this address can reach the UDP ports at the addresses that it would get. */
  isOpenTo(player: string): boolean {
    const { webrtc } = this.#options
    if (this.#iceServers.current.length > 0) return true
    const addresses = namedAddresses(webrtc)
    if (canReach(addresses, player)) return true
    // A machine without a network has only players of its own, and they lose nothing.
    if (addresses.length > 0)
      void this.#report(
        'address',
        () =>
          `WebRTC names ${addresses.join(' and ')}, which players elsewhere cannot reach, so they connect by WebSocket. Set webrtc.publicAddress to the address at which players reach this machine.`,
      )
    return false
  }

  /**
   * Answers an offer. If the client then connects, `accept` gets the link, and must call `link.attach` before it
   * returns. `onGone` is called exactly once: when the peer is gone, or at once if the offer is refused.
   */
  async answer(sdp: string, accept: (link: Link) => void, onGone: () => void): Promise<OfferResult> {
    const { webrtc } = this.#options
    const refuse = (refusal: Refusal): Refusal => {
      onGone()
      return refusal
    }
    if (this.#closed) return refuse(STOPPING)
    const { maxPeers = DEFAULT_MAX_PEERS } = webrtc
    if (this.#peers.size >= maxPeers) {
      const problem = `the server already has ${this.#peers.size} WebRTC connections, its maximum. Connect by WebSocket, or raise webrtc.maxPeers.`
      return refuse(refusal(503, 'TOO_MANY_CONNECTIONS', problem))
    }
    const offer = readOffer(sdp)
    if (offer === undefined) return refuse(MALFORMED)
    let peer: RtcPeer
    try {
      peer = this.#openPeer(writeOffer(offer, this.#iceServers.current.length > 0), accept, onGone)
    } catch (error) {
      if (!NO_PORT.test(messageOf(error))) return refuse(MALFORMED)
      void this.#reportPort()
      return refuse(refusal(503, 'NOT_READY', 'the server has no free UDP port. Connect by WebSocket.'))
    }
    const answer = await peer.answer(GATHER_TIMEOUT_MS)
    if (answer === undefined) return STOPPING
    if (!hasCandidates(answer)) {
      peer.link.onGone()
      return refusal(503, 'NOT_READY', 'the server has no network. Connect by WebSocket.')
    }
    return { ok: true, answer: withPublicAddresses(answer, publicAddresses(webrtc), webrtc.publicPort) }
  }

  #openPeer(offer: string, accept: (link: Link) => void, onGone: () => void): RtcPeer {
    const { openTimeoutMs, onDefect, webrtc } = this.#options
    // Free the peer if it does not open in time. The library does not report that a peer has failed to connect.
    const tooLate = setTimeout(() => this.#timeOut(peer), openTimeoutMs)
    const onOpen = (link: Link): void => {
      clearTimeout(tooLate)
      this.#hasOpened = true
      try {
        accept(link)
      } catch (error) {
        onDefect(error)
        link.close({ code: 'INTERNAL', message: 'The server has an error, so it had to disconnect you. Join again.' })
      }
    }
    const onFreed = (): void => {
      clearTimeout(tooLate)
      this.#peers.delete(peer)
      onGone()
    }
    let peer: RtcPeer
    try {
      const native = this.#native.createPeer(nativeConfig(webrtc, this.#iceServers.current))
      peer = new RtcPeer(native, offer, { onOpen, onFreed }, { ...this.#options, scheduler })
    } catch (error) {
      clearTimeout(tooLate)
      throw error
    }
    this.#peers.add(peer)
    return peer
  }

  #timeOut(peer: RtcPeer): void {
    peer.link.onGone()
    if (this.#hasOpened || ++this.#timedOut !== UNREACHED_PEERS) return
    this.#options.onUnreached?.(
      'No player has reached this server over UDP yet, so they stay on WebSockets. If a firewall drops UDP, choose ports with --webrtc-port-range, and open them.',
    )
  }

  /** Closes all links, waits up to `graceMs` until their clients have received the reason, then frees everything. */
  async close(graceMs = 500): Promise<void> {
    this.#closed = true
    const reason = { code: 'SERVER_STOPPING', message: 'The server is stopping. Connect again in a minute.' } as const
    for (const peer of [...this.#peers]) {
      if (peer.isOpened) peer.link.close(reason)
      else peer.link.onGone()
    }
    const untilMs = performance.now() + graceMs
    while (this.#peers.size > 0 && performance.now() < untilMs) await new Promise((resolve) => setTimeout(resolve, 10))
    // End the remaining peers through their links, so that the links also cancel their timers.
    for (const peer of [...this.#peers]) peer.link.onGone()
    this.#native.release()
  }
}
