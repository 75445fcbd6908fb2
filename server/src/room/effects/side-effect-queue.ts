/**
 * A room's table of pending effects: things that happen outside of the match, such as saving a score. Its copies have the
 * table, too. The room says which ticks are final, and the dispatcher calls their effects. Each save of the room,
 * and its end, moves them into the database's outbox. Without one, they stay here and in the room's copies until they succeed.
 */

import { PARK_REASONS, type ParkReason } from '../../store/outbox-api.ts'
import { type CheckedData, packedBytes } from '../api/check-timer-and-effect-data.ts'
import type { Effect, EffectFunctions } from '../api/side-effect-api.ts'
import type { Occasion } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable } from '../state/replicated-table.ts'
import type { Answering, AnsweringCalls, HeldEffect } from './answering-calls.ts'
import { resultOwner } from './effect-calls.ts'
import { EffectDispatcher } from './effect-dispatcher.ts'
import type { Outcome, RoomEntry, RoomSource } from './effect-entry.ts'
import { EffectIds } from './effect-ids.ts'
import type { EffectHandover, RoomEffects } from './effect-outbox.ts'
import type { RepeatedEnd } from './repeated-end.ts'
import { EFFECTS, type PendingEffect } from './replicated-side-effects.ts'
import { droppedLine, givenUpLine, type Heir, leftLine, SERVER_STOPPED, tooManyEffects } from './side-effect-errors.ts'
import { mayReplace } from './write-order.ts'

/** Standbys accept 4,096. */
const MAX_PENDING = 4_000
const MAX_PENDING_BYTES = 16_777_216
/** Standbys may be stopping, too. */
const UNSURE_HEIRS: readonly Heir[] = [undefined, 'outbox', 'standbys']

/**
 * What happens in the table of an ended room.
 * - `added`: `onUnload` has queued an effect.
 * - `dropped`: the copies must drop an effect.
 * - `due`: an effect may be able to run.
 * - `emptied`: no effect is left.
 */
export type TableChange = { readonly is: 'added'; readonly id: string } | { readonly is: 'dropped' | 'due' | 'emptied' }

export interface EffectsOptions extends Pick<RoomOptions, 'id' | 'publicSeed' | 'nonce' | 'log' | 'timer'> {
  /** The id of the room's game, for the outbox. */
  readonly game?: string | undefined
  /** The server's dispatcher. */
  readonly effectKeys?: EffectDispatcher | undefined
}

export class SideEffectQueue implements StateOwner {
  readonly state = EFFECTS
  readonly limits = {
    /** How much the data of all unfinished effects take, packed. */
    bytes: 0,
    refuseIfFull: this.refuseIfFull.bind(this),
  }
  /** The newest tick that has queued an effect. */
  newestTick = 0
  private readonly rules: EffectFunctions
  private readonly options: EffectsOptions
  private readonly dispatcher: EffectDispatcher
  private readonly effects = new ReplicatedTable<PendingEffect, RoomEntry>(EFFECTS)
  private readonly ids: EffectIds
  private readonly source: RoomSource = {
    log: (line) => this.options.log(line),
    nowMs: () => this.runMs ?? this.nowMs,
    hasEnded: () => this.onChange !== undefined,
    awaits: (effect) => this.effects.get(effect.id) === effect && this.onHeldDrop === undefined,
    call: (effect, given) => this.call(effect, given),
    park: (effect, why) => this.park(effect, why),
    settled: (effect, outcome) => this.settled(effect, outcome),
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
      if (onLateResult !== undefined) this.dispatcher.calls.own(id, onLateResult, resultOwner(onLateResult))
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
  /** Set once the room has ended. */
  private onChange: ((change: TableChange) => void) | undefined
  private handover: EffectHandover | undefined
  /** The time that `run` has got, until it returns. */
  private runMs: number | undefined

  constructor(rules: EffectFunctions = {}, { effectKeys, id, game, publicSeed, nonce, log, timer }: EffectsOptions) {
    this.rules = rules
    // Effects outlive their room. The other options would keep it in memory.
    this.options = { id, game, publicSeed, log, timer }
    this.ids = new EffectIds(id, publicSeed, nonce)
    this.dispatcher = effectKeys ?? new EffectDispatcher()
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
    if (this.onChange === undefined) return effect.id
    this.dropAfter(this.revertedTick)
    this.onChange({ is: 'added', id: effect.id })
    return effect.id
  }

  private draw(tick: number, name: string, data: unknown, occasion: Occasion | undefined): PendingEffect {
    const isOfCopy = this.end === 'new' && tick === this.resumedTick
    const id =
      occasion === undefined || this.end === 'repeated' ? this.ids.inTick(tick, isOfCopy) : this.ids.on(occasion, name)
    return { id, tick: this.recordOf(tick), name, data }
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

  /** If one effect of the last hooks is pending, the others are pending or done. `onUnload` runs after them. */
  private isRepeat(tick: number, name: string, data: unknown): boolean {
    const { repeatedEnd, options, ids } = this
    if (repeatedEnd === undefined) return false
    const isPending = repeatedEnd.match(name, data)
    const isOfUnload = this.onChange !== undefined
    if (!isPending && (isOfUnload || repeatedEnd.haveHooksRun === 'unknown')) return false
    // An effect that is done has used up its id.
    if (!isPending) ids.inTick(tick)
    const isRepeated = (effect: RoomEntry) => !isOfUnload && effect.tick === tick && !effect.isInherited
    const earlier = [...this.effects.values()].filter(isRepeated)
    for (const effect of earlier) this.forget(effect)
    if (repeatedEnd.haveHooksRun === 'yes') return true
    for (const effect of [...earlier, { name, data }])
      options.log(givenUpLine(options.id, effect, 'the previous release seems to have started it already'))
    return true
  }

  /** Drops the effects of later ticks, also those that `onUnload` still adds. Without a tick, this does nothing. */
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
      if (this.dispatcher.isOutdated(kept)) this.finish(kept)
      else this.dispatcher.attach(this.source, kept)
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
   * two ticks before stay, because the room may end without its last tick and its last hooks. So does one that a save has.
   */
  private replacedBy(tick: number, name: string, key: string | undefined): RoomEntry | undefined {
    const waiting = this.dispatcher
      .like({ name, key })
      .filter(({ table, running, isInSave }) => table === this.source && !running && isInSave !== true)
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
    const error = tooManyEffects(
      name,
      how,
      oldest,
      this.nowMs - (this.dispatcher.calls.startedMs(oldest?.id ?? '') ?? 0),
    )
    this.options.log(givenUpLine(this.options.id, { name, data }, error.text))
    throw error
  }

  private keep(pending: PendingEffect, bytes: number, answering?: Answering): RoomEntry {
    const effect = this.dispatcher.add({
      ...pending,
      room: answering?.room ?? this.options.id,
      table: this.source,
      isInherited: this.ids.isInherited(pending.id),
      bytes,
      queuedMs: this.nowMs,
      answering,
    })
    if (answering === undefined) this.effects.set(effect)
    else this.effects.setLocal(effect)
    this.limits.bytes += bytes
    this.newestTick = Math.max(this.newestTick, effect.tick)
    return effect
  }

  /** Runs the effects that are due, of all ticks up to `finalTick`. */
  run(finalTick: number, nowMs: number): void {
    if (this.stopped !== undefined) return
    this.runMs = nowMs
    for (const effect of this.effects.values())
      if (effect.running || this.mayRun(effect, finalTick)) this.dispatcher.advance(this.source, effect, nowMs)
    this.runMs = undefined
  }

  private mayRun(effect: RoomEntry, finalTick: number): boolean {
    if (effect.tick > finalTick || this.isReplaced(effect, finalTick)) return false
    // An inherited effect may be what has crashed the last process. Only the outbox counts that.
    return !effect.isInherited || this.handover?.isPossible !== true
  }

  /**
   * The `outbox` is for the next save of a running room, and the `file` for an ended room whose effects nothing else
   * protects. Undefined without effects, or if the server lacks that place.
   */
  handoverTo(place: 'outbox' | 'file'): EffectHandover | undefined {
    return this.size > 0 ? this.dispatcher[place]?.handoverOf(this.forOutbox()) : undefined
  }

  private forOutbox(): RoomEffects {
    return {
      game: this.options.game ?? '',
      whyParked: (effect) => this.dispatcher.whyParked(effect),
      // An effect that answers has its own place.
      pending: () => [...this.effects.values()].filter((effect) => effect.answering === undefined),
    }
  }

  /** Drops an effect if a newer one with the same name and key can run instead. The next attempt is due as before. */
  private isReplaced(effect: RoomEntry, finalTick: number): boolean {
    if (effect.key === undefined) return false
    const alike = this.dispatcher.like(effect)
    for (const older of alike.slice(0, alike.indexOf(effect)))
      if (older.table !== this.source && mayReplace(effect, older)) older.table.dropFromCopies(older)
    const newer = alike.findLast(({ table, tick, running }) => table === this.source && !running && tick <= finalTick)
    if (newer === undefined || newer === effect) return false
    newer.failures = Math.max(newer.failures, effect.failures)
    newer.dueMs = Math.max(newer.dueMs, effect.dueMs)
    this.finish(effect)
    return true
  }

  private call(effect: RoomEntry, given: Effect): unknown {
    const rule = this.rules[effect.name]
    if (rule !== undefined) return rule(given)
    // The effect waits in a journal or an outbox for a version that has its function.
    throw new Error(`the function rules.effects.${effect.name} does not exist. Add it to the rules.`)
  }

  private park(effect: RoomEntry, why: ParkReason): Promise<void> | void {
    const { id: room, game = '', log } = this.options
    const { outbox, file } = this.dispatcher
    const place = outbox?.takesEffects === true ? outbox : file
    if (place === undefined) return log(givenUpLine(room, effect, PARK_REASONS[why]))
    return new Promise((resolve, reject) =>
      place.keep({ game, pending: () => [effect], whyParked: () => why }, (problem) =>
        problem === undefined ? resolve() : reject(new Error(`it cannot be parked: ${problem}`)),
      ),
    )
  }

  private settled(effect: RoomEntry, outcome: Outcome): void {
    if (outcome.is !== 'failed') {
      this.finish(effect)
      effect.answering?.onResult(outcome.is === 'done' ? outcome.result : undefined)
    }
    if (this.runMs === undefined) this.onChange?.({ is: 'due' })
  }

  /** Forgets an effect that is done, or that a newer one has replaced. */
  private finish(effect: RoomEntry): void {
    if (this.effects.get(effect.id) !== effect) return
    effect.isFinished = true
    if (effect.key !== undefined) this.dropFromCopies(effect)
    this.forget(effect)
    this.endIfDone()
  }

  /** Rooms resume in any order, so an outdated write in one room's copy could overwrite a newer one of another room. */
  private dropFromCopies(effect: RoomEntry): void {
    effect.isSuperseded = true
    if (!this.effects.keepLocal(effect)) return
    this.onHeldDrop?.(effect.id)
    if (this.onChange === undefined) return
    this.onChange({ is: 'dropped' })
    this.dispatcher.onObsolete?.(this.options.id, effect.id)
  }

  private forget(effect: RoomEntry): void {
    if (!(effect.answering ? this.effects.forget(effect.id) : this.effects.delete(effect.id))) return
    this.limits.bytes -= effect.bytes
    this.dispatcher.delete(effect, this.stopped !== undefined)
  }

  /**
   * Call this when the room begins to wait for a rollback, and without a function when that ends. It makes no records
   * meanwhile, so it ignores outcomes, and `onDrop` must remove from its journal what a newer effect has replaced.
   */
  hold(onDrop?: (id: string) => void): void {
    this.onHeldDrop = onDrop
    for (const effect of this.effects.values()) {
      this.dispatcher.calls.disown(effect.id, effect)
      effect.running = false
      if (onDrop === undefined) this.dispatcher.attach(this.source, effect)
    }
    this.dispatcher.recheck()
  }

  /** Tries failed effects again at once: those with this key, or all. */
  hurry(key?: string): void {
    for (const effect of this.effects.values()) {
      if (effect.running || (key !== undefined && effect.key !== key)) continue
      effect.failures = 0
      effect.dueMs = Number.NEGATIVE_INFINITY
    }
    if (this.runMs === undefined) this.onChange?.({ is: 'due' })
  }

  /** Drops all effects, because another room continues the match. Functions that already run cannot be stopped. */
  stop(): void {
    this.stopped = 'another room continues its match'
    this.clear()
  }

  private clear(): void {
    for (const effect of this.effects.values()) this.forget(effect)
    this.endIfDone()
  }

  /** The room has ended, so `run` needs another caller. The result is undefined without a database. */
  outlive(onChange: (change: TableChange) => void): EffectHandover | undefined {
    if (this.onHeldDrop !== undefined) this.hold()
    this.onChange = onChange
    this.handover = this.dispatcher.outbox?.handoverOf(this.forOutbox())
    return this.handover
  }

  /** The server stops. The outbox file gets each effect that no other place is sure to have. */
  leave(heirOf: (effect: PendingEffect) => Heir = () => undefined): void {
    const { id: room, game = '', log } = this.options
    const { file } = this.dispatcher
    this.stopped = SERVER_STOPPED
    // A newer write with the same key stands for an older one.
    const left = [...this.effects.values()].filter(({ isSuperseded }) => isSuperseded !== true)
    const heirs = new Map(left.map((effect) => [effect, heirOf(effect)]))
    const report = (effect: RoomEntry) => log(leftLine(room, effect, heirs.get(effect)))
    const needsFile = (effect: RoomEntry) =>
      file !== undefined && effect.answering === undefined && UNSURE_HEIRS.includes(heirs.get(effect))
    for (const effect of left) if (!needsFile(effect)) report(effect)
    const kept = left.filter(needsFile)
    // A standby may deliver this write and newer ones before the file is read.
    const mayBeStale = (effect: RoomEntry) => effect.key !== undefined && heirs.get(effect) === 'standbys'
    const whyParked = (effect: RoomEntry) =>
      this.dispatcher.whyParked(effect) ?? (mayBeStale(effect) ? 'stale' : undefined)
    if (kept.length > 0)
      file?.keep({ game, pending: () => kept, whyParked }, (problem) => {
        if (problem !== undefined) for (const effect of kept) report(effect)
      })
    this.clear()
  }

  private endIfDone(): void {
    if (this.size === 0) this.onChange?.({ is: 'emptied' })
  }
}
