/**
 * Handles rooms that move from this shard, their owner, to another shard, the target. At first, each step has a time
 * limit and can be aborted. Then the owner stops the room, and asks the target to resume it (the handoff message).
 *
 * After that, the owner may resume the room itself only if the target has answered that it will not run it. The owner
 * then needs a new epoch. If the membership changes meanwhile, the room's coordinator decides which
 * shard resumes.
 */

import { compareEpochs, isSameEpoch, memberOf, type RoomEpoch } from '../../core/membership.ts'
import type { LocateAnswer } from '../../core/room-location.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { firstDue } from '../core/retry.ts'
import type { MoveOutcome } from './migration-api.ts'
import { MIGRATION_FRAGMENT_BYTES, type MigrationMessageOf } from './migration-messages.ts'
import type { MigrationContext, OutgoingMigration, QueuedMigration, StrandedRoom } from './migration-state.ts'

/**
 * If the membership changes while a room is stopped for a migration, the old owner asks which shard runs the room. It closes
 * the room after this many answers in a row that no shard does.
 */
const NOWHERE_ANSWERS = 3

export class OutgoingMigrations {
  readonly #context: MigrationContext
  readonly #ended: (move: OutgoingMigration, outcome: MoveOutcome) => void

  constructor(context: MigrationContext, ended: (move: OutgoingMigration, outcome: MoveOutcome) => void) {
    this.#context = context
    this.#ended = ended
  }

  get nextMs(): number {
    const { outgoing, stranded } = this.#context.memory
    return Math.min(firstDue(outgoing), firstDue(stranded))
  }

  /** Starts to move a room. Returns false if the room cannot be moved to the shard `to`. */
  begin({ room, to, isUpgrade, done }: QueuedMigration, nowMs: number): boolean {
    const { memory, parts, times, shardId: self } = this.#context
    const epoch = parts.rooms.owned.get(room)
    const url = memory.membership && memberOf(memory.membership, to)?.url
    if (epoch === undefined || url === undefined || to === self || memory.outgoing.has(room)) return false
    memory.outgoing.set(room, {
      room,
      to,
      url,
      epoch,
      isUpgrade,
      done,
      step: 'holding',
      sinceMs: nowMs,
      limitMs: nowMs + times.holdingMs,
      dueMs: nowMs + times.lookMs,
      sendMs: Number.NEGATIVE_INFINITY,
      retryMs: times.retryMs,
      given: undefined,
      next: undefined,
      question: 0,
      haltByMs: Number.POSITIVE_INFINITY,
      stoppedAt: undefined,
      arrived: 0,
      announced: false,
      levelBytes: 0,
      heardMs: Number.NEGATIVE_INFINITY,
      answer: undefined,
    })
    if (!isUpgrade) parts.standby.addHolder(room, to, nowMs)
    return true
  }

  /**
   * Called when the membership has changed. If the room of a migration still runs here, the migration is aborted. If the room has
   * stopped, its coordinator decides which shard resumes it.
   */
  viewInstalled(nowMs: number): void {
    const { memory, times } = this.#context
    for (const stranded of memory.stranded.values()) stranded.question = 0
    for (const move of [...memory.outgoing.values()]) {
      if (!isOut(move)) this.#abort(move, nowMs)
      else {
        const { room, epoch } = move
        memory.stranded.set(room, { epoch, dueMs: nowMs + times.askMs, question: 0, nowhere: 0 })
        this.#end(move, 'unknown')
      }
    }
  }

  abort(room: string, nowMs: number): void {
    const move = this.#context.memory.outgoing.get(room)
    if (move !== undefined && !isOut(move)) this.#abort(move, nowMs)
  }

  arrived(from: ShardId, { room, next, players }: MigrationMessageOf<'arrived'>, nowMs: number): void {
    const move = this.#migrationOf(from, room, next)
    if (move?.step !== 'gathering') return
    move.heardMs = nowMs
    move.arrived = players
    // Tell the players about the target only now, because it would have refused them before.
    if (!move.announced && !move.isUpgrade) {
      move.announced = true
      this.#context.callbacks.announce(room, move.url)
    }
    this.#step(move, nowMs)
  }

  got(from: ShardId, { room, next, bytes }: MigrationMessageOf<'got'>, nowMs: number): void {
    const move = this.#migrationOf(from, room, next)
    if (move?.step !== 'gathering' || bytes <= move.levelBytes) return
    move.levelBytes = bytes
    move.limitMs = nowMs + this.#context.times.offerMs
    move.sendMs = Number.NEGATIVE_INFINITY
    this.#step(move, nowMs)
  }

  declined(from: ShardId, { room, next, why }: MigrationMessageOf<'declined'>, nowMs: number): void {
    const move = this.#migrationOf(from, room, next)
    if (move?.step !== 'gathering') return
    this.#context.callbacks.upgrades?.().declined(room, why)
    this.#abort(move, nowMs)
  }

  answered(
    from: ShardId,
    { room, next, answer, isHeld: hasStandby }: MigrationMessageOf<'answer'>,
    nowMs: number,
  ): void {
    const move = this.#migrationOf(from, room, next)
    if (move === undefined || !isOut(move)) return
    if (answer === 'opened') this.#opened(move, hasStandby, nowMs)
    else if (move.step === 'halted' && move.answer === undefined) {
      move.answer = answer
      move.sendMs = Number.NEGATIVE_INFINITY
      move.retryMs = this.#context.times.retryMs
      this.#step(move, nowMs)
    }
  }

  tick(nowMs: number): void {
    const { outgoing, stranded } = this.#context.memory
    for (const move of [...outgoing.values()]) if (nowMs >= move.dueMs) this.#step(move, nowMs)
    for (const [room, entry] of [...stranded]) if (nowMs >= entry.dueMs) this.#locateStranded(room, entry, nowMs)
  }

  /** Call this when the shard has left the cluster. Ends all migrations, but does not close the rooms. */
  stop(): void {
    const { outgoing, stranded } = this.#context.memory
    for (const move of [...outgoing.values()]) this.#end(move, isOut(move) ? 'unknown' : 'aborted')
    stranded.clear()
  }

  #step(move: OutgoingMigration, nowMs: number): void {
    const { parts, times } = this.#context
    move.dueMs = nowMs + times.lookMs
    if (!isOut(move)) {
      const owned = parts.rooms.owned.get(move.room)
      const isOurs = owned !== undefined && isSameEpoch(owned, move.epoch)
      if (isOurs && nowMs >= move.limitMs && move.step === 'gathering' && this.#acceptsPlayers(move, nowMs))
        return this.#stop(move, nowMs)
      if (!isOurs || nowMs >= move.limitMs) return this.#abort(move, nowMs)
    }
    switch (move.step) {
      case 'holding':
        return this.#waitForCopy(move, nowMs)
      case 'naming':
        return this.#reserveEpoch(move, nowMs)
      case 'gathering':
        return this.#waitForPlayers(move, nowMs)
      case 'halted':
        return this.#waitForAnswer(move, nowMs)
      case 'opened':
        return this.#waitForStandby(move, nowMs)
    }
  }

  #waitForCopy(move: OutgoingMigration, nowMs: number): void {
    if (!this.#hasCopy(move)) return
    this.#enter(move, 'naming', this.#context.times.namingMs, nowMs)
    this.#reserveEpoch(move, nowMs)
  }

  /** The target of an upgrade needs no copy, because it gets the state with the handoff message. */
  #hasCopy({ room, to, isUpgrade }: OutgoingMigration): boolean {
    return isUpgrade || this.#context.parts.standby.isHolding(room, to)
  }

  #reserveEpoch(move: OutgoingMigration, nowMs: number): void {
    const next = this.#epochFor(move, move.to, nowMs)
    if (next === undefined || compareEpochs(next, move.epoch) <= 0) return
    move.next = next
    const { offerMs, gatheringMs } = this.#context.times
    this.#enter(move, 'gathering', move.isUpgrade ? offerMs : gatheringMs, nowMs)
    this.#waitForPlayers(move, nowMs)
  }

  #waitForPlayers(move: OutgoingMigration, nowMs: number): void {
    const { callbacks } = this.#context
    const { room, next } = move
    if (next === undefined) return
    if (move.isUpgrade) this.#offerUpgrade(move, next, nowMs)
    else if (this.#acceptsPlayers(move, nowMs) && move.arrived >= callbacks.connected(room)) this.#stop(move, nowMs)
    else this.#prepare(move, nowMs)
  }

  #prepare(move: OutgoingMigration, nowMs: number): void {
    const { room, to, next, epoch } = move
    if (next !== undefined && this.#isTimeToSend(move, nowMs))
      this.#context.send(to, { t: 'prepare', room, next, epoch })
  }

  /** Stops the room only when the target has shown that it can convert it. So a room that does not fit never stops. */
  #offerUpgrade(move: OutgoingMigration, next: RoomEpoch, nowMs: number): void {
    const { callbacks, times, send } = this.#context
    if (Number.isFinite(move.heardMs)) return this.#stop(move, nowMs)
    if (nowMs < move.sendMs) return
    move.sendMs = nowMs + times.offerAgainMs
    const { room, levelBytes: offset } = move
    const level = callbacks.upgrades?.().levelOf?.(room)
    if (level !== undefined && offset < level.length) {
      const bytes = level.subarray(offset, offset + MIGRATION_FRAGMENT_BYTES)
      return send(move.to, { t: 'level', room, next, size: level.length, offset, bytes })
    }
    const state = callbacks.upgrades?.().stateOf(move.room)
    if (state === undefined) this.#abort(move, nowMs)
    else send(move.to, { t: 'offer', room: move.room, next, state })
  }

  /**
   * Stops the room, at a moment when players hardly notice, and asks the target to resume it. After that, this shard
   * can resume the room only with a new epoch.
   */
  #stop(move: OutgoingMigration, nowMs: number): void {
    const { callbacks, parts, times } = this.#context
    const upgrades = move.isUpgrade ? callbacks.upgrades?.() : undefined
    const bestMs = upgrades?.closeInputs(move.room, nowMs) ?? callbacks.bestHaltMs(move.room, nowMs)
    if (nowMs < bestMs) {
      move.haltByMs = Math.min(move.haltByMs, nowMs + (move.isUpgrade ? times.lastInputsMs : times.haltingMs))
      move.dueMs = Math.min(move.dueMs, bestMs, move.haltByMs)
      if (nowMs < move.haltByMs) return
    }
    if (callbacks.awaitsCalls?.(move.room, nowMs) === true) {
      // The migration must not run out of time meanwhile, and the target must keep the players who have come.
      move.haltByMs = Number.POSITIVE_INFINITY
      if (move.isUpgrade) move.limitMs = nowMs + times.offerMs
      else this.#prepare(move, nowMs)
      return
    }
    const mayStop = parts.mayAct(nowMs) && this.#hasCopy(move)
    move.stoppedAt = mayStop ? callbacks.halt(move.room) : undefined
    if (move.stoppedAt === undefined) return this.#abort(move, nowMs)
    // The target refuses an empty state, and the room then resumes here.
    if (upgrades !== undefined)
      move.stoppedAt = { ...move.stoppedAt, late: upgrades.stateOf(move.room) ?? new Uint8Array(0), isUpgrade: true }
    parts.rooms.halted(move.room, nowMs)
    this.#enter(move, 'halted', times.answerMs, nowMs)
    if (this.#isTimeToSend(move, nowMs)) this.#sendHandoff(move)
  }

  /**
   * Asks the target to resume the room, until there is an answer. If none comes in time, this shard asks the target
   * to cancel the migration. If the target does not run the room, the room resumes here.
   */
  #waitForAnswer(move: OutgoingMigration, nowMs: number): void {
    const { rules, shardId: self, parts, send } = this.#context
    const { room, next, to } = move
    if (next === undefined) return
    if (rules.mayGoOn(move.answer, parts.mayAct(nowMs))) {
      const given = this.#epochFor(move, self, nowMs)
      if (given !== undefined) this.#resumeHere(move, given, nowMs)
      return
    }
    // The target has answered that it will not run the room, so it needs no further message.
    if (move.answer !== undefined || !this.#isTimeToSend(move, nowMs)) return
    if (nowMs >= move.limitMs) send(to, { t: 'cancel', room, next })
    else this.#sendHandoff(move)
  }

  #sendHandoff({ room, to, next, epoch, stoppedAt }: OutgoingMigration): void {
    if (next !== undefined && stoppedAt !== undefined)
      this.#context.send(to, { t: 'word', room, next, epoch, ...stoppedAt })
  }

  #opened(move: OutgoingMigration, hasStandby: boolean, nowMs: number): void {
    const { rules, times, callbacks } = this.#context
    const isFirst = move.step === 'halted'
    if (isFirst) this.#enter(move, 'opened', times.openedMs, nowMs)
    if (isFirst && move.isUpgrade) callbacks.upgrades?.().upgraded(move.room, move.url)
    if (rules.mayForget(hasStandby)) this.#migrated(move, nowMs)
    else if (isFirst) callbacks.runsElsewhere?.(move.room)
  }

  /** Waits until the new owner has a standby. Until then, this shard's copy of the room is the only backup. */
  #waitForStandby(move: OutgoingMigration, nowMs: number): void {
    const { room, next, to } = move
    if (next === undefined || nowMs >= move.limitMs) this.#migrated(move, nowMs)
    else if (this.#isTimeToSend(move, nowMs)) this.#context.send(to, { t: 'ask', room, next })
  }

  #migrated(move: OutgoingMigration, nowMs: number): void {
    const { room, to: owner, url, next, epoch } = move
    this.#handOver(room, { owner, url, epoch: next ?? epoch }, nowMs)
    this.#end(move, 'moved')
  }

  #handOver(room: string, to: { owner: ShardId; url: string; epoch: RoomEpoch }, nowMs: number) {
    this.#context.parts.rooms.gave(room, to.epoch, nowMs)
    this.#context.callbacks.handedOver(room, to.owner, to.url, to.epoch)
  }

  /**
   * Asks the coordinator for the epoch with which the shard `to` may run the room. Returns undefined until the answer
   * has arrived. Then it returns the epoch once.
   */
  #epochFor(move: OutgoingMigration, to: ShardId, nowMs: number): RoomEpoch | undefined {
    const { memory, parts } = this.#context
    const { room, epoch, given } = move
    move.given = undefined
    if (given !== undefined || move.question !== 0 || !this.#isTimeToSend(move, nowMs)) return given
    const question = ++memory.questions
    move.question = question
    parts.rooms.nextEpoch(room, epoch, to, nowMs, (next) => {
      // The migration may have ended meanwhile.
      const asker = memory.outgoing.get(room)
      if (asker?.question !== question) return
      asker.question = 0
      asker.given = next
      // Makes the next call of `tick` continue this migration.
      if (next !== undefined) asker.dueMs = Number.NEGATIVE_INFINITY
    })
    return undefined
  }

  #resumeHere(move: OutgoingMigration, given: RoomEpoch, nowMs: number): void {
    const { rules, parts, callbacks } = this.#context
    const { room, epoch, next, to } = move
    const under = next && rules.epochToGoOn({ epoch, next }, given)
    if (under === undefined) return
    callbacks.goOn(room, under)
    parts.rooms.runs(room, under, nowMs)
    parts.standby.releaseHolder(room, to, nowMs)
    this.#end(move, 'refused')
  }

  #abort(move: OutgoingMigration, nowMs: number): void {
    const { callbacks, parts, send } = this.#context
    const { room, to, next } = move
    if (next !== undefined) {
      send(to, { t: 'off', room, next })
      if (move.isUpgrade) callbacks.upgrades?.().openInputs(room)
      else callbacks.calledOff(room)
    }
    parts.standby.releaseHolder(room, to, nowMs)
    this.#end(move, 'aborted')
  }

  #end(move: OutgoingMigration, outcome: MoveOutcome): void {
    this.#context.memory.outgoing.delete(move.room)
    this.#ended(move, outcome)
  }

  /** Finds out whether a room that was stopped here resumes here, runs on another shard, or has ended. */
  #locateStranded(room: string, stranded: StrandedRoom, nowMs: number): void {
    const { memory, parts, times } = this.#context
    if (parts.rooms.owned.has(room)) {
      memory.stranded.delete(room)
      return
    }
    stranded.dueMs = nowMs + times.askMs
    if (stranded.question !== 0) return
    const question = ++memory.questions
    stranded.question = question
    parts.rooms.locate(room, nowMs, (answer) => this.#located(room, question, answer, nowMs))
  }

  #located(room: string, question: number, answer: LocateAnswer, nowMs: number): void {
    const { memory, shardId: self, callbacks, parts } = this.#context
    const stranded = memory.stranded.get(room)
    if (stranded?.question !== question) return
    stranded.question = 0
    const isNowhere = answer.kind === 'none' || answer.kind === 'lost'
    stranded.nowhere = isNowhere ? stranded.nowhere + 1 : 0
    if (answer.kind === 'there' && answer.place.owner !== self) {
      if (compareEpochs(answer.place.epoch, stranded.epoch) <= 0) return
      memory.stranded.delete(room)
      this.#handOver(room, answer.place, nowMs)
    } else if (stranded.nowhere >= NOWHERE_ANSWERS) {
      memory.stranded.delete(room)
      parts.rooms.gave(room, stranded.epoch, nowMs)
      callbacks.close(room, 'lost-ownership')
    }
  }

  #enter(move: OutgoingMigration, step: OutgoingMigration['step'], forMs: number, nowMs: number): void {
    const { retryMs, lookMs } = this.#context.times
    move.step = step
    move.sinceMs = nowMs
    move.limitMs = nowMs + forMs
    move.dueMs = nowMs + lookMs
    move.sendMs = Number.NEGATIVE_INFINITY
    move.retryMs = retryMs
  }

  /** Whether the message of the present step must be sent now. If so, this also sets when to repeat it. */
  #isTimeToSend(move: OutgoingMigration, nowMs: number): boolean {
    if (nowMs < move.sendMs) return false
    move.sendMs = nowMs + move.retryMs
    move.retryMs = Math.min(2 * move.retryMs, this.#context.times.maxRetryMs)
    return true
  }

  /** Whether the target has said lately that it accepts the room's players. */
  #acceptsPlayers({ heardMs }: OutgoingMigration, nowMs: number): boolean {
    return nowMs - heardMs <= 2 * this.#context.times.maxRetryMs
  }

  #migrationOf(from: ShardId, room: string, next: RoomEpoch): OutgoingMigration | undefined {
    const move = this.#context.memory.outgoing.get(room)
    return move?.next !== undefined && move.to === from && isSameEpoch(move.next, next) ? move : undefined
  }
}

/** Whether the target has been asked to resume the room. From then on, the owner cannot abort the migration by itself. */
function isOut({ step }: OutgoingMigration): boolean {
  return step === 'halted' || step === 'opened'
}
