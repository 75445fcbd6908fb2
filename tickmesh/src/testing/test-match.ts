/** `testMatch`: a server and its players in one process, in virtual time, for an author's tests. */

import type { Room, Rules, ServeOptions } from '@tickmesh/server'
import { roomsOf } from '@tickmesh/server/host'
import type { CharacterChange, EditOptions, EditResult } from '@tickmesh/server/memory-edits'
import { type DeliverOptions, type DeliverResult, deliver, MemoryStore } from '@tickmesh/server/memory-saves'
import { type EntityName, type Game, type InputSample, type Seat, SeededRandom, type Shape } from '@tickmesh/shared'
import { checkOptions, type Link } from '@tickmesh/shared/internal'
import { type InspectableBackfill, keepBots } from '../bots/bot-backfill.ts'
import type { Bots } from '../bots/define-bots.ts'
import { gamesWithBots, type ServedGame } from '../bots/games-with-bots.ts'
import { type EntityState, entityStates, inStableOrder } from './entity-state.ts'
import { GameErrorCollector } from './game-error-collector.ts'
import { InterruptibleConnection } from './interruptible-connection.ts'
import { Lab, type LabOptions, type LabPlayerOptions } from './lab.ts'
import { accountPartsOf, characterEditsOf } from './lab-accounts.ts'
import { MultiRoomTestPlayer } from './multi-room-test-player.ts'
import { loadRanking, type RankedTest, rosterOf } from './ranked-match-setup.ts'
import { TestBot } from './test-bot.ts'
import { pathOf, type TestNetwork } from './test-network.ts'
import { type Play, TestPlayer, type TestPlayerOptions } from './test-player.ts'
import type { TestSpectator, TestSpectatorOptions } from './test-spectator.ts'

export interface TestMatchOptions<S extends Shape> {
  /** The same seed gives exactly the same match; 1 by default. */
  readonly seed?: number
  /** The network of players that join without one of their own. `'lte'` is short for `{ profile: 'lte' }`. */
  readonly network?: TestNetwork | string
  /** The game's bots, from `defineBots`. */
  readonly bots?: Bots<S>
  /** Further games, as `src/server.ts` exports them. Players follow `room.travel` automatically. */
  readonly games?: readonly ServedGame[]
  /** What the rules get as `room.options`, as if the lobby had made the room: `{ map: 'desert' }`. */
  readonly roomOptions?: Readonly<Record<string, unknown>> | undefined
  /** The `database` of an earlier match, to test what players find after a restart. By default an empty one. */
  readonly database?: Lab<S>['database'] | undefined
  /** Makes the match ranked: `{ queue: 'duel', teams: [['ann'], ['bob']] }`. Players join with `{ auth: 'ann' }`. */
  readonly ranked?: RankedTest
  /** Records the match, for `recording()`. */
  readonly record?: boolean
  /** Options of the server that matter to a match, as `serve` has them. You can pass all that your game uses. */
  readonly server?: Pick<
    ServeOptions,
    'authenticate' | 'graceMs' | 'maxRewindMs' | 'maxInputWaitMs' | 'roomIdleMs' | 'limits' | 'spectators'
  >
}

type ClientOptions<S extends Shape> = TestPlayerOptions<S> &
  Pick<LabPlayerOptions<S>, 'spectateMs'> & { readonly network?: TestNetwork | string }

const ROOM = 'main'
const UNTIL_LIMIT_MS = 60_000
/** Bots come within a second, if the rules let them. */
const JOIN_LIMIT_MS = 1_000

/** @internal Lets `testSecret` observe a match. */
export interface MatchTap {
  createLab<S extends Shape>(options: LabOptions<S>): Lab<S>
  /** Returns what wraps the server's end of each of this client's connections. */
  tapServer(person: MultiRoomTestPlayer, delayMs?: number): (link: Link) => Link
}

const UNTAPPED: MatchTap = { createLab: (options) => new Lab(options), tapServer: () => (link) => link }

/**
 * Starts a match for a test. Time is virtual: ten seconds of play take a fraction of a second, and the same seed gives
 * the same match.
 *
 *     const match = testMatch(game, rules, { seed: 1 })
 *     const ann = await match.join({ options: { name: 'Ann' }, network: { rttMs: 100, loss: 0.05 } })
 *     ann.hold({ move: { x: 1, y: 0 } })
 *     await match.run(2_000)
 *     expect(ann.own('hero').x).toBeGreaterThan(400)
 *
 * If your rules throw an error, the call that runs the match throws it, and the test fails.
 */
export function testMatch<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  options: TestMatchOptions<S> = {},
): TestMatch<S> {
  // Vitest checks no types, and an import that a file does not export is undefined there.
  if (!game || !rules)
    throw new TypeError(`testMatch got no ${game ? 'rules' : 'game'}. Check the import: are both in src/server.ts now?`)
  checkOptions('testMatch', options)
  return new TestMatch(game, rules, options)
}

export class TestMatch<S extends Shape> implements Play {
  /** @internal */
  readonly hasInterest: boolean
  readonly #game: Game<S>
  readonly #others: readonly Game[]
  readonly #lab: Lab<S>
  readonly #tap: MatchTap
  readonly #network: TestNetwork | string
  readonly #errors = new GameErrorCollector()
  /** The parts of the recording so far. Undefined if the match is not recorded. */
  readonly #recorded: Uint8Array[] | undefined
  readonly #isRanked: boolean
  readonly #botFill: number
  readonly #bots: InspectableBackfill<S> | undefined

  /** @internal */
  constructor(game: Game<S>, rules: Rules<S>, options: TestMatchOptions<S>, tap = UNTAPPED) {
    const { seed = 1, network = {}, bots, games = [], server = {}, record = false, roomOptions, ranked } = options
    const { authenticate, graceMs, maxRewindMs, maxInputWaitMs, roomIdleMs, limits, spectators } = server
    this.#game = game
    this.hasInterest = rules.interest !== undefined
    this.#network = network
    this.#others = games.map(({ game }) => game)
    const recorded: Uint8Array[] = []
    const sink = { write: (bytes: Uint8Array) => void recorded.push(bytes), end: () => {} }
    this.#recorded = record ? recorded : undefined
    this.#tap = tap
    this.#lab = tap.createLab({
      game,
      games,
      rules,
      seed,
      log: this.#errors.log,
      roomOptions: ranked ? { ...roomOptions, ...rosterOf(ranked) } : roomOptions,
      database: options.database ?? (ranked && new MemoryStore(() => 0)),
      // If the room ends and begins anew, only its first match is recorded.
      ...(record && { record: () => (recorded.length === 0 ? { sink, startedAt: '' } : undefined) }),
      ...(authenticate === undefined ? {} : { authenticate }),
      ...(graceMs === undefined ? {} : { graceMs }),
      ...(maxRewindMs === undefined ? {} : { maxRewindMs }),
      ...(maxInputWaitMs === undefined ? {} : { maxInputWaitMs }),
      ...(roomIdleMs === undefined ? {} : { roomIdleMs }),
      ...(limits === undefined ? {} : { limits }),
      // Many games allow no spectators, so their rules need not handle one unless the test asks for it.
      spectatesOnDemand: spectators === undefined,
      spectators: spectators ?? {},
    })
    this.#isRanked = ranked !== undefined
    this.#botFill = this.#isRanked ? 0 : (bots?.fill ?? 0)
    const { host, scheduler } = this.#lab
    const random = new SeededRandom(seed)
    const setting = { scheduler, random: () => random.next(), report: this.#errors.add }
    this.#bots = bots && keepBots(game, host.bots, bots, setting)
    for (const other of gamesWithBots(games)) keepBots(other.game, host.bots, other.bots, setting)
  }

  /**
   * The room as your rules have it. Use it to set up what a test needs, such as
   * `match.room.call(() => match.room.spawn('ball', { x: 100 }))`, and to read what clients do not know.
   */
  get room(): Room<S> {
    const room = this.#lab.host.rooms.get(ROOM)
    if (room !== undefined) return room
    throw new Error(
      'the match has no room. It begins when the first player joins, and ends when the rules close it, or when a persistent room sleeps. For a room with another id, use match.roomOf(game, id).',
    )
  }

  /** Any room, as the rules of its game have it: `match.roomOf(cave, 'cave-7')`. */
  roomOf<Of extends Shape>(game: Game<Of>, id: string): Room<Of> {
    const room = roomsOf(this.#lab.host.runner, game).get(id)
    if (room !== undefined) return room
    throw new Error(`the game "${game.id}" has no room "${id}". It begins when its first player arrives.`)
  }

  /**
   * The bots that play now, with what they see and do:
   *
   *     for (const bot of match.bots) console.log(bot.seat, bot.own('goat').y, bot.input)
   */
  get bots(): readonly TestBot<S>[] {
    return (this.#bots?.in(ROOM) ?? []).flatMap(({ hands: { player, played } }) =>
      player === undefined ? [] : [new TestBot(this.#game, player, played)],
    )
  }

  /** Lets a player join, and runs the match until it has. Rejects with a NetError if the server refuses the player. */
  async join(options: TestPlayerOptions<S> & { readonly network?: TestNetwork | string } = {}): Promise<TestPlayer<S>> {
    checkOptions('testMatch.join', options)
    if (this.#isRanked) await loadRanking(this.#lab.saves)
    return this.#connect(options, () => this.#isFilled)
  }

  /**
   * Lets a spectator in, and runs the match until it sees something. A player must have joined before. The limits are
   * those of the option `server.spectators`. Without it, the room's past begins with the first spectator.
   *
   *     const spectator = await match.spectate({ delayMs: 3_000 })
   *     expect(spectator.state('trap')).toEqual([])
   */
  async spectate(options: TestSpectatorOptions<S> = {}): Promise<TestSpectator<S>> {
    checkOptions('testMatch.spectate', options)
    const { delayMs = 0, ...rest } = options
    return this.#connect({ ...rest, spectateMs: delayMs }, () => true)
  }

  async #connect(options: ClientOptions<S>, isReady: () => boolean): Promise<TestPlayer<S>> {
    const { network, sample, ...rest } = options
    const path = new InterruptibleConnection(pathOf(this.#network, network))
    const read = (): object => ({ ...this.#sampled(sample), ...person.held })
    const person = new MultiRoomTestPlayer(
      [this.#game, ...this.#others],
      this.#lab.clientHost(),
      read,
      this.#errors.add,
    )
    const { tapClient, redials } = path
    try {
      const room = await this.#lab.join({
        ...rest,
        path: path.path,
        tapClient,
        tapServer: this.#tap.tapServer(person, options.spectateMs),
        redials,
        room: rest.room ?? ROOM,
        report: this.#errors.report,
        // A test acts at once on what it sees. A display would show it a tick that its next input still changes.
        displayHz: 0,
        sample: read as () => InputSample<S['inputs']>,
      })
      person.arrive(room)
      const player = new TestPlayer(this.#game, this, path, person)
      await this.runUntil(() => player.sees && isReady(), JOIN_LIMIT_MS)
      return player
    } catch (error) {
      throw this.#errors.take() ?? error
    }
  }

  get #isFilled(): boolean {
    const room = this.#lab.host.rooms.get(ROOM)
    return (room?.players.size ?? 0) >= Math.min(this.#botFill, room?.seats ?? this.#game.maxPlayers)
  }

  #sampled(sample: TestPlayerOptions<S>['sample']): object {
    try {
      return sample?.() ?? {}
    } catch (error) {
      this.#errors.add(error)
      return {}
    }
  }

  /** Runs the match for this long. */
  run(ms: number): Promise<void> {
    return this.runUntil(() => false, ms)
  }

  /**
   * Runs the match until the condition is true. Throws if it does not come true within `maxMs`, 60,000 by default.
   *
   *     await match.until(() => match.room.attributes.goals > 0)
   */
  async until(condition: () => boolean, maxMs: number = UNTIL_LIMIT_MS): Promise<void> {
    let isTrue = false
    await this.runUntil(() => {
      isTrue = condition()
      return isTrue
    }, maxMs)
    if (!isTrue && !condition())
      throw new Error(
        `the match ran for ${maxMs} ms, but this did not come true: ${condition}. If it needs longer, pass more ms after it.`,
      )
  }

  /** The server's authoritative state of all entities of a type. For what a client renders, use `player.state(...)`. */
  state<Name extends EntityName<S>>(type: Name): EntityState<S, Name>[] {
    return inStableOrder(entityStates(this.#game, this.room.world, type, 'server'), this.hasInterest)
  }

  /**
   * As `server.accounts.deliver`. A player's account is its `auth`. The handler runs when you run the match.
   *
   *     await match.deliver('ann', 'coins', { amount: 500 }, { id: 'payment-1' })
   */
  async deliver<Data>(account: string, name: string, data: Data, options: DeliverOptions): Promise<DeliverResult> {
    checkOptions('accounts.deliver', options ?? {})
    return deliver(accountPartsOf(this.#lab), { ...options, account, name, data })
  }

  /**
   * As `server.accounts.change`. Runs the match until the edit is saved, or refused.
   *
   *     await match.change('ann', [{ path: 'gold', add: 100 }])
   */
  async change(account: string, changes: readonly CharacterChange[], options?: EditOptions): Promise<EditResult> {
    const edits = characterEditsOf(this.#lab)
    const result = edits.change(account, changes, options)
    await this.#runUntilSettled(result)
    return result
  }

  #runUntilSettled(work: Promise<unknown>): Promise<void> {
    let isSettled = false
    const settle = (): void => {
      isSettled = true
    }
    work.then(settle, settle)
    return this.runUntil(() => isSettled, UNTIL_LIMIT_MS)
  }

  /** What the game has saved. Pass it to the next `testMatch`: after `stop` that is a restart, and without it a crash. */
  get database(): Lab<S>['database'] {
    return this.#lab.database
  }

  /** Stops the server, as an operator would: players leave, and rooms end and save. */
  async stop(): Promise<void> {
    this.#lab.host.close()
    await this.#runUntilSettled(this.#lab.host.finished())
  }

  /** Ends the match, and returns the bytes of its recording, as `testUpgrade` and `openJournal` read them. */
  recording(): Uint8Array {
    if (this.#recorded === undefined) throw new Error('the match was not recorded. Pass `record: true` to testMatch.')
    this.#lab.host.close()
    const bytes = new Uint8Array(this.#recorded.reduce((sum, { length }) => sum + length, 0))
    let at = 0
    for (const part of this.#recorded) {
      bytes.set(part, at)
      at += part.length
    }
    return bytes
  }

  /** @internal */
  async runUntil(isDone: () => boolean, maxMs: number): Promise<void> {
    await this.#lab.runUntil(() => this.#errors.hasNew || isDone(), maxMs)
    const error = this.#errors.take()
    if (error !== undefined) throw error
  }

  /** @internal */
  hasPlayer(room: string, seat: Seat): boolean {
    return this.#lab.host.runner.roomNamed(room)?.forRules.players.has(seat) === true
  }
}
