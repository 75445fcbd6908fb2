/** Adds up a room's counters since it was created, including those of players who have left. */
import { addPlayCounts, noPlayCounts, type PlayCounts } from '../log/play-counts.ts'
import type { Player, RoomStats } from './rules/rules-api.ts'

export function addPlayer(sum: PlayCounts, { stats }: Player): void {
  const { lateInputs, ignoredInputs, refusedPresses, clampedStamps } = stats
  addPlayCounts(sum, { lateInputs, ignoredInputs, refusedPresses, clampedStamps })
}

/** `past` are the counters of players who have left. */
export function countsOf(
  { past, players }: { readonly past: PlayCounts; readonly players: readonly { readonly forRules: Player }[] },
  { framesSent, framesSkipped, bytesSent, bodiesEncoded, ...stats }: RoomStats,
): PlayCounts {
  const sum = noPlayCounts()
  addPlayCounts(sum, past)
  for (const { forRules } of players) addPlayer(sum, forRules)
  const { skippedTicks, droppedEvents, droppedCommands, overflows } = stats
  addPlayCounts(sum, { framesSent, framesSkipped, bytesSent, bodiesEncoded })
  addPlayCounts(sum, { skippedTicks, droppedEvents, droppedCommands, overflows })
  return sum
}
