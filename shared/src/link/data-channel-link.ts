/**
 * A Link over the two data channels of a WebRTC connection, in browsers and in Node. The caller wraps its channels in a
 * `ChannelPort`, and reports their events to the link. If too many datagrams wait to be sent, new ones are dropped. If
 * too many reliable messages wait, the link ends.
 */
import type { Cancel, Scheduler } from '../time/scheduler.ts'
import { POISON } from './buffer-pool.ts'
import type { fromWebSocketClose, toWebSocketClose, truncateUtf8 } from './close-codes.ts'
import { DatagramFragmenter, DatagramReassembler } from './datagram-fragmentation.ts'
import type { CloseReason, Lane, Link, LinkReceiver } from './link.ts'

/** The functions of the data channels that the link calls. None of them may throw an error. */
export interface ChannelPort {
  /** Bytes that were sent on this channel but are not on the network yet. */
  bufferedBytes(lane: Lane): number
  /** Returns false if the channel is closed or refuses the message. `bytes` may be overwritten after the call. */
  send(lane: Lane, bytes: Uint8Array): boolean
  /** Sends text on the reliable channel, after all earlier messages. */
  sendText(text: string): void
  /** Closes the connection and frees its memory. The link calls this once, and then never uses the port again. */
  free(): void
}

export interface ChannelLinkOptions {
  readonly scheduler: Scheduler
  /** If a larger message arrives, the link closes with TOO_LARGE. */
  readonly maxMessageBytes: number
  /** Limit for the bytes that are waiting to be sent. Above it, the link closes with TOO_SLOW. */
  readonly maxBufferedBytes: number
  /** How long to wait for the peer's answer to a close, in ms; 2,000 by default. */
  readonly closeTimeoutMs?: number
  /** How long the network may be interrupted before the link ends with CONNECTION_LOST, in ms; 5,000 by default. */
  readonly disconnectedMs?: number
  /**
   * Receives errors that `onMessage` throws. The link then closes with INTERNAL. Without this function, the errors are
   * thrown again.
   */
  readonly onDefect?: (error: unknown) => void
}

/** Clients load the link on demand. If it imported these, every client would download them as a chunk of their own. */
interface CloseCodec {
  readonly toWebSocketClose: typeof toWebSocketClose
  readonly fromWebSocketClose: typeof fromWebSocketClose
  readonly truncateUtf8: typeof truncateUtf8
}

/** The largest message that all common browsers accept on a data channel. */
export const MAX_CHANNEL_MESSAGE_BYTES = 262_144

/**
 * Limit for the bytes that are waiting to be sent. Above it, further datagrams are dropped, as they would arrive too
 * late to be useful.
 */
const MAX_WAITING_DATAGRAM_BYTES = 65_536
/** At most this many messages are kept until `attach` is called. */
const MAX_EARLY = 16
/** After answering a close, the connection stays open this long, so that the answer reaches the peer. */
const LINGER_MS = 200

/**
 * Messages of the game are binary. The only text message is the one that closes the link. It has the form `<code>
 * <text>`, with the code and text of a WebSocket close.
 */
const CLOSE = /^(4\d{3}) ([\s\S]*)$/
const MAX_CLOSE_BYTES = 123

const LOST: CloseReason = { code: 'CONNECTION_LOST', message: 'The connection broke. Connect again.' }
const nothing = (): void => {}

interface Early {
  readonly lane: Lane
  readonly bytes: Uint8Array
}

export class DataChannelLink implements Link {
  readonly kind = 'webrtc'
  readonly ordered = false
  readonly #port: ChannelPort
  readonly #options: ChannelLinkOptions
  readonly #codec: CloseCodec
  readonly #splitter: DatagramFragmenter
  readonly #joiner: DatagramReassembler
  #receiver: LinkReceiver | undefined
  /** Messages that arrived before `attach`, in order. Undefined once they were delivered. */
  #early: Early[] | undefined = []
  #ended: CloseReason | undefined
  #endedHere = false
  #isReported = false
  #freed = false
  #cancelFree: Cancel = nothing
  #cancelLost: Cancel | undefined

  constructor(port: ChannelPort, options: ChannelLinkOptions, codec: CloseCodec) {
    this.#codec = codec
    this.#port = port
    this.#options = options
    this.#splitter = new DatagramFragmenter((bytes) => void port.send('datagram', bytes))
    this.#joiner = new DatagramReassembler((bytes) => this.#take('datagram', bytes))
  }

  get bufferedBytes(): number {
    return this.#freed ? 0 : this.#port.bufferedBytes('reliable') + this.#port.bufferedBytes('datagram')
  }

  get isFreed(): boolean {
    return this.#freed
  }

  attach(receiver: LinkReceiver): void {
    this.#receiver = receiver
    this.#soon(() => this.#handOnEarly())
  }

  send(lane: Lane, bytes: Uint8Array): void {
    if (this.#ended !== undefined) return
    if (lane === 'datagram') {
      // If too many bytes wait already, drop this datagram. A newer one will follow.
      if (this.#port.bufferedBytes('datagram') > MAX_WAITING_DATAGRAM_BYTES) return
      if (this.#splitter.send(bytes)) return
    }
    this.#sendReliable(bytes)
  }

  close(reason: CloseReason): void {
    if (this.#ended !== undefined) return
    this.#end(reason, true)
    this.#sendClose(reason)
    this.#freeAfter(this.#options.closeTimeoutMs ?? 2_000)
  }

  /** Call this for each binary message. The link may keep and overwrite `bytes`. */
  onBytes(lane: Lane, bytes: Uint8Array): void {
    if (this.#ended !== undefined) return
    const { maxMessageBytes } = this.#options
    if (bytes.length > maxMessageBytes) {
      const text = `a message has ${bytes.length} bytes, but at most ${maxMessageBytes} are allowed. Send smaller ones.`
      return this.close({ code: 'TOO_LARGE', message: text })
    }
    if (lane === 'reliable') this.#take(lane, bytes)
    else if (this.#joiner.receive(bytes) === 'malformed')
      this.close({
        code: 'MALFORMED',
        message: 'a part of a datagram has a wrong length or number. Update both sides.',
      })
  }

  onText(lane: Lane, text: string): void {
    const close = lane === 'reliable' ? CLOSE.exec(text) : null
    if (close === null)
      return this.close({ code: 'MALFORMED', message: 'A text message arrived. Send only binary ones.' })
    // This side has closed the link already, so no answer is needed.
    if (this.#ended !== undefined) return this.#free()
    const { fromWebSocketClose, truncateUtf8 } = this.#codec
    const reason = fromWebSocketClose(Number(close[1]), truncateUtf8(close[2] ?? '', MAX_CLOSE_BYTES))
    this.#end(reason, false)
    this.#sendClose(reason)
    this.#freeAfter(LINGER_MS)
  }

  /** Call this when the network is interrupted. The link then waits for a while, because the network may recover. */
  onInterrupted(): void {
    if (this.#ended !== undefined || this.#cancelLost !== undefined) return
    const { scheduler, disconnectedMs = 5_000 } = this.#options
    this.#cancelLost = scheduler.at(scheduler.now() + disconnectedMs, () => this.onGone())
  }

  onRestored(): void {
    this.#cancelLost?.()
    this.#cancelLost = undefined
  }

  /** Call this when the connection or one of its channels has closed. */
  onGone(): void {
    this.#end(LOST, false)
    this.#free()
  }

  #sendReliable(bytes: Uint8Array): void {
    if (bytes.length > MAX_CHANNEL_MESSAGE_BYTES) {
      const text = `a message has ${bytes.length} bytes, but a data channel carries at most ${MAX_CHANNEL_MESSAGE_BYTES}. Send smaller ones.`
      return this.close({ code: 'TOO_LARGE', message: text })
    }
    // Reliable messages must not be lost, so a channel that refuses such a message ends the link.
    if (!this.#port.send('reliable', bytes)) return this.onGone()
    const { maxBufferedBytes } = this.#options
    if (this.bufferedBytes <= maxBufferedBytes) return
    this.#end(
      {
        code: 'TOO_SLOW',
        message: `more than ${maxBufferedBytes} bytes waited: the peer reads too slowly. Connect again.`,
      },
      true,
    )
    // Do not tell the peer the reason: that message would wait behind all the other bytes.
    this.#free()
  }

  #sendClose(reason: CloseReason): void {
    const { code, text } = this.#codec.toWebSocketClose(reason)
    this.#port.sendText(`${code} ${text}`)
  }

  #take(lane: Lane, bytes: Uint8Array): void {
    if (this.#early === undefined) this.#deliver(lane, bytes)
    else if (this.#receiver !== undefined || this.#early.length < MAX_EARLY)
      this.#early.push({ lane, bytes: lane === 'reliable' ? bytes : bytes.slice() })
    else if (lane === 'reliable')
      this.close({
        code: 'BAD_STATE',
        message: `more than ${MAX_EARLY} messages arrived before attach(). Call it before the next await.`,
      })
  }

  #deliver(lane: Lane, bytes: Uint8Array): void {
    const { onDefect } = this.#options
    try {
      this.#receiver?.onMessage(lane, bytes)
    } catch (error) {
      if (onDefect === undefined) throw error
      onDefect(error)
      this.close({
        code: 'INTERNAL',
        message: 'The server has an error, so it had to disconnect you. Join again.',
      })
    } finally {
      bytes.fill(POISON)
    }
  }

  #handOnEarly(): void {
    const early = this.#early ?? []
    this.#early = undefined
    for (const { lane, bytes } of early) if (!this.#endedHere) this.#deliver(lane, bytes)
    this.#reportEnd()
  }

  #end(reason: CloseReason, here: boolean): void {
    if (this.#ended !== undefined) return
    this.#ended = reason
    this.#endedHere = here
    this.onRestored()
    // Do not call `onClose` during a call to the link, but a moment later. If messages that arrived before `attach`
    // still wait, `#handOnEarly` delivers them and then calls `onClose`.
    if (this.#early === undefined) this.#soon(() => this.#reportEnd())
  }

  #reportEnd(): void {
    if (this.#ended === undefined || this.#isReported) return
    this.#isReported = true
    this.#receiver?.onClose(this.#ended)
  }

  #soon(run: () => void): void {
    this.#options.scheduler.at(this.#options.scheduler.now(), run)
  }

  #freeAfter(delayMs: number): void {
    if (this.#freed) return
    const { scheduler } = this.#options
    this.#cancelFree = scheduler.at(scheduler.now() + delayMs, () => this.#free())
  }

  #free(): void {
    if (this.#freed) return
    this.#freed = true
    this.#cancelFree()
    this.#port.free()
  }
}
