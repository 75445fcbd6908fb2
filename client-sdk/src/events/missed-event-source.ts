import type { EventSource, MissedEventsMessage } from '@tickmesh/shared/internal'

/** Lets the events of a `missed` message be read like those of a snapshot. */
export function missedEventSource({ events }: MissedEventsMessage): EventSource {
  const starts: Record<number, number[]> = {}
  let at = 1
  for (const event of events) {
    const [tick = 0] = event
    starts[tick] = [...(starts[tick] ?? []), at]
    at += event.length
  }
  return {
    ints: Int32Array.from(events.flat()),
    count: (tick) => starts[tick]?.length ?? 0,
    at: (tick, n) => starts[tick]?.[n] ?? 0,
  }
}
