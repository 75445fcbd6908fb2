/** What a simulated shard needs to run matches for players with the real client SDK. */
import type { TickTimer } from '@tickmesh/server/advanced'
import type { Game } from '@tickmesh/shared'
import type { BuildName } from './builds.ts'
import type { Matches } from './matches.ts'
import type { Tally, TallyEffect } from './tally-game.ts'

export interface PlayGround {
  gameOf(build: BuildName | undefined): Game<Tally>
  /** The interval of the rooms' timer. */
  readonly beatMs: number
  readonly matches: Matches
  readonly lines: { processDied(machine: number): void }
  /** True if real clients play a match in this room. The other rooms of the simulation only count ticks. */
  isPlayed(room: string): boolean
  effect(effect: TallyEffect, timer: TickTimer): Promise<void>
}
