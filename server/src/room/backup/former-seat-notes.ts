/** Reads the saved seats of 0.9.0. It wrote each as a timer with the seat's note as its data, beside a set-aside byte. */
import { decodeControl } from '@tickmesh/shared/internal'
import { SAVED_SEATS } from '../seats/saved-seats-state.ts'

type ControlLimits = Parameters<typeof decodeControl>[1]

const TIMER = 'the saved seats of the room need Tickmesh 0.9.0 or later'
/** The id of the set-aside byte. A timer's id is this plus its seat. */
const FAR = 2_000_000_000

/** Returns the note that this one stands for, or undefined if it is damaged. */
export function meaningOf(written: unknown[], limits: ControlLimits): readonly unknown[] | 'nothing' | undefined {
  const [kind, id, offName, , name, data] = written
  if (kind === 'aside' && id === FAR) return 'nothing'
  if (kind === 'timer-off' && offName === TIMER) return SAVED_SEATS.offNoteOf(Number(id) - FAR)
  if (kind !== 'timer' || name !== TIMER) return written
  const decoded = data instanceof Uint8Array ? decodeControl(data, limits) : undefined
  return decoded?.ok === true && Array.isArray(decoded.value) ? decoded.value : undefined
}
