/** Starts a room's check for a clock that runs fast or slow. A production page gets it only with the net graph. */
import { ClockDriftDetector } from '../clock-sync/clock-drift-detector.ts'
import type { RoomClient } from '../play/room-client.ts'

/** Does nothing for an object that only looks like a room, which the net graph also takes. */
export function checkClockDrift(room: object): void {
  const { client, debug }: { readonly client?: Partial<RoomClient>; readonly debug?: object } = room
  const clock = client?.timeline?.clock
  if (clock === undefined || debug === undefined || 'clockDriftPct' in debug) return
  clock.driftDetector ??= new ClockDriftDetector()
  Object.defineProperty(debug, 'clockDriftPct', { get: () => clock.driftDetector?.driftPct })
}
