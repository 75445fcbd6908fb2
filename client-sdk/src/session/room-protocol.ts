/** The client's side of the protocol in a joined room: passes each message of the server to the part that it is for. */
import type { CloseReason, Seat } from '@tickmesh/shared'
import {
  ANY_REPLY,
  BEAT,
  type CompiledGame,
  FULL_TEXTS,
  HELD_INPUTS,
  KILL_CAM_FRAGMENT,
  LEVEL_PIECE,
  type LevelDownload,
  type ServerMessage,
  SHORT_ATTR,
  SNAPSHOT_FRAGMENT,
  VIEW,
} from '@tickmesh/shared/internal'
import { Listeners } from '../api/listeners.ts'
import type { ConnectionState } from '../api/room.ts'
import type { ClockSync } from '../clock-sync/clock-sync.ts'
import { readServerMessage } from '../connection/read-server-message.ts'
import type { OwnerChange } from '../connection/reconnect-counters.ts'
import type { TransportAdvisor } from '../connection/transport-advisor.ts'
import type { ClientHost } from '../platform/client-host.ts'
import { RoomClient } from '../play/room-client.ts'
import type { RoomClientOptions } from '../play/room-client-options.ts'
import { ClockSyncPinger } from './clock-sync-pinger.ts'
import { GameMessageEncoder } from './game-message-encoder.ts'
import { type Handshake, isSnapshot, type Welcome } from './handshake.ts'
import { Outbox } from './outbox.ts'
import { RoomAttributes } from './room-attributes.ts'
import { RoomLoop } from './room-loop.ts'
import { RoomShutdown } from './room-shutdown.ts'
import { ServerNotices } from './server-notices.ts'
import { CONNECTED, Session, type SessionOptions, type SessionRoom } from './session.ts'

/** While the client sends no inputs, it sends a ping this often, to acknowledge snapshots and to measure the clock. */
const LOST_PING_MS = 500
/** On a quiet connection, an idle client measures the clock this often. */
const IDLE_PING_MS = 60_000
const UNREADABLE = 'the server sent a message that cannot be decoded'

export interface ProtocolOptions extends RoomClientOptions, SessionOptions {
  /** False if `sample` only gives neutral inputs, so that an idle client need not call it. */
  readonly hasSample: boolean
  readonly Advisor?: typeof TransportAdvisor
  /** Passed in, so that an offline game's build has no code for WebRTC. */
  readonly loadAdvisor?: () => Promise<{ readonly TransportAdvisor: typeof TransportAdvisor }>
  onLevel(level: object): void
}

export class RoomProtocol implements SessionRoom {
  readonly session: Session
  readonly client: RoomClient
  readonly outbox: Outbox
  readonly loop: RoomLoop
  readonly ending: RoomShutdown
  readonly attributes: RoomAttributes
  readonly messages: GameMessageEncoder
  readonly notices: ServerNotices
  /** Undefined if the game has no level. */
  readonly download: LevelDownload | undefined
  /** How many pieces of large snapshots have arrived. */
  pieces = 0
  /** As the listeners got it last. The session's own state also changes in planned moves, which no client notices. */
  connection: ConnectionState = CONNECTED
  readonly connectionListeners = new Listeners<[state: ConnectionState]>()
  readonly #host: ClientHost
  readonly #clock: ClockSync
  readonly #exchange: ClockSyncPinger
  readonly #game: CompiledGame
  readonly #loadAdvisor: ProtocolOptions['loadAdvisor']
  readonly #seat: Seat
  /** Tells a spectator who comes back whether this is still the same room. */
  readonly #seed: number
  #hasLevel = false
  #resolveReady: (() => void) | undefined
  /** The held inputs at the last change of `connection`. */
  #lastHeld = ''

  constructor(
    game: CompiledGame,
    handshake: Handshake,
    host: ClientHost,
    clock: ClockSync,
    welcome: Welcome,
    options: ProtocolOptions,
  ) {
    this.#game = game
    this.#host = host
    this.#clock = clock
    this.#seat = welcome.seat
    this.#seed = welcome.seed
    clock.onSample(handshake.sentMs, welcome.serverNowMs, welcome.serverNowMs, host.now())
    const warn = (problem: string) => host.warn?.(problem)
    const send = (message: object) => this.#sendControl(message)
    this.attributes = new RoomAttributes(welcome, game.state)
    this.notices = new ServerNotices(warn)
    this.messages = new GameMessageEncoder(game, welcome.said ?? 0, warn)
    this.#exchange = new ClockSyncPinger(host, clock, send)
    const needsAdvisor = options.link === 'auto' && !options.preferWebRtc
    this.#loadAdvisor = needsAdvisor ? options.loadAdvisor : undefined
    this.session = new Session(this, host, handshake, welcome, options)
    if (needsAdvisor && options.Advisor) this.session.advisor = new options.Advisor(game)
    this.client = new RoomClient(game, this.session.link, host, clock, options)
    this.outbox = new Outbox(this.session, this.client.counts, welcome)
    this.loop = new RoomLoop(this.client, host, clock, this, welcome, options.hasSample)
    this.ending = new RoomShutdown(this.client, host, this.session, this.outbox, this.loop)
    this.#adaptTo(welcome)
    this.download = game.level?.download({
      send,
      end: (reason) => this.end(reason),
      use: (level) => {
        this.client.snapshots.decoder.level = level
        this.client.display.useLevel(level)
        this.#hasLevel = true
        options.onLevel(level)
      },
    })
  }

  /** Resolves once there is something to draw. */
  start(): Promise<void> {
    this.#exchange.burst()
    this.loop.start()
    return new Promise((resolve) => {
      this.#resolveReady = resolve
    })
  }

  watch(nowMs: number, sleeps: boolean): number {
    const { client } = this
    this.session.advisor?.poll(nowMs)
    if (!sleeps && !client.inSync(nowMs) && nowMs - this.#exchange.lastMs > LOST_PING_MS)
      this.#exchange.ping(client.snapshots.ready ? client.snapshots.newestTick : undefined)
    if (client.timeline.clock.driftDetector?.takeChange()) this.#exchange.ping()
    const request = client.snapshots.remoteInputs?.request()
    if (request) this.#sendControl(request)
    if (this.connection.parked) {
      // Gamepads and clients in Node cause no events of a page.
      const hasMoved = !this.#host.isAway() && this.#lastHeld !== `${client.accumulator.held}`
      if (hasMoved || client.accumulator.pressStamp() || this.outbox.kept.isOwing(false))
        this.session.wake(this.connection.reason)
    }
    const nextMs = this.session.watch(nowMs, client.idle.isOn, client.timeline.isSilent, !this.outbox.kept.isEmpty)
    this.outbox.flush()
    return nextMs
  }

  ping(): void {
    this.#exchange.ping()
  }

  repeatInputs(): void {
    this.loop.wake()
    this.client.sender.repeat(this.#host.now())
  }

  end(reason: CloseReason): void {
    this.ending.end(reason)
  }

  #sendControl(message: object): void {
    if (this.loop.open) this.outbox.control(message)
  }

  receive(bytes: Uint8Array): void {
    if (!this.loop.open) return this.#receiveLast(bytes)
    const nowMs = this.#host.now()
    if (bytes[0] === BEAT) {
      // A second byte asks for an answer.
      if (bytes[1] === ANY_REPLY && nowMs - this.#exchange.lastMs < IDLE_PING_MS) this.outbox.beat()
      else if (bytes[1]) this.ping()
      return
    }
    if (isSnapshot(bytes[0])) {
      this.loop.wake()
      if (this.download && !this.#hasLevel) return this.#endMalformed('the server sent no level')
      // If a step throws, the error reaches the client, which still gets the room.
      try {
        if (!this.client.onSnapshot(bytes, nowMs))
          this.#endMalformed('the server sent a snapshot that cannot be decoded')
        else if (this.session.advisor?.onSnapshot(this.client.counts, this.#clock.delayMs, nowMs))
          this.#exchange.ping(undefined, true)
      } finally {
        this.#reportReady()
        this.messages.requests?.settleShown()
      }
      return
    }
    if (bytes[0] === SNAPSHOT_FRAGMENT) return void this.pieces++
    this.client.counts.controlIn += bytes.length
    if (this.download && bytes[0] === LEVEL_PIECE) return this.download.receive(bytes)
    if (bytes[0] === KILL_CAM_FRAGMENT) {
      this.loop.wake()
      if (this.client.display.watched?.receive(bytes)) return
    }
    if (bytes[0] === HELD_INPUTS && this.client.snapshots.remoteInputs?.receive(bytes)) return
    if (bytes[0] === SHORT_ATTR && this.attributes.patchShort(bytes)) return
    if (bytes[0] === VIEW) return this.#onView(bytes)
    const message = readServerMessage(bytes)
    if (message === undefined) return this.#endMalformed(UNREADABLE)
    this.#onControl(message, nowMs, bytes.length)
  }

  #onView(bytes: Uint8Array): void {
    this.attributes.listed()
    if (this.attributes.view.receive(bytes)) this.#reportReady()
    else this.#endMalformed(UNREADABLE)
  }

  #endMalformed(problem: string): void {
    this.end({ code: 'MALFORMED', message: `${problem}. Reload the page.` })
  }

  /** After `leave`, only confirmations matter: they show that the server is ready for more messages. */
  #receiveLast(bytes: Uint8Array): void {
    const message = isSnapshot(bytes[0]) ? undefined : readServerMessage(bytes)
    if (message?.t === 'got') this.outbox.kept.got(message.heard)
  }

  #reportReady(): void {
    if (!this.client.snapshots.ready || this.attributes.view.isAwaited || this.#resolveReady === undefined) return
    this.session.planSwitch()
    this.#resolveReady()
    this.#resolveReady = undefined
  }

  #onControl(message: ServerMessage, nowMs: number, byteLength: number): void {
    if (message.t !== 'attr') this.attributes.listed()
    switch (message.t) {
      case 'attr':
        return this.attributes.patch(message)
      case 'msg':
        if (!this.messages.receive(message.i, message.v, byteLength))
          this.#endMalformed(
            FULL_TEXTS ? `message ${message.i} from the server does not match this game's definition` : UNREADABLE,
          )
        return
      case 'pong':
        if (message.losesInputs !== undefined)
          this.session.advisor?.onLossReport(this.client.counts, message.losesInputs, nowMs)
        return this.session.answered(this.#exchange.onPong(message.id, message.serverMs, nowMs))
      case 'notice':
        return this.#onNotice(message, nowMs)
      case 'rest':
        return this.#onIdle(message.tick)
      case 'group':
        this.client.sender.batchTicks = message.ticks
        this.client.counts.reserveMs = message.reserveMs ?? 0
        return
      case 'missed':
        return this.client.events?.onMissed(message)
      case 'prior':
        return this.client.snapshots.addPrior(message.entries)
      case 'got':
        this.messages.requests?.inherited(message.inherited ?? 0)
        this.outbox.kept.got(message.heard)
        return this.outbox.flush()
      default:
        if (message.t === 'bye') this.ending.saidBye = true
        this.session.onMessage(message)
        return this.#protect()
    }
  }

  #onNotice(notice: Extract<ServerMessage, { t: 'notice' }>, nowMs: number): void {
    const { kind, epochMs: tickZeroMs } = notice
    const { timeline } = this.client
    this.loop.wake()
    if (kind === 'paused') this.client.pause(nowMs)
    if (notice.confirm) this.#sendControl({ t: 'stopped' })
    if (tickZeroMs !== undefined) timeline.shift(tickZeroMs, nowMs, this.client.prediction.inputTick)
    if (kind === 'timeline' && notice.ms) this.client.pressClock.addStall(notice.ms)
    if (kind === 'timeline') this.session.advisor?.onServerStall(nowMs)
    if (kind === 'resumed') timeline.resume()
    if (notice.counted !== true || this.messages.count()) this.notices.receive(notice)
  }

  /** The server sends no snapshot after that of `tick`, because the world is still. */
  #onIdle(tick: number): void {
    const { idle, sender, snapshots, prediction, events } = this.client
    if (!idle.begin(tick) || sender.needsFull) idle.end(tick)
    events?.committed(tick)
    const { newestTick, confirmedTick } = snapshots
    if (!idle.isOn || newestTick > tick || newestTick <= confirmedTick) return
    // The newest snapshot was a guess. The input has stayed the same, so it was right, but no later snapshot would say so.
    prediction.onSnapshot(newestTick, snapshots.newest, true)
    snapshots.confirmedTick = newestTick
    this.messages.requests?.settleShown()
  }

  /** Takes the settings of the server that has sent `welcome`. They can change when another server takes the room over. */
  #adaptTo(welcome: Welcome): void {
    this.client.snapshots.remoteInputs?.linkReplaced(welcome.hidesInputs === true)
    this.messages.watched = welcome.watched
    this.#protect()
    this.#adviseOn(welcome)
    this.client.sender.changes.isAllowed = welcome.holdsInputs === true
    const { mixesKeys, idSecret } = welcome
    for (const world of this.client.prediction.worlds) {
      world.mixesKeys = mixesKeys
      world.opaqueIds = idSecret && { secretOf: () => idSecret }
    }
  }

  /** The advisor comes with the code for WebRTC. If that does not load, the client stays on its WebSocket, and tries again on its next connection. */
  #adviseOn(welcome: Welcome): void {
    const { session } = this
    if (session.advisor) return session.advisor.onLink(session.link.ordered, welcome, this.#host.now())
    if (welcome.lacksWebRtc) return
    this.#loadAdvisor?.()
      .then(({ TransportAdvisor }) => {
        session.advisor ??= new TransportAdvisor(this.#game)
        this.#adviseOn(welcome)
      })
      .catch((error: unknown) => this.#host.warn?.(`Cannot load the code for WebRTC: ${error}`))
  }

  #protect(): void {
    this.client.timeline.isProtected = this.session.where.isProtected
  }

  /** Continues over a new link. Returns false if it leads to another room or seat. */
  continueWith(welcome: Welcome, sentMs: number, owner: OwnerChange): boolean {
    const { client } = this
    this.loop.wake()
    // Spectators have no seat to resume: they join again. If the seed has changed, this is a new room with the same id.
    const watchesOn =
      this.#seat === 0 && welcome.seed === this.#seed && welcome.tick > client.snapshots.newestTick - welcome.tickRate
    if (welcome.seat !== this.#seat || !(welcome.resumed || watchesOn)) return false
    // What an earlier server said at its end does not count for this link.
    this.ending.saidBye = false
    const nowMs = this.#host.now()
    // Another server answers only when it runs the room. That may take a while, so the answer cannot be used to measure
    // the clock.
    if (owner === 'same') this.#clock.onSample(sentMs, welcome.serverNowMs, welcome.serverNowMs, nowMs)
    // This comes first, because the client then sends inputs again, and this server must be able to read them.
    this.#adaptTo(welcome)
    client.resume(welcome.tick, welcome.epochMs, owner, nowMs, welcome.maxInputWaitMs)
    // A spectator's old link may have been ahead. Its snapshots have other baselines, so the new link must replace them.
    if (welcome.watched && owner === 'same') {
      client.snapshots.clear(welcome.tick - 1)
      client.display.playback.forgetAfter(welcome.tick - 1)
    }
    this.#exchange.burst()
    this.messages.resume(welcome.said)
    this.outbox.kept.resume(welcome.heard, welcome.ahead)
    this.outbox.flush()
    if (this.loop.open) this.attributes.replace(welcome)
    return true
  }

  connectionChanged(state: ConnectionState): void {
    if (!this.loop.open) return
    this.loop.wake()
    this.connection = state
    this.#lastHeld = `${this.client.accumulator.held}`
    this.connectionListeners.call(state)
  }
}
