/**
 * Writes saved seats as notes that 0.8.0 keeps. It skips unknown kinds, and saves a world even from a copy that it refuses.
 * So it would drop the seats without `onLeave`, which may refund a stake.
 *
 * Each seat is written as a timer, which 0.8.0 saves with the world. No rules have that timer, so it refuses the match.
 * The *bar* is a piece of set-aside data that it saves, too, but cannot read. So it also refuses the world.
 */
import { decodeControl, encodeControl } from '@tickmesh/shared/internal'
import { SAVED_SEATS } from '../seats/saved-seats-state.ts'
import type { StateNote } from '../state/replicated-state-api.ts'

type ControlLimits = Parameters<typeof decodeControl>[1]

/** 0.8.0 quotes this when it refuses the match. */
const TIMER = 'the saved seats of the room need Tickmesh 0.9.0 or later'
/** Far above the ids of real timers and pieces. */
const FAR = 2_000_000_000
const BAR: StateNote = ['aside', FAR, Uint8Array.of(0), []]
/** Add this note when a room's last saved seat has ended. */
export const LIFT_BAR: StateNote = ['aside-off', FAR]

/** Adds the notes that are written for this one. */
export function addWrittenNotes(written: StateNote[], note: StateNote, limits: ControlLimits): void {
  const kind = note[0]
  if (!Object.hasOwn(SAVED_SEATS.checks, kind)) written.push(note)
  else if (kind === 'saved-seat-off') written.push(['timer-off', FAR + Number(note[1]), TIMER])
  else written.push(['timer', FAR + Number(note[1]), 0, 0, TIMER, encodeControl(note, limits).slice()], BAR)
}

/** Returns the note for which this one was written, or undefined if it is damaged. The bar has no meaning here. */
export function meaningOf(written: unknown[], limits: ControlLimits): readonly unknown[] | 'nothing' | undefined {
  const [kind, id, offName, , name, data] = written
  if (kind === 'aside' && id === FAR) return 'nothing'
  if (kind === 'timer-off' && offName === TIMER) return SAVED_SEATS.offNoteOf(Number(id) - FAR)
  if (kind !== 'timer' || name !== TIMER) return written
  const decoded = data instanceof Uint8Array ? decodeControl(data, limits) : undefined
  return decoded?.ok === true && Array.isArray(decoded.value) ? decoded.value : undefined
}
