/** The dispatcher's source for the rows that this process has claimed. Keeps their outcomes until the outbox has them. */
import { cutText } from '@tickmesh/shared/internal'
import type { Log, LogLine } from '../../log/log-line.ts'
import type { Effect } from '../../room/api/side-effect-api.ts'
import type { EffectDispatcher } from '../../room/effects/effect-dispatcher.ts'
import type { EffectSource, Entry, Outcome } from '../../room/effects/effect-entry.ts'
import { PackedAnswer } from '../../room/effects/packed-answer.ts'
import { type ClaimedEffect, type OutboxEffect, PARK_REASONS, type Settlement } from '../../store/outbox-api.ts'

export interface CallingParts {
  readonly dispatcher: EffectDispatcher
  functionOf(effect: Pick<OutboxEffect, 'game' | 'name' | 'owner'>): ((effect: Effect) => unknown) | undefined
}

/** For each crash that a suspect has, no other effect is claimed for this long while it runs. */
const ALONE_MS = 5_000
const MAX_ERROR_LENGTH = 500

interface RowEntry extends Entry {
  readonly row: ClaimedEffect
}

type Report = { readonly row: OutboxEffect } & (
  | { readonly isDone: true; readonly answer?: string | undefined }
  | { readonly isDone: false; readonly retryInMs: number; readonly error: string; readonly parks: boolean | undefined }
)

export function parkedLine({ id, name, room }: Pick<OutboxEffect, 'id' | 'name' | 'room'>, why: string): LogLine {
  const message = `rules.effects.${name} (${id}) is parked in the outbox, because ${why}. Run "tickmesh effects retry ${id}" when it may run again, or drop it.`
  return { level: 'error', event: 'effect-parked', message, room }
}

export class ClaimedRows implements EffectSource<RowEntry> {
  readonly log: Log
  readonly nowMs: () => number
  /** Each runs, or waits for an older effect with its key. */
  readonly #entries = new Map<string, RowEntry>()
  readonly #reports = new Map<string, Report>()
  readonly #parts: CallingParts
  readonly #onOutcome: () => void

  constructor(parts: CallingParts, log: Log, nowMs: () => number, onOutcome: () => void) {
    this.#parts = parts
    this.log = log
    this.nowMs = nowMs
    this.#onOutcome = onOutcome
  }

  get size(): number {
    return this.#entries.size
  }

  get hasOutcomes(): boolean {
    return this.#reports.size > 0
  }

  /** Until then, a suspect runs alone, so that a crash counts against no other effect. */
  get aloneUntilMs(): number {
    let untilMs = Number.NEGATIVE_INFINITY
    for (const { id, row } of this.#entries.values()) {
      const startedMs = row.crashes > 0 ? this.#parts.dispatcher.calls.startedMs(id) : undefined
      if (startedMs !== undefined) untilMs = Math.max(untilMs, startedMs + row.crashes * ALONE_MS)
    }
    return untilMs
  }

  /** If the effect's room has begun a call already, the row takes that over. */
  add(row: ClaimedEffect): void {
    const { id, name, key, version, room, owner, attempts, crashes } = row
    const { dispatcher, functionOf } = this.#parts
    if (this.#entries.has(id) || this.#reports.get(id)?.isDone === true) return
    this.#reports.delete(id)
    // An operator's retry forgets the crashes.
    const state = { isInherited: true, isBlameless: crashes === 0, running: false, failures: attempts - 1 }
    const entry: RowEntry = { id, name, key, version, room, data: null, row, ...state, dueMs: -Infinity }
    this.#entries.set(id, entry)
    dispatcher.attach(this, entry)
    if (entry.running || functionOf(row) !== undefined || dispatcher.whyParked(entry) !== undefined)
      return dispatcher.advance(this, entry, this.nowMs())
    // Another server, or the next version, may have the function.
    const problem = `this version lacks rules.${owner === undefined ? 'effects' : 'answers'}.${name}`
    const message = `the effect ${id} waits in the outbox, because ${problem}. Deploy one that has it, or run "tickmesh effects drop ${id}".`
    this.log({ level: 'warn', event: 'effect-unknown', message, room })
    dispatcher.retry(this, entry, new Error(problem))
  }

  /** Starts the calls whose keys have become free, and watches the others. */
  advance(): void {
    for (const entry of this.#entries.values()) this.#parts.dispatcher.advance(this, entry, this.nowMs())
  }

  hasEnded(): boolean {
    return true
  }

  /** Even a call that has hung may still succeed. */
  awaits(): boolean {
    return true
  }

  call({ row }: RowEntry, effect: Effect): unknown {
    const rule = this.#parts.functionOf(row)
    if (rule === undefined) throw new Error(`this version lacks rules.effects.${row.name}`)
    return rule({ ...effect, data: JSON.parse(row.data) })
  }

  park({ row }: RowEntry): void {
    this.log(parkedLine(row, PARK_REASONS.crash))
  }

  settled({ id, row, dueMs }: RowEntry, outcome: Outcome): void {
    this.#entries.delete(id)
    const answer = outcome.is === 'done' && outcome.result instanceof PackedAnswer ? outcome.result.json : undefined
    if (outcome.is === 'failed') this.giveBack(row, outcome.problem, dueMs - this.nowMs())
    else if (outcome.is === 'parked') this.giveBack(row, PARK_REASONS.crash, 0, true)
    // Without an answer, the row would be deleted.
    else if (row.owner !== undefined && answer === undefined) this.giveBack(row, 'The call has given no answer.')
    else this.finish(row, answer)
    this.#onOutcome()
  }

  finish(row: OutboxEffect, answer?: string): void {
    this.#reports.set(row.id, { row, isDone: true, answer })
  }

  giveBack(row: OutboxEffect, error: string, inMs = 0, parks?: boolean): void {
    const retryInMs = Math.max(0, Math.round(inMs))
    this.#reports.set(row.id, { row, isDone: false, retryInMs, error: cutText(error, MAX_ERROR_LENGTH), parks })
  }

  /** Gives the claims back, so that the end of this process counts as no crash. */
  releaseAll(): void {
    for (const { row, running } of this.#entries.values())
      this.giveBack(row, `The server stopped ${running ? 'during' : 'before'} the call.`)
    this.#entries.clear()
  }

  /** Returns what to tell the outbox. `confirm` forgets that, and returns the effects that are done. */
  report(): Pick<Settlement, 'done' | 'failed' | 'running'> & { confirm(): readonly OutboxEffect[] } {
    const reports = [...this.#reports.values()]
    return {
      done: reports.flatMap((one) => (one.isDone ? { id: one.row.id, answer: one.answer } : [])),
      failed: reports.flatMap((one) =>
        one.isDone ? [] : { id: one.row.id, retryInMs: one.retryInMs, error: one.error, parks: one.parks },
      ),
      running: [...this.#entries.keys()],
      confirm: () => {
        for (const one of reports) if (this.#reports.get(one.row.id) === one) this.#reports.delete(one.row.id)
        return reports.flatMap(({ isDone, row }) => (isDone ? row : []))
      },
    }
  }
}
