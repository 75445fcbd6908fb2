/**
 * Runs a server room and its clients in one process, on virtual time and simulated links. The same seed gives exactly
 * the same run.
 */
import {
  type ClientHost,
  type JoinOptions,
  type JoinOverOptions,
  joinOver,
  type Redial,
  type RedialOptions,
  type Room,
  spectateOver,
} from '@tickmesh/client'
import { type BotGateway, type HostOptions, needsDatabase, RoomHost, type Rules } from '@tickmesh/server/host'
import { accountFromAuth, MemoryStore, Saves, type Store } from '@tickmesh/server/memory-saves'
import { type Game, type ImpairmentOptions, NetError, SeededRandom, type Shape } from '@tickmesh/shared'
import {
  createLinkPair,
  Impairment,
  impairLink,
  type Link,
  type NetworkTrace,
  type Scheduler,
  SLOW_DISPLAY_HZ,
  slowScheduler,
  VirtualScheduler,
} from '@tickmesh/shared/internal'
import { RealIoWaiter } from './real-io-waiter.ts'

/** The simulated network path between a client and the server. */
export interface Path {
  /** Round trip time without jitter. */
  readonly rttMs: number
  /**
   * Each packet is delayed by a random additional time from 0 to this, in each direction. All times are equally likely.
   */
  readonly jitterMs?: number
  readonly loss?: number
  /** True (default): an ordered stream like a WebSocket, in which a lost packet is only late. False: datagrams. */
  readonly ordered?: boolean
  /**
   * Describes what the network does to packets in each direction. If given, it replaces `rttMs`, `jitterMs` and `loss`.
   */
  readonly direction?: ImpairmentOptions
  /** Describes what the network does to packets on the way to the client, if that differs from `direction`. */
  readonly toClient?: ImpairmentOptions
  /**
   * Delays that change over time, on top of the other values. The trace continues across a player's reconnects.
   * @internal
   */
  readonly trace?: NetworkTrace
  /** `'slow'`: each display frame blocks the client for 30 ms. Only the path of the join counts. */
  readonly device?: 'slow'
}

type TimerTap = (run: () => void) => () => void

const UNTAPPED: TimerTap = (run) => run

export interface LabOptions<S extends Shape> extends Omit<HostOptions, 'timer' | 'choreTimer' | 'entropy'> {
  readonly game: Game<S>
  readonly rules: Rules<S>
  readonly seed: number
  /** Wraps what each timer of the server runs, for example to measure how long it takes. */
  readonly tapTimer?: TimerTap
  /** The `database` of an earlier lab, for a restart. A game that saves gets an empty one by default. */
  readonly database?: MemoryStore | undefined
  /** Wraps the database, for example to delay or lose requests. */
  readonly tapDatabase?: (store: Store) => Store
}

export interface LabPlayerOptions<S extends Shape>
  extends JoinOptions<S>,
    Pick<JoinOverOptions<S>, 'report' | 'prediction'> {
  readonly path: Path
  /**
   * Called for each reconnect. Returns the network path of the new connection, or undefined to let the attempt fail.
   * Without this option, a player that loses its connection leaves the room.
   */
  readonly redials?: (dial: RedialOptions) => Path | undefined | Promise<Path>
  /** Display frames per second, 60 by default. 0: no display, as in Node. */
  readonly displayHz?: number
  /** How far the client's clock is ahead of the server's. */
  readonly clockOffsetMs?: number
  /** If given, the client joins as a spectator, who sees the match this much later. */
  readonly spectateMs?: number
  /** Wraps the client's end of the link, for example to record messages. */
  readonly tapClient?: (link: Link) => Link
  /** Wraps the server's end of the link, for example to record messages. */
  readonly tapServer?: (link: Link) => Link
  /** Wraps what each timer and display frame of the client runs. */
  readonly tapTimer?: TimerTap
}

/** Virtual time advances in steps of 5 ms. Between two steps, the callbacks of resolved promises run. */
const STEP_MS = 5
/** How many labs have used each database. */
const STARTS = new WeakMap<MemoryStore, number>()
const SEEDS_APART = 1_000_003

export class Lab<S extends Shape> {
  readonly scheduler = new VirtualScheduler()
  /** Like a `Server`, it has `botDoor`, for programs that add bots to either. */
  readonly host: RoomHost<S> & { readonly botDoor: BotGateway }
  /** What the game has saved. Without `authenticate`, a player's `auth` is its account: `player-1` and so on by default. */
  readonly database: MemoryStore
  /** Undefined if the game saves nothing. */
  readonly saves: Saves | undefined
  /** How many players got an account from the lab. Undefined if it gives none. */
  private accounts: number | undefined
  private guests = 0
  private readonly game: Game<S>
  private readonly games: readonly Game[]
  private readonly seed: number
  private readonly development: boolean
  private links = 0
  private readonly realIoWaiter: RealIoWaiter

  constructor(options: LabOptions<S>) {
    const { game, rules, seed, development = true, tapTimer = UNTAPPED, database, tapDatabase, ...host } = options
    this.game = game
    this.games = [game, ...(host.games ?? []).map((other) => other.game)]
    this.seed = seed
    this.development = development
    const { scheduler } = this
    const timer = {
      nowMs: () => scheduler.now(),
      wakeAt: (timeMs: number, run: () => void) => scheduler.at(timeMs, tapTimer(run)),
    }
    database?.restart(timer.nowMs)
    this.database = database ?? new MemoryStore(timer.nowMs)
    this.saves = host.saves
    if (
      this.saves === undefined &&
      (database !== undefined || [{ rules }, ...(host.games ?? [])].some(({ rules }) => needsDatabase(rules)))
    ) {
      const ids = new SeededRandom(seed)
      const store = tapDatabase?.(this.database) ?? this.database
      this.saves = new Saves({ store, timer, log: host.log ?? (() => {}), entropy: () => ids.uint32() })
      if (host.authenticate === undefined) this.accounts = 0
    }
    const saving = { saves: this.saves, ...(this.accounts === 0 && { authenticate: accountFromAuth }) }
    const starts = STARTS.get(this.database) ?? 0
    STARTS.set(this.database, starts + 1)
    // With the same seed, a new effect could get the id of one that still waits for its answer.
    const hasAnswers = [{ rules }, ...(host.games ?? [])].some(({ rules }) => Reflect.has(rules, 'answers'))
    const hostSeed = hasAnswers ? seed + starts * SEEDS_APART : seed
    const roomHost = new RoomHost(game, rules, {
      groupsTicks: false,
      ...host,
      ...saving,
      timer,
      seed: hostSeed,
      development,
    })
    this.host = Object.assign(roomHost, { botDoor: roomHost.bots })
    this.realIoWaiter = new RealIoWaiter(this.host)
  }

  run(ms: number): Promise<void> {
    return this.runUntil(() => false, ms)
  }

  /** Advances virtual time until `isDone` returns true, but by `maxMs` at most. */
  async runUntil(isDone: () => boolean, maxMs: number): Promise<void> {
    const loading = physicsLoading(this.games)
    if (loading.length > 0) await Promise.all(loading)
    const end = this.scheduler.now() + maxMs
    while (this.scheduler.now() < end && !isDone()) {
      this.scheduler.runUntil(Math.min(end, this.scheduler.now() + STEP_MS))
      await Promise.resolve()
      if (this.realIoWaiter.isNeeded()) await this.realIoWaiter.pass(STEP_MS)
    }
  }

  /**
   * Joins as a player or spectator, and advances virtual time until the join has finished. With another copy of the
   * `game`, the client shares no variables of modules with the server.
   */
  async join(options: LabPlayerOptions<S>, game: Game<S> = this.game): Promise<Room<S>> {
    const {
      path,
      redials,
      displayHz = 60,
      clockOffsetMs = 0,
      tapClient,
      tapServer,
      spectateMs,
      tapTimer,
      ...rest
    } = options
    const loading = physicsLoading([game, ...this.games])
    if (loading.length > 0) await Promise.all(loading)
    const slow = path.device === 'slow' ? slowScheduler(this.scheduler) : undefined
    const [traceSeed, joinedMs] = [this.linkSeed, this.scheduler.now()]
    const connect = (path: Path): Link => {
      const near = this.connect(path, path.trace?.(traceSeed, joinedMs), tapServer)
      // On a slow device's timers, even a perfect network holds messages until the frame ends.
      const link = slow ? impairLink(near, slow, { out: new Impairment(), in: new Impairment() }) : near
      return tapClient === undefined ? link : tapClient(link)
    }
    let room: Room<S> | undefined
    let failure: unknown
    const redial: Redial = async (dial) => {
      const found = redials?.(dial)
      const next = found instanceof Promise ? await found : found
      if (next === undefined)
        throw new NetError(
          'CONNECT_FAILED',
          'the test let this reconnect fail. To let it succeed, return a path from `redials`.',
          '',
        )
      return connect(next)
    }
    const link = connect(path)
    const host = this.clientHost(slow ? Math.min(displayHz, SLOW_DISPLAY_HZ) : displayHz, clockOffsetMs, tapTimer, slow)
    const { development } = this
    // Inputs out of range are clamped, as in a page.
    const strictInputs = rest.development === true
    const common = { development, strictInputs, ...(redials === undefined ? {} : { redial }), ...rest }
    if (this.accounts !== undefined) common.auth ??= rest.guest ?? `player-${++this.accounts}`
    // The server would draw another guest in each run.
    common.guest ??= `guest-of-the-test-${++this.guests}`
    const joining =
      spectateMs === undefined
        ? joinOver(game, link, host, common)
        : spectateOver(game, link, host, { ...common, delayMs: spectateMs })
    joining.then(
      (joined) => {
        room = joined
      },
      (error: unknown) => {
        failure = error
      },
    )
    // Not in one go with `runUntil`: each step gives promises more time, and seeds must lead to the same matches as ever.
    for (let waited = 0; room === undefined && failure === undefined && waited < 60_000; waited += STEP_MS)
      await this.run(STEP_MS)
    if (room === undefined)
      throw (
        failure ??
        new Error('the join did not finish within 60 s of virtual time. Check the path: it may lose everything.')
      )
    return room
  }

  private get linkSeed(): number {
    return this.seed * 1000 + this.links * 2
  }

  private connect(path: Path, trace?: ReturnType<NetworkTrace>, tapServer?: (link: Link) => Link): Link {
    const up = direction(path, this.linkSeed).follow(trace?.up)
    const down = direction(downwards(path), this.linkSeed + 1).follow(trace?.down)
    this.links++
    const [near, far] = createLinkPair(this.scheduler, up, down, { ordered: path.ordered ?? true })
    this.host.accept(tapServer === undefined ? far : tapServer(far))
    return near
  }

  /** The clock and timers of a client in this lab. */
  clientHost(displayHz = 0, clockOffsetMs = 0, tapTimer = UNTAPPED, scheduler: Scheduler = this.scheduler): ClientHost {
    const frameMs = 1000 / displayHz
    const numbers = new SeededRandom(this.seed)
    return {
      now: () => scheduler.now() + clockOffsetMs,
      at: (timeMs, run) => scheduler.at(timeMs - clockOffsetMs, tapTimer(run)),
      requestFrame:
        displayHz === 0
          ? undefined
          : (run) => scheduler.at((Math.floor(scheduler.now() / frameMs + 1e-6) + 1) * frameMs, tapTimer(run)),
      isAway: () => false,
      random: () => numbers.next(),
    }
  }
}

/** Rapier loads in real time, so virtual time must wait for it. A needless `await` would change the run of a seed. */
export function physicsLoading(games: readonly Pick<Game, 'physics'>[]): Promise<unknown>[] {
  return games.flatMap(({ physics }) => physics?.loading() ?? [])
}

function downwards(path: Path): Path {
  return path.toClient === undefined ? path : { ...path, direction: path.toClient }
}

function direction(path: Path, seed: number): Impairment {
  if (path.direction !== undefined) return new Impairment({ ...path.direction, seed })
  const jitterMs = (path.jitterMs ?? 0) / 2
  const options: ImpairmentOptions = {
    seed,
    delayMs: path.rttMs / 2,
    jitterMs,
    jitterShape: 'uniform',
    ...(path.loss === undefined ? {} : { loss: path.loss, lossBurst: 3 }),
  }
  return new Impairment(options)
}
