/** `tickmesh check`: says what is wrong with the game of this folder. */

import { readFileSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { styleText } from 'node:util'
import { checkOptions } from '@tickmesh/shared/internal'
import { CapturedFunctionDetector } from '../commands/check/captured-function-detector.ts'
import { type LateInputPath, lateInputPath, lateInputText } from '../commands/check/late-input-path.ts'
import { adviseOnMath } from '../commands/check/lint-deterministic-math.ts'
import { adviseOnKeys, adviseOnSource, readSource } from '../commands/check/lint-sources.ts'
import { locateProblems } from '../commands/check/locate-problems.ts'
import { findTypeErrors } from '../commands/check/type-errors.ts'
import { adviseOnDatabase } from '../commands/check/unnamed-database.ts'
import { FLAG, readArguments, readCount, readRoomOptions, TEXT } from '../commands/command-line.ts'
import { gamesOf } from '../project/game-module.ts'
import { sourceFiles } from '../project/source-files.ts'
import { checkWithCopies } from '../testing/check/check-game.ts'
import { errorsFirst, type PlacedProblem, type Problem, ProblemCollector } from '../testing/check/problem.ts'
import type { RoomOptions } from '../testing/check/throwaway-match.ts'
import { withUnknownOptions } from '../testing/check/unknown-options.ts'
import { standInNotice } from '../testing/stand-in-effects.ts'
import { explainError } from '../vite/explain-error.ts'
import { type LoadedGame, loadGame } from '../vite/load-game.ts'

/** A problem as the command prints it. */
type Finding = Omit<PlacedProblem, 'stack'>

/** What the command prints beside its findings. */
interface Facts {
  readonly lateInputs: LateInputPath[]
  standIns?: string | undefined
}

const UNCAUGHT = 'Catch the error. In the rules, await each promise, and use room.schedule instead of setTimeout.'

export async function run(args: readonly string[]): Promise<number> {
  const { values } = readArguments(args, { json: FLAG, seconds: TEXT, 'room-options': TEXT })
  const root = process.cwd()
  // An error that is thrown deep inside Tickmesh must still have the game's line in its stack.
  Error.stackTraceLimit = Math.max(Error.stackTraceLimit, 40)
  const seconds = readCount(values.seconds, '--seconds', 15, 3_600)
  const roomOptions = readRoomOptions(values['room-options'])
  const late = new ProblemCollector()
  const { promise: uncaught, resolve } = Promise.withResolvers<undefined>()
  const add = (error: unknown) => {
    late.threw('a callback or promise', error, { level: 'error', remedy: UNCAUGHT })
    resolve(undefined)
  }
  // The listeners stay, because the game's timers may also fire while the findings are printed.
  process.on('uncaughtException', add).on('unhandledRejection', add)
  const facts: Facts = { lateInputs: [] }
  const [ofTypes, ofPlay] = await Promise.all([
    findTypeErrors(root),
    withUnknownOptions('error', () => check(root, seconds, roomOptions, uncaught, facts)),
  ])
  // Node reports an unhandled rejection only between two turns of the event loop, and a short match needs none.
  await setImmediate()
  const ofGame = withLateErrors(ofPlay, late.list).map((problem) => findingOf(problem, root))
  const sources = await Promise.all(sourceFiles(root).map((path) => readSource(root, path)))
  const findings = [...locateProblems(withoutRepeats(ofGame), sources), ...ofTypes].sort(errorsFirst)
  const ok = findings.every(({ level }) => level !== 'error')
  if (values.json === true) console.log(JSON.stringify({ ok, problems: findings, ...facts }))
  else {
    const texts = [facts.standIns ?? [], facts.lateInputs.map(lateInputText), findings.map(textOf)].flat()
    const isClean = findings.every(({ level }) => level === 'note')
    const verdict = isClean ? ' The other checks found no problem.' : ''
    if (ofTypes.some(({ code }) => code === 'NO_TYPE_CHECK'))
      texts.push(styleText('yellow', `The check is incomplete: types were not checked.${verdict}`))
    else if (isClean) texts.push(styleText('green', 'No problem found.'))
    console.log(texts.join('\n\n'))
  }
  return ok ? 0 : 1
}

/** Adds to `facts` once the game has loaded. */
async function check(
  root: string,
  seconds: number,
  roomOptions: readonly RoomOptions[],
  uncaught: Promise<undefined>,
  facts: Facts,
): Promise<readonly Problem[]> {
  const captured = new CapturedFunctionDetector()
  let game: LoadedGame | undefined
  try {
    // After an uncaught error, a module may wait for ever.
    game = await captured.whileLoading(() => Promise.race([loadGame(root), uncaught]))
  } catch (error) {
    return [problemOfLoading(error, root)]
  }
  if (game === undefined) return []
  try {
    checkOptions('serve', game.options)
    checkOptions('servePage', game.page)
    const all = gamesOf(game)
    facts.standIns = standInNotice(all)
    const read = (paths: readonly string[]) => Promise.all(paths.map((path) => readSource(root, path)))
    const files = await read(game.files)
    const problems = [...adviseOnSource(files), ...adviseOnKeys(await read(sourceFiles(root)))]
    problems.push(...(await adviseOnMath(root, game.files, game.resolve)), ...adviseOnDatabase(game, root))
    for (const [at, one] of all.entries()) {
      const forServer = async () => gamesOf(await game.forServer())[at] ?? one
      const copies = at === 0 ? game : { forServer, forPage: async () => (await forServer()).game }
      const checked = { ...one, games: all.filter((_, other) => other !== at) }
      const changed = new Set<string>()
      const found = await checkWithCopies(checked, copies, { seconds, source: sourceOf(root), roomOptions, changed })
      if (one.game.inputWidth > 0) facts.lateInputs.push(lateInputPath(one.game, game.options.maxInputWaitMs, changed))
      for (const problem of [...captured.take(), ...found])
        problems.push(all.length === 1 ? problem : { ...problem, where: `${one.game.id}: ${problem.where}` })
    }
    return problems
  } finally {
    await game.close()
  }
}

/** A step's timer fires after the match, when its entity is gone. The mistake is the timer. */
function withLateErrors(problems: readonly Problem[], late: readonly Problem[]): Problem[] {
  const timer = problems.find(({ code, where }) => code === 'GLOBAL_TIMER' && /\b(step|motion)$/.test(where))
  const write = late.find(({ code }) => code === 'READ_ONLY')
  const all = [...problems, ...late]
  if (timer === undefined || write === undefined) return all
  return [{ ...write, ...timer, level: 'error' }, ...all.filter((one) => one !== timer && one !== write)]
}

/** The match and the source may show the same mistake. The finding in the source stays, because it has the line. */
function withoutRepeats(findings: readonly Finding[]): Finding[] {
  const keyOf = ({ code, where }: Finding) => `${code} ${where.split('.').at(-1)}`
  const placed = new Set(findings.filter(({ place }) => place !== undefined).map(keyOf))
  const canRepeat = ({ code }: Finding) => code === 'GLOBAL_TIMER'
  return findings.filter((one) => one.place !== undefined || !canRepeat(one) || !placed.has(keyOf(one)))
}

function sourceOf(root: string): string {
  return sourceFiles(root)
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n')
}

/** `defineGame` throws errors with a remedy. All others are about files, syntax and exports. */
function problemOfLoading(error: unknown, root: string): Problem {
  const problemCollector = new ProblemCollector()
  problemCollector.threw('game', error, { level: 'error', remedy: '' })
  const [problem] = problemCollector.list
  if (problem !== undefined && problem.remedy !== '') return problem
  const { message, stack } = explainError(error, root)
  return { level: 'error', code: 'CANNOT_LOAD', where: 'game', message: `${message}\n${stack}`.trimEnd(), remedy: '' }
}

function findingOf({ stack, ...problem }: Problem, root: string): Finding {
  if (stack === undefined) return problem
  const error = new Error('')
  error.stack = stack
  const [place = ''] = explainError(error, root).stack.split('\n')
  return place === '' ? problem : { ...problem, place: place.replace(/^\s*at /, '') }
}

function textOf({ level, code, where, place, message, remedy }: Finding): string {
  const head = styleText(level === 'error' ? 'red' : 'yellow', `${level} ${code}`)
  return [`${head} in ${where}${place === undefined ? '' : ` (${place})`}`, message, remedy]
    .filter((line) => line !== '')
    .join('\n  ')
}
