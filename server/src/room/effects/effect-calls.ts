/**
 * The calls of effect functions that run in this process. A call cannot be cancelled, so it outlives a room that is
 * replaced after a throw, or moves away. Its outcome goes to the effect's owner at that time. At most one call runs for
 * an id, and for a name and key.
 */
import { isThenable } from '../../log/catch-game-errors.ts'
import { failureLine } from '../../log/game-error-log-line.ts'
import type { Log } from '../../log/log-line.ts'
import type { Effect } from '../api/side-effect-api.ts'
import type { Entry } from './effect-entry.ts'

/** If a function has not finished after this time, the log says so. */
const SLOW_MS = 30_000
/** After this time, a call with a key counts as failed. Otherwise one call that hangs would stop all newer saves. */
const HANG_MS = 60_000
/** A call without a key has no time limit while its room runs. After that it has, or its effect would wait for ever. */
const ENDED_HANG_MS = 600_000
/** Beyond this many calls without an owner, the oldest is forgotten. Only promises that never settle add up to that. */
const MAX_ORPHANS = 16_384

export type CallOutcome =
  { readonly ok: true; readonly result: unknown } | { readonly ok: false; readonly error: unknown }

/** Gets the outcome of a call. A call that has failed by hanging may still report its success later. */
type CallOwner = (outcome: CallOutcome) => void

type CalledEffect = Pick<Entry, 'id' | 'name' | 'key' | 'room'>

interface Call extends CalledEffect {
  readonly log: Log
  readonly startedMs: number
  /** By the entry, or whatever else waits for the outcome. */
  readonly owners: Map<object, CallOwner>
  isSlow: boolean
}

/** A closure in a room's table would keep that room in memory for as long as the call runs. */
export function resultOwner(onResult: (result: unknown) => void): CallOwner {
  return (outcome) => {
    if (outcome.ok) onResult(outcome.result)
  }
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
  start(entry: Entry, run: (effect: Effect) => unknown, log: Log, nowMs: number, owner: CallOwner): void {
    const { id, name, key, room, data, version } = entry
    if (this.own(id, entry, owner)) return
    const call: Call = { id, name, key, room, log, startedMs: nowMs, owners: new Map([[entry, owner]]), isSlow: false }
    this.#byId.set(id, call)
    if (key !== undefined) this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<Call>()).add(call))
    const outcome = this.#invoke(call, () => run({ id, room, data, ...(version !== undefined && { version }) }))
    if (!outcome.ok || !isThenable(outcome.result)) return this.#settle(call, outcome)
    Promise.resolve(outcome.result).then(
      (result) => this.#settle(call, { ok: true, result }),
      (error: unknown) => this.#settle(call, { ok: false, error }),
    )
  }

  /** Lets `owner` get the outcome of the effect's running call. Returns false if none runs. */
  own(id: string, holder: object, owner: CallOwner): boolean {
    const call = this.#byId.get(id)
    if (call === undefined) return false
    call.owners.set(holder, owner)
    this.#orphans.delete(call)
    return true
  }

  /** The call runs on, and keeps its key. */
  disown(id: string, holder: object): void {
    const call = this.#byId.get(id)
    if (call === undefined || !call.owners.delete(holder) || call.owners.size > 0) return
    const [oldest] = this.#orphans.add(call)
    if (oldest === undefined || this.#orphans.size <= MAX_ORPHANS) return
    this.#settle(oldest, { ok: false, error: new Error(`it has not finished, like ${MAX_ORPHANS} newer calls.`) })
  }

  /** Logs a slow call, and fails one that hangs with a key, or after its match `hasEnded`. */
  watch(id: string, nowMs: number, hasEnded = false): void {
    const call = this.#byId.get(id)
    if (call === undefined) return
    const { name, key, room, startedMs, log } = call
    const limitMs = key === undefined ? ENDED_HANG_MS : HANG_MS
    if ((key !== undefined || hasEnded) && nowMs - startedMs >= limitMs)
      return this.#settle(call, { ok: false, error: new Error(`it has not finished within ${limitMs / 1000} s.`) })
    if (call.isSlow || nowMs - startedMs < SLOW_MS) return
    call.isSlow = true
    const again =
      key === undefined
        ? 'It runs again only if its promise rejects'
        : `Newer effects with its key wait for it, until ${HANG_MS / 1000} s are over`
    const message = `rules.effects.${name} has been running for ${SLOW_MS / 1000} s. ${again}, so give what it waits for a time limit.`
    log({ level: 'warn', event: 'effect-slow', message, room })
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
    const { id, name, key, room, log, owners } = call
    const isRunning = this.#byId.get(id) === call
    // A call that hung has counted as failed already.
    if (!isRunning && !outcome.ok) return
    if (isRunning) this.#remove(call)
    if (!outcome.ok && owners.size === 0) {
      const problem = `rules.effects.${name} failed and does not run again here, unless its match resumes`
      log(failureLine('effect-failed', problem, outcome.error, { room }))
    }
    for (const owner of [...owners.values()]) owner(outcome)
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
