/** `checkGame`: finds mistakes in a game by reading its definition, and by playing a match with random players. */

import type { GameWithRules, Rules } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared'
import { checkNamesOf, checkOptions } from '@tickmesh/shared/internal'
import type { Bots } from '../../bots/define-bots.ts'
import { withStandInEffects } from '../stand-in-effects.ts'
import { findOverwrittenEdits } from './find-overwritten-edits.ts'
import { findIdleBlockers } from './find-room-idle-blockers.ts'
import { findServerVariable, findUnsentState } from './find-state-outside-world.ts'
import { adviseOnDefinition, USES_DATE } from './lint-definition.ts'
import { adviseOnSavedTicks } from './lint-saved-ticks.ts'
import { type Problem, ProblemCollector } from './problem.ts'
import { RandomMatch } from './random-match.ts'
import { findResumeProblems } from './resume-check.ts'
import { type Copies, RoomIsolationCheck, type RoomIsolationOptions } from './room-isolation-check.ts'
import type { RoomOptions } from './throwaway-match.ts'
import { adviseOnPositions } from './undeclared-positions.ts'
import { withUnknownOptions } from './unknown-options.ts'

/** A game can work in spite of these, so they must not fail its tests. */
const ONLY_IN_COMMAND = [
  'WRONG_SAMPLE',
  'HIDDEN_GUESS',
  'HIDDEN_EVENT',
  'AMBIGUOUS_FILE',
  'OFTEN_CORRECTED',
  'SAVED_TICK',
]

export interface CheckedGame<S extends Shape> {
  readonly game: Game<S>
  readonly rules: Rules<S>
  readonly bots?: Bots<S> | undefined
  /** The server's other games. With them, the check finds a `room.travel` into an unknown game. It does not play them. */
  readonly games?: readonly GameWithRules[] | undefined
}

export interface CheckOptions {
  /** How long the random players play, in seconds of virtual time; 15 by default. */
  readonly seconds?: number
  readonly seed?: number
  /** The text of the game's files. With it, the check also warns of inputs without effect, and of entity types that nothing spawns. */
  readonly source?: string
  /**
   * Adds a problem of the level `note` with what the players of the check never reached, such as a command. The check
   * says nothing about such parts. On by default if there is a `source`.
   */
  readonly notes?: boolean
  /** What the rules get as `room.options`. With a list, the match has the first options, and rooms beside it the others. */
  readonly roomOptions?: RoomOptions | readonly RoomOptions[] | undefined
}

/**
 * Checks a game: its definition, and what happens when random players and its bots play it in virtual time. Returns the
 * problems that it found, errors first.
 *
 *     expect(await checkGame({ game, rules })).toEqual([])
 *
 * `tickmesh check` runs your modules several times, but this function has only one copy of them. So it misses a
 * variable that gets the same value in all rooms, a counter that only the rules use, and some of what a restart loses.
 * In its short matches beside other rooms, the check ignores errors. It calls no effects, and `answers` get a refusal.
 */
export function checkGame<S extends Shape>(
  checked: CheckedGame<S>,
  options: CheckOptions = {},
): Promise<readonly Problem[]> {
  checkOptions('checkGame.checked', checked)
  checkOptions('checkGame', options)
  const given = checked as unknown as CheckedGame<Shape>
  const games = given.games?.map((other) => ({ ...other, rules: withStandInEffects(other.rules) }))
  const only = { ...given, rules: withStandInEffects(given.rules), games }
  return withUnknownOptions('warning', () =>
    checkWithCopies(only, { forServer: async () => only, forPage: async () => only.game }, options, false),
  ).then((problems) => problems.filter(({ code }) => !ONLY_IN_COMMAND.includes(code)))
}

interface CommandOptions extends CheckOptions {
  /** Receives the fields of players' entities that have changed in the match, as `type.field`. */
  readonly changed?: Set<string>
}

/** Like `checkGame`. It finds more if `copies` runs the game's modules anew. `checkGame` passes false for `isCommand`, because users' tests expect an empty list. */
export async function checkWithCopies(
  { game, rules, bots, games }: CheckedGame<Shape>,
  copies: Copies,
  options: CommandOptions,
  isCommand = true,
): Promise<readonly Problem[]> {
  const problemCollector = new ProblemCollector()
  adviseOnDefinition(game, rules, problemCollector)
  adviseOnPositions(game, rules, problemCollector)
  adviseOnSavedTicks(game, rules, options.source, problemCollector)
  let where = 'rules'
  try {
    // The match gets wrapped hooks, so its server cannot read their code.
    checkNamesOf({ game, rules }, true, (found) =>
      problemCollector.warn(found.code, found.where, found.problem, found.remedy),
    )
    const { seed = 1, source } = options
    const roomOptions = [options.roomOptions ?? []].flat()
    const match = new RandomMatch({ game, rules, games }, problemCollector, seed, roomOptions[0])
    where = 'match'
    const { seconds = 15, notes = source !== undefined } = options
    await match.play(bots, { seconds, source, notes, screens: isCommand })
    for (const field of match.changed) options.changed?.add(field)
    // A motion that disagrees is often a sign of state outside the world. Other errors would only mislead the search.
    const isBroken = problemCollector.list.some(
      ({ level, where, stack, message }) =>
        (level === 'error' && (stack !== undefined || !where.endsWith('.motion'))) || message === USES_DATE,
    )
    const { moments } = match
    if (!isBroken && moments.length > 0)
      await findOutsideState(game, { copies, seed, roomOptions, source, moments }, problemCollector)
    if (moments.length > 0 && !problemCollector.hasErrors)
      for (const problem of await findResumeProblems({ copies, seed, seconds, roomOptions: roomOptions[0] }))
        if (notes || problem.level !== 'note') problemCollector.add(problem)
    if (isCommand && !problemCollector.hasErrors) {
      const note = await findIdleBlockers({ game, rules, page: game, seed, id: 'idle', roomOptions: roomOptions[0] })
      if (note !== undefined) problemCollector.add(note)
      const lost = rules.character && (await findOverwrittenEdits({ copies, seed, roomOptions: roomOptions[0] }))
      if (lost !== undefined) problemCollector.add(lost)
    }
  } catch (error) {
    problemCollector.threw(where, error, { level: 'error', remedy: 'Fix the code that threw this error.' })
  }
  return problemCollector.list
}

/** Stops at the first finding, because the later tests would find the same mistake again. */
async function findOutsideState(
  game: Game,
  options: RoomIsolationOptions,
  problemCollector: ProblemCollector,
): Promise<void> {
  const { copies, moments } = options
  const problem = findUnsentState(game, moments) ?? findServerVariable(game, await copies.forPage(), moments)
  if (problem === undefined) await new RoomIsolationCheck(options, problemCollector).check()
  else problemCollector.add(problem)
}
