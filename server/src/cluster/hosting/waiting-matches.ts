/**
 * The matches that wait to resume here: for memory, or because they may have taken their shard down. Keeps their save
 * sessions alive. Otherwise the database would evict them after 15 s.
 */

import { matchIdIn } from '../../journal/resume-journal.ts'
import type { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { RoomReplica } from '../../room/backup/room-replica.ts'
import { EFFECTS } from '../../room/effects/replicated-side-effects.ts'
import { RUN } from '../../room/state/save-session-state.ts'
import type { HostingOptions } from './api.ts'

const RENEW_MS = 1_000

export class WaitingMatches {
  readonly #options: HostingOptions
  /** A standby's tables still change while it replays, so they are read for each renewal. */
  readonly #states = new Map<string, ReplicaStateTables | undefined>()
  readonly #suspects = new Set<string>()
  #renewedMs = Number.NEGATIVE_INFINITY

  constructor(options: HostingOptions) {
    this.#options = options
  }

  add(id: string, states: ReplicaStateTables | undefined): void {
    this.#states.set(id, states)
  }

  has(id: string): boolean {
    return this.#suspects.has(id) || this.#options.headroom?.memory?.isWaiting(id) === true
  }

  /** Whether the standby's copy of this room must not resume yet, because of its owner's crash notice. */
  holdsBack(id: string): boolean {
    const { crashNotices, life, note } = this.#options
    const [copy, replica] = [life()?.standby.held.get(id), life()?.standby.replicaOf(id)]
    if (crashNotices === undefined || copy === undefined || !(replica instanceof RoomReplica)) return false
    const mayHaveEffects = replica.waiting > 0 || replica.stateTables.rowsOf(EFFECTS).length > 0
    if (!crashNotices.mustWait({ owner: copy.owner, matchId: matchIdIn(id, replica), mayHaveEffects })) return false
    if (!this.#suspects.has(id))
      note('room-waits', `the room "${id}" may have blocked or crashed its shard, so it waits for that shard to return`)
    this.#suspects.add(id)
    this.add(id, replica.stateTables)
    return true
  }

  /** Call this a few times a second. */
  renew(): void {
    const { keeping, life, nowMs } = this.#options
    if (this.#states.size === 0 || nowMs() < this.#renewedMs + RENEW_MS) return
    this.#renewedMs = nowMs()
    for (const id of this.#suspects) if (life()?.standby.held.has(id) !== true) this.#suspects.delete(id)
    for (const id of this.#states.keys()) if (!this.has(id)) this.#states.delete(id)
    const runs = [...this.#states.values()].flatMap((states) => states?.rowsOf(RUN).map(({ id }) => id) ?? [])
    if (runs.length > 0) keeping?.database?.ask('renew', { runs }, () => {})
  }
}
