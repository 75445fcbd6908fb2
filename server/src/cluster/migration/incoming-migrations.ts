/**
 * Handles rooms that move to this shard, the target. This shard accepts players in advance. When the old owner has
 * stopped a room, it sends the handoff message, which asks this shard to resume the room. If that message is
 * repeated, this shard gives the same answer again, until the membership changes. After it has refused or cancelled a
 * move, it never starts the room because of that move.
 */

import { cutText } from '@tickmesh/shared/internal'
import { compareEpochs, isSameEpoch, type RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { ChunkedTransfers } from '../core/chunked-transfers.ts'
import { firstDue } from '../core/retry.ts'
import { MAX_WHY, type MigrationMessageOf } from './migration-messages.ts'
import type { HandoffAnswer } from './migration-rules.ts'
import type { Handoff, MigrationContext } from './migration-state.ts'

/**
 * For how many rooms this shard remembers its answer to the request to resume them. If there are more, it refuses
 * them until the membership changes.
 */
const MAX_ANSWERED = 20_000
/** For how many rooms this shard accepts players in advance at a time. */
const MAX_EXPECTED = 1_000
/** How often this shard checks whether a room's last ticks have arrived. The room stands still until then. */
const EARLY_CHECK_MS = 4

export class IncomingMigrations {
  readonly #context: MigrationContext
  /** The level of an upgrade comes while its room still runs. So the state that follows when it has stopped is small. */
  readonly #levels = new ChunkedTransfers<{ readonly next: RoomEpoch }>()
  taken = 0

  constructor(context: MigrationContext) {
    this.#context = context
  }

  get nextMs(): number {
    const { expected, early } = this.#context.memory
    return Math.min(firstDue(early), firstDue(expected), this.#levels.nextMs)
  }

  /** After a change of membership, all requests to resume rooms are void, and their senders expect no answer. */
  forgetAll(): void {
    const { memory } = this.#context
    memory.answered.clear()
    memory.early.clear()
    for (const room of memory.expected.keys()) this.#refusePlayers(room)
  }

  prepare(from: ShardId, { room, next, epoch }: MigrationMessageOf<'prepare'>, nowMs: number): void {
    const { memory, parts, callbacks, times } = this.#context
    const copy = parts.standby.held.get(room)
    if (this.#answerTo(room, next) !== undefined || !parts.mayAct(nowMs)) return
    if (copy === undefined || !isSameEpoch(copy.epoch, epoch)) return
    const known = memory.expected.get(room)
    if (known !== undefined && compareEpochs(next, known.next) < 0) return
    if (known === undefined && memory.expected.size >= MAX_EXPECTED) return
    // Repeat this for each `prepare` message, because this shard may have a new copy of the room by now.
    callbacks.expect(room, true)
    memory.expected.set(room, { next, dueMs: nowMs + times.expectMs })
    this.#context.send(from, { t: 'arrived', room, next, players: callbacks.arrived(room) })
  }

  /** If there is no space for a level, its owner gets no answer, and tries again later. */
  level(from: ShardId, { room, next, size, offset, bytes }: MigrationMessageOf<'level'>, nowMs: number): void {
    if (this.#answerTo(room, next) !== undefined) return
    const known = this.#levels.get(room)
    const level =
      known?.size === size && isSameEpoch(known.next, next) ? known : this.#levels.begin(room, { next }, size)
    if (level !== undefined)
      this.#context.send(from, { t: 'got', room, next, bytes: this.#levels.add(level, bytes, offset, nowMs) })
  }

  /** Returns the level of this migration, if all of it is here. */
  #levelOf(room: string, next: RoomEpoch): Uint8Array | undefined {
    const level = this.#levels.get(room)
    return level && isSameEpoch(level.next, next) && level.pieces.have === level.size ? level.pieces.join() : undefined
  }

  /** Tries to convert a room of another version. Nothing is kept, because the handoff message has a newer state. */
  offer(from: ShardId, { room, next, state }: MigrationMessageOf<'offer'>, nowMs: number): void {
    const { parts, callbacks, send } = this.#context
    const upgrades = callbacks.upgrades?.()
    if (upgrades === undefined || this.#answerTo(room, next) !== undefined || !parts.mayAct(nowMs)) return
    const why = upgrades.problemOf(state, this.#levelOf(room, next))
    if (why === undefined) send(from, { t: 'arrived', room, next, players: 0 })
    else send(from, { t: 'declined', room, next, why: cutText(why, MAX_WHY) })
  }

  off({ room, next }: MigrationMessageOf<'off'>): void {
    const known = this.#context.memory.expected.get(room)
    if (known !== undefined && compareEpochs(known.next, next) <= 0) this.#refusePlayers(room)
  }

  handoff(from: ShardId, handoff: Handoff, nowMs: number): void {
    const { memory, times } = this.#context
    const { room } = handoff
    const early = memory.early.get(room)
    const isRepeated = early !== undefined && isSameEpoch(early.handoff.next, handoff.next)
    const limitMs = isRepeated ? early.limitMs : nowMs + times.waitMs
    if (!this.#decide(from, handoff, nowMs >= limitMs, nowMs))
      memory.early.set(room, { from, handoff, limitMs, dueMs: Math.min(limitMs, nowMs + EARLY_CHECK_MS) })
  }

  cancel(from: ShardId, { room, next }: MigrationMessageOf<'cancel'>): void {
    this.#settle(room, next, this.#context.rules.answerToCancel(this.#answerTo(room, next)))
    this.#send(from, room, next)
  }

  ask(from: ShardId, { room, next }: MigrationMessageOf<'ask'>): void {
    this.#send(from, room, next)
  }

  tick(nowMs: number): void {
    const { memory } = this.#context
    for (const [room, { dueMs }] of memory.expected) if (nowMs >= dueMs) this.#refusePlayers(room)
    this.#levels.deleteSilent(nowMs)
    for (const early of [...memory.early.values()]) {
      if (nowMs < early.dueMs) continue
      early.dueMs = Math.min(early.limitMs, nowMs + EARLY_CHECK_MS)
      this.#decide(early.from, early.handoff, nowMs >= early.limitMs, nowMs)
    }
  }

  /**
   * Decides whether this shard resumes a room, and answers the old owner. Returns false if the decision has to wait
   * for the data of the room's last ticks.
   */
  #decide(from: ShardId, handoff: Handoff, isLast: boolean, nowMs: number): boolean {
    const { memory, parts, rules } = this.#context
    const { room, next, epoch, tick } = handoff
    const answered = this.#answerTo(room, next)
    // For an upgrade, the message itself has the copy.
    const copy = handoff.isUpgrade === true ? { epoch, tick } : parts.standby.held.get(room)
    const verdict = rules.mayOpen({ epoch, tick, held: copy, answered, mayAct: parts.mayAct(nowMs) })
    if (verdict === 'wait' && !isLast) return false
    memory.early.delete(room)
    if (verdict === 'open') this.#settle(room, next, this.#open(handoff, nowMs) ? 'opened' : 'refused')
    else if (answered === undefined) this.#settle(room, next, 'refused')
    this.#send(from, room, next)
    return true
  }

  #open({ room, next, tick, hash, late, isUpgrade }: Handoff, nowMs: number): boolean {
    const { memory, callbacks, parts } = this.#context
    if (memory.answered.size >= MAX_ANSWERED && !memory.answered.has(room)) return false
    const level = this.#levelOf(room, next)
    if (level !== undefined) this.#levels.delete(room)
    if (!callbacks.openAt(room, next, { tick, hash, late, ...(isUpgrade && { isUpgrade }), ...(level && { level }) }))
      return false
    memory.expected.delete(room)
    parts.rooms.runs(room, next, nowMs)
    this.taken++
    return true
  }

  /**
   * Returns how this shard has answered this migration. If it has already answered a newer migration of the same room, the given
   * move counts as refused.
   */
  #answerTo(room: string, next: RoomEpoch): HandoffAnswer | undefined {
    const { answered } = this.#context.memory
    const newest = answered.get(room)
    if (newest === undefined) return answered.size >= MAX_ANSWERED ? 'refused' : undefined
    const order = compareEpochs(next, newest.next)
    if (order > 0) return undefined
    return order === 0 ? newest.answer : 'refused'
  }

  #settle(room: string, next: RoomEpoch, answer: HandoffAnswer): void {
    const { answered, expected, early } = this.#context.memory
    const newest = answered.get(room)
    const isKnown = newest !== undefined && compareEpochs(next, newest.next) < 0
    if (!isKnown && (newest !== undefined || answered.size < MAX_ANSWERED)) answered.set(room, { next, answer })
    const waiting = early.get(room)
    if (waiting !== undefined && compareEpochs(waiting.handoff.next, next) <= 0) early.delete(room)
    const announced = expected.get(room)
    if (answer !== 'opened' && announced !== undefined && compareEpochs(announced.next, next) <= 0)
      this.#refusePlayers(room)
  }

  #send(to: ShardId, room: string, next: RoomEpoch): void {
    const { parts, send } = this.#context
    const answer = this.#answerTo(room, next)
    if (answer === undefined) return
    const owned = parts.rooms.owned.get(room)
    // If the room has ended here, or has moved on to a third shard, the old owner need not keep its copy.
    const isGone = owned === undefined || !isSameEpoch(owned, next)
    const hasStandby = answer === 'opened' && (isGone || parts.standby.isHeld(room))
    send(to, { t: 'answer', room, next, answer, isHeld: hasStandby })
  }

  #refusePlayers(room: string): void {
    if (this.#context.memory.expected.delete(room)) this.#context.callbacks.expect(room, false)
  }
}
