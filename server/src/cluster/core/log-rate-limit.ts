/** Drops warnings and errors that were logged with the same words less than a minute ago. */
import { CLUSTER_EVENTS, type NoteEvent } from '../../core/cluster-events.ts'

const AGAIN_MS = 60_000
/** With more different texts in a minute than this, further ones are not remembered, and can be repeated. */
const MAX_TEXTS = 256

export function limitRepeats(note: NoteEvent, nowMs: () => number): NoteEvent {
  const saidMs = new Map<string, number>()
  return (event, message) => {
    if (CLUSTER_EVENTS[event] === 'info') return note(event, message)
    const atMs = nowMs()
    const text = `${event} ${message}`
    if (atMs - (saidMs.get(text) ?? Number.NEGATIVE_INFINITY) < AGAIN_MS) return
    if (saidMs.size >= MAX_TEXTS)
      for (const [other, thenMs] of saidMs) if (atMs - thenMs >= AGAIN_MS) saidMs.delete(other)
    if (saidMs.size < MAX_TEXTS) saidMs.set(text, atMs)
    note(event, message)
  }
}
