/** Adds up a room's counters since it was created, including those of players who have left. */
import type { GameplayCounters } from '../../log/gameplay-counters.ts'
import type { Player, RoomStats } from '../api/rules-api.ts'

type InputCounts = Pick<GameplayCounters, 'lateInputs' | 'ignoredInputs' | 'refusedPresses' | 'clampedStamps'>

interface CountedPlayer {
  readonly forRules: Player
  readonly input: { readonly buffer: { readonly late: { readonly corrections: number } } }
}

export function addPlayer(sum: GameplayCounters, { forRules, input }: CountedPlayer): void {
  addInputs(sum, forRules.stats)
  sum.corrections += input.buffer.late.corrections
}

function addInputs(sum: GameplayCounters, stats: InputCounts): void {
  sum.lateInputs += stats.lateInputs
  sum.ignoredInputs += stats.ignoredInputs
  sum.refusedPresses += stats.refusedPresses
  sum.clampedStamps += stats.clampedStamps
}

/** `past` are the counters of players who have left. Metrics call this for every room, so it makes no objects. */
export function addRoom(
  sum: GameplayCounters,
  { past, players }: { readonly past: GameplayCounters; readonly players: readonly CountedPlayer[] },
  stats: RoomStats,
): void {
  addInputs(sum, past)
  sum.corrections += past.corrections
  for (const player of players) addPlayer(sum, player)
  sum.framesSent += stats.framesSent
  sum.framesSkipped += stats.framesSkipped
  sum.bytesSent += stats.bytesSent
  sum.bodiesEncoded += stats.bodiesEncoded
  sum.skippedTicks += stats.skippedTicks
  sum.droppedEvents += stats.droppedEvents
  sum.droppedCommands += stats.droppedCommands
  sum.overflows += stats.overflows
}
