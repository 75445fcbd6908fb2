/**
 * Decides about each call of an effect in this process: whether it is due, whether its key is free, whether it is parked,
 * and when it runs again. Its sources say which effects are final, and keep the outcomes.
 *
 * Effects with the same name and key run one after another, whichever room or outbox has them. Once a newer one has been
 * called, the older ones never run again.
 */
import { isThenable } from '../../log/catch-game-errors.ts'
import { errorOf, failureLine } from '../../log/game-error-log-line.ts'
import type { ParkReason } from '../../store/outbox-api.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'
import type { Effect } from '../api/side-effect-api.ts'
import { type CallOutcome, EffectCalls } from './effect-calls.ts'
import type { EffectSource, Entry, RoomEntry } from './effect-entry.ts'
import type { EffectOutbox } from './effect-outbox.ts'
import { KeyWaiters } from './key-waiters.ts'
import type { PendingEffect } from './replicated-side-effects.ts'
import { retryDelayMs } from './retry-delay.ts'
import { mayReplace, WriteOrder } from './write-order.ts'

/** The result of a call that has only parked its effect. */
const PARKED = Symbol('parked')

export class EffectDispatcher {
  readonly calls = new EffectCalls((key) => {
    for (const outbox of this.#outboxes) outbox.keyFreed()
    this.#waiters.check(key)
  })
  /** Set on a server with a database. It has the effects of ended rooms. */
  outbox: EffectOutbox | undefined
  /** The outbox in a file, for what neither the database nor a journal can keep. */
  file: EffectOutbox | undefined
  /** In ms since 1970. In a cluster, `clusterMs` is the time that all shards share. */
  clock: { wallMs(): number; clusterMs?: (() => number) | undefined } = { wallMs: () => 0 }
  /** The entries of all rooms, oldest first. */
  readonly all = new Set<RoomEntry>()
  /** Called when an effect of an ended room must never run again, so that its stored journal can drop it. */
  onObsolete: ((room: string, id: string) => void) | undefined
  readonly #order = new WriteOrder()
  /** Stored matches may have older effects with these keys, so new effects wait until those matches have resumed. */
  #stored: ReadonlySet<string> | 'any' = new Set()
  /** Oldest first. */
  readonly #byKey = new Map<string, RoomEntry[]>()
  readonly #waiters = new KeyWaiters()

  get #outboxes(): EffectOutbox[] {
    return [this.outbox, this.file].filter((outbox) => outbox !== undefined)
  }

  /** Gives a room's new effect its version and its rank. */
  add(effect: Omit<RoomEntry, 'rank' | 'running' | 'failures' | 'dueMs'>): RoomEntry {
    const { key } = effect
    const version = key === undefined ? undefined : (effect.version ?? this.#newVersion(key))
    const entry = { ...effect, key, version, rank: this.#rankOf(effect), running: false, failures: 0, dueMs: -Infinity }
    this.all.add(entry)
    if (key === undefined) return entry
    this.#order.seeVersion(key, version ?? 0)
    const all = this.#byKey.get(key) ?? []
    all.splice(all.findLastIndex(({ rank }) => rank <= entry.rank) + 1, 0, entry)
    this.#byKey.set(key, all)
    return entry
  }

  /** The time in microseconds, by the database's clock if there is one, or more if a row with this key is ahead of it. */
  #newVersion(key: string): number {
    const { wallMs, clusterMs = wallMs } = this.clock
    const time = Math.floor((this.outbox?.timeMs() ?? clusterMs()) * 1000)
    return this.#order.newVersion(key, Math.max(time, ...this.#outboxes.map((one) => one.highestVersion(key) + 1)))
  }

  #rankOf(effect: Pick<RoomEntry, 'id' | 'name' | 'key' | 'table' | 'isInherited'>): number {
    if (effect.key === undefined) return 0
    if (!effect.isInherited) return this.#order.newRank()
    const previous = this.like(effect).findLast(({ table }) => table === effect.table)
    return this.#order.inheritedRank(effect.id, this.#isStored(effect.key), previous?.rank)
  }

  /** With `mayReturn`, a new room may adopt the effect in this turn of the event loop, so those who wait keep waiting. */
  delete(entry: RoomEntry, mayReturn: boolean): void {
    this.calls.disown(entry.id, entry)
    this.all.delete(entry)
    const { key } = entry
    if (key === undefined) return
    const left = this.#byKey.get(key)?.filter((other) => other !== entry) ?? []
    if (left.length > 0) this.#byKey.set(key, left)
    else this.#byKey.delete(key)
    this.#order.remember(entry)
    if (!mayReturn) this.#waiters.check(key)
    else if (this.#waiters.has(key)) void Promise.resolve().then(() => this.#waiters.check(key))
  }

  /** The entries of all rooms with the same name and key, oldest first. */
  like({ name, key }: Pick<PendingEffect, 'name' | 'key'>): readonly RoomEntry[] {
    return (key === undefined ? undefined : this.#byKey.get(key))?.filter((other) => other.name === name) ?? []
  }

  /** Whether a newer effect with the same name and key has been called, so that this one must never run. */
  isOutdated(entry: RoomEntry): boolean {
    return entry.key !== undefined && this.#order.isOutdated(entry)
  }

  /** Lets the entry take over the call of its effect, if an earlier source has begun one. */
  attach<Kept extends Entry>(source: EffectSource<Kept>, entry: Kept): void {
    entry.running = this.calls.own(entry.id, entry, (outcome) => this.#settled(source, entry, outcome))
  }

  /** Calls the function of a final effect if it is its turn, or watches the call that runs. */
  advance<Kept extends Entry>(source: EffectSource<Kept>, entry: Kept, nowMs: number): void {
    if (entry.running) return this.calls.watch(entry.id, nowMs, source.hasEnded())
    if (entry.dueMs > nowMs || this.#mustWait(source, entry, nowMs)) return
    // That check may have ended a call that hung, whereupon the source has advanced this entry already.
    if (entry.running || entry.dueMs > nowMs) return
    const why = this.whyParked(entry)
    const run = (effect: Effect) => (why === undefined ? source.call(entry, effect) : parked(source.park(entry, why)))
    entry.running = true
    if (isOfRoom(entry)) this.replaceOlder(entry)
    this.calls.start(entry, run, source.log, nowMs, (outcome) => this.#settled(source, entry, outcome))
  }

  /** Whether an older effect with this name and key runs, or may still come from a stored match or an outbox. */
  #mustWait(source: object, entry: Entry, nowMs: number): boolean {
    const { id, name, key, version, isInherited } = entry
    if (key === undefined) return false
    if ((isOfRoom(entry) && this.#isStored(key)) || this.calls.isBlocked(entry, nowMs)) return true
    const queuedMs = isOfRoom(entry) && !isInherited ? entry.queuedMs : -Infinity
    // An outbox orders its own rows.
    const others = this.#outboxes.filter(({ claimed }) => claimed !== source)
    return others.some((outbox) => !outbox.isKeyClear({ id, name, key, version, isInherited }, queuedMs))
  }

  /** Finishes the older entries with this name and key, because this one is called, or moves into the outbox. */
  replaceOlder(entry: RoomEntry): void {
    if (entry.key === undefined) return
    const before = this.like(entry).filter(({ rank }) => rank < entry.rank)
    const replaced = before.filter((other) => mayReplace(entry, other))
    if (replaced.length === before.length) this.#order.begin(entry)
    for (const older of replaced) older.table.finish(older)
  }

  /** Undefined for an effect that may run. */
  whyParked({ id, parkedBecause, isBlameless }: Entry): ParkReason | undefined {
    return parkedBecause ?? (isBlameless !== true && this.calls.crashes?.isBlamed?.(id) === true ? 'crash' : undefined)
  }

  #settled<Kept extends Entry>(source: EffectSource<Kept>, entry: Kept, outcome: CallOutcome): void {
    if (!source.awaits(entry)) return
    if (outcome.ok)
      return source.settled(
        entry,
        outcome.result === PARKED ? { is: 'parked' } : { is: 'done', result: outcome.result },
      )
    const { error } = outcome
    const problem = `rules.effects.${entry.name} failed and will run again`
    source.log(failureLine('effect-failed', problem, error, { room: entry.room }))
    this.retry(source, entry, error)
  }

  /** Counts an attempt as failed. */
  retry<Kept extends Entry>(source: EffectSource<Kept>, entry: Kept, error: unknown): void {
    entry.running = false
    entry.dueMs = source.nowMs() + retryDelayMs(entry.id, entry.failures++, error)
    source.settled(entry, { is: 'failed', problem: errorOf(error).message })
  }

  #isStored(key: string): boolean {
    return this.#stored === 'any' || this.#stored.has(key)
  }

  setStored(keys: ReadonlySet<string> | 'any'): void {
    if (keys === 'any') this.#order.reserveForStored()
    this.#stored = keys
    // The previous server may have filled an outbox since this one started.
    if (keys === 'any') this.lookAgain(true)
    this.recheck()
  }

  /** Another server may have left effects. `isSuccessor`: that was this server's previous process. */
  lookAgain(isSuccessor = false): void {
    for (const outbox of this.#outboxes) outbox.lookAgain(isSuccessor)
  }

  /** A key may have become free although no effect has finished. */
  recheck(): void {
    this.#waiters.check()
  }

  /** Tries the effects with this key at once, and resolves when none is left. Rejects with TIMED_OUT after 8 s. */
  done(key: string, timer: TickTimer): Promise<void> {
    for (const table of new Set(this.#byKey.get(key)?.map(({ table }) => table))) table.hurry(key)
    for (const outbox of this.#outboxes) outbox.hurry(key)
    return this.#waiters.wait(key, timer, () => {
      if (this.#isStored(key) || this.calls.hasKey(key, timer.nowMs())) return false
      if (this.#outboxes.some((outbox) => outbox.hasKey(key))) return false
      return this.#byKey.get(key)?.every(({ table }) => table.isHeld()) ?? true
    })
  }
}

function isOfRoom(entry: Entry): entry is RoomEntry {
  return 'table' in entry
}

function parked(parking: Promise<void> | void): unknown {
  return isThenable(parking) ? Promise.resolve(parking).then(() => PARKED) : PARKED
}
