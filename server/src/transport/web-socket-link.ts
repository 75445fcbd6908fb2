/** What both kinds of WebSocket links do: they deliver messages to the receiver, and report the end once. */
import type { CloseReason } from '@tickmesh/shared'
import type { LinkReceiver } from '@tickmesh/shared/internal'

export interface WebSocketLinkOptions {
  readonly maxMessageBytes: number
  readonly maxBufferedBytes: number
  /** Receives errors that the link's receiver threw in `onMessage`. Only this connection is closed then. */
  readonly onDefect: (error: unknown) => void
}

/** Close codes from this number on say why a Tickmesh client or server has closed the connection. */
const OUR_CODES = 4000

export abstract class WebSocketLink<Options extends WebSocketLinkOptions = WebSocketLinkOptions> {
  readonly ordered = true
  protected readonly options: Options
  protected isEnded = false
  protected receiver: LinkReceiver | undefined

  constructor(options: Options) {
    this.options = options
  }

  abstract close(reason: CloseReason): void

  attach(receiver: LinkReceiver): void {
    this.receiver = receiver
  }

  /** `bytes` are only valid during the call. Hot path. */
  protected deliver(bytes: Uint8Array): void {
    try {
      if (this.receiver === undefined)
        throw new Error('a message arrived before attach() was called. Call it in the accept callback.')
      this.receiver.onMessage('reliable', bytes)
    } catch (error) {
      this.options.onDefect(error)
      this.close({ code: 'INTERNAL', message: 'The server has an error, so it had to disconnect you. Join again.' })
    }
  }

  protected refuseText(): void {
    this.close({ code: 'MALFORMED', message: 'A text message arrived. Send only binary ones.' })
  }

  onPong(): void {
    if (!this.isEnded) this.receiver?.onPong?.()
  }

  /** `code` is that of the WebSocket's close, if the connection has closed. */
  protected end(reason: CloseReason, code = OUR_CODES): void {
    if (this.isEnded) return
    this.isEnded = true
    // Call `onClose` later, because the receiver may be in the middle of calling this link.
    process.nextTick(() => this.receiver?.onClose(reason, code < OUR_CODES))
  }

  /** Cut the connection after this, without a close frame: the frame would only wait behind the other unsent data. */
  protected endSlowReader(): void {
    const problem = `the client reads too slowly: more than ${this.options.maxBufferedBytes} bytes wait for it`
    this.end({ code: 'TOO_SLOW', message: `${problem}. Connect again.` })
  }
}
