/**
 * Lets the audiences of recent events resume with their match. The new room sends the events that its earlier owner has not
 * delivered, and it could not tell from its snapshots who saw them.
 */
import { is } from '@tickmesh/shared/internal'
import type { EventAudiences } from '../../interest/event-audiences.ts'
import type { Match } from '../match/match.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { table } from '../state/replicated-table.ts'
import { COUNT } from '../state/state-change-validators.ts'

/** The audiences of some events of a tick, from number `first` on. */
export interface AudienceRow {
  readonly tick: number
  readonly first: number
  /** How many integers each audience takes. */
  readonly width: number
  readonly sets: Uint8Array
}

/** As many as the event log has. */
const KEPT_TICKS = 128
/** A note has a limit, so a tick with more takes several rows. */
const MAX_ROW_INTS = 16_384

export const AUDIENCES = table<AudienceRow>({
  kind: 'audiences',
  lasts: 'session',
  mayWait: true,
  fields: {
    tick: COUNT,
    first: COUNT,
    width: COUNT,
    sets: is((value): value is Uint8Array => value instanceof Uint8Array && value.length % 4 === 0),
  },
  keyOf: ({ tick, first }) => `${tick} ${first}`,
  max: KEPT_TICKS,
  forgetsOldest: true,
})

export class ReplicatedAudiences implements StateOwner {
  readonly state = AUDIENCES
  readonly #match: Match
  readonly #audiences: EventAudiences
  #notedTick = -1

  constructor(match: Match, audiences: EventAudiences) {
    this.#match = match
    this.#audiences = audiences
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    const { history, sim } = this.#match
    const { newestTick } = history
    const afterTick = Math.max(which === 'all' ? -1 : this.#notedTick, newestTick - KEPT_TICKS)
    for (let tick = afterTick + 1; tick <= newestTick; tick++)
      if (sim.events.count(tick) > 0) this.#noteTick(notes, tick)
    if (which === 'changes') this.#notedTick = newestTick
  }

  #noteTick(notes: StateNote[], tick: number): void {
    const { records, finder } = this.#audiences
    const width = finder.audience.length
    const count = this.#match.sim.events.count(tick)
    const perRow = Math.max(1, Math.floor(MAX_ROW_INTS / width))
    for (let first = 0; first < count; first += perRow) {
      const sets = new Int32Array(Math.min(perRow, count - first) * width)
      for (let n = 0; n * width < sets.length; n++) {
        const at = records.find(tick, first + n)
        for (let i = 0; at >= 0 && i < width; i++) sets[n * width + i] = records.ints[at + 1 + i] ?? 0
      }
      notes.push(AUDIENCES.noteOf({ tick, first, width, sets: new Uint8Array(sets.buffer) }))
    }
  }

  adopt({ stateTables, conversion }: ResumeContext): void {
    // Another version of the game may number its events differently. No client gets an event without an audience.
    if (conversion?.hasChanged === true) return
    const { records, finder } = this.#audiences
    for (const { tick, first, width, sets } of stateTables.rowsOf(AUDIENCES)) {
      if (width !== finder.audience.length) continue
      const ints = new Int32Array(Uint8Array.from(sets).buffer)
      const count = Math.min(Math.floor(ints.length / width), this.#match.sim.events.count(tick) - first)
      for (let n = 0; n < count; n++) {
        const at = records.put(tick, first + n) + 1
        records.ints.set(ints.subarray(n * width, (n + 1) * width), at)
      }
    }
  }
}
