/** A match of `checkGame` that can be copied as for a restart, or that resumes from such a copy on a server of its own. */
import type { Store } from '@tickmesh/server/memory-saves'
import { SeededRandom, type Shape } from '@tickmesh/shared'
import { keepBots } from '../../bots/bot-backfill.ts'
import type { Bots } from '../../bots/define-bots.ts'
import { InstrumentedGame } from './instrumented-game.ts'
import { addLoggedProblem } from './logged-problems.ts'
import { type Problem, ProblemCollector } from './problem.ts'
import type { ServerCopy } from './room-isolation-check.ts'
import { type RoomOptions, type RunningRoom, ThrowawayMatch } from './throwaway-match.ts'

type DatabaseRequest = (store: Store) => void

export interface MatchCopy {
  readonly keyframe: ReturnType<RunningRoom['backup']['keyframe']>
  /** Repeating these gives another server the database as it was, while the original match continues. */
  readonly requests: readonly DatabaseRequest[]
}

const ROOM = 'main'
/** Only a room with a standby stream makes keyframes. This one discards the ticks. */
const PLACE = {
  epoch: [1, 1, 1],
  standby: { heldTick: Infinity, urls: [], mayRest: true, append() {}, copy: () => true },
} as const
/** A server waits 1.5 s for the players, and 10 s for `onRestore`. */
const FIRST_TICK_MS = 12_000

export class ResumableMatch {
  readonly match: ThrowawayMatch
  readonly #problemCollector = new ProblemCollector()
  readonly #requests: DatabaseRequest[] = []

  constructor(code: ServerCopy, seed: number, roomOptions: RoomOptions | undefined) {
    const { game, rules, verdict } = new InstrumentedGame(code.game, code.rules, this.#problemCollector)
    this.match = new ThrowawayMatch(
      { game, rules, page: game, seed, id: ROOM, roomOptions },
      { log: (line) => addLoggedProblem(line, this.#problemCollector), tapDatabase: (store) => this.#recording(store) },
    )
    const { bots } = code
    if (bots === undefined) return
    const { host, scheduler } = this.match.lab
    const random = new SeededRandom(seed)
    const play: Bots<Shape>['play'] = (...given) => (this.match.isHandsOff ? {} : bots.play(...given))
    const report = (error: unknown) => this.#problemCollector.threw('bots.play', error, verdict)
    keepBots(game, host.bots, { ...bots, play }, { scheduler, random: () => random.next(), report })
  }

  /** What the game's code has thrown so far. */
  get errors(): Problem[] {
    return this.#problemCollector.list.filter(({ level }) => level === 'error')
  }

  async open(): Promise<void> {
    const { lab } = this.match
    // This waits for the physics engine to load.
    await lab.run(0)
    lab.host.runner.openRoom(ROOM, PLACE)
    await this.match.join('Player')
    await this.match.join('Other')
  }

  /** Undefined if the match is not running. */
  copy(): MatchCopy | undefined {
    const { room } = this.match
    if (room === undefined || room.match.tick === 0) return undefined
    room.lifecycle.idle.wakeAll()
    return { keyframe: structuredClone(room.backup.keyframe('for-restart')), requests: [...this.#requests] }
  }

  /** Returns once the players are back, and the first tick has run. */
  async resume({ keyframe, requests }: MatchCopy): Promise<void> {
    const { lab } = this.match
    const { runner } = lab.host
    await lab.run(0)
    for (const repeat of requests) repeat(lab.database)
    const replica = runner.openReplica(keyframe)
    const place = { ...PLACE, created: replica.head.created, isRestarted: true, isStored: true }
    const { seats, match } = runner.restoreRoom(ROOM, place, replica)
    const tokens = seats.players.flatMap(({ who }) => (who.isBot ? [] : (who.pass?.nextSecret() ?? [])))
    for (const token of tokens) await this.match.join('Player', true, token)
    await lab.runUntil(() => match.isOver || match.tick > keyframe.tick, FIRST_TICK_MS)
  }

  #recording(store: Store): Store {
    return {
      ask: (name, given, done) => {
        const kept = structuredClone(given)
        this.#requests.push((other) => other.ask(name, kept, () => {}))
        store.ask(name, given, done)
      },
    }
  }
}
