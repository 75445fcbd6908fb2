/** Keeps the database's list of shards up to date with this shard's membership. store/shard-record.ts says what it is for. */
import type { Log } from '../../log/log-line.ts'
import { isAbsent, recordOf, type ShardReport, shardsIn, withReport } from '../../store/shard-record.ts'
import type { ShardRecordAnswer, Store } from '../../store/store-api.ts'

interface AbsentShardsHost {
  readonly database: Store
  readonly log: Log
  nowMs(): number
  mayAct(): boolean
  /** The ids of this server's save sessions. */
  runs(): readonly string[]
}

const RETRY_MS = 1_000
/** While players wait for a locked row, the list is read, and an absent shard is logged, this often. */
const REREAD_MS = 30_000
const NEVER = Number.POSITIVE_INFINITY

export class AbsentShards {
  isBusy = false
  readonly #host: AbsentShardsHost
  /** Undefined on a server that is not a shard with its own journals. */
  #report: ShardReport | undefined
  /** The newest report that the database has. */
  #stored: ShardReport | undefined
  #dueMs = NEVER
  #readMs = Number.NEGATIVE_INFINITY

  constructor(host: AbsentShardsHost) {
    this.#host = host
  }

  /** Whether the database has this shard's newest membership. Until then, this shard must evict no save session. */
  get isRecorded(): boolean {
    return this.#report?.self.life === this.#stored?.self.life && this.#report?.number === this.#stored?.number
  }

  /** Call this a few times a second. */
  update(report: ShardReport): void {
    const before = this.#report
    const isSame = before?.self.life === report.self.life && before.number === report.number
    if (!isSame || before.journals !== report.journals) {
      this.#report = report
      this.#dueMs = Number.NEGATIVE_INFINITY
    }
    if (this.#report !== undefined && !this.isBusy && this.#host.nowMs() >= this.#dueMs && this.#host.mayAct())
      this.#send(this.#report)
  }

  /** Call this when a row is busy. */
  wanted(): void {
    this.#dueMs = Math.min(this.#dueMs, this.#readMs + REREAD_MS)
  }

  #send(report: ShardReport): void {
    this.isBusy = true
    this.#dueMs = NEVER
    // The matches that this shard has resumed must not be silent when it stops counting as absent.
    this.#host.database.ask('renew', { runs: this.#host.runs() }, ({ ok }) => {
      if (ok) this.#swap(report, { before: null, record: '', untilMs: 0 })
      else this.#end(RETRY_MS)
    })
  }

  #swap(report: ShardReport, swap: { before: string | null; record: string; untilMs: number }): void {
    this.#host.database.ask('swapShards', swap, (answer) => {
      if (!answer.ok) return this.#end(RETRY_MS)
      const wanted = recordOf(withReport(answer.result, report))
      if (wanted.record === answer.result.record) this.#recorded(report, this.#logAbsent(answer.result))
      else if (this.#host.mayAct()) this.#swap(report, { before: answer.result.record, ...wanted })
      else this.#end(RETRY_MS)
    })
  }

  /** Logs each absent shard that still locks rows. Returns the ms until the next check of the newer ones. */
  #logAbsent({ record, newestMs }: ShardRecordAnswer): number {
    const absent = shardsIn(record).filter(isAbsent)
    const locking = absent.filter(({ untilMs = 0 }) => untilMs + RETRY_MS < newestMs)
    for (const name of new Set(locking.map(({ name }) => name))) {
      const message = `the shard "${name}" is absent, and may have unfinished matches on its disk. Their characters and worlds stay locked until it is back. If its disk is lost, run "npx tickmesh forget-shard ${name}": those matches then revert to their last saves.`
      this.#host.log({ level: 'warn', event: 'shard-absent', message })
    }
    const others = absent.filter((shard) => !locking.includes(shard))
    return Math.min(...others.map(({ untilMs = 0 }) => untilMs + 2 * RETRY_MS - newestMs))
  }

  #recorded(report: ShardReport, againInMs: number): void {
    this.#stored = report
    this.#readMs = this.#host.nowMs()
    this.#end(againInMs)
  }

  #end(againInMs: number): void {
    this.isBusy = false
    this.#dueMs = Math.min(this.#dueMs, this.#host.nowMs() + againInMs)
    // A stopping shard makes no further call.
    if (this.#report?.journals === 'none') this.update(this.#report)
  }
}
