/**
 * The operators' notices in a room: one to all rooms, and one to this room. Clients get both as one text, and again when
 * the shorter one ends. It travels as a warning with `ms`.
 */

import { optional } from '@tickmesh/shared/internal'
import { packToClient } from '../connection/player-connection.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { NAME, TIME } from '../state/state-change-validators.ts'

export type Audience = 'all' | 'room'

export interface RunningNotice {
  readonly to: Audience
  readonly message: string
  /** For how much longer it holds. */
  readonly ms: number
}

/** The times are in cluster time. Matches that 0.8.0 or earlier stored have only the first two fields. */
export const ANNOUNCEMENT = table<{ message: string; untilMs: number; toAll?: string; toAllUntilMs?: number }>({
  kind: 'announcement',
  lasts: 'session',
  isEarly: true,
  fields: { message: NAME, untilMs: TIME, toAll: optional(NAME), toAllUntilMs: optional(TIME) },
  keyOf: () => 0,
  max: 1,
})

const NONE = { message: '', ms: 0 }

export class AdminAnnouncement {
  readonly kept = new ReplicatedTable(ANNOUNCEMENT)
  readonly #time: RoomTickClock
  readonly #tellAll: (notice: object) => void
  #cancel: (() => void) | undefined

  constructor(time: RoomTickClock, tellAll: (notice: object) => void) {
    this.#time = time
    this.#tellAll = tellAll
  }

  get running(): RunningNotice[] {
    const { message = '', untilMs = 0, toAll = '', toAllUntilMs = 0 } = this.kept.get(0) ?? {}
    const nowMs = this.#time.shared(this.#time.nowMs())
    const both: RunningNotice[] = [
      { to: 'all', message: toAll, ms: Math.round(toAllUntilMs - nowMs) },
      { to: 'room', message, ms: Math.round(untilMs - nowMs) },
    ]
    return both.filter((notice) => notice.message !== '' && notice.ms > 0)
  }

  /** What players read now, and for how much longer. */
  get now(): { readonly message: string; readonly ms: number } | undefined {
    const { running } = this
    if (running.length === 0) return undefined
    const lines = new Set(running.map(({ message }) => message))
    return { message: [...lines].join('\n'), ms: Math.min(...running.map(({ ms }) => ms)) }
  }

  /** Replaces the notice to this audience. An empty `message` with 0 `ms` takes it back. */
  set(message: string, ms: number, to: Audience = 'room'): void {
    if (message === '' && !this.running.some((notice) => notice.to === to)) return
    const time = this.#time
    // Standbys learn of it with a tick.
    time.handle.wake()
    const untilMs = time.shared(time.nowMs()) + ms
    const change = to === 'all' ? { toAll: message, toAllUntilMs: untilMs } : { message, untilMs }
    this.kept.set({ message: '', untilMs: 0, ...this.kept.get(0), ...change })
    this.#tell()
  }

  /** The room has opened on this server, or has come here with its notices. `toAll` is this server's notice. */
  start(toAll: { readonly message: string; readonly untilMs: number }): void {
    const leftMs = toAll.untilMs - this.#time.nowMs()
    if (leftMs > 0 && !this.running.some(({ to }) => to === 'all')) this.set(toAll.message, leftMs, 'all')
    else this.#awaitShorter()
  }

  stop(): void {
    this.#cancel?.()
  }

  /** `isBack`: the client has been here before, and may have missed that a notice was taken back or replaced. */
  withWelcome(isBack: boolean): Uint8Array[] {
    const now = this.now ?? (isBack && this.kept.get(0) !== undefined ? NONE : undefined)
    return now === undefined ? [] : [packToClient({ t: 'notice', kind: 'warning', ...now })]
  }

  #tell(): void {
    this.#tellAll({ t: 'notice', kind: 'warning', ...(this.now ?? NONE) })
    this.#awaitShorter()
  }

  /** Clients hide the text by themselves when its time is over. So only a notice that outlasts the other needs a timer. */
  #awaitShorter(): void {
    this.stop()
    const { running } = this
    if (running.length < 2) return
    const endMs = this.#time.nowMs() + Math.min(...running.map(({ ms }) => ms))
    this.#cancel = this.#time.timer?.wakeAt(endMs, () => this.#tell(), false, true)
  }
}
