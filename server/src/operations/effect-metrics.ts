/** The metrics of pending effects: those in this process's rooms, and those in the database's outbox. */
import pTimeout from 'p-timeout'
import type { OutboxGauge } from '../database/outbox-gauge.ts'
import type { RoomRunner } from '../host/room-runner.ts'
import type { Metric } from './prometheus-format.ts'

/** A database that hangs must not delay the other metrics. */
const MAX_WAIT_MS = 500

export interface EffectsSource {
  readonly runner: Pick<RoomRunner, 'recovery' | 'loop'>
  /** Undefined on a server without an outbox. */
  readonly outbox: Pick<OutboxGauge, 'read' | 'last'> | undefined
}

/** The effects of running and ended rooms. An age begins anew when the effect's room resumes. */
export function effectsInRooms({ recovery, loop }: EffectsSource['runner'], limit: number) {
  const all = recovery?.effectKeys.all
  const oldest: { id: string; name: string; ageMs: number; failures: number }[] = []
  for (const { id, name, queuedMs, failures } of all ?? [])
    if (oldest.push({ id, name, ageMs: Math.max(0, loop.nowMs() - queuedMs), failures }) >= limit) break
  return { pending: all?.size ?? 0, oldestAgeMs: oldest[0]?.ageMs ?? 0, oldest }
}

export async function effectMetrics({ runner, outbox }: EffectsSource): Promise<Metric[]> {
  if (outbox !== undefined) await pTimeout(outbox.read(), { milliseconds: MAX_WAIT_MS, message: false })
  const stored = outbox?.last
  const places = Object.entries({ rooms: effectsInRooms(runner, 1), ...(stored && { outbox: stored }) })
  return [
    [
      'tickmesh_effects_pending',
      "Effects that are not delivered yet: in this server's rooms, or in the outbox of the whole database.",
      places.map(([place, { pending }]) => [place, pending] as const),
      'place',
    ],
    [
      'tickmesh_effects_oldest_seconds',
      'For how long the oldest pending effect has been in that place; 0: there is none.',
      places.map(([place, { oldestAgeMs }]) => [place, Math.round(oldestAgeMs) / 1000] as const),
      'place',
    ],
    [
      'tickmesh_effects_parked',
      'Effects in the outbox that are parked, and wait for an operator.',
      stored?.parked ?? 0,
    ],
  ]
}
