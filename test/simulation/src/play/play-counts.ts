/** The figures about the played matches of a run. */
import { sum } from '../../../../bench/src/figures.ts'
import { isRanked } from '../game/features/ranked.ts'
import { type Met, WAYS } from '../pairwise-coverage.ts'
import type { ClientSession } from './client-session.ts'
import type { GameplayDriver } from './gameplay-driver.ts'
import type { Match } from './match.ts'

const ofMatches = (of: (match: Match) => number) => (play: GameplayDriver) => sum(play.stage.matches.all.map(of))
const ofPresses = (name: keyof ClientSession['presses']) => (play: GameplayDriver) =>
  sum(play.stage.pages().map(({ presses, counts }) => (counts.wasSetBack ? 0 : presses[name])))

const FIGURES = {
  playedRooms: ({ rooms }) => rooms.length,
  matches: ofMatches(({ over, newestTick }) => Number(over !== 'followed' || newestTick > 0)),
  matchesLost: ofMatches(({ over }) => Number(over === 'lost')),
  ticksHeld: ({ replayed }) => replayed.ticks,
  inputsAccepted: ofPresses('applied'),
  /** Made, but not applied. Network faults cause such losses, which the next two figures explain. */
  pressesLost: ofPresses('lost'),
  pressesDropped: ofPresses('dropped'),
  pressesRefused: ofPresses('refused'),
  /** Lost without an explanation, which violates an invariant. */
  inputsLost: ofPresses('unexplained'),
  inputsTwice: ofPresses('twice'),
  hashMismatches: ({ replayed }) => replayed.mismatches,
  failovers: ofMatches(({ continued }) => continued.failover),
  /** How often a match came back from a journal on disk, and a world from the database. */
  restarts: ofMatches(({ continued }) => continued.restart),
  wakings: ofMatches(({ continued }) => continued.wake),
  effects: ofMatches(({ effects }) => effects.count),
  effectsRepeated: ofMatches(({ effects }) => effects.repeated),
  /** How often a match lost ticks because its shard died and no other shard had a complete copy. */
  setBacks: ({ stage }) => stage.matches.setBacks,
  moves: ofMatches(({ continued }) => continued.move),
  /** How often a move to another shard failed, so that the old owner continued the match. */
  movesReturned: ofMatches(({ continued }) => continued.return),
  /** How often an operator asked for a move that then did not happen. */
  movesNotDone: ({ moves }) => moves.refused + moves.aborted + moves.unknown,
  /** How often a room has skipped ticks because it rested, and how many. */
  rests: ofMatches(({ records }) => records.rests.count),
  ticksSkipped: ofMatches(({ records }) => records.rests.ticks),
  /** How often another shard has continued a resting room. */
  restsTakenOver: ofMatches(({ records }) => records.rests.takenOver),
  /** For how many ticks a player's entities were guessed while the server waited for its inputs. */
  guessedTicks: ({ byName }) => byName.get('stalls')?.[0]?.counts?.().guessedTicks ?? 0,
  predictedBites: ({ byName }) => byName.get('pellets')?.[0]?.counts?.().predictedBites ?? 0,
  /** How often a client was to get the ghost's event, and how often it was too far away. */
  witnessedWails: ({ byName }) => byName.get('interest')?.[1]?.counts?.().witnessedWails ?? 0,
  distantWails: ({ byName }) => byName.get('interest')?.[1]?.counts?.().distantWails ?? 0,
  joins: ({ stage }) => sum(stage.players.map(({ joins }) => joins)),
  reconnects: ({ stage }) => sum(stage.players.map(({ reconnects }) => reconnects)),
} satisfies Record<string, (play: GameplayDriver) => number>

export type PlayCounts = Readonly<Record<keyof typeof FIGURES, number>>
export const PLAY_COUNTS = Object.keys(FIGURES) as readonly (keyof PlayCounts)[]

export function countsOf(play: GameplayDriver): PlayCounts {
  return Object.fromEntries(PLAY_COUNTS.map((name) => [name, FIGURES[name](play)])) as PlayCounts
}

export function waysOf({ stage }: GameplayDriver): Pick<Met, 'ways' | 'rankedWays'> {
  const of = (matches: readonly Match[]) => WAYS.filter((way) => matches.some(({ continued }) => continued[way] > 0))
  return { ways: of(stage.matches.all), rankedWays: of(stage.matches.all.filter(({ room }) => isRanked(room))) }
}
