/** Adds up a room's counters since it was created, including those of players who have left. */
import type { PlayCounts } from '../log/play-counts.ts'
import type { Player, RoomStats } from './rules/rules-api.ts'

type InputCounts = Pick<PlayCounts, 'lateInputs' | 'ignoredInputs' | 'refusedPresses' | 'clampedStamps'>

export function addPlayer(sum: PlayCounts, { stats }: Player): void {
  addInputs(sum, stats)
}

function addInputs(sum: PlayCounts, stats: InputCounts): void {
  sum.lateInputs += stats.lateInputs
  sum.ignoredInputs += stats.ignoredInputs
  sum.refusedPresses += stats.refusedPresses
  sum.clampedStamps += stats.clampedStamps
}

/** `past` are the counters of players who have left. Metrics call this for every room, so it makes no objects. */
export function addRoom(
  sum: PlayCounts,
  { past, players }: { readonly past: PlayCounts; readonly players: readonly { readonly forRules: Player }[] },
  stats: RoomStats,
): void {
  addInputs(sum, past)
  for (const { forRules } of players) addPlayer(sum, forRules)
  sum.framesSent += stats.framesSent
  sum.framesSkipped += stats.framesSkipped
  sum.bytesSent += stats.bytesSent
  sum.bodiesEncoded += stats.bodiesEncoded
  sum.skippedTicks += stats.skippedTicks
  sum.droppedEvents += stats.droppedEvents
  sum.droppedCommands += stats.droppedCommands
  sum.overflows += stats.overflows
}
