/**
 * Plays the same short match twice: alone, and while other rooms open beside it. Rooms must not change each other, but all
 * rooms of a process share the variables of the game's modules.
 */
import type { Rules } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared'
import type { Bots } from '../../bots/define-bots.ts'
import { detectOtherRooms } from './find-state-outside-world.ts'
import { guessOptions } from './generate-room-options.ts'
import type { ProblemCollector } from './problem.ts'
import { type RoomOptions, type RoomState, ThrowawayMatch } from './throwaway-match.ts'
import type { Difference, WorldCheckpoint } from './world-checkpoint.ts'

export interface ServerCopy {
  readonly game: Game
  readonly rules: Rules
  readonly bots?: Bots<Shape> | undefined
}

/** Gives the game as a process that has just started would have it, if it can. */
export interface Copies {
  forServer(): Promise<ServerCopy>
  forPage(): Promise<Game>
}

export interface RoomIsolationOptions {
  readonly copies: Copies
  readonly seed: number
  /** The options of the first room, and of further rooms. */
  readonly roomOptions: readonly RoomOptions[]
  readonly source: string | undefined
  /** Worlds of the main match, in which more has happened than in these short ones. */
  readonly moments: readonly WorldCheckpoint[]
}

/** The first player is alone for this long, so that its client can find a prediction that stays wrong. */
const ALONE_S = 2.5
/** The first other room plays for this long, with many messages. The others only open, and play a few ticks. */
const LONG_S = 1
const SHORT_S = 0.1
const MANY_MESSAGES = 8
/** Other rooms without options of their own. They differ in their random numbers. */
const PLAIN_ROOMS = 4
/** Rules may use `Math.random` or the date. A difference counts only if both matches repeat themselves this often. */
const REPEATS = 4

type Trace = readonly (RoomState | undefined)[]
type Compare = (trace: Trace, expected: Trace) => Difference | undefined

export class RoomIsolationCheck {
  readonly #options: RoomIsolationOptions
  readonly #problemCollector: ProblemCollector
  /** The options of the other rooms. They are known once the first room has shown which options its rules read. */
  #others: readonly (RoomOptions | undefined)[] | undefined

  constructor(options: RoomIsolationOptions, problemCollector: ProblemCollector) {
    this.#options = options
    this.#problemCollector = problemCollector
  }

  async check(): Promise<void> {
    const alone = await this.#play('alone')
    const beside = await this.#play('beside others')
    if (this.#problemCollector.has('MODULE_STATE')) return
    for (const compare of [compareWorlds, compareAttributes]) {
      const difference = compare(beside, alone)
      if (difference === undefined) continue
      if (await this.#repeats(compare, alone, beside)) this.#warn(difference)
      return
    }
  }

  async #repeats(compare: Compare, alone: Trace, beside: Trace): Promise<boolean> {
    for (let n = 0; n < REPEATS; n++) {
      if (compare(await this.#play('alone'), alone) !== undefined) return false
      if (compare(await this.#play('beside others'), beside) !== undefined) return false
    }
    return true
  }

  #warn({ where, text }: Difference): void {
    this.#problemCollector.warn(
      'ROOMS_SHARE_STATE',
      where,
      `The same match went another way when other rooms opened beside it: ${text}. The rules use a variable of a module, which all rooms share.`,
      'Keep what belongs to one room in its entities or attributes. These also survive a failover.',
    )
  }

  async #play(how: 'alone' | 'beside others'): Promise<Trace> {
    const { copies, seed, roomOptions, source, moments } = this.#options
    const [page, { game, rules }] = [await copies.forPage(), await copies.forServer()]
    const report = this.#others === undefined ? this.#problemCollector.report : undefined
    const first = new ThrowawayMatch({ game, rules, page, seed, id: 'main', roomOptions: roomOptions[0], report })
    const rooms = [first]
    const trace: (RoomState | undefined)[] = []
    try {
      await first.join('Player')
      await first.run(ALONE_S)
      this.#others ??= [
        ...Array.from({ length: PLAIN_ROOMS }, () => roomOptions[0]),
        ...roomOptions.slice(1),
        ...guessOptions(first.optionsRead, rules, source).map((guess) => ({ ...roomOptions[0], ...guess })),
      ]
      for (const [n, options] of this.#others.entries()) {
        if (how === 'beside others') {
          const findChange = detectOtherRooms(game, n === 0 ? moments : moments.slice(-1))
          const other = new ThrowawayMatch({
            game,
            rules,
            page,
            seed: seed + n + 1,
            id: `other-${n}`,
            roomOptions: options,
          })
          rooms.push(other)
          await other.join('Other')
          if (n === 0) await other.join('Another')
          await other.run(n === 0 ? LONG_S : SHORT_S, MANY_MESSAGES)
          const problem = findChange(`a second room${options ? ` with the options ${JSON.stringify(options)}` : ''}`)
          if (problem !== undefined) {
            this.#problemCollector.add(problem)
            return trace
          }
        }
        if (n === 0) await first.join('Late')
        await first.run(n === 0 ? LONG_S : SHORT_S)
        trace.push(first.state)
      }
      return trace
    } finally {
      for (const room of rooms) room.close()
    }
  }
}

function compareWorlds(trace: Trace, expected: Trace): Difference | undefined {
  for (const [n, state] of trace.entries()) {
    const other = expected[n]
    if ((state === undefined) !== (other === undefined))
      return { where: 'rules', text: `the room is ${state === undefined ? 'closed' : 'still open'}` }
    const difference = other && state?.world.differenceFrom(other.world)
    if (difference !== undefined) return difference
  }
  return undefined
}

function compareAttributes(trace: Trace, expected: Trace): Difference | undefined {
  const n = trace.findIndex((state, at) => state?.attributes !== expected[at]?.attributes)
  if (n < 0) return undefined
  const [now, before] = [trace[n], expected[n]].map((state) => state?.attributes.slice(0, 200))
  return { where: 'attributes.room', text: `the room's attributes are ${now} instead of ${before}` }
}
