/**
 * Planned migrations of rooms from and to this shard. Outgoing and incoming migrations are handled in files of their own. Only a
 * few outgoing migrations run at a time. The rules that keep migrations safe are in `migration-rules.ts`.
 */

import { compareMemberships, idOf, type Membership, memberOf } from '../../core/membership.ts'
import type { PeerLane, Protocol, ProtocolHost } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { IncomingMigrations } from './incoming-migrations.ts'
import type { MigrationCallbacks, MoveOutcome, MoveParts, MoveStatus } from './migration-api.ts'
import type { MigrationMessage, MigrationMessageBody } from './migration-messages.ts'
import { MOVE_RULES, MOVE_TIMES, type MoveRules, type MoveTimes } from './migration-rules.ts'
import { type MigrationContext, MigrationState } from './migration-state.ts'
import { OutgoingMigrations } from './outgoing-migrations.ts'

/**
 * The most outgoing migrations at a time. They are limited because each move copies a room and makes all its players connect
 * again.
 */
const MAX_AT_A_TIME = 2

type KindOfMove = (to: ShardId, room?: string) => 'move' | 'upgrade' | undefined

export interface MigrationsOptions {
  readonly life: ShardId
  readonly parts: MoveParts
  /** How a room can get to this shard, if at all. By default all shards run the same version. */
  readonly kindOfMove?: KindOfMove
  /**
   * The decisions that make a migration safe, as functions. Only tests set this: they put in a wrong function, and check
   * that the simulation finds the mistake.
   */
  readonly rules?: MoveRules
  readonly times?: MoveTimes
  /** Only for tests, which use this to return to an earlier state of all migrations. */
  readonly memory?: MigrationState
}

export class Migrations implements Protocol<MigrationMessage> {
  readonly #context: MigrationContext
  readonly #out: OutgoingMigrations
  readonly #in: IncomingMigrations
  readonly #kindOfMove: KindOfMove
  readonly #ended: Record<MoveOutcome, number> = { moved: 0, refused: 0, aborted: 0, unknown: 0 }
  #isOver = false

  constructor(options: MigrationsOptions, callbacks: MigrationCallbacks, host: ProtocolHost<MigrationMessage>) {
    const { life: shardId, parts, rules = MOVE_RULES, times = MOVE_TIMES, memory = new MigrationState() } = options
    const send = (to: ShardId, body: MigrationMessageBody) => {
      if (memory.membership !== undefined) host.send(to, { view: idOf(memory.membership), ...body }, laneOf(body))
    }
    this.#context = { shardId, memory, callbacks, parts, rules, times, send }
    this.#out = new OutgoingMigrations(this.#context, ({ done }, outcome) => {
      this.#ended[outcome]++
      done(outcome)
    })
    this.#kindOfMove = options.kindOfMove ?? (() => 'move')
    this.#in = new IncomingMigrations(this.#context)
  }

  get moving(): ReadonlyMap<string, MoveStatus> {
    return this.#context.memory.outgoing
  }

  /** How many migrations wait until earlier ones have finished. */
  get inLine(): number {
    return this.#context.memory.line.length
  }

  /** Number of rooms that were stopped here for a migration, and may run on another shard now. */
  get stranded(): number {
    return this.#context.memory.stranded.size
  }

  /** How many migrations from this shard had each outcome. `taken`: how many rooms were moved to this shard. */
  get counts(): Readonly<Record<MoveOutcome, number>> & { readonly taken: number } {
    return { ...this.#ended, taken: this.#in.taken }
  }

  get nextMs(): number {
    if (this.#isOver) return Number.POSITIVE_INFINITY
    const begins = this.#context.memory.line.length > 0 && this.#context.memory.outgoing.size < MAX_AT_A_TIME
    return begins ? Number.NEGATIVE_INFINITY : Math.min(this.#out.nextMs, this.#in.nextMs)
  }

  viewInstalled(membership: Membership, nowMs: number): void {
    const { memory } = this.#context
    if (this.#isOver || (memory.membership !== undefined && compareMemberships(membership, memory.membership) <= 0))
      return
    // Abort the migrations first, because the messages about that must still name the old membership.
    this.#out.viewInstalled(nowMs)
    memory.membership = membership
    this.#in.forgetAll()
  }

  /**
   * Moves a room that this shard runs to another member. The callback is called once. If the member runs another
   * version of the game, the migration is an upgrade, which that version must allow.
   */
  move(room: string, to: ShardId, nowMs: number, done: (outcome: MoveOutcome) => void): void {
    const { membership, line, outgoing } = this.#context.memory
    const isGoing = outgoing.has(room) || line.some((waiting) => waiting.room === room)
    const isMember = membership !== undefined && memberOf(membership, to) !== undefined
    const kind = this.#kindOfMove(to, room)
    if (this.#isOver || isGoing || kind === undefined || !isMember || !this.#context.parts.rooms.owned.has(room))
      return this.#refuse(done)
    line.push({ room, to, isUpgrade: kind === 'upgrade', done })
    this.#beginNext(nowMs)
  }

  /** Aborts a migration. If the room has stopped already, this does nothing. */
  abort(room: string, nowMs: number): void {
    const { line } = this.#context.memory
    const at = line.findIndex((waiting) => waiting.room === room)
    const [waiting] = at < 0 ? [] : line.splice(at, 1)
    if (waiting !== undefined) this.#refuse(waiting.done)
    else this.#out.abort(room, nowMs)
  }

  receive(from: ShardId, message: MigrationMessage, nowMs: number): void {
    const { memory, rules } = this.#context
    if (this.#isOver || memory.membership === undefined || memberOf(memory.membership, from) === undefined) return
    if (!rules.acceptsMembership(idOf(memory.membership), message.view)) return
    this.#receive(from, message, nowMs)
    this.#beginNext(nowMs)
  }

  tick(nowMs: number): void {
    if (this.#isOver) return
    this.#in.tick(nowMs)
    this.#out.tick(nowMs)
    this.#beginNext(nowMs)
  }

  stop(): void {
    if (this.#isOver) return
    for (const { done } of this.#context.memory.line.splice(0)) this.#refuse(done)
    this.#out.stop()
    this.#in.forgetAll()
    this.#isOver = true
  }

  #receive(from: ShardId, message: MigrationMessage, nowMs: number): void {
    switch (message.t) {
      case 'prepare':
        return this.#in.prepare(from, message, nowMs)
      case 'arrived':
        return this.#out.arrived(from, message, nowMs)
      case 'offer':
        return this.#in.offer(from, message, nowMs)
      case 'declined':
        return this.#out.declined(from, message, nowMs)
      case 'level':
        return this.#in.level(from, message, nowMs)
      case 'got':
        return this.#out.got(from, message, nowMs)
      case 'off':
        return this.#in.off(message)
      case 'word':
        return this.#in.handoff(from, message, nowMs)
      case 'cancel':
        return this.#in.cancel(from, message)
      case 'ask':
        return this.#in.ask(from, message)
      case 'answer':
        return this.#out.answered(from, message, nowMs)
    }
  }

  #beginNext(nowMs: number): void {
    const { line, outgoing } = this.#context.memory
    while (outgoing.size < MAX_AT_A_TIME) {
      const next = line.shift()
      if (next === undefined) return
      if (!this.#out.begin(next, nowMs)) this.#refuse(next.done)
    }
  }

  #refuse(done: (outcome: MoveOutcome) => void): void {
    this.#ended.aborted++
    done('aborted')
  }
}

/**
 * The message that asks the target to resume the room goes by stream, because it can be long. It also must not
 * overtake the data of the room's last ticks, which uses the same stream. An offer is long, too, and its refusal
 * may be. The pieces of a level are long, and each waits for the answer to the piece before.
 */
function laneOf({ t }: MigrationMessageBody): PeerLane {
  return t === 'word' || t === 'offer' || t === 'declined' || t === 'level' || t === 'got' ? 'stream' : 'datagram'
}
