/**
 * The unfinished effects of this server that have a key, such as the saves of one player. They may belong to different
 * rooms, also to rooms that have ended. Effects with the same name and key run one after another. Once a newer
 * effect has been called, the older ones never run again.
 */
import { NetError } from '@tickmesh/shared'
import type { TickTimer } from '../../tick/tick-timer.ts'
import type { Answering } from './answering-calls.ts'
import { type CallOwner, EffectCalls } from './effect-calls.ts'
import type { EffectOutbox, EndedEffect } from './effect-outbox.ts'
import type { PendingEffect } from './replicated-side-effects.ts'
import { mayReplace, type RankedEffect, WriteOrder } from './write-order.ts'

export interface UnfinishedEffect extends EndedEffect, Pick<RankedEffect, 'rank'> {
  /** The effects of the room that has started this effect. */
  readonly room: {
    /** A room that waits for a rollback runs no effect, so no one waits for its keys. */
    isHeld(): boolean
    hurry(key: string): void
    finish(effect: UnfinishedEffect): void
    dropFromCopies(effect: UnfinishedEffect): void
  }
  readonly bytes: number
  /** When this room has got the effect. */
  readonly queuedMs: number
  /** Gets the outcome of the effect's calls. */
  readonly owner: CallOwner
  /** Set while another part waits for the effect's result, and copies the effect. */
  answering?: Answering | undefined
}

/** Less than an `async` `onJoin` may take, so that a player who waits in vain hears why. */
const MAX_WAIT_MS = 8_000

export class KeyedSideEffectQueues {
  /** The running calls of all effects, also of those without a key. */
  readonly calls = new EffectCalls((key) => {
    this.outbox?.keyFreed()
    this.tellIfDone(key)
  })
  /** Set on a server with a database. It has the effects of ended rooms. */
  outbox: EffectOutbox | undefined
  /** In ms since 1970. In a cluster, `clusterMs` is the time that all shards share. */
  clock: { wallMs(): number; clusterMs?: (() => number) | undefined } = { wallMs: () => 0 }
  /** For metrics: all unfinished effects, also those without a key, oldest first. */
  readonly all = new Set<UnfinishedEffect>()
  private readonly order = new WriteOrder()
  /** Stored matches may have older effects with these keys, so new effects wait until those matches have resumed. */
  private stored: ReadonlySet<string> | 'any' = new Set()
  /** Called when an effect of an ended room must never run again, so that its stored journal can drop it. */
  onObsolete: ((room: string, id: string) => void) | undefined
  /** By key, oldest first. */
  private readonly effects = new Map<string, UnfinishedEffect[]>()
  /** By key, the functions that wake those who wait, if no effect with this key is left. */
  private readonly waiting = new Map<string, Set<() => void>>()

  /** The version of an effect that is queued now: the time in microseconds, by the database's clock if there is one. */
  newVersion(key: string): number {
    const { wallMs, clusterMs = wallMs } = this.clock
    return this.order.newVersion(key, Math.floor(this.outbox?.lowestVersion(key) ?? clusterMs() * 1000))
  }

  /** Ranks an effect that a room is about to add. */
  rankOf(effect: PendingEffect, room: UnfinishedEffect['room'], isInherited: boolean): number {
    if (effect.key === undefined) return 0
    if (!isInherited) return this.order.newRank()
    const previous = this.like(effect).findLast((other) => other.room === room)
    return this.order.inheritedRank(effect.id, this.isStored(effect.key), previous?.rank)
  }

  add(effect: UnfinishedEffect): void {
    this.all.add(effect)
    const { key } = effect
    if (key === undefined) return
    this.order.seeVersion(key, effect.version ?? 0)
    const all = this.effects.get(key) ?? []
    all.splice(all.findLastIndex(({ rank }) => rank <= effect.rank) + 1, 0, effect)
    this.effects.set(key, all)
  }

  /** Whether a newer effect with the same name and key has been called, so that this one must never run. */
  isOutdated(effect: UnfinishedEffect): boolean {
    return effect.key !== undefined && this.order.isOutdated(effect)
  }

  /** Call this before the effect's function. Finishes the older effects with its name and key. */
  begin(effect: UnfinishedEffect): void {
    if (effect.key === undefined) return
    const before = this.like(effect).filter(({ rank }) => rank < effect.rank)
    const replaced = before.filter((other) => mayReplace(effect, other))
    if (replaced.length === before.length) this.order.begin(effect)
    for (const older of replaced) older.room.finish(older)
  }

  /** Whether an older effect with this name and key runs, or may still come from a stored match or the outbox. */
  mustWait({ id, name, key, version, isInherited, queuedMs }: UnfinishedEffect, nowMs: number): boolean {
    if (key === undefined) return false
    return (
      this.isStored(key) ||
      this.calls.isBlocked({ id, name, key }, nowMs) ||
      this.outbox?.isKeyClear(
        { id, name, key, version, isInherited },
        isInherited ? Number.NEGATIVE_INFINITY : queuedMs,
      ) === false
    )
  }

  isStored(key: string | undefined): boolean {
    return key !== undefined && (this.stored === 'any' || this.stored.has(key))
  }

  setStored(keys: ReadonlySet<string> | 'any'): void {
    if (keys === 'any') this.order.reserveForStored()
    this.stored = keys
    // The previous server may have filled the outbox since this one started.
    if (keys === 'any') this.outbox?.lookAgain(true)
    this.recheck()
  }

  /** Call this when a key may have become free although no effect has finished. */
  recheck(): void {
    for (const key of this.waiting.keys()) this.tellIfDone(key)
  }

  /** With `mayReturn`, a new room may adopt the effect in this turn of the event loop, so those who wait keep waiting. */
  delete(effect: UnfinishedEffect, mayReturn = false): void {
    this.all.delete(effect)
    const { key } = effect
    const all = key === undefined ? undefined : this.effects.get(key)
    if (key === undefined || all === undefined) return
    const left = all.filter((other) => other !== effect)
    if (left.length > 0) this.effects.set(key, left)
    else this.effects.delete(key)
    this.order.remember(effect)
    if (!mayReturn) this.tellIfDone(key)
    else if (this.waiting.has(key)) void Promise.resolve().then(() => this.tellIfDone(key))
  }

  private isDone(key: string, nowMs: number): boolean {
    if (this.isStored(key) || this.calls.hasKey(key, nowMs) || this.outbox?.hasKey(key)) return false
    return this.effects.get(key)?.every(({ room }) => room.isHeld()) ?? true
  }

  private tellIfDone(key: string): void {
    for (const check of this.waiting.get(key) ?? []) check()
  }

  /** Returns all unfinished effects with the same name and key, oldest first. */
  like({ name, key }: Pick<PendingEffect, 'name' | 'key'>): readonly UnfinishedEffect[] {
    return (key === undefined ? undefined : this.effects.get(key))?.filter((other) => other.name === name) ?? []
  }

  /** Resolves when no effect with this key is unfinished. Rejects with TIMED_OUT after 8 s. */
  done(key: string, timer: TickTimer): Promise<void> {
    for (const room of new Set(this.effects.get(key)?.map((effect) => effect.room))) room.hurry(key)
    this.outbox?.hurry(key)
    if (this.isDone(key, timer.nowMs())) return Promise.resolve()
    const done = new Promise<void>((resolve, reject) => {
      const waiting = this.waiting.get(key) ?? new Set()
      this.waiting.set(key, waiting)
      const stopWaiting = (): void => {
        waiting.delete(tell)
        if (waiting.size === 0) this.waiting.delete(key)
      }
      const cancel = timer.wakeAt(timer.nowMs() + MAX_WAIT_MS, () => {
        stopWaiting()
        reject(notDone())
      })
      const tell = (): void => {
        if (!this.isDone(key, timer.nowMs())) return
        cancel()
        stopWaiting()
        resolve()
      }
      waiting.add(tell)
    })
    done.catch(() => {})
    return done
  }
}

/** The player whose `onJoin` waits gets this text. */
function notDone(): NetError {
  const problem = `what was to be saved before is still not saved after ${MAX_WAIT_MS / 1000} s.`
  return new NetError('TIMED_OUT', problem, 'Try again in a minute.')
}
