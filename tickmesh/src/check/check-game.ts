/** `checkGame`: finds mistakes in a game by reading its definition, and by playing a match with random players. */
import type { Room } from '@tickmesh/client'
import type { GameWithRules, LogLine, Rules } from '@tickmesh/server/host'
import { type Game, type InputSample, NetError, SeededRandom, type Shape } from '@tickmesh/shared/authors'
import { BotHands } from '../bots/bot-hands.ts'
import type { BotSetting } from '../bots/bot-setting.ts'
import type { Bots } from '../bots/define-bots.ts'
import { keepBots } from '../bots/keep-bots.ts'
import { CuttablePath } from '../testing/cuttable-path.ts'
import { Lab, type LabPlayerOptions, type Path } from '../testing/lab.ts'
import { randomPlayer } from '../testing/random-player.ts'
import { Reach } from '../testing/reach.ts'
import { adviseOnDefinition } from './definition-advice.ts'
import { hiddenReadProblem } from './hidden-read.ts'
import { MatchRecord } from './match-record.ts'
import { Moment } from './moment.ts'
import { findServerVariable, findUnsentState } from './outside-state.ts'
import { type Problem, Problems, type Verdict } from './problem.ts'
import { sendRandomMessages } from './random-messages.ts'
import type { RoomOptions } from './side-room.ts'
import { findWhatKeepsAwake } from './stays-awake.ts'
import { type Copies, TwoRooms, type TwoRoomsOptions } from './two-rooms.ts'
import { WatchedGame } from './watched-game.ts'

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
  /** The text of the game's files. With it, the check also warns of what the game declares and never uses. */
  readonly source?: string
  /**
   * Adds a problem of the level `note` with what the players of the check never reached, such as a command. The check
   * says nothing about these. On by default if there is a `source`.
   */
  readonly notes?: boolean
  /** What the rules get as `room.options`. With a list, the match has the first options, and rooms beside it the others. */
  readonly roomOptions?: RoomOptions | readonly RoomOptions[] | undefined
}

/** The first player has a good network, so its own entities should need no corrections. */
const PATHS: readonly Path[] = [
  { rttMs: 60 },
  { rttMs: 120, jitterMs: 40, loss: 0.03, ordered: false },
  { rttMs: 40, jitterMs: 20, loss: 0.01 },
]
const LATE_PATH: Path = { rttMs: 40 }
const REFUSALS: ReadonlySet<string> = new Set(['JOIN_REFUSED', 'ROOM_FULL', 'ROOM_CLOSED', 'INTERNAL'])
/** Where the cause of the server's log lines is. */
const PLACES: Readonly<Record<string, string>> = { 'effect-failed': 'rules.effects', 'room-failed': 'step' }
/** After this time without players, the server has ended the room, and `onDispose` has run. */
const IDLE_MS = 7_000
const NO_OPTIONS: Verdict = {
  level: 'warning',
  remedy: 'This happened when a player joined without options, which any client can do. Write `player.options ?? {}`.',
}

/**
 * Checks a game: its definition, and what happens when random players and its bots play it in virtual time. Returns the
 * problems that it found, errors first.
 *
 *     expect(await checkGame({ game, rules })).toEqual([])
 */
export function checkGame<S extends Shape>(
  checked: CheckedGame<S>,
  options: CheckOptions = {},
): Promise<readonly Problem[]> {
  const only = checked as unknown as CheckedGame<Shape>
  return checkWithCopies(only, { forServer: async () => only, forPage: async () => only.game }, options, false)
}

/** Like `checkGame`. It finds more if `copies` runs the game's modules anew. `checkGame` passes false for `notesRest`, because users' tests expect an empty list. */
export async function checkWithCopies(
  { game, rules, bots, games }: CheckedGame<Shape>,
  copies: Copies,
  options: CheckOptions,
  notesRest = true,
): Promise<readonly Problem[]> {
  const problems = new Problems()
  adviseOnDefinition(game, rules, problems)
  let where = 'rules'
  try {
    const { seed = 1, source } = options
    const roomOptions = [options.roomOptions ?? []].flat()
    const match = new RandomMatch({ game, rules, games }, problems, seed, roomOptions[0])
    where = 'match'
    await match.play(bots, options)
    // A motion that disagrees is often a sign of state outside the world. Other errors would only mislead the search.
    const isBroken = problems.list.some(({ level, where }) => level === 'error' && !where.endsWith('.motion'))
    const { moments } = match
    if (!isBroken && moments.length > 0)
      await findOutsideState(game, { copies, seed, roomOptions, source, moments }, problems)
    if (notesRest && !problems.hasErrors) {
      const note = await findWhatKeepsAwake({ game, rules, page: game, seed, id: 'idle', roomOptions: roomOptions[0] })
      if (note !== undefined) problems.add(note)
    }
  } catch (error) {
    problems.threw(where, error, { level: 'error', remedy: 'Mend the code that the stack names.' })
  }
  return problems.list
}

/** Stops at the first finding, because the later tests would find the same mistake again. */
async function findOutsideState(game: Game, options: TwoRoomsOptions, problems: Problems): Promise<void> {
  const { copies, moments } = options
  const problem = findUnsentState(game, moments) ?? findServerVariable(game, await copies.forPage(), moments)
  if (problem === undefined) await new TwoRooms(options, problems).check()
  else problems.add(problem)
}

interface RandomPlayer {
  readonly room: Room<Shape>
  readonly path: CuttablePath
}

/** A match that does everything which can happen to a game: bad networks, lost players, late ones, and an end. */
class RandomMatch {
  /** The world after each third of the match. */
  readonly moments: Moment[] = []
  readonly #game: Game
  readonly #problems: Problems
  readonly #reach: Reach<Shape>
  readonly #watched: WatchedGame
  readonly #lab: Lab<Shape>
  readonly #random: SeededRandom
  readonly #players: RandomPlayer[] = []

  constructor(
    { game, rules, games }: CheckedGame<Shape>,
    problems: Problems,
    seed: number,
    roomOptions: RoomOptions | undefined,
  ) {
    this.#game = game
    this.#problems = problems
    this.#reach = new Reach(game, rules)
    this.#watched = new WatchedGame(game, this.#reach.rules, problems)
    this.#random = new SeededRandom(seed)
    const log = (line: LogLine) => this.#readLog(line)
    this.#lab = new Lab({
      keepsPlayers: true,
      games,
      game: this.#watched.game,
      rules: this.#watched.rules,
      seed,
      syncTest: true,
      log,
      roomOptions,
    })
  }

  async play(bots: Bots<Shape> | undefined, options: CheckOptions): Promise<void> {
    const { seconds = 15, source, notes = source !== undefined } = options
    const record = new MatchRecord(this.#watched)
    const part = (seconds * this.#game.tickRate) / 3
    for (const [n, path] of PATHS.entries()) {
      const [room] = this.#lab.host.rooms.values()
      if (n >= (room?.seats ?? this.#game.maxPlayers)) break
      // Bots reach more of a game than random players, so the second player plays like one.
      if (n === 1 && bots !== undefined) await this.#joinAsBot(path, bots)
      else await this.#join(path, { name: 'Player' })
    }
    const [first, second, third] = this.#players
    if (first === undefined) return
    if (bots !== undefined) this.#letBotsPlay(bots)
    await this.#run(part, record)
    this.#keepMoment()
    second?.path.cut()
    await this.#run(this.#game.tickRate, record)
    second?.path.mend()
    await this.#run(part, record)
    this.#keepMoment()
    await third?.room.leave()
    await this.#join(LATE_PATH, { name: 'Player' })
    await this.#run(part, record)
    this.#keepMoment()
    const end = { player: first.room.stats, source }
    if (!this.#problems.hasErrors) {
      record.advise(end, this.#problems)
      if (notes) this.#noteUnreached()
    }
    this.#watched.verdict = NO_OPTIONS
    await this.#join({ rttMs: 0 })
    for (const { room } of this.#players) await room.leave()
    await this.#lab.run(IDLE_MS)
  }

  #keepMoment(): void {
    const room = this.#lab.host.runner.rooms.get('main')
    if (room !== undefined && room.match.tick > 0) this.moments.push(new Moment(room.match.sim))
  }

  #noteUnreached(): void {
    const { unreached } = this.#reach
    if (unreached.length === 0) return
    this.#problems.add({
      level: 'note',
      code: 'NOT_REACHED',
      where: 'match',
      message: `The players of this check never reached these parts, so it says nothing about them: ${unreached.join(', ')}.`,
      remedy: 'Play longer (tickmesh check --seconds 60), test them with testMatch, or write bots that get there.',
    })
  }

  get #setting(): BotSetting {
    return {
      scheduler: this.#lab.scheduler,
      random: () => this.#random.next(),
      report: (error) => this.#problems.threw('bots.play', error, this.#watched.verdict),
    }
  }

  #letBotsPlay(bots: Bots<Shape>): void {
    keepBots(this.#watched.game, this.#lab.host.botDoor, bots, this.#setting)
  }

  #randomPlay(): { readonly sample: () => InputSample<Shape['inputs']> } {
    return { sample: randomPlayer(this.#game, this.#random.int(0, 1_000_000)) as () => InputSample<Shape['inputs']> }
  }

  async #joinAsBot(path: Path, bots: Bots<Shape>): Promise<void> {
    const hands = new BotHands(this.#game, bots, 0, this.#setting)
    const { options, sample } = hands
    const room = await this.#join(path, options, { sample, displayHz: 0 })
    if (room !== undefined) hands.play(room)
  }

  async #join(
    path: Path,
    options?: Readonly<Record<string, unknown>>,
    play: Pick<LabPlayerOptions<Shape>, 'sample' | 'displayHz'> = this.#randomPlay(),
  ): Promise<Room<Shape> | undefined> {
    const wire = new CuttablePath(path)
    const { tapClient, redials } = wire
    const { report } = this.#problems
    try {
      const room = await this.#lab.join({ path, tapClient, redials, report, ...play, ...(options && { options }) })
      this.#players.push({ room, path: wire })
      this.#reach.watch(room)
      return room
    } catch (error) {
      if (!(error instanceof NetError && REFUSALS.has(error.code))) throw error
      if (this.#players.length > 0) return undefined
      this.#problems.warn(
        'CANNOT_JOIN',
        'rules.onJoin',
        `A player with the options { name: 'Player' } was refused, so only the definition was checked: ${error.text}`,
        'Let players join with these options, to check the whole game.',
      )
      return undefined
    }
  }

  async #run(ticks: number, record: MatchRecord): Promise<void> {
    for (let tick = 0; tick < ticks; tick++) {
      sendRandomMessages(
        this.#game,
        this.#players.map(({ room }) => room),
        this.#random,
      )
      await this.#lab.run(1000 / this.#game.tickRate)
      const room = this.#lab.host.rooms.get('main')
      if (room === undefined) return
      record.look(room)
    }
  }

  #noteFullType(message: string): void {
    const [problem = '', ...remedy] = message.split(/(?<=\.) /)
    this.#problems.warn('TOO_MANY_ENTITIES', `entities.${typeIn(message)}`, problem, remedy.join(' '))
  }

  /** Reads what the server logs: errors that it catches itself, and differences that it finds. */
  #readLog({ event, message, stack }: LogLine): void {
    if (event === 'hidden-read') return this.#problems.add(hiddenReadProblem(message))
    if (event === 'entity-not-spawned') return this.#noteFullType(message)
    const type = event === 'motion-disagrees' ? typeIn(message) : undefined
    if (stack === undefined && type === undefined) return
    const [, code = 'ERROR', text = message] = /\b([A-Z]+_[A-Z_]+): (.*)$/s.exec(message) ?? []
    this.#problems.add({
      level: 'error',
      code: type === undefined ? code : 'NON_DETERMINISTIC',
      where: type === undefined ? (PLACES[event] ?? 'match') : `entities.${type}.motion`,
      message: text,
      remedy: '',
      ...(stack === undefined ? {} : { stack }),
    })
  }
}

/** The entity type that a log line names. */
function typeIn(message: string): string | undefined {
  return /"(\w+)"/.exec(message)?.[1]
}
