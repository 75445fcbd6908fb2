/** The match of `checkGame`. It does everything which can happen to a game: bad networks, lost players, late ones, and an end. */
import type { Room } from '@tickmesh/client'
import type { GameWithRules, LogLine, Rules } from '@tickmesh/server/host'
import { type Game, type InputSample, NetError, SeededRandom, type Shape } from '@tickmesh/shared'
import type { World } from '@tickmesh/shared/internal'
import { keepBots } from '../../bots/bot-backfill.ts'
import { BotController } from '../../bots/bot-controller.ts'
import type { BotEnvironment } from '../../bots/bot-environment.ts'
import type { Bots } from '../../bots/define-bots.ts'
import { GameCoverage } from '../game-coverage.ts'
import { InterruptibleConnection } from '../interruptible-connection.ts'
import { Lab, type LabPlayerOptions, type Path } from '../lab.ts'
import { sendRandomMessages } from '../random-messages.ts'
import { randomPlayer } from '../random-player.ts'
import { adviseOnInputs } from './diagnose-dead-inputs.ts'
import { InstrumentedGame } from './instrumented-game.ts'
import { adviseOnBounds } from './lint-field-ranges.ts'
import { adviseOnRounding } from './lint-quantization-loss.ts'
import { addLoggedProblem } from './logged-problems.ts'
import { MatchStatistics } from './match-statistics.ts'
import type { ProblemCollector, Verdict } from './problem.ts'
import { RenderVsServerComparer } from './render-vs-server-comparer.ts'
import type { RoomOptions } from './throwaway-match.ts'
import { watchUndeclaredTargets } from './undeclared-positions.ts'
import { WorldCheckpoint } from './world-checkpoint.ts'

/** The first player has a good network, so its own entities should need no corrections. */
const PATHS: readonly Path[] = [
  { rttMs: 60 },
  { rttMs: 120, jitterMs: 40, loss: 0.03, ordered: false },
  { rttMs: 40, jitterMs: 20, loss: 0.01 },
]
const LATE_PATH: Path = { rttMs: 40 }
const REFUSALS: ReadonlySet<string> = new Set(['JOIN_REFUSED', 'ROOM_FULL', 'ROOM_CLOSED', 'INTERNAL'])
/** After this time without players, the server has ended the room, and `onDispose` has run. */
const IDLE_MS = 7_000
const NO_OPTIONS: Verdict = {
  level: 'warning',
  remedy: 'This happened when a player joined without options, which any client can do. Write `player.options ?? {}`.',
}

interface MatchGame {
  readonly game: Game
  readonly rules: Rules
  readonly games: readonly GameWithRules[] | undefined
}

interface Play {
  readonly seconds: number
  readonly source: string | undefined
  readonly notes: boolean
  /** Whether players draw frames, which are compared with the server's world. */
  readonly screens: boolean
}

interface RandomPlayer {
  readonly room: Room<Shape>
  readonly path: InterruptibleConnection
}

export class RandomMatch {
  /** The world after each third of the match. */
  readonly moments: WorldCheckpoint[] = []
  /** The fields of players' entities that have changed, as `type.field`. */
  changed: ReadonlySet<string> = new Set()
  /** More moments, at which inputs are tried. At some, a match may stand still. */
  readonly #samples: WorldCheckpoint[] = []
  readonly #game: Game
  readonly #problemCollector: ProblemCollector
  readonly #gameCoverage: GameCoverage<Shape>
  readonly #watched: InstrumentedGame
  readonly #lab: Lab<Shape>
  readonly #random: SeededRandom
  readonly #players: RandomPlayer[] = []
  #screens: RenderVsServerComparer | undefined

  constructor(
    { game, rules, games }: MatchGame,
    problemCollector: ProblemCollector,
    seed: number,
    roomOptions: RoomOptions | undefined,
  ) {
    this.#game = game
    this.#problemCollector = problemCollector
    this.#gameCoverage = new GameCoverage(game, rules)
    this.#watched = new InstrumentedGame(game, this.#gameCoverage.rules, problemCollector)
    this.#random = new SeededRandom(seed)
    const log = (line: LogLine) => addLoggedProblem(line, problemCollector)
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

  async play(bots: Bots<Shape> | undefined, { seconds, source, notes, screens }: Play): Promise<void> {
    if (screens) this.#screens = new RenderVsServerComparer(this.#game, this.#watched.rules, () => this.#world)
    const record = new MatchStatistics(this.#watched)
    const part = (seconds * this.#game.tickRate) / 3
    for (const [n, path] of PATHS.entries()) {
      const [room] = this.#lab.host.rooms.values()
      if (n >= (room?.seats ?? this.#game.maxPlayers)) break
      // Bots reach more of a game than random players, so the second player plays like a bot.
      if (n === 1 && bots !== undefined) await this.#joinAsBot(path, bots)
      else await this.#join(path, { name: 'Player' })
    }
    const [first, second, third] = this.#players
    if (first === undefined) return
    const sim = this.#lab.host.runner.rooms.get('main')?.match.sim
    if (sim !== undefined) watchUndeclaredTargets(sim, this.#watched.rules, this.#problemCollector)
    if (bots !== undefined) this.#letBotsPlay(bots)
    await this.#run(part, record)
    this.#keepMoment()
    second?.path.cut()
    await this.#run(this.#game.tickRate, record)
    second?.path.mend()
    if (second !== undefined) this.#screens?.outageEnded()
    await this.#run(part, record)
    this.#keepMoment()
    await third?.room.leave()
    await this.#join(LATE_PATH, { name: 'Player' })
    await this.#run(part, record)
    this.#keepMoment()
    this.changed = record.played.changed
    const end = {
      player: first.room.stats,
      corrections: first.room.debug.corrections ?? [],
      source,
      notes: notes && screens,
    }
    if (!this.#problemCollector.hasErrors) {
      const played = { ...record.played, moments: [...this.moments, ...this.#samples] }
      const idle = source === undefined ? [] : adviseOnInputs(this.#game, played, this.#problemCollector)
      if (source !== undefined) {
        adviseOnRounding(this.#game, played.moments, this.#problemCollector)
        adviseOnBounds(this.#game, played.moments[0]?.level, this.#problemCollector)
      }
      record.advise(end, this.#problemCollector)
      this.#screens?.advise(this.#problemCollector)
      if (notes) this.#noteUnreached(idle)
    }
    this.#watched.verdict = NO_OPTIONS
    await this.#join({ rttMs: 0 })
    for (const { room } of this.#players) await room.leave()
    await this.#lab.run(IDLE_MS)
  }

  get #world(): World | undefined {
    return this.#lab.host.runner.rooms.get('main')?.match.sim.world
  }

  #keepMoment(moments = this.moments): void {
    const room = this.#lab.host.runner.rooms.get('main')
    if (room !== undefined && room.match.tick > 0) moments.push(new WorldCheckpoint(room.match.sim))
  }

  #noteUnreached(idleInputs: readonly string[]): void {
    const unreached = [...this.#gameCoverage.unreached, ...idleInputs.map((name) => `an effect of input.${name}`)]
    if (unreached.length === 0) return
    this.#problemCollector.add({
      level: 'note',
      code: 'NOT_REACHED',
      where: 'match',
      message: `The players of this check never reached these parts, so it says nothing about them: ${unreached.join(', ')}.`,
      remedy: 'Play longer (tickmesh check --seconds 60), test them with testMatch, or write bots that get there.',
    })
  }

  get #setting(): BotEnvironment {
    return {
      scheduler: this.#lab.scheduler,
      random: () => this.#random.next(),
      report: (error) => this.#problemCollector.threw('bots.play', error, this.#watched.verdict),
    }
  }

  #letBotsPlay(bots: Bots<Shape>): void {
    keepBots(this.#watched.game, this.#lab.host.bots, bots, this.#setting)
  }

  #randomPlay(): { readonly sample: () => InputSample<Shape['inputs']> } {
    return { sample: randomPlayer(this.#game, this.#random.int(0, 1_000_000)) as () => InputSample<Shape['inputs']> }
  }

  async #joinAsBot(path: Path, bots: Bots<Shape>): Promise<void> {
    const hands = new BotController(this.#game, bots, 0, this.#setting)
    const { options, sample } = hands
    const room = await this.#join(path, options, { sample, displayHz: 0 })
    if (room !== undefined) hands.play(room)
  }

  async #join(
    path: Path,
    options?: Readonly<Record<string, unknown>>,
    play: Pick<LabPlayerOptions<Shape>, 'sample' | 'displayHz'> = this.#randomPlay(),
  ): Promise<Room<Shape> | undefined> {
    const wire = new InterruptibleConnection(path)
    const { tapClient, redials } = wire
    const { report } = this.#problemCollector
    try {
      const room = await this.#lab.join({ path, tapClient, redials, report, ...play, ...(options && { options }) })
      this.#players.push({ room, path: wire })
      this.#gameCoverage.watch(room)
      if (path.jitterMs === undefined && path.loss === undefined) this.#screens?.watch(room)
      return room
    } catch (error) {
      if (!(error instanceof NetError && REFUSALS.has(error.code))) throw error
      if (this.#players.length > 0) return undefined
      this.#problemCollector.warn(
        'CANNOT_JOIN',
        'rules.onJoin',
        `A player with the options { name: 'Player' } was refused, so only the definition was checked: ${error.text}`,
        'Let players join with these options, to check the whole game.',
      )
      return undefined
    }
  }

  async #run(ticks: number, record: MatchStatistics): Promise<void> {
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
      this.#screens?.look()
      if (tick === Math.floor(ticks / 2)) this.#keepMoment(this.#samples)
    }
  }
}
