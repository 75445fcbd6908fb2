/**
 * Passes the messages of one connection to its player. Once the player has reconnected, the old connection has no
 * effect on the player any more, not even when it ends.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { GameCodecs } from '../connection/game-codecs.ts'
import { offersInputs, RemoteInputSender } from '../connection/remote-input-sender.ts'
import { acknowledgeByPing } from '../connection/snapshot-ack-tracker.ts'
import type { InputPacketQueue } from '../inputs/input-packet-queue.ts'
import type { Match } from '../match/match.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import type { MessageInbox, MessageQuota } from '../messages/message-inbox.ts'
import type { ServerPlayer } from '../players/player.ts'
import { endIdle } from '../players/player-idle-mode.ts'
import type { Replication } from '../snapshots/replication.ts'
import type { Participant } from './connection-handler-api.ts'
import type { Seats } from './seats.ts'

export interface SeatParts {
  readonly match: Match
  readonly time: RoomTickClock
  readonly seats: Seats
  readonly inputQueue: InputPacketQueue
  readonly inbox: MessageInbox
  readonly replication: Replication
  readonly codecs: GameCodecs
}

export class PlayerMessageHandler implements Participant {
  readonly player: ServerPlayer
  readonly roomId: string
  private readonly parts: SeatParts
  private readonly link: ServerPlayer['connection']['link']
  private readonly isPreconnected: boolean
  /** What the client had acknowledged on its earlier connection, if that still counts; otherwise -1. */
  private readonly earlierAckTick: number
  private isWelcomeConfirmed = false

  /** `isPreconnected`: the client sends inputs before it has a welcome, as in a migration or a switch of transports. */
  constructor(parts: SeatParts, player: ServerPlayer, roomId: string, isPreconnected: boolean) {
    this.parts = parts
    this.player = player
    this.isPreconnected = isPreconnected
    this.earlierAckTick = player.snapshots.ackTick
    this.link = player.connection.link
    this.roomId = roomId
  }

  get inputQueue(): InputPacketQueue {
    return this.parts.inputQueue
  }

  get ended(): boolean {
    const { connection } = this.player
    return connection.isEnding || connection.link !== this.link
  }

  welcomeReceived(): void {
    const { connection, known, snapshots, who } = this.player
    if (this.isWelcomeConfirmed || connection.welcome !== 'sent') return
    // An input proves that the client has the welcome. But a client that connected in advance must acknowledge a snapshot.
    if (this.isPreconnected && snapshots.ackTick <= this.earlierAckTick) return
    this.isWelcomeConfirmed = true
    known.hasWelcome = true
    who.pass?.secretArrived()
    who.permit?.end()
  }

  /** Returns false if the input message is malformed. Ignores it before the player's first tick and after the end. */
  receiveInput(bytes: Uint8Array): boolean {
    const { player } = this
    const { match, time, seats, replication, codecs } = this.parts
    if (!player.seated || match.isOver || time.areInputsClosed) return true
    time.handle.wake()
    if (!player.input.receive(bytes, codecs, match.tick, time, this.link.ordered)) return false
    if (player.snapshots.ackTick < 0) replication.adoptBaseline(player, codecs.inputHead.ackTick, !this.isPreconnected)
    replication.readHead(player, codecs.inputHead)
    if (player.input.hasPlayed) seats.hasPlayed = true
    seats.reconnecting.inputReceived(player)
    return true
  }

  acknowledge(tick: number): void {
    if (!acknowledgeByPing(this.player.snapshots, tick)) return
    this.welcomeReceived()
    this.player.input.hasPlayed = true
    this.parts.seats.hasPlayed = true
  }

  receiveMessage(
    index: number,
    values: Readonly<Record<string, unknown>>,
    byteLength: number,
    quota: MessageQuota,
  ): boolean {
    this.player.presence.wakeRoom?.()
    return this.parts.inbox.receive(this.player, index, values, byteLength, quota)
  }

  serverMs(): number {
    const { time } = this.parts
    return time.shared(time.nowMs())
  }

  wake(): void {
    this.player.presence.wakeRoom?.()
    endIdle(this.player, this.parts.match)
  }

  askForInputs(inputs: number): void {
    const { game } = this.parts.match
    if (this.ended || !offersInputs(game)) return
    this.player.snapshots.remoteInputs = new RemoteInputSender(game, this.player.seat, inputs)
    // The client uses the inputs with its next snapshot.
    this.wake()
  }

  requestFull(nowMs: number): void {
    this.wake()
    this.parts.replication.requestFull(this.player, nowMs)
  }

  end(reason: CloseReason): void {
    if (this.player.connection.link === this.link) this.player.connection.end(reason)
  }

  leave(reason: CloseReason, isByServer = false): void {
    if (this.player.connection.link === this.link) this.parts.seats.leave(this.player, reason, isByServer)
  }
}
