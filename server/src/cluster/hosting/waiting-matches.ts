/** Keeps the save sessions of matches that wait for memory alive. Otherwise the database would evict them after 15 s. */

import type { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { RUN } from '../../room/state/save-session-state.ts'
import type { HostingOptions } from './api.ts'

const RENEW_MS = 1_000

export class WaitingMatches {
  readonly #options: HostingOptions
  /** A standby's tables still change while it replays, so they are read for each renewal. */
  readonly #states = new Map<string, ReplicaStateTables | undefined>()
  #renewedMs = Number.NEGATIVE_INFINITY

  constructor(options: HostingOptions) {
    this.#options = options
  }

  add(id: string, states: ReplicaStateTables | undefined): void {
    this.#states.set(id, states)
  }

  /** Call this a few times a second. */
  renew(): void {
    const { headroom, keeping, nowMs } = this.#options
    if (this.#states.size === 0 || nowMs() < this.#renewedMs + RENEW_MS) return
    this.#renewedMs = nowMs()
    for (const id of this.#states.keys()) if (headroom?.memory?.isWaiting(id) !== true) this.#states.delete(id)
    const runs = [...this.#states.values()].flatMap((states) => states?.rowsOf(RUN).map(({ id }) => id) ?? [])
    if (runs.length > 0) keeping?.database?.ask('renew', { runs }, () => {})
  }
}
