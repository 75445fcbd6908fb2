/** Calls the functions of the effects that this process has claimed, and keeps the outcomes until the database has them. */
import { cutText } from '@tickmesh/shared/internal'
import { errorOf, failureLine } from '../../log/game-error-log-line.ts'
import type { Log, LogLine } from '../../log/log-line.ts'
import type { Effect } from '../../room/api/side-effect-api.ts'
import { type CallOutcome, type EffectCalls, ENDED_HANG_MS } from '../../room/effects/effect-calls.ts'
import { PackedAnswer } from '../../room/effects/packed-answer.ts'
import { retryDelayMs } from '../../room/effects/side-effect-queue.ts'
import { type ClaimedEffect, type OutboxEffect, PARK_REASONS, type Settlement } from '../../store/outbox-api.ts'

export interface CallingParts {
  readonly calls: EffectCalls
  functionOf(effect: Pick<OutboxEffect, 'game' | 'name' | 'owner'>): ((effect: Effect) => unknown) | undefined
}

/** For each crash that a suspect has, no other effect is claimed for this long while it runs. */
const ALONE_MS = 5_000
const MAX_ERROR_LENGTH = 500

interface Running {
  readonly effect: ClaimedEffect
  readonly startedMs: number
}

type Outcome = { readonly effect: ClaimedEffect } & (
  | { readonly isDone: true; readonly answer?: string | undefined }
  | { readonly isDone: false; readonly retryInMs: number; readonly error: string; readonly parks?: boolean }
)

export function parkedLine({ id, name, room }: Pick<OutboxEffect, 'id' | 'name' | 'room'>, why: string): LogLine {
  const message = `rules.effects.${name} (${id}) is parked in the outbox, because ${why}. Run "tickmesh effects retry ${id}" when it may run again, or drop it.`
  return { level: 'error', event: 'effect-parked', message, room }
}

export class OutboxCalls {
  readonly #running = new Map<string, Running>()
  /** Claimed effects that wait for an older call with their key. */
  readonly #blocked = new Map<string, ClaimedEffect>()
  readonly #outcomes = new Map<string, Outcome>()
  readonly #parts: CallingParts
  readonly #log: Log
  readonly #onOutcome: () => void

  constructor(parts: CallingParts, log: Log, onOutcome: () => void) {
    this.#parts = parts
    this.#log = log
    this.#onOutcome = onOutcome
  }

  get running(): number {
    return this.#running.size + this.#blocked.size
  }

  get hasOutcomes(): boolean {
    return this.#outcomes.size > 0
  }

  /** Until then, a suspect runs alone, so that a crash counts against no other effect. */
  get aloneUntilMs(): number {
    let untilMs = Number.NEGATIVE_INFINITY
    for (const { effect, startedMs } of this.#running.values())
      if (effect.crashes > 0) untilMs = Math.max(untilMs, startedMs + effect.crashes * ALONE_MS)
    return untilMs
  }

  /** If the effect's room has begun a call already, this only waits for that. */
  start(effect: ClaimedEffect, nowMs: number): void {
    const { id, name, key, version, room } = effect
    const { calls } = this.#parts
    if (this.#running.has(id) || this.#outcomes.get(id)?.isDone === true) return
    this.#outcomes.delete(id)
    if (calls.isBlocked(effect, nowMs)) return void this.#blocked.set(id, effect)
    this.#blocked.delete(id)
    // An operator's retry forgets the crashes.
    if (effect.crashes > 0 && calls.crashes?.isBlamed?.(id) === true) return this.#park(effect)
    const rule = this.#parts.functionOf(effect)
    if (rule === undefined) return this.#leaveUnknown(effect)
    this.#running.set(id, { effect, startedMs: nowMs })
    const run = (given: Effect) => rule({ ...given, data: JSON.parse(effect.data) })
    const site = { id: room, log: this.#log }
    calls.start({ id, name, key, version, data: null }, run, site, nowMs, (outcome) => this.#settled(effect, outcome))
  }

  startBlocked(nowMs: number): void {
    for (const [id, effect] of [...this.#blocked]) if (this.#blocked.delete(id)) this.start(effect, nowMs)
  }

  #park(effect: ClaimedEffect): void {
    this.#log(parkedLine(effect, PARK_REASONS.crash))
    this.#outcomes.set(effect.id, { effect, isDone: false, retryInMs: 0, error: PARK_REASONS.crash, parks: true })
  }

  /** Another server, or the next version, may have the function. */
  #leaveUnknown(effect: ClaimedEffect): void {
    const { id, name, owner, room, attempts } = effect
    const problem = `this version lacks rules.${owner === undefined ? 'effects' : 'answers'}.${name}`
    const message = `the effect ${id} waits in the outbox, because ${problem}. Deploy one that has it, or run "tickmesh effects drop ${id}".`
    this.#log({ level: 'warn', event: 'effect-unknown', message, room })
    this.retry(effect, retryDelayMs(attempts - 1), problem)
  }

  #settled(effect: ClaimedEffect, outcome: CallOutcome): void {
    this.#running.delete(effect.id)
    if (outcome.ok) {
      const answer = outcome.result instanceof PackedAnswer ? outcome.result.json : undefined
      // The call may be that of a room which has only parked the effect. Without an answer, the row would be deleted.
      if (effect.owner !== undefined && answer === undefined) this.retry(effect, 0, 'The call has given no answer.')
      else this.finish(effect, answer)
    } else {
      const { name, room, attempts } = effect
      this.#log(
        failureLine('effect-failed', `rules.effects.${name} failed and will run again`, outcome.error, { room }),
      )
      this.retry(effect, retryDelayMs(attempts - 1), errorOf(outcome.error).message)
    }
    this.#onOutcome()
  }

  finish(effect: ClaimedEffect, answer?: string): void {
    this.#outcomes.set(effect.id, { effect, isDone: true, answer })
  }

  retry(effect: ClaimedEffect, retryInMs: number, error: string): void {
    this.#outcomes.set(effect.id, { effect, isDone: false, retryInMs, error: cutText(error, MAX_ERROR_LENGTH) })
  }

  /** Logs slow calls, and fails those that hang. */
  watch(nowMs: number): void {
    const { calls } = this.#parts
    for (const [id, { startedMs }] of [...this.#running]) {
      if (nowMs - startedMs >= ENDED_HANG_MS) calls.timeOut(id, ENDED_HANG_MS)
      else calls.watch(id, nowMs)
    }
    this.startBlocked(nowMs)
  }

  /** Gives the claims back, so that the end of this process counts as no crash. */
  releaseAll(): void {
    for (const { effect } of this.#running.values()) this.retry(effect, 0, 'The server stopped during the call.')
    for (const effect of this.#blocked.values()) this.retry(effect, 0, 'The server stopped before the call.')
    this.#running.clear()
    this.#blocked.clear()
  }

  /** Returns what to tell the database. Call `confirm` when it has answered, to get the effects that are done. */
  report(): Pick<Settlement, 'done' | 'failed' | 'running'> & { confirm(): readonly OutboxEffect[] } {
    const outcomes = [...this.#outcomes.values()]
    return {
      done: outcomes.flatMap((one) => (one.isDone ? { id: one.effect.id, answer: one.answer } : [])),
      failed: outcomes.flatMap((one) =>
        one.isDone ? [] : { id: one.effect.id, retryInMs: one.retryInMs, error: one.error, parks: one.parks },
      ),
      running: [...this.#running.keys(), ...this.#blocked.keys()],
      confirm: () => {
        for (const one of outcomes) if (this.#outcomes.get(one.effect.id) === one) this.#outcomes.delete(one.effect.id)
        return outcomes.flatMap(({ isDone, effect }) => (isDone ? effect : []))
      },
    }
  }
}
