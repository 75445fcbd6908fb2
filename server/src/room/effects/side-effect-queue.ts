/**
 * Runs a room's effects: things that happen outside of the match, such as saving a score. An effect waits until all
 * standbys have the tick that started it. If the game's function fails, it runs again after 1 s, 2 s, 4 s and so on,
 * with at most 30 s in between. After the room's end, the database's outbox takes the effects. Without one, they
 * stay here and in the room's copies until they succeed.
 */

import { failureLine } from '../../log/game-error-log-line.ts'
import type { LogLine } from '../../log/log-line.ts'
import { PARK_REASONS, type ParkReason } from '../../store/outbox-api.ts'
import { type CheckedData, packedBytes } from '../api/check-timer-and-effect-data.ts'
import type { Effect, EffectFunctions } from '../api/side-effect-api.ts'
import type { Occasion } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable } from '../state/replicated-table.ts'
import { type Answering, type AnsweringCalls, type HeldEffect, resultOwner } from './answering-calls.ts'
import { type CallOutcome, ENDED_HANG_MS } from './effect-calls.ts'
import { EffectIds } from './effect-ids.ts'
import type { EffectHandover, EndedEffect, EndedEffects } from './effect-outbox.ts'
import { KeyedSideEffectQueues, type UnfinishedEffect } from './keyed-side-effect-queues.ts'
import type { RepeatedEnd } from './repeated-end.ts'
import { EFFECTS, isUnsaved, type PendingEffect } from './replicated-side-effects.ts'
import { droppedLine, givenUpLine, SERVER_STOPPED, tooManyEffects } from './side-effect-errors.ts'
import { mayReplace } from './write-order.ts'

/** Standbys accept 4,096. */
const MAX_PENDING = 4_000
const MAX_PENDING_BYTES = 16_777_216
const FIRST_RETRY_MS = 1_000
const MAX_RETRY_MS = 30_000
const POLL_EVERY_MS = 250

export function retryDelayMs(earlierFailures: number): number {
  return Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 2 ** earlierFailures)
}

/** Stands in for the room after its end. */
export interface Afterlife {
  /** Whether the room's last save has yet to be answered. */
  isSaving(): boolean
  /** The newest tick whose effects may run. */
  committedTick(): number
  /** An `async` function of the rules has gone on after the end, and has started an effect. */
  added(id: string): void
  /** The copies must drop an effect. */
  dropped?(): void
  /** No effect is left. */
  done(): void
}

export interface EffectsOptions extends Pick<RoomOptions, 'id' | 'publicSeed' | 'log' | 'timer' | 'caller'> {
  /** The id of the room's game, for the outbox. */
  readonly game?: string | undefined
  /** The unfinished effects with a key of all rooms of the server. */
  readonly effectKeys?: KeyedSideEffectQueues | undefined
}

export class SideEffectQueue implements StateOwner {
  readonly state = EFFECTS
  readonly limits = {
    /** How much the data of all unfinished effects take, packed. */
    bytes: 0,
    refuseIfFull: this.refuseIfFull.bind(this),
  }
  private readonly rules: EffectFunctions
  private readonly options: EffectsOptions
  private readonly keys: KeyedSideEffectQueues
  private readonly effects = new ReplicatedTable<PendingEffect, UnfinishedEffect>(EFFECTS)
  private readonly ids: EffectIds
  /** What the queues of other rooms may do to an effect with their key. */
  private readonly forOthers: UnfinishedEffect['room'] = {
    isHeld: () => this.onHeldDrop !== undefined,
    hurry: (key) => this.hurry(key),
    finish: (effect) => this.finish(effect),
    dropFromCopies: (effect) => this.dropFromCopies(effect),
  }
  readonly answering: AnsweringCalls = {
    draw: (tick, name, data, occasion) => this.draw(tick, name, data, occasion),
    start: (effect, answering) => {
      if (this.stopped === undefined) this.keep(effect, packedBytes(effect.data), answering)
    },
    withdraw: (id, onLateResult) => {
      const effect = this.effects.get(id)
      if (onLateResult !== undefined) this.keys.calls.own(id, resultOwner(onLateResult))
      if (effect !== undefined) this.forget(effect)
    },
    makeOrdinary: (id) => {
      const effect = this.effects.get(id)
      if (effect !== undefined) this.effects.share(Object.assign(effect, { answering: undefined }))
      return effect !== undefined
    },
  }
  /** `repeated`: a release up to 0.6.0 may have run the last hooks already, so their effects get that release's ids. */
  private end: 'none' | 'new' | 'repeated' = 'none'
  private repeatedEnd: RepeatedEnd | undefined
  private resumedTick: number | undefined
  /** Why this server runs no effects of the room any more. */
  private stopped: string | undefined
  /** Set while the room waits for a rollback. */
  private onHeldDrop: ((id: string) => void) | undefined
  /** The effects of later ticks are dropped, because their changes are not saved. */
  private revertedTick = Number.POSITIVE_INFINITY
  private afterlife: Afterlife | undefined
  private handover: EffectHandover | undefined
  /** The time that `run` has got, until it returns. */
  private runMs: number | undefined
  private cancelLook: (() => void) | undefined

  constructor(rules: EffectFunctions = {}, { effectKeys, id, game, publicSeed, log, timer, caller }: EffectsOptions) {
    this.rules = rules
    // Effects outlive their room. The other options would keep it in memory.
    this.options = { id, game, publicSeed, log, timer, caller }
    this.ids = new EffectIds(id, publicSeed)
    this.keys = effectKeys ?? new KeyedSideEffectQueues()
  }

  get pending(): readonly PendingEffect[] {
    return [...this.effects.values()]
  }

  get size(): number {
    return this.effects.size
  }

  /** Returns the id, if it keeps the effect. Call `refuseIfFull` first, and do not change `data` later. */
  add(tick: number, name: string, { data, bytes }: CheckedData, key?: string, occasion?: Occasion): string | undefined {
    const { id: room, log } = this.options
    if (this.stopped !== undefined) return void log(givenUpLine(room, { name, data }, this.stopped))
    if (this.isRepeat(tick, name, data)) return undefined
    const replaced = this.replacedBy(tick, name, key)
    if (replaced !== undefined) this.finish(replaced)
    const effect = { ...this.draw(tick, name, data, occasion), key }
    this.keep(effect, bytes).account = occasion !== undefined && 'account' in occasion ? occasion.account : undefined
    if (this.afterlife === undefined) return effect.id
    this.dropAfter(this.revertedTick)
    this.afterlife.added(effect.id)
    this.look()
    return effect.id
  }

  private draw(tick: number, name: string, data: unknown, occasion: Occasion | undefined): PendingEffect {
    const isOfCopy = this.end === 'new' && tick === this.resumedTick
    const id =
      occasion === undefined || this.end === 'repeated' ? this.ids.inTick(tick, isOfCopy) : this.ids.on(occasion, name)
    const awaitsSave = occasion !== undefined && 'awaitsSave' in occasion && occasion.awaitsSave
    return { id, tick: this.recordOf(tick), name, data, ...(awaitsSave && { awaitsSave }) }
  }

  /** The effects of the last hooks belong to the record that follows the last tick. */
  private recordOf(tick: number): number {
    return this.end === 'new' ? tick + 1 : tick
  }

  /** Call this before the room's last hooks. */
  beginEnd(isRepeated: boolean, repeatedEnd?: RepeatedEnd): void {
    this.end = isRepeated ? 'repeated' : 'new'
    this.repeatedEnd = repeatedEnd
  }

  /** If one effect of the last hooks is pending, the others are pending or done, unless they follow an `await`. */
  private isRepeat(tick: number, name: string, data: unknown): boolean {
    const { repeatedEnd, options, ids } = this
    if (repeatedEnd === undefined) return false
    const isPending = repeatedEnd.match(name, data)
    const followsAwait = this.afterlife !== undefined
    if (!isPending && (followsAwait || repeatedEnd.haveHooksRun === 'unknown')) return false
    // An effect that is done has used up its id.
    if (!isPending) ids.inTick(tick)
    const isRepeated = (effect: UnfinishedEffect) => !followsAwait && effect.tick === tick && !effect.isInherited
    const earlier = [...this.effects.values()].filter(isRepeated)
    for (const effect of earlier) this.forget(effect)
    if (repeatedEnd.haveHooksRun === 'yes') return true
    for (const effect of [...earlier, { name, data }])
      options.log(givenUpLine(options.id, effect, 'the previous release seems to have started it already'))
    return true
  }

  /** Drops the effects of later ticks, also those that `async` hooks still add. Without a tick, this does nothing. */
  dropAfter(tick: number | undefined): void {
    if (tick === undefined) return
    this.revertedTick = tick
    const dropped = [...this.effects.values()].filter((effect) => effect.tick > tick)
    for (const effect of dropped) this.forget(effect)
    if (dropped.length > 0) this.options.log(droppedLine(this.options.id, dropped))
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.effects.note(notes, which)
  }

  adopt({ stateTables, match }: Pick<ResumeContext, 'stateTables'> & Partial<ResumeContext>): void {
    this.resumedTick = match?.tick
    for (const effect of stateTables.rowsOf(EFFECTS)) {
      this.ids.inherit(effect.id)
      const kept = this.keep(effect, packedBytes(effect.data))
      if (this.keys.isOutdated(kept)) this.finish(kept)
      else kept.running = this.keys.calls.own(kept.id, kept.owner)
    }
  }

  get revision(): number {
    return this.effects.revision
  }

  get busyBecause(): string | undefined {
    return this.size > 0 ? 'an effect is not done' : undefined
  }

  private get nowMs(): number {
    return this.options.timer?.nowMs() ?? 0
  }

  /**
   * Returns the effect that a new one with this name and key replaces: at most four wait. The oldest stays, because
   * standbys may already have it. Otherwise a game that saves in each tick would never get anything saved. Those of the
   * two ticks before stay, because the room may end without its last tick and its last hooks.
   */
  private replacedBy(tick: number, name: string, key: string | undefined): UnfinishedEffect | undefined {
    const waiting = this.keys.like({ name, key }).filter(({ room, running }) => room === this.forOthers && !running)
    if (waiting.length > 1 && waiting.at(-1)?.tick === this.recordOf(tick)) return waiting.at(-1)
    return waiting.length > 3 ? waiting[1] : undefined
  }

  /** Throws BAD_STATE if too many effects are unfinished for this one, beside those that are `held` for the same call. */
  private refuseIfFull(
    { tick, name, key }: Pick<PendingEffect, 'tick' | 'name' | 'key'>,
    { data, bytes }: CheckedData,
    held: { readonly all: readonly HeldEffect[]; readonly bytes: number },
  ): void {
    const replaced = this.replacedBy(tick, name, key)
    const isFull = replaced === undefined && this.effects.size + held.all.length >= MAX_PENDING
    if (!isFull && this.limits.bytes + held.bytes - (replaced?.bytes ?? 0) + bytes <= MAX_PENDING_BYTES) return
    const how = isFull ? `${MAX_PENDING}` : `${MAX_PENDING_BYTES / 2 ** 20} MiB of`
    const [oldest] = this.effects.values()
    const error = tooManyEffects(name, how, oldest, this.nowMs - (this.keys.calls.startedMs(oldest?.id ?? '') ?? 0))
    this.options.log(givenUpLine(this.options.id, { name, data }, error.text))
    throw error
  }

  private keep(pending: PendingEffect, bytes: number, answering?: Answering): UnfinishedEffect {
    const isInherited = this.ids.isInherited(pending.id)
    const effect: UnfinishedEffect = {
      ...pending,
      key: pending.key,
      version: pending.key === undefined ? undefined : (pending.version ?? this.keys.newVersion(pending.key)),
      rank: this.keys.rankOf(pending, this.forOthers, isInherited),
      room: this.forOthers,
      isInherited,
      bytes,
      queuedMs: this.nowMs,
      answering,
      owner: (outcome) => this.settled(effect, outcome),
      running: false,
      failures: 0,
      dueMs: Number.NEGATIVE_INFINITY,
    }
    if (answering === undefined) this.effects.set(effect)
    else this.effects.setLocal(effect)
    this.limits.bytes += bytes
    this.keys.add(effect)
    return effect
  }

  /** Runs the effects that are due, of all ticks up to the newest one that all standbys have. */
  run(committedTick: number, nowMs: number, savedTick = committedTick): void {
    if (this.stopped !== undefined) return
    this.runMs = nowMs
    for (const effect of this.effects.values()) {
      if (effect.running) this.keys.calls.watch(effect.id, nowMs)
      else if (effect.tick > committedTick || this.goesWithSave(effect, savedTick)) continue
      else if (!this.isReplaced(effect, committedTick)) this.runIfDue(effect, nowMs)
    }
    this.runMs = undefined
  }

  /** A leaver's effect takes the room's others with its name and key along, so that they keep their order. */
  private goesWithSave(effect: UnfinishedEffect, savedTick: number): boolean {
    if (effect.key === undefined) return isUnsaved(effect, savedTick)
    return this.keys.like(effect).some((other) => other.room === this.forOthers && isUnsaved(other, savedTick))
  }

  /** For the next save of a running room. Undefined if no leaver's effect waits for it, or without a database. */
  handoverOfLeavers(savedTick: number): EffectHandover | undefined {
    const isMeant = (effect: UnfinishedEffect) => this.goesWithSave(effect, savedTick)
    if (![...this.effects.values()].some(isMeant)) return undefined
    return this.handoverOf({ isSaving: () => true, committedTick: () => savedTick }, isMeant)
  }

  private handoverOf(
    save: Pick<EndedEffects, 'isSaving' | 'committedTick'>,
    isMeant = (_effect: UnfinishedEffect) => true,
  ): EffectHandover | undefined {
    return this.keys.outbox?.handoverOf({
      ...save,
      game: this.options.game ?? '',
      room: this.options.id,
      whyParked: (effect) => this.whyParked(effect),
      // An effect that answers has its own place.
      pending: () => [...this.effects.values()].filter((effect) => effect.answering === undefined && isMeant(effect)),
      release: (id) => this.release(id),
    })
  }

  /** Drops an effect if a newer one with the same name and key can run instead. The next attempt is due as before. */
  private isReplaced(effect: UnfinishedEffect, committedTick: number): boolean {
    if (effect.key === undefined) return false
    const alike = this.keys.like(effect)
    for (const older of alike.slice(0, alike.indexOf(effect)))
      if (older.room !== this.forOthers && mayReplace(effect, older)) older.room.dropFromCopies(older)
    const newer = alike.findLast(
      ({ room, tick, running }) => room === this.forOthers && !running && tick <= committedTick,
    )
    if (newer === undefined || newer === effect) return false
    newer.failures = Math.max(newer.failures, effect.failures)
    newer.dueMs = Math.max(newer.dueMs, effect.dueMs)
    this.finish(effect)
    return true
  }

  private runIfDue(effect: UnfinishedEffect, nowMs: number): void {
    // It may be what has crashed the last process. Only the outbox counts that.
    if (effect.isInherited && this.handover?.isPossible === true) return
    if (effect.dueMs <= nowMs && !this.keys.mustWait(effect, nowMs)) this.perform(effect, nowMs)
  }

  private perform(effect: UnfinishedEffect, nowMs: number): void {
    const { name } = effect
    // Without an outbox, the effect waits in the match's journal for a version that has its function.
    const isUnknown = this.handover?.isPossible === true && this.rules[name] === undefined
    const why = this.whyParked(effect) ?? (isUnknown ? 'unknown' : undefined)
    const rule = why === undefined ? this.rules[name] : () => this.park(effect, why)
    if (rule === undefined)
      return this.failed(
        effect,
        new Error(`the function rules.effects.${name} does not exist. Add it to the rules.`),
        nowMs,
      )
    effect.running = true
    this.keys.begin(effect)
    const room = effect.answering?.room
    const run = room === undefined ? rule : (given: Effect) => rule({ ...given, room })
    this.keys.calls.start(effect, run, this.options, nowMs, effect.owner)
  }

  /** Stands in for the effect's function. If that rejects, it is tried again like any other. */
  private park(effect: UnfinishedEffect, why: ParkReason): unknown {
    const { id: room, game = '', log } = this.options
    const { outbox } = this.keys
    return outbox?.takesEffects
      ? outbox.park({ game, room }, effect, why)
      : log(givenUpLine(room, effect, PARK_REASONS[why]))
  }

  private whyParked({ id, parkedBecause }: EndedEffect): ParkReason | undefined {
    return parkedBecause ?? (this.keys.calls.crashes?.isBlamed?.(id) === true ? 'crash' : undefined)
  }

  /** Gets the outcome of a call, which an earlier room of this match may have started. */
  private settled(effect: UnfinishedEffect, outcome: CallOutcome): void {
    if (this.effects.get(effect.id) !== effect || this.onHeldDrop !== undefined) return
    if (outcome.ok) this.finish(effect)
    else this.failed(effect, outcome.error, this.runMs ?? this.nowMs)
    if (outcome.ok) effect.answering?.onResult(outcome.result)
    if (this.runMs === undefined) this.look()
  }

  /** Forgets an effect that is done, or that a newer one has replaced. */
  private finish(effect: UnfinishedEffect): void {
    effect.isFinished = true
    if (effect.key !== undefined) this.dropFromCopies(effect)
    this.forget(effect)
    this.endIfDone()
  }

  /** Rooms resume in any order, so an outdated write in one room's copy could overwrite a newer one of another room. */
  private dropFromCopies(effect: UnfinishedEffect): void {
    effect.isSuperseded = true
    if (!this.effects.keepLocal(effect)) return
    this.onHeldDrop?.(effect.id)
    if (this.afterlife === undefined) return
    this.afterlife.dropped?.()
    this.keys.onObsolete?.(this.options.id, effect.id)
  }

  private forget(effect: UnfinishedEffect): void {
    if (!(effect.answering ? this.effects.forget(effect.id) : this.effects.delete(effect.id))) return
    this.limits.bytes -= effect.bytes
    this.keys.calls.disown(effect.id, effect.owner)
    this.keys.delete(effect, this.stopped !== undefined)
  }

  private failed(effect: UnfinishedEffect, error: unknown, nowMs: number): void {
    effect.running = false
    effect.dueMs = nowMs + retryDelayMs(effect.failures)
    effect.failures++
    const { log, id: room } = this.options
    log(failureLine('effect-failed', `rules.effects.${effect.name} failed and will run again`, error, { room }))
  }

  /**
   * Call this when the room begins to wait for a rollback, and without a function when that ends. It makes no records
   * meanwhile, so it ignores outcomes, and `onDrop` must remove from its journal what a newer effect has replaced.
   */
  hold(onDrop?: (id: string) => void): void {
    const { calls } = this.keys
    this.onHeldDrop = onDrop
    for (const effect of this.effects.values()) {
      calls.disown(effect.id, effect.owner)
      effect.running = onDrop === undefined && calls.own(effect.id, effect.owner)
    }
    this.keys.recheck()
  }

  /** Tries failed effects again at once: those with this key, or all. */
  hurry(key?: string): void {
    for (const effect of this.effects.values()) {
      if (effect.running || (key !== undefined && effect.key !== key)) continue
      effect.failures = 0
      effect.dueMs = Number.NEGATIVE_INFINITY
    }
    this.look()
  }

  /** Drops all effects, because another room continues the match. Functions that already run cannot be stopped. */
  stop(): void {
    this.stopped =
      'a stop or a migration replaced the room while the function that asked for it was waiting. Call room.effect before the first await'
    this.clear()
    this.endIfDone()
  }

  private clear(): void {
    for (const effect of this.effects.values()) this.forget(effect)
    this.cancelLook?.()
  }

  /** Call this when the room has ended, and then `look`. The result is undefined without a database. */
  outlive(afterlife: Afterlife): EffectHandover | undefined {
    if (this.onHeldDrop !== undefined) this.hold()
    this.afterlife = afterlife
    this.handover = this.handoverOf(afterlife)
    return this.handover
  }

  private release(id: string): void {
    const effect = this.effects.get(id)
    if (effect === undefined) return
    // The outbox orders writes by their arrival, so no older one may follow.
    this.keys.begin(effect)
    this.finish(effect)
  }

  /** After the room's end, runs the effects that are due, and sets the timer for the next ones. */
  look(): void {
    const { afterlife } = this
    if (afterlife === undefined || this.size === 0) return
    const { timer } = this.options
    const { nowMs } = this
    for (const { id } of this.pending) this.keys.calls.timeOutAfter(id, ENDED_HANG_MS, nowMs)
    this.run(afterlife.committedTick(), nowMs)
    this.handover?.advance()
    this.cancelLook?.()
    if (this.size > 0) this.cancelLook = timer?.wakeAt(this.nextLookMs(nowMs), () => this.look())
  }

  private nextLookMs(nowMs: number): number {
    let next = nowMs + MAX_RETRY_MS
    for (const { id, running, dueMs } of this.effects.values())
      next = Math.min(next, running ? this.keys.calls.nextWatchMs(id) : Math.max(dueMs, nowMs + POLL_EVERY_MS))
    return next
  }

  /** Call this when the server stops. `lineOf` says what becomes of each effect. */
  leave(lineOf: (effect: PendingEffect) => LogLine): void {
    this.stopped = SERVER_STOPPED
    // A newer write with the same key stands for an older one.
    for (const effect of this.effects.values()) if (effect.isSuperseded !== true) this.options.log(lineOf(effect))
    this.clear()
    this.endIfDone()
  }

  private endIfDone(): void {
    if (this.size === 0) this.afterlife?.done()
  }
}
