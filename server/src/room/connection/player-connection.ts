/**
 * The connection to one client. It sends in the right order: the welcome first, and in a room with standbys nothing before they
 * have the tick that it belongs to. The game's messages are numbered: those that may have been lost with a connection
 * are sent again over the next connection.
 */

import { type CloseReason, NetError, type NetErrorCode, retryOf } from '@tickmesh/shared'
import {
  ANSWER_INDEX,
  cutText,
  type Link,
  packControl,
  SERVER_CONTROL_LIMITS,
  shortened,
  type Travel,
} from '@tickmesh/shared/internal'
import { type HeldOutput, Outbox } from './held-output.ts'
import type { LevelSender } from './level-sender.ts'
import { QueuedMessages } from './queued-messages.ts'
import { ResendBuffer } from './resend-buffer.ts'

export interface ConnectionOptions {
  readonly clock: { nowMs(): number }
  /** Keeps messages back until their tick is logged. Undefined in a room without a log. */
  readonly held?: HeldOutput | undefined
  /** After this time without a message from the client, its connection ends. */
  readonly maxSilenceMs?: number | undefined
}

interface ClientState {
  /** A direct bot reads the room's history instead of snapshots, and sends no input messages. */
  isDirectBot: boolean
  /** The guest secret that the client should keep, if it has joined without a database's account. */
  guest?: string | undefined
  /** Set while the client waits for a persistent room to wake: repeats its admission on the same connection. */
  admitAgain?: () => void
  /** The client sends late inputs again. False for a direct bot, and in a resumed room until the client is back. */
  resendsInputs?: boolean
  /** The client's page is not the one that this server serves, but most often an earlier version. */
  hasOtherPage: boolean
  /** The address from which the client connected last, for bans. */
  address?: string | undefined
  /** The server has told the client to send the inputs of this many ticks at once. */
  batchTicks?: number
  /** Whether the client was last told to keep a reserve against lost batches. */
  hasReserve?: boolean
  /** The client can show the screen of another player. */
  takesWatch?: boolean
  /** Set on a quiet connection, which has short forms. Without standbys, it has one heartbeat in this many ms. */
  beatMs?: number | undefined
  /** The client was last told that its room has standbys. It then expects a heartbeat every second. */
  hasStandbys?: boolean
  /** The server that has accepted this connection offers no WebRTC. */
  lacksWebRtc?: boolean
  /** Sends the room's level, if the game has one. */
  level?: LevelSender | undefined
  /** The connection works, but the client may doubt that, because this server has just stood still. */
  mayDoubt?: boolean
  /** When the client's last ping arrived. */
  pingedMs?: number
  /** The `drift` of that ping. A client can lie about it, so no check may depend on it. */
  clockDriftPct?: number | undefined
}

/** After these codes, a player may return to its seat: the connection was lost by accident. */
export const RECONNECTABLE_CODES: ReadonlySet<NetErrorCode> = new Set(['CONNECTION_LOST', 'TIMED_OUT', 'TOO_SLOW'])

/** Stands in for the connection of a player who has none. It ignores everything. */
export const NO_LINK: Link = { ordered: true, bufferedBytes: 0, attach: () => {}, send: () => {}, close: () => {} }

export const MAX_SILENCE_MS = 15_000
/** Clients ignore warnings and reasons with more UTF-16 code units than this, so longer ones are cut. */
const MAX_TEXT_LENGTH = 1000

/** Packs a control message for a client. Its size limit is higher than that of messages from clients. */
export function packToClient(message: object): Uint8Array {
  const text = 'message' in message && typeof message.message === 'string' ? message.message : ''
  const fitting = text.length > MAX_TEXT_LENGTH ? { ...message, message: cutText(text, MAX_TEXT_LENGTH) } : message
  return packControl(fitting, SERVER_CONTROL_LIMITS)
}

/** How every packed answer to a request begins. */
const ANSWER_PREFIX = packToClient({ t: 'msg', i: ANSWER_INDEX, v: null }).slice(0, -1)

/** Messages that are sent again, or come from another shard, are only bytes. */
function isAnswer(bytes: Uint8Array): boolean {
  for (let i = 0; i < ANSWER_PREFIX.length; i++) if (bytes[i] !== ANSWER_PREFIX[i]) return false
  return true
}

/** Kept beside the reasons, because the rules get the reasons, and should not log a player's tickets with them. */
const DESTINATIONS = new WeakMap<CloseReason, Travel>()

export function travelReason(to: Travel): CloseReason {
  const reason = { code: 'TRAVEL', message: `The game continues in the room "${to.room}".` } as const
  DESTINATIONS.set(reason, to)
  return reason
}

/** Tells a client why its connection ends, and closes it. A travel has the code KICKED. */
export function sendEnd(link: Link, t: 'bye' | 'refused', reason: CloseReason & { readonly region?: string }): void {
  const { region, mayReturn } = reason
  const to = DESTINATIONS.get(reason)
  const told = { code: to === undefined ? reason.code : 'KICKED', message: reason.message } as const
  link.send(
    'reliable',
    packToClient({ t, ...told, ...(to && { to }), ...(region && { region }), ...(mayReturn && { mayReturn }) }),
  )
  link.close(told)
}

/** Clients stop retrying at this code. */
export function notRepeated(): NetError {
  const problem = 'your join did not finish. It may have counted already, so it is not repeated automatically.'
  return new NetError('JOIN_REFUSED', problem, 'Join again.')
}

export class PlayerConnection {
  link: Link
  /** False while the player has no connection. Nothing is sent then. */
  isOpen = true
  /** What has become of the welcome. Other messages wait until it is `queued`, and snapshots until it is `sent`. */
  welcome: 'missing' | 'queued' | 'sent' = 'missing'
  /** Why the connection has ended, or will end after this tick. */
  endReason: CloseReason | undefined
  /** True once the player's `onJoin` has changed saved data, or queued an effect. */
  isJoinPaid = false
  client: ClientState = { isDirectBot: false, hasOtherPage: false }
  bytesSent = 0
  readonly outbox: Outbox | undefined
  /** The game's messages to this player: how many there were, and the newest ones. */
  readonly messages: ResendBuffer
  private readonly queued = new QueuedMessages()
  private readonly clock: { nowMs(): number }

  constructor(link: Link, { clock, held, maxSilenceMs = MAX_SILENCE_MS }: ConnectionOptions) {
    this.link = link
    this.clock = clock
    this.messages = new ResendBuffer(maxSilenceMs)
    if (held === undefined) return
    this.outbox = new Outbox(held, {
      transmit: (bytes) => this.transmit(bytes),
      welcomeSent: () => {
        this.welcome = 'sent'
      },
      depart: (reason) => this.depart(reason),
    })
  }

  /** True if the connection has ended, or will end after this tick because the rules have removed the player. */
  get isEnding(): boolean {
    return !this.isOpen || this.endReason !== undefined
  }

  /** True if the client gets snapshots and changes. */
  get isWelcomed(): boolean {
    return this.isOpen && this.welcome === 'sent'
  }

  /** How many messages to this player were lost for good. */
  get lostMessages(): number {
    return this.queued.dropped + this.messages.lost
  }

  /** Sends over a new connection from now on. The caller has already closed the old one. */
  attach(link: Link): void {
    this.link = link
    this.isOpen = true
    this.endReason = undefined
    this.welcome = 'missing'
    this.outbox?.clear()
  }

  /** Takes the connection away from the player, or what is left of it, and returns it. The caller has to close it. */
  detach(): Link {
    const { link } = this
    this.link = NO_LINK
    this.isOpen = false
    this.outbox?.clear()
    return link
  }

  /** Sends a packed control message, but not before the welcome, nor before the standbys have the current tick. */
  send(bytes: Uint8Array): void {
    if (!this.isOpen) return
    if (this.welcome === 'missing') return this.queued.add(bytes)
    const { outbox } = this
    if (outbox?.isWaiting === true) return outbox.add(bytes, isAnswer(bytes) ? 'answer' : 'other')
    if (outbox?.holdsAnswers === true && isAnswer(bytes)) return outbox.add(bytes, 'answer')
    this.transmit(bytes)
  }

  /** Like `send`. While the connection is lost, keeps the newest 1,024 messages, up to 256 kB, for the next one. */
  sendLater(bytes: Uint8Array): void {
    if (this.isOpen) return this.send(bytes)
    this.queued.add(bytes)
    this.queued.trim()
  }

  /** Like `send`, but without waiting for the standbys. Use it only for what reveals nothing about the match. */
  sendNow(bytes: Uint8Array): void {
    if (!this.isOpen) return
    if (this.welcome !== 'sent') return this.send(bytes)
    this.transmit(bytes)
  }

  /** Sends a message that the game defines. If it does not arrive, it is sent again over the next connection. */
  sendMessage(bytes: Uint8Array): void {
    this.messages.add(bytes, this.clock.nowMs(), this.isOpen)
    this.send(bytes)
  }

  /**
   * Sends the welcome and `more`, then what the client has missed. `heard`: how many of the game's messages it has.
   * `isAtOnce`: the welcome does not wait for the standbys.
   */
  sendWelcome(welcome: Uint8Array, more: readonly Uint8Array[], heard?: number, isAtOnce = false): void {
    this.welcome = 'queued'
    if (this.outbox?.isWaiting === true && !isAtOnce) this.outbox.add(welcome, 'welcome')
    else {
      this.transmit(welcome)
      this.welcome = 'sent'
    }
    for (const bytes of more) this.send(bytes)
    for (const bytes of this.messages.takeMissed(heard)) this.send(bytes)
    for (const bytes of this.queued.take()) this.send(bytes)
  }

  /**
   * Tells the client the reason and closes the connection. This waits for the standbys if it is part of a tick, and not
   * a problem of the connection (`isOfLink`).
   */
  end(reason: CloseReason, isOfLink = false): void {
    if (!this.isOpen) {
      // A player that has only lost its connection can still be removed for good, for example by a kick.
      const mayReconnect = this.endReason === undefined || RECONNECTABLE_CODES.has(this.endReason.code)
      if (mayReconnect && !RECONNECTABLE_CODES.has(reason.code)) this.endReason = reason
      return
    }
    this.isOpen = false
    this.endReason ??= reason
    if (this.outbox?.holdsEnd === true && !isOfLink) return this.outbox.addEnd(reason)
    this.outbox?.clear()
    this.depart(reason)
  }

  private transmit(bytes: Uint8Array): void {
    const sent = this.client.beatMs === undefined ? bytes : shortened(bytes)
    this.bytesSent += sent.length
    this.messages.depart(bytes, this.clock)
    this.link.send('reliable', sent)
  }

  /** A client takes `refused` for proof that its join has cost nothing, and may then join anew. */
  private depart(reason: CloseReason): void {
    if (this.welcome !== 'missing') return sendEnd(this.link, 'bye', reason)
    const wouldPayAgain = this.isJoinPaid && retryOf(reason.code) !== 'never'
    sendEnd(this.link, 'refused', wouldPayAgain ? notRepeated().reason : reason)
  }
}
