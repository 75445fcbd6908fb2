/**
 * Queues the game's messages from players. The next tick applies them, in the order in which they arrived. If a player
 * sends more than a tick should apply, or sends too fast, the rest waits for later ticks. The server counts the applied
 * messages, so that a client with a new connection knows which messages to send again.
 */
import type { CloseReason } from '@tickmesh/shared'
import { isAsyncFunction, requestOf } from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { HookRunner } from '../rules/hook-runner.ts'
import { type Changes, RpcResponder } from './rpc-responder.ts'

/** What the connection of a player may do: how many of its messages may wait, and how fast they are applied. */
export interface MessageQuota {
  readonly maxMessages: number
  readonly maxBytes: number
  /** Counts a message that waits. Returns false if the server has no memory for it at the moment. */
  keep(byteLength: number): boolean
  /** Call this when a message does not wait any more. */
  release(byteLength: number): void
  /** Returns whether a message may be applied in the next tick, and counts it if so. */
  apply(byteLength: number, nowMs: number): boolean
}

export interface AppliedMessage {
  readonly player: ServerPlayer
  readonly index: number
  readonly values: Readonly<Record<string, unknown>>
}

export type BuiltInHandler = (sender: ServerPlayer, values: AppliedMessage['values']) => void

interface WaitingMessage extends AppliedMessage {
  readonly byteLength: number
  readonly quota: MessageQuota
  /** No earlier tick applies it. */
  readonly tick: number
}

/** A player has at most about this many messages applied per second, so that they never take much of a tick. */
const MAX_PER_SECOND = 4_096
/** All players with a backlog together get at most this many times as much as one of them. */
const MAX_BACKLOGS_AT_ONCE = 4
const NO_MEMORY: CloseReason = {
  code: 'TOO_SLOW',
  message: 'The server has too many messages to apply. The client reconnects and sends the rest again.',
}

/** What each message adds to `unconfirmed` beside its bytes. */
const MESSAGE_COST = 64

export class MessageInbox {
  /** True while the room saves before a restart. Its clients send the unhandled messages to the next server. */
  isHeld = false
  /** How many messages of all players were applied. */
  applied = 0
  /** What the newest tick has given to the rules, in case it fails. */
  readonly ofTick: AppliedMessage[] = []
  /** The messages of a crash file. The next tick gives them to the rules, without counting them. */
  repeated: AppliedMessage[] = []
  /** Maps message names to a feature's handlers. The inbox calls one only if the rules have no handler of that name. */
  builtIn: ReadonlyMap<string, BuiltInHandler> | undefined = undefined
  private readonly match: Match
  private readonly hookRunner: HookRunner
  private readonly rpcResponder: RpcResponder
  private readonly time: RoomTickClock
  private readonly options: RoomOptions
  private readonly maxPerTick: number
  private messages: WaitingMessage[] = []
  /** What later ticks apply, for each player who sent more than one tick should apply. */
  private readonly backlogs = new Map<ServerPlayer, WaitingMessage[]>()
  /** Players whose messages had to be dropped. The next tick closes their connections. */
  private readonly dropping: ServerPlayer[] = []
  /** Names of messages of which the log says that the rules do not handle them. */
  private readonly unhandled = new Set<string>()
  /** For each kind of message that has come: whether the rules have ever handled such a message by an `async` function. */
  private readonly isAsync: boolean[] = []

  constructor(match: Match, hookRunner: HookRunner, time: RoomTickClock, changes: Changes, options: RoomOptions) {
    this.rpcResponder = new RpcResponder(match, hookRunner, changes)
    this.match = match
    this.hookRunner = hookRunner
    this.time = time
    this.options = options
    this.maxPerTick = Math.ceil(MAX_PER_SECOND / match.game.tickRate)
  }

  /**
   * Queues a message. Returns false if too many messages of this player wait. If that is not the player's fault, because
   * the room is paused or the server has no memory left, it returns true: further messages are dropped, and the client
   * sends them again after a reconnect.
   */
  receive(
    player: ServerPlayer,
    index: number,
    values: Readonly<Record<string, unknown>>,
    byteLength: number,
    quota: MessageQuota,
  ): boolean {
    const { messages } = player
    if (messages.areDropped || this.match.isOver) return true
    const isFull = messages.waiting >= quota.maxMessages || messages.waitingBytes + byteLength > quota.maxBytes
    if (isFull && this.time.state === 'running') return false
    if (isFull || !quota.keep(byteLength)) {
      messages.areDropped = true
      this.dropping.push(player)
      return true
    }
    messages.waiting++
    messages.waitingBytes += byteLength
    const message = { player, index, values, byteLength, quota, tick: this.time.tickOfArrival(this.match.tick) }
    const backlog = this.backlogs.get(player)
    if (backlog !== undefined) backlog.push(message)
    else if (messages.due < this.maxPerTick && quota.apply(byteLength, this.time.nowMs())) this.plan(message)
    else this.backlogs.set(player, [message])
    return true
  }

  run(tick = Number.POSITIVE_INFINITY): void {
    if (this.ofTick.length > 0) this.ofTick.length = 0
    if (this.repeated.length > 0)
      for (const { player, index, values } of this.repeated.splice(0)) this.call(player, index, values)
    if (this.dropping.length > 0)
      for (const { messages, connection } of this.dropping.splice(0)) if (messages.areDropped) connection.end(NO_MEMORY)
    if (this.isHeld) return
    if (this.messages.length > 0) this.applyDue(tick)
    if (this.backlogs.size > 0) this.planBacklogs()
  }

  // A function of its own: with its closure, `run` would allocate memory in every tick.
  private applyDue(tick: number): void {
    const { messages } = this
    const later = messages.findIndex((message) => message.tick > tick)
    this.messages = later < 0 ? [] : messages.splice(later)
    for (const message of this.hookRunner.calls.areAwaited ? this.holdAsync(messages) : messages) {
      message.player.messages.due--
      this.apply(message)
    }
  }

  /**
   * While a migration waits for `async` functions, messages that may start more stay in the queue, and so do later ones of
   * their senders. Clients send them again to the next shard. Returns the others.
   */
  private holdAsync(due: readonly WaitingMessage[]): WaitingMessage[] {
    const senders = new Set<ServerPlayer>()
    const [deferred, others]: [WaitingMessage[], WaitingMessage[]] = [[], []]
    for (const message of due) {
      if (this.mayBeAsync(message.index)) senders.add(message.player)
      const list = senders.has(message.player) ? deferred : others
      list.push(message)
    }
    this.messages = deferred.concat(this.messages)
    return others
  }

  /** A room that only waits for other rooms plays on, so it holds an unseen message only if its function is declared `async`. */
  private mayBeAsync(index: number): boolean {
    const { calls, rules } = this.hookRunner
    const handle = rules.messages?.[this.match.game.toServer[index]?.name ?? '']
    return this.isAsync[index] ?? (calls.running > 0 || isAsyncFunction(handle))
  }

  /** Applies everything that a player has sent. Call this before the player leaves. */
  finish(player: ServerPlayer): void {
    if (player.messages.waiting === 0) return
    const due = this.messages.filter((message) => message.player === player)
    if (due.length > 0) this.messages = this.messages.filter((message) => message.player !== player)
    player.messages.due = 0
    const backlog = this.backlogs.get(player) ?? []
    this.backlogs.delete(player)
    for (const message of due) this.apply(message)
    for (const message of backlog) this.apply(message)
  }

  /** Applies everything that players have sent. Call this before the room ends. */
  finishAll(): void {
    this.isHeld = false
    // `run` plans a part of each backlog for the next tick. No tick follows, so `finish` applies that part, too.
    const busy = [...this.backlogs.keys()]
    this.run()
    for (const player of busy) this.finish(player)
  }

  clear(): void {
    for (const message of this.messages) this.release(message)
    for (const backlog of this.backlogs.values()) for (const message of backlog) this.release(message)
    this.messages = []
    this.backlogs.clear()
  }

  private plan(message: WaitingMessage): void {
    message.player.messages.due++
    this.messages.push(message)
  }

  /** Chooses what the next tick applies of messages that had to wait. */
  private planBacklogs(): void {
    const { backlogs, maxPerTick } = this
    const nowMs = this.time.nowMs()
    const max = Math.max(1, Math.min(maxPerTick, Math.floor((maxPerTick * MAX_BACKLOGS_AT_ONCE) / backlogs.size)))
    for (const [player, backlog] of backlogs) {
      let count = 0
      for (const message of backlog) {
        if (count >= max || !message.quota.apply(message.byteLength, nowMs)) break
        this.plan(message)
        count++
      }
      if (count === backlog.length) backlogs.delete(player)
      else backlog.splice(0, count)
    }
  }

  private release({ player, byteLength, quota }: WaitingMessage): void {
    player.messages.waiting--
    player.messages.waitingBytes -= byteLength
    quota.release(byteLength)
  }

  private apply(message: WaitingMessage): void {
    const { player, index, values } = message
    this.release(message)
    player.messages.applied++
    this.applied++
    player.messages.unconfirmed += message.byteLength + MESSAGE_COST
    if (!player.seated || player.messages.areIgnored) return
    const { running } = this.hookRunner.calls
    this.ofTick.push(message)
    this.call(player, index, values)
    this.isAsync[index] ||= this.hookRunner.calls.running > running
  }

  private call(player: ServerPlayer, index: number, values: Readonly<Record<string, unknown>>): void {
    const { hookRunner } = this
    const { rules, room } = hookRunner
    const declared = this.match.game.toServer[index]
    const name = declared?.name ?? ''
    hookRunner.tap?.('from', player.seat, name, values)
    const request = requestOf(declared)
    if (request !== undefined) return this.rpcResponder.handle(player, name, request, values)
    const handle = rules.messages?.[name]
    if (!handle) return this.callBuiltIn(player, name, values)
    hookRunner.call(`messages.${name}`, player, () => handle.call(rules.messages, room, player.forRules, values))
  }

  private callBuiltIn(player: ServerPlayer, name: string, values: AppliedMessage['values']): void {
    const handle = this.builtIn?.get(name)
    if (handle === undefined) return this.warnOfUnhandled(name)
    this.hookRunner.call(`messages.${name}`, player, () => handle(player, values))
  }

  private warnOfUnhandled(name: string): void {
    const { id, log, development } = this.options
    if (!development || this.unhandled.has(name)) return
    this.unhandled.add(name)
    const message = `a player sent the message "${name}", but the rules do not handle it. Add the function rules.messages.${name}.`
    log({ level: 'warn', event: 'message-not-handled', message, room: id })
  }
}
