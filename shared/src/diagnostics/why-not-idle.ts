/** Explains why a room is not idle, for `tickmesh check` and the console. */
import { HEADER_COUNTS } from '../game/compiled-game.ts'
import type { SnapshotSource } from '../sim/lag-compensation/rewound-world.ts'
import type { Simulation } from '../sim/simulation.ts'
import { describeDifference } from './sync-test.ts'

const REMEDIES: readonly (readonly [reason: RegExp, remedy: string])[] = [
  [
    /onTick/,
    'Its players are idle. If onTick only reacts to changes, set `rests: true` in the rules. For times, use timers.',
  ],
  [/ctx\.tick|random/, 'Do that only while something happens, or use a timer of the rules.'],
  [/interest/, 'With interest, only empty rooms stop ticking.'],
]
const CHANGES = 'the world changes'
const USUAL_REMEDY =
  'That is fine for a game that never waits. Otherwise keep the world unchanged while all players are idle.'

/** Adds to the room's own `reason` the first value that its newest tick has changed. */
export function whyNotIdle(
  reason: string,
  { history, sim, tick }: { readonly history: SnapshotSource; readonly sim: Simulation; readonly tick: number },
): { readonly because: string; readonly remedy: string } {
  const [before, now] = [history.find(tick - 1), history.find(tick)]
  // The header has only the engine's own counters, and raw values mean nothing to an author.
  const difference = before && now && describeDifference(sim.game, before, now, sim.world.blocks, HEADER_COUNTS)
  const change = difference?.replace(/: -?\d+ and -?\d+ \(raw\)$/, '')
  const more = reason.endsWith(CHANGES) ? '' : `, and ${CHANGES}`
  return {
    because: change === undefined ? reason : `${reason}${more}: ${change}`,
    remedy: REMEDIES.find(([pattern]) => pattern.test(reason))?.[1] ?? USUAL_REMEDY,
  }
}
