/**
 * Reads and changes the record in the authority, one change at a time: it reads, computes, and writes by compare-and-set.
 * A read may be out of date. Only a write that succeeds proves that the record was as it was read.
 */
import type { NoteEvent } from '../../core/cluster-events.ts'
import type { MembershipId } from '../../core/membership-id.ts'
import type { ShardId } from '../../core/shard-id.ts'
import {
  AUTHORITY_TIMEOUT_MS,
  type AuthorityAnswer,
  type AuthorityLink,
  type AuthorityRequest,
  type AuthorityStatus,
} from '../membership/tie-breaker-api.ts'
import { type AuthorityRecord, readRecord, withWriter } from './authority-record.ts'

export interface Update {
  /** Returns what to write, or undefined to write nothing. If another shard writes first, it is called again. */
  change(before: AuthorityRecord, nowMs: number): { next: AuthorityRecord; waits: boolean } | undefined
  written?(record: AuthorityRecord, nowMs: number): void
}

/** Why the authority may have forgotten a decision: this shard has not seen it for a while, or it has lost data. */
export interface PossibleDataLoss {
  readonly kind: 'outage' | 'restored'
  readonly sinceMs: number
}

export interface RecordUpdaterOptions {
  readonly cluster: string
  readonly region?: string | undefined
  readonly shardId: ShardId
  readonly name: string
  readonly knows: MembershipId
}

/** Without an answer for this long, the authority counts as away. */
const AWAY_MS = 2_500
/** How often a change is tried if other shards write at the same time. */
const MAX_TRIES = 3
/** A shard may send `burst` requests at once, and then one every `everyMs`. Further changes wait. */
const BUDGET = { burst: 10, everyMs: 300 } as const

export class CompareAndSetUpdater {
  /** Since when the authority has answered without a gap. */
  contactMs = Number.POSITIVE_INFINITY
  /** The newest reason for doubt. Its reader may clear it. */
  doubt: PossibleDataLoss | undefined
  readonly #options: RecordUpdaterOptions
  readonly #link: AuthorityLink
  readonly #note: NoteEvent
  #answeredMs = Number.NEGATIVE_INFINITY
  #startMs: number | undefined
  #problem = 'it does not answer'
  #isReportedAway = false
  /** When the request that is under way has failed. Infinity: there is none. */
  #deadlineMs = Number.POSITIVE_INFINITY
  #requests = 0
  #failures = 0
  /** When the budget of requests is full again. */
  #fullMs = Number.NEGATIVE_INFINITY
  /** The record's `writes` after this shard's newest write. */
  #written = 0

  constructor(options: RecordUpdaterOptions, link: AuthorityLink, note: NoteEvent) {
    this.#options = options
    this.#link = link
    this.#note = note
  }

  get isBusy(): boolean {
    return this.#deadlineMs !== Number.POSITIVE_INFINITY
  }

  get deadlineMs(): number {
    return this.#deadlineMs
  }

  /** From when on the budget allows another change, which takes two requests. */
  get allowedMs(): number {
    return this.#fullMs - (BUDGET.burst - 2) * BUDGET.everyMs
  }

  answers(nowMs: number): boolean {
    return nowMs - this.#answeredMs < AWAY_MS
  }

  status(nowMs: number): AuthorityStatus {
    const silentMs = nowMs - Math.max(this.#answeredMs, this.#startMs ?? nowMs)
    const awayMs = silentMs < AWAY_MS ? 0 : silentMs
    const problem = this.answers(nowMs) ? undefined : this.#problem
    return { name: this.#link.name, awayMs, problem, requests: this.#requests, failures: this.#failures }
  }

  tick(nowMs: number): void {
    if (nowMs >= this.#deadlineMs) this.#fail(`it has not answered within ${AUTHORITY_TIMEOUT_MS} ms`, nowMs)
  }

  /** Begins a change. Call this only if the keeper is not busy. `ended` is called when it is free again. */
  update(update: Update, nowMs: number, ended: (nowMs: number) => void, tries = 1): void {
    this.#startMs ??= nowMs
    this.#ask({ kind: 'read' }, nowMs, ended, (read, readMs) => {
      if (read.kind !== 'stored') return
      const before = readRecord(read.stored.value, this.#options.cluster, this.#options.region)
      if (typeof before === 'string') return this.#fail(before, readMs)
      const change = update.change(before, readMs)
      if (change === undefined) return this.#noteContact(readMs)
      const { shardId, name, knows, region } = this.#options
      const write = Math.max(before.writes, this.#written) + 1
      const after = withWriter(change.next, { life: shardId, name, knows, write, waits: change.waits }, region)
      const request = { kind: 'replace', before: read.stored, value: JSON.stringify(after) } as const
      this.#ask(request, readMs, ended, ({ kind }, atMs) => {
        // Only now, because a store that refuses all writes is of no use.
        this.#noteContact(atMs)
        const mayRetry = tries < MAX_TRIES && atMs >= this.allowedMs
        if (kind !== 'replaced') return mayRetry ? this.update(update, atMs, ended, tries + 1) : undefined
        if (before.writes < this.#written) this.#noteLoss(atMs)
        this.#written = write
        update.written?.(after, atMs)
      })
    })
  }

  #ask(
    request: AuthorityRequest,
    nowMs: number,
    ended: (nowMs: number) => void,
    then: (answer: AuthorityAnswer, nowMs: number) => void,
  ): void {
    const number = ++this.#requests
    this.#fullMs = Math.max(this.#fullMs, nowMs) + BUDGET.everyMs
    this.#deadlineMs = nowMs + AUTHORITY_TIMEOUT_MS
    this.#link.ask(request, (answer, atMs) => {
      // After a pause of this process, an answer may be too old, although the timer has not said so yet.
      this.tick(atMs)
      if (number !== this.#requests || !this.isBusy) return
      this.#deadlineMs = Number.POSITIVE_INFINITY
      if (answer.kind === 'failed') this.#fail(answer.problem, atMs)
      else then(answer, atMs)
      if (!this.isBusy) ended(atMs)
    })
  }

  #noteContact(nowMs: number): void {
    if (!this.answers(nowMs)) {
      this.contactMs = nowMs
      this.doubt = { kind: this.doubt?.kind ?? 'outage', sinceMs: nowMs }
    }
    this.#answeredMs = nowMs
    this.#problem = 'it does not answer'
    if (this.#isReportedAway) this.#note('authority-back', `the authority ${this.#link.name} answers again`)
    this.#isReportedAway = false
  }

  #fail(problem: string, nowMs: number): void {
    this.#deadlineMs = Number.POSITIVE_INFINITY
    this.#failures++
    this.#problem = problem.replace(/\.$/, '')
    if (this.#isReportedAway || this.status(nowMs).awayMs === 0) return
    this.#isReportedAway = true
    const effect = 'Matches continue. But a cluster of two cannot fail over, and no new cluster can start'
    this.#note('authority-away', `the authority ${this.#link.name} cannot be used: ${this.#problem}. ${effect}`)
  }

  #noteLoss(nowMs: number): void {
    this.contactMs = nowMs
    this.doubt = { kind: 'restored', sinceMs: nowMs }
    const what = 'has lost data, probably because it was restored from a backup'
    this.#note('authority-restored', `the authority ${this.#link.name} ${what}. The shards write it again`)
  }
}
