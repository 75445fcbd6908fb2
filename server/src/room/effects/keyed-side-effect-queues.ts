/**
 * The unfinished effects of this server that have a key, such as the saves of one player. They may belong to different
 * rooms, also to rooms that have ended. Effects with the same name and key run one after another. When a newer
 * effect has succeeded, the older ones are not needed any more.
 */
import { NetError } from '@tickmesh/shared'
import type { TickTimer } from '../../tick/tick-timer.ts'
import type { PendingEffect } from './replicated-side-effects.ts'

export interface UnfinishedEffect extends PendingEffect {
  /** The effects of the room that has started this effect. */
  readonly room: {
    hurry(key: string): void
    finish(effect: UnfinishedEffect): void
    dropFromCopies(effect: UnfinishedEffect): void
  }
  /** Whether the effect comes from the copy that its room has resumed from. */
  readonly isInherited: boolean
  readonly bytes: number
  running: boolean
  startedMs: number
  isSlow: boolean
  /** How often the function was called. */
  attempts: number
  failures: number
  dueMs: number
}

/** Less than an `async` `onJoin` may take, so that a player who waits in vain hears why. */
const MAX_WAIT_MS = 8_000

export class KeyedSideEffectQueues {
  /** Stored matches may have older effects with these keys, so new effects wait until those matches have resumed. */
  private stored: ReadonlySet<string> | 'any' = new Set()
  /** Called when an effect of an ended room must never run again, so that its stored journal can drop it. */
  onObsolete: ((room: string, id: string) => void) | undefined
  /** By key, oldest first. */
  private readonly effects = new Map<string, UnfinishedEffect[]>()
  /** By key, the functions that tell those who wait until no effect with this key is left. */
  private readonly waiting = new Map<string, Set<() => void>>()

  add(effect: UnfinishedEffect): void {
    const { key } = effect
    if (key === undefined) return
    const all = this.effects.get(key) ?? []
    const firstNew = this.isStored(key) && effect.isInherited ? all.findIndex(({ isInherited }) => !isInherited) : -1
    all.splice(firstNew < 0 ? all.length : firstNew, 0, effect)
    this.effects.set(key, all)
  }

  isStored(key: string | undefined): boolean {
    return key !== undefined && (this.stored === 'any' || this.stored.has(key))
  }

  setStored(keys: ReadonlySet<string> | 'any'): void {
    this.stored = keys
    for (const key of this.waiting.keys()) this.tellIfDone(key)
  }

  delete(effect: UnfinishedEffect): void {
    const { key } = effect
    const all = key === undefined ? undefined : this.effects.get(key)
    if (key === undefined || all === undefined) return
    const left = all.filter((other) => other !== effect)
    if (left.length > 0) this.effects.set(key, left)
    else this.effects.delete(key)
    this.tellIfDone(key)
  }

  private isDone(key: string): boolean {
    return !this.isStored(key) && !this.effects.has(key)
  }

  private tellIfDone(key: string): void {
    if (this.isDone(key)) for (const tell of this.waiting.get(key) ?? []) tell()
  }

  /** Returns all unfinished effects with the same name and key, oldest first. */
  like({ name, key }: Pick<PendingEffect, 'name' | 'key'>): readonly UnfinishedEffect[] {
    return (key === undefined ? undefined : this.effects.get(key))?.filter((other) => other.name === name) ?? []
  }

  /** Resolves when no effect with this key is unfinished. Rejects with TIMED_OUT after 8 s. */
  done(key: string, timer: TickTimer): Promise<void> {
    for (const room of new Set(this.effects.get(key)?.map((effect) => effect.room))) room.hurry(key)
    if (this.isDone(key)) return Promise.resolve()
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
