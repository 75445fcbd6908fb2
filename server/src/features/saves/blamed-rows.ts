/** Stores the strikes of crashed processes with their rows, and refuses a row whose data keeps taking servers down. */
import { NetError } from '@tickmesh/shared'
import type { IncrementalWork } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import { culpritOf, entryOf, refusalMsOf, strikesIn } from '../../store/row-blame.ts'
import { isPlayerKey } from '../../store/row-key.ts'
import type { Hold, Store, Taken } from '../../store/store-api.ts'

/** What the process knows of recent crashes. */
export interface CrashRecord {
  readonly code: string | undefined
  /** Includes those of shards that may only be blocked. */
  readonly allCulprits: readonly string[]
  readonly confirmedCulprits: readonly string[]
  running(id?: string): void
}

export class BlamedRows {
  /** Undefined on a server that notes no crashes. It stores no strikes, and refuses no row. */
  crashes: CrashRecord | undefined
  readonly #store: Store
  readonly #log: Log
  /** The culprits that are stored, or on their way. */
  readonly #sent = new Set<string>()

  /** A failed request to `store` must not count as an outage, because a user with few rights may lack its procedure. */
  constructor(store: Store, log: Log) {
    this.#store = store
    this.#log = log
  }

  /** Sends what the database lacks. A failed request is repeated by the next call. */
  report(): void {
    const all = this.crashes?.allCulprits ?? []
    for (const culprit of this.#sent) if (!all.includes(culprit)) this.#sent.delete(culprit)
    for (const culprit of this.crashes?.confirmedCulprits ?? []) this.#send(culprit)
  }

  #send(culprit: string): void {
    const [strike] = strikesIn([culprit])
    if (strike === undefined || this.#sent.has(culprit)) return
    this.#sent.add(culprit)
    const given = { key: strike.key, entry: entryOf(strike, this.crashes?.code) }
    this.#store.ask('blameRow', given, ({ ok }) => ok || this.#sent.delete(culprit))
  }

  /** Returns why a row that was just taken must not be loaded, if so. */
  refusalOf(key: string, { blame = { text: '', nowMs: 0 } }: Extract<Taken, { kind: 'taken' }>): NetError | undefined {
    const { allCulprits = [], code } = this.crashes ?? {}
    if (this.crashes === undefined || (allCulprits.length === 0 && blame.text === '')) return undefined
    // A shard that has lost its row was not just blocked for a moment. The database may not have its strike yet.
    const own = allCulprits.filter((culprit) => strikesIn([culprit])[0]?.key === key)
    for (const culprit of own) this.#send(culprit)
    const entries = strikesIn(own).map((strike) => `${Math.floor(blame.nowMs)} ${entryOf(strike, code)};`)
    const minutes = Math.ceil(refusalMsOf({ ...blame, text: entries.join('') + blame.text }, code) / 60_000)
    if (minutes === 0) return undefined
    const [what, change] = isPlayerKey(key)
      ? ['your saved data', 'Edit the character']
      : ["the room's saved world", 'Delete the world']
    const message = `the row "${key}" is not loaded for ${minutes} min, because servers have repeatedly crashed or hung in code that ran on it. It stays as it is. Deploy a fix, which loads it at once. ${change} only if its data is at fault.`
    this.#log({ level: 'error', event: 'row-blamed', message })
    return new NetError(
      'JOIN_REFUSED',
      `${what} has crashed the server.`,
      `It stays as it is. Try again in ${minutes} min.`,
    )
  }

  /** If `run` crashes the process, only this row is blamed, and no match. */
  during<Result>(row: Hold, run: () => Result): Result {
    const { crashes } = this
    const culprit = crashes && culpritOf({ ...row, isShared: false })
    if (culprit === undefined) return run()
    crashes?.running(culprit)
    try {
      return run()
    } finally {
      crashes?.running()
    }
  }

  /** Like `during`, for work between whose steps other code runs. */
  *duringSteps<Result>(row: Hold, work: IncrementalWork<Result>): IncrementalWork<Result> {
    for (;;) {
      const step = this.during(row, () => work.next())
      if (step.done === true) return step.value
      yield step.value
    }
  }
}
