/** The connection of one spectator, and how far it has come in its room's broadcasts. */
import type { CloseReason } from '@tickmesh/shared'
import { readInputHead } from '@tickmesh/shared/internal'
import type { GameCodecs } from '../../room/connection/game-codecs.ts'
import { acknowledgeByPing } from '../../room/connection/snapshot-ack-tracker.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import { VIEW_FAILED } from '../../room/players/state-views.ts'
import type { Participant } from '../../room/seats/connection-handler-api.ts'
import type { Replication } from '../../room/snapshots/replication.ts'
import type { DelayedBroadcastLog } from './delayed-broadcast-log.ts'

/** What a spectator has who comes back over a new connection, perhaps from another shard. */
export interface SpectatedRoom {
  /** How many of the game's messages in this feed it has got. */
  readonly said: number
  /** The spectator's newest snapshot. */
  readonly tick: number
}

/** What all spectators of a feed share. */
export interface FeedParts {
  /** How many of the game's messages they have sent. */
  ignoredMessages: number
  readonly replication: Replication
  readonly codecs: GameCodecs
  serverMs(): number
  newestTick(): number
}

const MISSED: CloseReason = {
  code: 'TOO_SLOW',
  message: 'this room sends more messages than it can keep for your delay. Choose a shorter delay.',
}

export class Spectator implements Participant {
  readonly player: ServerPlayer
  readonly roomId: string
  readonly delayTicks: number
  /** How many of the game's messages it has got in all. Undefined for a new spectator. */
  heard: number | undefined
  watched: SpectatedRoom | undefined
  /** Sequence number of the next entry of the log that this spectator has to get. */
  private nextEntry = 0
  private readonly feed: FeedParts

  constructor(feed: FeedParts, player: ServerPlayer, delayTicks: number, roomId: string) {
    this.feed = feed
    this.player = player
    this.delayTicks = delayTicks
    this.roomId = roomId
  }

  get ended(): boolean {
    return !this.player.connection.isOpen
  }

  /** Call this after the welcome, which shows the room before the entry `next`. `said` is the first message to send. */
  begin(log: DelayedBroadcastLog, next: number, said: number): void {
    for (const bytes of log.messagesBefore(next, said)) this.player.connection.send(bytes)
    this.nextEntry = next
  }

  /** Sends what the room has sent up to the tick `seen`. */
  receive(log: DelayedBroadcastLog, seen: number): void {
    const { connection } = this.player
    if (this.nextEntry < log.first) return connection.end(MISSED)
    for (let entry = log.at(this.nextEntry, seen); entry !== undefined; entry = log.at(++this.nextEntry, seen)) {
      if (entry.view === 'failed') return connection.end(VIEW_FAILED)
      connection.send(entry.bytes)
    }
  }

  welcomeReceived(): void {}

  serverMs(): number {
    return this.feed.serverMs()
  }

  /** Reads which snapshots the spectator has. Returns false if the message is malformed. */
  receiveInput(bytes: Uint8Array): boolean {
    const { player, feed } = this
    if (!player.seated) return true
    const { inputHead: head, reader: readers } = feed.codecs
    const reader = readers.start(bytes, 1)
    if (!readInputHead(reader, head, Math.max(0, feed.newestTick() - this.delayTicks)) || !reader.ok) return false
    player.input.readHead(head, player.connection.link.ordered)
    feed.replication.readHead(player, head)
    return true
  }

  acknowledge(tick: number): void {
    acknowledgeByPing(this.player.snapshots, tick)
  }

  /** Spectators only watch, so their messages are counted and ignored. */
  receiveMessage(): boolean {
    this.feed.ignoredMessages++
    return true
  }

  requestFull(nowMs: number): void {
    this.feed.replication.requestFull(this.player, nowMs)
  }

  end(reason: CloseReason): void {
    this.player.connection.end(reason)
  }

  leave(): void {
    this.player.connection.detach()
  }
}
