/**
 * The calls of effect functions that run in this process. A call cannot be cancelled, so it outlives a room that is
 * replaced after a throw, or moves away. Its outcome goes to the effect's owner at that time. At most one call runs for
 * an id, and for a name and key.
 */
import { isThenable } from '../../log/catch-game-errors.ts'
import { failureLine } from '../../log/game-error-log-line.ts'
import type { Log } from '../../log/log-line.ts'
import type { Effect } from '../api/side-effect-api.ts'
import type { PendingEffect } from './replicated-side-effects.ts'

/** If a function has not finished after this time, the log says so. */
const SLOW_MS = 30_000
/** After this time, a call with a key counts as failed. Otherwise one call that hangs would stop all newer saves. */
const HANG_MS = 60_000
/** A call without a key has no time limit while its room runs. After that it has, or its effect would wait for ever. */
export const ENDED_HANG_MS = 600_000
/** Beyond this many calls without an owner, the oldest is forgotten. Only promises that never settle add up to that. */
const MAX_ORPHANS = 16_384

export type CallOutcome =
  | { readonly ok: true; readonly result: unknown }
  | { readonly ok: false; readonly error: unknown }

/** Gets the outcome of a call. A call that has failed by hanging may still report its success later. */
export type CallOwner = (outcome: CallOutcome) => void

type CalledEffect = Pick<PendingEffect, 'id' | 'name' | 'key'>

export interface CallSite {
  /** The id of the room that has queued the effect. */
  readonly id: string
  readonly log: Log
}

interface Call extends CalledEffect {
  readonly site: CallSite
  readonly startedMs: number
  readonly owners: Set<CallOwner>
  isSlow: boolean
}

/** Finds the effect that crashes the process. */
export interface CrashBlame {
  running(id?: string): void
  isBlamed?(id: string): boolean
  /** Runs `call`, and blames its effect for a crash after an `await`, too. */
  follow?: ((idWhileRunning: () => string | undefined, call: () => unknown) => unknown) | undefined
}

export class EffectCalls {
  /** Set if another process can resume this one's matches, and learn of its blame. */
  crashes: CrashBlame | undefined
  readonly #byId = new Map<string, Call>()
  /** By key. Each has at most one call for each name. */
  readonly #byKey = new Map<string, Set<Call>>()
  /** Oldest first. */
  readonly #orphans = new Set<Call>()
  readonly #onKeyFree: (key: string) => void

  constructor(onKeyFree: (key: string) => void = () => {}) {
    this.#onKeyFree = onKeyFree
  }

  /** When the running call of this effect began. Undefined if none runs. */
  startedMs(id: string): number | undefined {
    return this.#byId.get(id)?.startedMs
  }

  /** Whether a call with this key runs, under any name. */
  hasKey(key: string, nowMs: number): boolean {
    for (const call of this.#byKey.get(key) ?? []) this.watch(call.id, nowMs)
    return this.#byKey.has(key)
  }

  /** Whether the effect must wait for the call of another effect with its name and key. */
  isBlocked({ id, name, key }: CalledEffect, nowMs: number): boolean {
    if (key === undefined || !this.hasKey(key, nowMs)) return false
    return [...(this.#byKey.get(key) ?? [])].some((call) => call.name === name && call.id !== id)
  }

  /**
   * Calls `run`, unless the effect's call runs already. Either way, `owner` gets the outcome: before this returns, if
   * `run` is not `async`. Ask `isBlocked` first.
   */
  start(
    effect: CalledEffect & Pick<PendingEffect, 'data' | 'version'>,
    run: (effect: Effect) => unknown,
    site: CallSite,
    nowMs: number,
    owner: CallOwner,
  ): void {
    const { id, name, key, data, version } = effect
    if (this.own(id, owner)) return
    const call: Call = { id, name, key, site, startedMs: nowMs, owners: new Set([owner]), isSlow: false }
    this.#byId.set(id, call)
    if (key !== undefined) this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<Call>()).add(call))
    const outcome = this.#invoke(call, () =>
      run({ id, room: site.id, data, ...(version !== undefined && { version }) }),
    )
    if (!outcome.ok || !isThenable(outcome.result)) return this.#settle(call, outcome)
    Promise.resolve(outcome.result).then(
      (result) => this.#settle(call, { ok: true, result }),
      (error: unknown) => this.#settle(call, { ok: false, error }),
    )
  }

  /** Lets `owner` get the outcome of the effect's running call. Returns false if none runs. */
  own(id: string, owner: CallOwner): boolean {
    const call = this.#byId.get(id)
    if (call === undefined) return false
    call.owners.add(owner)
    this.#orphans.delete(call)
    return true
  }

  /** The call runs on, and keeps its key. */
  disown(id: string, owner: CallOwner): void {
    const call = this.#byId.get(id)
    if (call === undefined || !call.owners.delete(owner) || call.owners.size > 0) return
    const [oldest] = this.#orphans.add(call)
    if (oldest === undefined || this.#orphans.size <= MAX_ORPHANS) return
    this.#settle(oldest, { ok: false, error: new Error(`it has not finished, like ${MAX_ORPHANS} newer calls.`) })
  }

  /** Logs a slow call, and fails one that hangs with a key. An owner calls this at `nextWatchMs`, or more often. */
  watch(id: string, nowMs: number): void {
    const call = this.#byId.get(id)
    if (call === undefined) return
    const { name, key, startedMs, site } = call
    if (key !== undefined && nowMs - startedMs >= HANG_MS) return this.timeOut(id, HANG_MS)
    if (call.isSlow || nowMs - startedMs < SLOW_MS) return
    call.isSlow = true
    const again =
      key === undefined
        ? 'It runs again only if its promise rejects'
        : `Newer effects with its key wait for it, until ${HANG_MS / 1000} s are over`
    const message = `rules.effects.${name} has been running for ${SLOW_MS / 1000} s. ${again}, so give what it waits for a time limit.`
    site.log({ level: 'warn', event: 'effect-slow', message, room: site.id })
  }

  /** Lets a running call count as failed. */
  timeOut(id: string, limitMs: number): void {
    const call = this.#byId.get(id)
    if (call !== undefined)
      this.#settle(call, { ok: false, error: new Error(`it has not finished within ${limitMs / 1000} s.`) })
  }

  timeOutAfter(id: string, limitMs: number, nowMs: number): void {
    if (nowMs - (this.startedMs(id) ?? nowMs) >= limitMs) this.timeOut(id, limitMs)
  }

  nextWatchMs(id: string): number {
    const call = this.#byId.get(id)
    if (call === undefined || (call.isSlow && call.key === undefined)) return Number.POSITIVE_INFINITY
    return call.startedMs + (call.isSlow ? HANG_MS : SLOW_MS)
  }

  #invoke(call: Call, run: () => unknown): CallOutcome {
    const { crashes } = this
    const idWhileRunning = () => (this.#byId.get(call.id) === call ? call.id : undefined)
    crashes?.running(call.id)
    try {
      return { ok: true, result: crashes?.follow === undefined ? run() : crashes.follow(idWhileRunning, run) }
    } catch (error) {
      return { ok: false, error }
    } finally {
      crashes?.running()
    }
  }

  #settle(call: Call, outcome: CallOutcome): void {
    const { id, name, key, site, owners } = call
    const isRunning = this.#byId.get(id) === call
    // A call that hung has counted as failed already.
    if (!isRunning && !outcome.ok) return
    if (isRunning) this.#remove(call)
    if (!outcome.ok && owners.size === 0) {
      const problem = `rules.effects.${name} failed and does not run again here, unless its match resumes`
      site.log(failureLine('effect-failed', problem, outcome.error, { room: site.id }))
    }
    for (const owner of [...owners]) owner(outcome)
    if (key !== undefined && !this.#byKey.has(key)) this.#onKeyFree(key)
  }

  #remove(call: Call): void {
    this.#byId.delete(call.id)
    this.#orphans.delete(call)
    if (call.key === undefined) return
    const calls = this.#byKey.get(call.key)
    calls?.delete(call)
    if (calls?.size === 0) this.#byKey.delete(call.key)
  }
}
