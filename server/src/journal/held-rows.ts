/** Renews the save sessions of rooms that wait to resume. Otherwise the database would evict them after 15 s. */
import type { ReplicaStateTables } from '../room/backup/replica-state-tables.ts'
import { RUN } from '../room/state/save-session-state.ts'
import type { Store } from '../store/store-api.ts'

export const RENEW_MS = 1_000

export const runsIn = (states: ReplicaStateTables | undefined) => states?.rowsOf(RUN).map(({ id }) => id) ?? []

export class HeldRows {
  readonly #runs = new Map<string, () => readonly string[]>()
  readonly #waits: (id: string) => boolean
  #dueMs = Number.NEGATIVE_INFINITY

  /** A room is forgotten once `waits` returns false. */
  constructor(waits: (id: string) => boolean) {
    this.#waits = waits
  }

  /** `runs` is called for each renewal, because a standby's tables still change while it replays. */
  hold(id: string, runs: () => readonly string[]): void {
    this.#runs.set(id, runs)
  }

  /** Call this at least once a second. `onWanted` gets each room that holds a row for which another room waits. */
  renew(nowMs: number, database: Store | undefined, onWanted?: (id: string) => void): void {
    if (this.#runs.size === 0 || nowMs < this.#dueMs) return
    this.#dueMs = nowMs + RENEW_MS
    for (const id of this.#runs.keys()) if (!this.#waits(id)) this.#runs.delete(id)
    const roomOfRun = new Map([...this.#runs].flatMap(([id, runs]) => runs().map((run) => [run, id] as const)))
    if (roomOfRun.size === 0) return
    database?.ask('renew', { runs: [...roomOfRun.keys()] }, (answer) => {
      for (const { run } of answer.ok ? answer.result.wanted : []) onWanted?.(roomOfRun.get(run) ?? '')
    })
  }
}
