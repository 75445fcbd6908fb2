/**
 * A server's part in the outbox: it claims the due effects of its games, and reports how their calls went. One request is
 * under way at a time. docs/decisions/049-the-outbox.md gives the reasons.
 *
 * It looks for effects in the minutes after its start or a change of its cluster, while any are pending, and while the
 * server uses the database anyway. Otherwise it sends nothing, so that a serverless database can sleep.
 */
import type { Log } from '../../log/log-line.ts'
import type { RoomEntry } from '../../room/effects/effect-entry.ts'
import type { EffectHandover, EffectOutbox, RoomEffects } from '../../room/effects/effect-outbox.ts'
import { Database } from '../../store/database.ts'
import { type Claimed, type KeyedEffect, MAX_CRASHES, PARK_REASONS } from '../../store/outbox-api.ts'
import type { Given, Operation, Result, Store } from '../../store/store-api.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'
import { type CallingParts, ClaimedRows, parkedLine } from './claimed-rows.ts'
import { DatabaseClock } from './database-clock.ts'
import { type HandoverHost, OutboxHandover, outboxRowOf, type Sending } from './effect-handover.ts'
import { MAX_KEYS, OutboxKeys } from './outbox-keys.ts'
import { OutboxStallLog } from './outbox-stall-log.ts'

export interface OutboxOptions {
  readonly store: Store
  /** The rooms' connection to the same store. */
  readonly database: Pick<Database, 'problem' | 'counts'>
  readonly timer: TickTimer
  readonly log: Log
  /** Marks this server's effects with a key, also across restarts. Undefined: each process draws its own. */
  readonly origin: string | undefined
  /** False if the store ends with this process. */
  readonly isDurable: boolean
  /** Set if the outbox is this file. Its store then logs its own problems. */
  readonly file?: string
  drawId(): string
}

export interface OutboxServer extends CallingParts {
  readonly games: readonly string[]
  /** False if no game has any. The server then asks for none. */
  readonly hasEffects: boolean
}

const LEASE_MS = 15_000
/** Between two renewals of leases, and two looks for the effects of other servers. */
const POLL_MS = 5_000
const RETRY_MS = 1_000
/** Between two looks for a row that is overdue, but waits for its key or its room. */
const MIN_POLL_MS = 250
const CLAIM_LIMIT = 64
const MAX_RUNNING = 1_024
/** After a failed write, the outbox file takes no effects for this long. */
const FILE_AWAY_MS = 60_000
/** In a rolling deploy, the old server stops after the new one has started. So that looks again, at doubling intervals. */
const LATE_LOOKS_MS = 300_000
/** `room.effectsDone` gives up after this time. */
const HURRY_MS = 8_000
/** A new process claims no suspect for this long. So many bad effects cause single crashes, and no crash loop. */
const WARM_UP_MS = 15_000
/** A stop waits for this many of the server's newest effects. */
const MAX_OWN = 16_384
/** A server that could shut down for lack of players stays up this long for its own effects. */
const STAY_MS = 600_000
/** Clocks drift, so a new effect with a key causes a claim, which reads the database's clock, if the last is this old. */
const COMPARE_CLOCKS_MS = 60_000
const LAST_REPORT_MS = 500
const FAILED_IN_ROOM = 'It has failed in its room. The log says why: look for "effect-failed".'
const NEVER = Number.POSITIVE_INFINITY

export class Outbox implements EffectOutbox {
  #isClosed = false
  readonly #options: OutboxOptions
  /** A failure here is no outage: saves may still work. */
  readonly #database: Database
  readonly #keys = new OutboxKeys(() => this.#logTooManyKeys())
  readonly #clock = new DatabaseClock()
  readonly #stalls: OutboxStallLog
  #comparedMs = 0
  #server: OutboxServer | undefined
  #calls: ClaimedRows | undefined
  #claimer: string | undefined
  /** The effects that this process has added, and that may be pending. The oldest comes first. */
  readonly #own = new Set<string>()
  /** Until when `room.effectsDone` waits for each key. */
  readonly #hurried = new Map<string, number>()
  /** When each request is due. */
  readonly #dueMs = { keys: NEVER, hurry: NEVER, replace: 0, claim: NEVER, renew: NEVER, poll: NEVER, lateLook: NEVER }
  #lateLooksFromMs = 0
  /** Grows when another server may have added keys. They are known once a read has begun after that. */
  #keysWanted = 0
  #keysRead = 0
  #keysReadMs = 0
  readonly #warmMs: number
  #notBeforeMs = Number.NEGATIVE_INFINITY
  #addedMs = Number.NEGATIVE_INFINITY
  #fileAwayUntilMs = Number.NEGATIVE_INFINITY
  #seenRequests = 0
  #hurriesAll = false
  #isStopping = false
  /** Set at the end of a stop, when claimed effects are given back instead of called. */
  #isReleasing = false
  #isAsking = false
  #isWorking = false
  #cancelWake: (() => void) | undefined

  constructor(options: OutboxOptions) {
    this.#options = options
    this.#stalls = new OutboxStallLog(options.log)
    this.#warmMs = options.timer.nowMs() + WARM_UP_MS
    this.#database = new Database(options.store, options.timer, () => {})
  }

  /** Call this once, before any room opens. */
  start(server: OutboxServer): void {
    this.#server = server
    this.#calls = new ClaimedRows(
      server,
      this.#options.log,
      () => this.#nowMs,
      () => this.#work(),
    )
    this.#planLook(true)
    this.#wakeAt(this.#nowMs)
  }

  get takesEffects(): boolean {
    return this.#options.isDurable && this.#server !== undefined && !this.#isClosed
  }

  /** Whether a server without players should stay up. */
  get isBusy(): boolean {
    return (this.#calls?.size ?? 0) > 0 || (this.#own.size > 0 && this.#nowMs - this.#addedMs < STAY_MS)
  }

  get claimed(): object | undefined {
    return this.#calls
  }

  get #nowMs(): number {
    return this.#options.timer.nowMs()
  }

  lookAgain(isSuccessor = false): void {
    this.#planLook(isSuccessor)
    this.#work()
  }

  #planLook(isSuccessor: boolean): void {
    if (this.#server?.hasEffects !== true) return
    const [nowMs, due] = [this.#nowMs, this.#dueMs]
    due.claim = nowMs
    due.poll = due.lateLook = nowMs + POLL_MS
    this.#lateLooksFromMs = nowMs
    if (!isSuccessor) return
    this.#keysWanted++
    due.keys = nowMs
    // This version may have fixed what made them fail.
    this.#hurriesAll = true
    due.hurry = nowMs
  }

  keyFreed(): void {
    this.#whileWorking(() => this.#calls?.advance())
  }

  handoverOf(effects: RoomEffects): EffectHandover {
    return new OutboxHandover(effects, this.#handoverHost)
  }

  keep(effects: RoomEffects, done: (problem?: string) => void): void {
    const { log, file } = this.#options
    const rows = effects.pending().map((effect) => outboxRowOf(effects, effect, this.#origin))
    this.#database.ask('addEffects', { effects: rows }, (answer) => {
      if (!answer.ok) return done(answer.problem)
      this.#keys.add(rows)
      for (const row of rows) {
        const message = `rules.effects.${row.name} (${row.id}) is not done yet. The next server finds it in ${file}, so do not apply it by hand.`
        if (row.parkedBecause !== undefined) log(parkedLine(row, PARK_REASONS[row.parkedBecause]))
        else log({ level: 'warn', event: 'effects-left', message, room: row.room })
      }
      this.lookAgain()
      done()
    })
  }

  get #handoverHost(): HandoverHost {
    const { timer, database, file } = this.#options
    return {
      database: this.#database,
      timer,
      keys: this.#keys,
      origin: () => this.#origin,
      readiness: () => {
        if (!this.takesEffects) return 'never'
        // What stays in ended rooms counts towards their bound.
        if (file !== undefined && (this.#own.size >= MAX_OWN || this.#nowMs < this.#fileAwayUntilMs)) return 'away'
        return database.problem === undefined ? 'ready' : 'away'
      },
      claim: () => ((this.#calls?.size ?? 0) < MAX_RUNNING ? this.#lease : undefined),
      added: (sent) => this.#added(sent),
      failed: () => {
        this.#fileAwayUntilMs = this.#nowMs + FILE_AWAY_MS
        return file === undefined
      },
    }
  }

  get #origin(): string {
    return this.#options.origin ?? this.#lease.claimer
  }

  get #lease() {
    this.#claimer ??= this.#options.drawId()
    return { claimer: this.#claimer, leaseMs: LEASE_MS }
  }

  /** The effects change their source. Each keeps its running call, or the time of its next one. */
  #added({ rows, sentMs }: Sending): void {
    const [nowMs, server, calls] = [this.#nowMs, this.#server, this.#calls]
    if (server === undefined || calls === undefined) return
    const finished = new Set([...rows.keys()].filter(({ isFinished }) => isFinished === true))
    this.#whileWorking(() => {
      for (const effect of rows.keys()) {
        // The outbox orders writes by their arrival, so no older one may follow.
        if (server.dispatcher.all.has(effect)) server.dispatcher.replaceOlder(effect)
        effect.table.finish(effect)
      }
      if (this.#isClosed) return
      this.#addedMs = nowMs
      this.#renewBy(sentMs + POLL_MS)
      for (const [effect, row] of rows) {
        if (row.parkedBecause !== undefined) {
          this.#options.log(parkedLine(row, PARK_REASONS[row.parkedBecause]))
          this.#dueMs.claim = nowMs
          continue
        }
        const [oldest = ''] = this.#own.add(row.id)
        if (this.#own.size > MAX_OWN) this.#own.delete(oldest)
        // After a late answer, another server may have the row by now.
        const isOwn = row.claim !== undefined && nowMs - sentMs < LEASE_MS - POLL_MS
        if (finished.has(effect)) calls.finish(row)
        else if (isOwn && effect.dueMs > nowMs) calls.giveBack(row, FAILED_IN_ROOM, effect.dueMs - nowMs)
        else if (isOwn || server.dispatcher.calls.startedMs(row.id) !== undefined)
          calls.add({ ...row, attempts: effect.failures + 1, crashes: 0 })
        else this.#dueMs.claim = nowMs
      }
    })
  }

  /** Call this before new calls start. */
  #renewBy(atMs: number): void {
    this.#dueMs.renew = this.#calls?.size === 0 ? atMs : Math.min(this.#dueMs.renew, atMs)
  }

  timeMs(): number | undefined {
    const databaseMs = this.#server && this.#clock.timeAt(this.#server.dispatcher.clock.wallMs())
    if (databaseMs === undefined) return undefined
    if (this.#nowMs - this.#comparedMs >= COMPARE_CLOCKS_MS) {
      this.#comparedMs = this.#dueMs.claim = this.#nowMs
      this.#wakeAt(this.#nowMs)
    }
    return databaseMs
  }

  highestVersion(key: string): number {
    return this.#keys.highestVersion(key)
  }

  isKeyClear(effect: KeyedEffect & Pick<RoomEntry, 'isInherited'>, queuedMs: number): boolean {
    if (this.#awaitsKeys) return false
    const { size } = this.#keys.toReplace
    const isClear = this.#keys.isClear(effect, queuedMs)
    if (this.#keys.toReplace.size > size) this.#wakeAt(this.#nowMs)
    return isClear
  }

  hasKey(key: string): boolean {
    return this.#awaitsKeys || this.#keys.isActive(key)
  }

  get #awaitsKeys(): boolean {
    return this.takesEffects && this.#keysRead !== this.#keysWanted
  }

  hurry(key: string): void {
    if (!this.hasKey(key)) return
    this.#hurried.set(key, this.#nowMs + HURRY_MS)
    this.#dueMs.hurry = this.#nowMs
    this.#work()
  }

  /** Call this when the server begins to stop. From now on, it claims only its own effects, and tries those each second. */
  beginStop(): void {
    this.#isStopping = true
    this.#dueMs.hurry = this.#nowMs
    this.#work()
  }

  /** Waits until the server's own effects are delivered, at most until `untilMs`. The others stay in the outbox. */
  async close(untilMs: number): Promise<void> {
    if (this.#isClosed) return
    const { timer, log, file = "the database's outbox" } = this.#options
    const waitWhile = async (isBusy: () => boolean, endMs: number) => {
      while (isBusy() && this.#nowMs < endMs) await new Promise<void>((go) => timer.wakeAt(this.#nowMs + 20, go))
    }
    const isReporting = () => this.#calls?.hasOutcomes === true
    await waitWhile(() => this.#own.size + (this.#calls?.size ?? 0) > 0 || isReporting(), untilMs)
    const left = this.#own.size
    this.#own.clear()
    this.#isReleasing = true
    this.#calls?.releaseAll()
    this.#notBeforeMs = 0
    this.#work()
    // A claim may be under way. Its rows would stay leased, and count as a crash.
    await waitWhile(() => isReporting() || this.#isAsking, this.#nowMs + LAST_REPORT_MS)
    this.#isClosed = true
    this.#cancelWake?.()
    const message = `the server stops, and leaves up to ${left} effects in ${file}. The next server delivers them, so do not apply them by hand.`
    if (left > 0) log({ level: 'warn', event: 'effects-left', message })
  }

  #whileWorking(run: () => void): void {
    const wasWorking = this.#isWorking
    this.#isWorking = true
    try {
      run()
    } finally {
      this.#isWorking = wasWorking
    }
    this.#work()
  }

  /** Sends the requests that are due. A store in memory answers each before it returns. */
  #work(): void {
    const [server, calls] = [this.#server, this.#calls]
    if (server === undefined || calls === undefined || this.#isWorking) return
    this.#isWorking = true
    try {
      while (!this.#isAsking && !this.#isClosed && this.#askNext(server, calls));
    } finally {
      this.#isWorking = false
    }
  }

  /** Returns false if nothing is due. It has then set the timer. */
  #askNext(server: OutboxServer, calls: ClaimedRows): boolean {
    const [nowMs, due] = [this.#nowMs, this.#dueMs]
    if (nowMs >= due.poll) this.#poll(nowMs)
    const steps: (readonly [atMs: number, ask: () => void])[] = [
      // Outcomes come first, so that no claim gets an effect that is done.
      [calls.hasOutcomes ? nowMs : calls.size > 0 ? due.renew : NEVER, () => this.#report(calls)],
      [due.keys, () => this.#readKeys(server)],
      [this.#keys.toReplace.size > 0 ? due.replace : NEVER, () => this.#replace()],
      [due.hurry, () => this.#hurry(server)],
      [calls.size < MAX_RUNNING ? Math.max(due.claim, calls.aloneUntilMs) : NEVER, () => this.#claim(server, calls)],
    ]
    const step = nowMs < this.#notBeforeMs ? undefined : steps.find(([atMs]) => atMs <= nowMs)
    if (step === undefined)
      this.#wakeAt(Math.max(this.#notBeforeMs, Math.min(due.poll, ...steps.map(([atMs]) => atMs))))
    step?.[1]()
    return step !== undefined
  }

  #wakeAt(atMs: number): void {
    this.#cancelWake?.()
    this.#cancelWake = atMs === NEVER ? undefined : this.#options.timer.wakeAt(atMs, () => this.#work(), false, true)
  }

  #poll(nowMs: number): void {
    const { requests } = this.#options.database.counts
    const isAwake = requests > this.#seenRequests
    this.#seenRequests = requests
    this.#dueMs.poll = nowMs + POLL_MS
    if (isAwake) this.#dueMs.claim = nowMs
    if (nowMs < this.#dueMs.lateLook) return
    const sinceMs = nowMs - this.#lateLooksFromMs
    this.#dueMs.lateLook = sinceMs < LATE_LOOKS_MS ? nowMs + sinceMs : NEVER
    this.#dueMs.claim = nowMs
  }

  #ask<Name extends Operation>(name: Name, given: Given<Name>, use: (result: Result<Name>) => void): void {
    this.#isAsking = true
    this.#database.ask(name, given, (answer) =>
      this.#whileWorking(() => {
        this.#isAsking = false
        if (this.#isClosed) return
        // An outage of the whole database has its own line.
        const isStall = this.#options.database.problem === undefined
        if (answer.ok) this.#stalls.worked(name, this.#nowMs)
        else if (isStall) this.#stalls.failed(name, answer.problem, this.#nowMs)
        if (answer.ok) use(answer.result)
        else this.#notBeforeMs = this.#nowMs + RETRY_MS
        this.#server?.dispatcher.recheck()
      }),
    )
  }

  #readKeys({ games }: OutboxServer): void {
    const [{ revision }, wanted] = [this.#keys, this.#keysWanted]
    this.#ask('keyedEffects', { games, origin: this.#origin, limit: MAX_KEYS }, (keys) => {
      this.#keys.read(keys, revision, wanted === this.#keysRead ? this.#nowMs : undefined)
      this.#keysRead = wanted
      this.#keysReadMs = this.#nowMs
      if (wanted === this.#keysWanted) this.#dueMs.keys = NEVER
    })
  }

  #report(calls: ClaimedRows): void {
    const sentMs = this.#nowMs
    calls.advance()
    const { confirm, ...report } = calls.report()
    this.#ask('settleEffects', { ...this.#lease, ...report }, () => {
      const due = this.#dueMs
      due.renew = sentMs + POLL_MS
      for (const { retryInMs } of report.failed) due.claim = Math.min(due.claim, this.#nowMs + retryInMs)
      for (const effect of confirm()) {
        this.#own.delete(effect.id)
        this.#keys.delete(effect)
        // A newer effect with its key may have waited.
        if (effect.key !== undefined) due.claim = this.#nowMs
        if (effect.key !== undefined) due.replace = 0
      }
    })
  }

  #replace(): void {
    const rows = [...this.#keys.toReplace.values()]
    this.#ask('replaceEffects', { ids: rows.map(({ id }) => id) }, (running) => {
      for (const row of rows) if (!running.includes(row.id)) this.#keys.delete(row)
      // The rooms that still wait ask again.
      for (const id of running) this.#keys.toReplace.delete(id)
      if (running.length > 0) this.#dueMs.replace = this.#nowMs + MIN_POLL_MS
    })
  }

  #hurry({ games }: OutboxServer): void {
    const nowMs = this.#nowMs
    for (const [key, untilMs] of this.#hurried) if (nowMs > untilMs || !this.hasKey(key)) this.#hurried.delete(key)
    const [ids, keys, { revision }] = [this.#isStopping ? [...this.#own] : [], [...this.#hurried.keys()], this.#keys]
    this.#dueMs.hurry = this.#isStopping || keys.length > 0 ? nowMs + RETRY_MS : NEVER
    const isAll = this.#hurriesAll
    this.#hurriesAll = false
    if (ids.length + keys.length === 0 && !isAll) return
    this.#ask('hurryEffects', { games, ids, keys, isAll }, (left) => {
      const leftIds = new Set(left.map(({ id }) => id))
      for (const id of ids) if (!leftIds.has(id)) this.#own.delete(id)
      for (const key of keys) this.#keys.setActive(key, leftIds, revision)
      if (isAll || left.length > 0) this.#dueMs.claim = this.#nowMs
    })
  }

  #claim(server: OutboxServer, calls: ClaimedRows): void {
    const [sentMs, own] = [this.#nowMs, [...this.#own]]
    const only = this.#isStopping ? own : undefined
    const claim = {
      games: server.games,
      ...this.#lease,
      limit: CLAIM_LIMIT,
      takesSuspect: sentMs >= this.#warmMs,
      only,
    }
    // A handover may ask for another claim while this one is under way. If this one fails, the timer repeats it.
    this.#dueMs.claim = sentMs + RETRY_MS
    if (only?.length === 0) return
    const sentWallMs = server.dispatcher.clock.wallMs()
    this.#ask('claimEffects', claim, (claimed) => {
      this.#clock.compare(claimed.nowMs, sentWallMs, server.dispatcher.clock.wallMs())
      this.#comparedMs = this.#nowMs
      if (this.#dueMs.claim === sentMs + RETRY_MS) this.#dueMs.claim = this.#nowMs + nextClaimInMs(claimed)
      if (claimed.nextInMs === null) for (const id of own) this.#own.delete(id)
      // Other servers add and deliver effects with keys, too. Each known key delays the next read by 1 ms.
      const areKeysOld = this.#nowMs - this.#keysReadMs >= POLL_MS + this.#keys.size
      if (claimed.nextInMs === null ? this.#keys.size > 0 : areKeysOld) this.#dueMs.keys = this.#nowMs
      this.#renewBy(sentMs + POLL_MS)
      for (const effect of claimed.parked)
        this.#options.log(parkedLine(effect, `${MAX_CRASHES} processes in a row have died during its call`))
      for (const effect of claimed.effects)
        if (this.#isReleasing) calls.giveBack(effect, 'The server stopped before the call.')
        else calls.add(effect)
    })
  }

  #logTooManyKeys(): void {
    const message = `the outbox has effects with more than ${MAX_KEYS} keys. For further keys, room.effectsDone does not wait, and an older write may follow a newer one.`
    this.#options.log({ level: 'warn', event: 'outbox-too-many-keys', message })
  }
}

function nextClaimInMs({ effects, nextInMs }: Claimed): number {
  if (nextInMs === null) return NEVER
  if (nextInMs === 0) return effects.length > 0 ? 0 : RETRY_MS
  return Math.min(POLL_MS, Math.max(MIN_POLL_MS, nextInMs))
}
