import type { EventSource, MissedEventsMessage } from '@tickmesh/shared/internal'

/** Lets the events of a `missed` message be read like those of a snapshot. */
export function missedEventSource({ events }: MissedEventsMessage): EventSource {
  const starts = new Map<number | undefined, number[]>()
  let at = 0
  for (const event of events) {
    starts.set(event[0], [...(starts.get(event[0]) ?? []), at + 1])
    at += event.length
  }
  return {
    ints: Int32Array.from(events.flat()),
    count: (tick) => starts.get(tick)?.length ?? 0,
    at: (tick, n) => starts.get(tick)?.[n] ?? 0,
  }
}
