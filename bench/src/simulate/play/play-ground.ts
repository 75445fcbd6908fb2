/** What a simulated shard needs to run matches for players with the real client SDK. */
import type { TickTimer } from '@tickmesh/server/advanced'
import type { Game } from '@tickmesh/shared'
import type { Matches } from './matches.ts'
import type { BuildName, Tally, TallyEffect } from './tally-game.ts'

export interface PlayGround {
  gameOf(build: BuildName | undefined): Game<Tally>
  /** For each player id, the build name of the page that joined with it. Empty in a run without releases. */
  readonly pageBuilds: ReadonlyMap<string, string>
  readonly matches: Matches
  readonly lines: { processDied(machine: number): void }
  /** True if real clients play a match in this room. The other rooms of the simulation only count ticks. */
  isPlayed(room: string): boolean
  effect(effect: TallyEffect, timer: TickTimer): Promise<void>
}
