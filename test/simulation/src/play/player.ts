/**
 * A simulated player or spectator: the real client SDK on simulated connections. It joins through a random shard, walks
 * and presses, follows when the rules send it on, reloads for a new version, and joins again whenever it is outside.
 */
import type { ClientHost, Room } from '@tickmesh/client'
import { type CloseReason, type Game, NetError, type SeededRandom } from '@tickmesh/shared'
import { connectAndJoin } from '../../../../client-sdk/src/join/join.ts'
import { watching } from '../../../../client-sdk/src/join/spectate.ts'
import { newJoinCall, type WithJoinCall } from '../../../../client-sdk/src/session/join-call.ts'
import type { BuildName } from '../game/builds.ts'
import type { FeatureContext } from '../game/feature-context.ts'
import { isRanked } from '../game/features/ranked.ts'
import { DELAY_MS } from '../game/features/spectators.ts'
import type { Sim } from '../game/schema.ts'
import type { ClientConnections } from './client-connections.ts'
import { clientHost } from './client-host.ts'
import { ClientSession, type Visitor } from './client-session.ts'
import { SeatCounts } from './seat-counts.ts'
import { openTab } from './tab.ts'

export interface PlayerOptions {
  readonly shards: number
  /** False in a run without faults. A reload for an upgrade must then lose no press. */
  readonly hasFaults: boolean
  /** If true, players neither walk nor press. */
  readonly isQuiet: boolean
}

export interface PlayerGround {
  readonly options: PlayerOptions
  readonly stage: FeatureContext
  readonly lines: ClientConnections
  gameOf(build: BuildName | undefined): Game<Sim>
  /** Adds a line to the run's trace. */
  note(what: string): void
  joined(page: ClientSession): void
  refused(player: Visitor, code: string): void
  /** Called when a room has closed a player's page. */
  placeLost(page: ClientSession, reason: CloseReason): void
}

const FRAME_MS = 50
/** In a calm match, a player acts for a moment, and then waits for up to this long. */
const CALM = { actsMs: 500, waitsMs: 18_000 }
const FIRST_JOIN_MS = 1_500
const AGAIN_MS = 400
/** A page needs this long to load what its destination shows. */
const TRAVEL_MS = 600
const JOINING = { timeoutMs: 8_000, silenceMs: 2_000 }
const STAYING_SHARE = 0.3
const RELOAD_MS = 2_000
/** This share of the pages takes so long to load that an upgraded room stops waiting for it. */
const SLOW_PAGE = { share: 0.15, ms: 4_500 }
const IDLE = { move: { x: 0, y: 0 }, fire: 0 }

export class SimPlayer implements Visitor {
  readonly index: number
  readonly account: string
  readonly isSpectator: boolean
  readonly random: SeededRandom
  /** The player's address in the network. */
  readonly place: number
  roomId: string
  page: ClientSession | undefined
  /** All its open pages. The rooms must close those of earlier tabs. */
  readonly pages = new Set<ClientSession>()
  joins = 0
  reconnects = 0
  /** How often the page was loaded again, because there was a new version. */
  reloads = 0
  /** How often a reloaded page got the seat of the page before it. */
  resumes = 0
  joinError = ''
  readonly #ground: PlayerGround
  readonly #stage: FeatureContext
  readonly #home: string
  #host: ClientHost
  /** The build of the page that is loaded. */
  #build: BuildName | undefined
  /** A page that was refused for its version. The next page must get its seat back, unless it was leaving. */
  #kept: { readonly page: ClientSession; readonly mustResume: boolean } | undefined
  /** The newest page of each player id. A page that gets the same seat counts on. */
  readonly #pagesById = new Map<string | undefined, ClientSession>()
  /** The tabs that have the resume tokens of the pages that were refused for their version. */
  readonly #reloadedIn = new WeakMap<ClientSession, ClientHost>()
  readonly #tabOf = new WeakMap<ClientSession, ClientHost>()
  #isPaused = false
  #hasQuit = false
  /** In a calm match: when the player acts next. */
  #actsMs = 0
  #steps = 0
  #visits = 0
  /** Those of the newest join. A travel sends the same object again. */
  #options: { readonly index: number; visit: number }
  /** What the attempts of the pending join share. */
  #visit: { readonly room: string; readonly call: WithJoinCall; readonly number: number } | undefined
  #move = IDLE.move

  constructor(ground: PlayerGround, index: number, account: string, home: string) {
    this.#ground = ground
    this.#stage = ground.stage
    this.index = index
    this.account = account
    this.#options = { index, visit: 0 }
    this.isSpectator = account === 'spectator'
    this.#home = home
    this.roomId = home
    this.random = ground.stage.fork()
    this.place = ground.lines.attach()
    this.#host = this.#newTab()
    this.#build = ground.stage.machines[0]?.build
    this.#after(FIRST_JOIN_MS * (0.5 + this.random.next()), () => this.#join())
  }

  get #game(): Game<Sim> {
    return this.#ground.gameOf(this.#build)
  }

  goTo(room: string): void {
    const { page } = this
    this.roomId = room
    this.#kept = undefined
    if (page === undefined) return
    this.page = undefined
    void page.room.leave()
    this.#again()
  }

  openTab(room: string): void {
    this.roomId = room
    this.page = undefined
    this.#visit = undefined
    this.#host = this.#newTab()
    this.#join()
  }

  quit(): void {
    this.#hasQuit = true
    this.goTo(this.roomId)
  }

  stall(ms: number): void {
    this.#ground.lines.stall(this.place, ms)
  }

  breakConnection(): void {
    this.#ground.lines.breakNewest(this.place)
  }

  setOffline(isOffline: boolean): void {
    this.#ground.lines.setOffline(this.place, isOffline)
  }

  #newTab(): ClientHost {
    const { time } = this.#stage
    const page = this.#stage.has('versions') ? openTab(() => time.now()) : undefined
    return { ...clientHost(time, this.random, FRAME_MS), page }
  }

  #join(): void {
    if (this.#hasQuit) return
    const { lines, options } = this.#ground
    const { machines, database } = this.#stage
    const url = machines[this.random.int(0, options.shards - 1)]?.self.url ?? ''
    this.#options = { ...this.#options }
    const who = {
      room: this.roomId,
      options: this.#options,
      ...this.#joinCall(),
      ...(database && { auth: this.account }),
      // The server would draw a random guest. Only with `people` is a player the same guest in each join.
      guest: `the guest ${this.account} of visit ${this.#stage.has('people') ? 0 : this.#visits}`,
    }
    const role = this.isSpectator && watching<Sim>({ ...JOINING, delayMs: DELAY_MS })
    this.#enter(this.roomId, (steering) =>
      connectAndJoin(this.#game, url, { ...JOINING, ...who, ...(role || steering) }, this.#host, (to, how) =>
        lines.dial(this.place, to, how),
      ),
    )
  }

  /** Begins a join, unless this is a retry. */
  #joinCall(): WithJoinCall {
    if (this.#visit?.room !== this.roomId)
      this.#visit = { room: this.roomId, call: newJoinCall(), number: ++this.#visits }
    this.#options.visit = this.#visit.number
    return this.#visit.call
  }

  #enter(roomId: string, join: (steering: { sample(): typeof IDLE }) => Promise<Room<Sim>>): void {
    let page: ClientSession | undefined
    // The room does not count presses from before the join has finished, so the player makes none.
    join({ sample: () => (page !== undefined && page === this.page ? this.#sample(page) : IDLE) }).then(
      (room) => {
        this.#visit = undefined
        page = this.#joined(room)
        if (this.roomId !== roomId) this.goTo(this.roomId)
      },
      (error: unknown) => this.#notJoined(roomId, error),
    )
  }

  #notJoined(roomId: string, error: unknown): void {
    if (!(error instanceof NetError)) throw error
    const { code } = error
    this.joinError = `${code}: ${error.message}`
    this.#note(`is refused: ${code}`)
    this.#ground.refused(this, code)
    // A call of `join` ends here, so the next one is the player's own decision.
    if (code === 'JOIN_REFUSED' || code === 'ROOM_CLOSED') this.#visit = undefined
    if (code === 'SCHEMA_MISMATCH') this.#reload()
    if (code === 'JOIN_REFUSED' || code === 'ROOM_FULL' || code === 'ROOM_NOT_FOUND') this.#giveUp(roomId)
    if (code === 'KICKED' && isRanked(roomId)) this.#giveUp(roomId)
    // A player's next join creates a lost room again, but a spectator never creates a room.
    if (code === 'ROOM_LOST' && this.isSpectator) this.#giveUp(roomId)
    this.#again()
  }

  /** Players go home. A spectator follows the first player, because only a room with players is sure to run. */
  #giveUp(room: string): void {
    if (this.roomId === room) this.roomId = this.isSpectator ? (this.#stage.players[0]?.roomId ?? room) : this.#home
  }

  /** During a release, the page may come from a shard of either version. */
  #reload(): void {
    this.reloads++
    this.#visit = undefined
    const { machines } = this.#stage
    const { options } = this.#ground
    this.#build = machines[this.random.int(0, options.shards - 1)]?.build
  }

  /** Some players reload soon after they hear of a new version. The others play on until their room ends. */
  #reloadSoon(page: ClientSession): void {
    if (this.random.next() < STAYING_SHARE || isRanked(page.room.id)) return
    this.#after(RELOAD_MS * this.random.next(), () => {
      if (this.page !== page) return
      this.#reload()
      this.goTo(this.roomId)
    })
  }

  #again(loadMs = 0): void {
    this.#after(loadMs + AGAIN_MS * (1 + this.random.next()), () => this.#join())
  }

  #after(ms: number, run: () => void): void {
    const { time } = this.#stage
    time.at(time.now() + ms, run)
  }

  #joined(room: Room<Sim>): ClientSession | undefined {
    if (!room.open) return void this.#again()
    const page = new ClientSession(this.#stage, this, room, this.#game, this.#countsFor(room))
    this.page = page
    this.pages.add(page)
    this.#pagesById.set(page.id, page)
    this.#tabOf.set(page, this.#host)
    this.joins++
    this.joinError = ''
    this.#isPaused = false
    this.#note(`joins with ${this.#game.build} as ${page.id}`)
    room.onNotice(({ kind }) => {
      if (kind === 'stopping') this.#reloadSoon(page)
      if (kind === 'paused' || kind === 'resumed') this.#isPaused = kind === 'paused'
    })
    room.onConnection(({ state }) => {
      if (state === 'connected') this.reconnects++
    })
    room.onClose((reason) => this.#closed(page, reason))
    this.#ground.joined(page)
    return page
  }

  /** A page that was refused for its version must get its seat back, unless the match is over, or its player has left. */
  #countsFor(room: Room<Sim>): SeatCounts {
    const { page, mustResume } = this.#kept ?? {}
    const id = room.players.get(room.seat)?.id
    this.#kept = undefined
    if (this.isSpectator) return new SeatCounts()
    if (page !== undefined && id === page.id) this.resumes++
    else if (mustResume === true && page !== undefined && this.#hasSeat(page))
      page.accuse('reloaded page lost its seat', `it was ${page.id}, and has joined as ${id}`)
    const before = this.#pagesById.get(id)
    if (before === undefined) return new SeatCounts()
    const hasToken = this.#reloadedIn.get(before) === this.#host
    return hasToken
      ? before.counts
      : before.counts.forNewTab(this.#reloadedIn.has(before) ? undefined : before.room.stats)
  }

  #hasSeat({ id, match, counts }: ClientSession): boolean {
    const { dismissed, sentOn } = this.#stage
    return match?.over === undefined && !counts.wasSetBack && !dismissed.has(id) && !sentOn.has(id)
  }

  #closed(page: ClientSession, reason: CloseReason): void {
    const { room, counts } = page
    const isSteered = this.page === page
    this.pages.delete(page)
    this.#note(`${isSteered ? 'is closed' : 'has left'}: ${reason.code}`)
    const tab = this.#tabOf.get(page)
    if (reason.code === 'SCHEMA_MISMATCH' && tab !== undefined) this.#reloadedIn.set(page, tab)
    if (reason.code === 'SCHEMA_MISMATCH' && this.page?.counts !== counts) {
      // A player who was leaving gets its seat back if the room had stopped before it heard of that, even after a detour.
      if (this.page === undefined && this.roomId === room.id) this.#kept = { page, mustResume: false }
      counts.pageEnded(room.stats, true)
    }
    if (!isSteered) return
    this.page = undefined
    if (reason.code === 'TRAVEL') {
      const to = room.destination?.room ?? this.roomId
      this.roomId = to
      return this.#after(TRAVEL_MS, () =>
        this.#enter(to, (steering) => room.joinDestination(this.#game, { ...steering, ...this.#joinCall() })),
      )
    }
    if (reason.code !== 'SCHEMA_MISMATCH') {
      if (!this.isSpectator) this.#ground.placeLost(page, reason)
      if (isRanked(room.id)) this.#giveUp(room.id)
      return this.#again()
    }
    this.#kept = { page, mustResume: true }
    // A room that has failed may be upgraded before it has got the presses again.
    counts.pageEnded(room.stats, this.#ground.options.hasFaults || this.#stage.failures.hasFailed(page.match))
    this.#reload()
    this.#again(this.random.next() < SLOW_PAGE.share ? SLOW_PAGE.ms : 0)
  }

  /** Call this when the match in this room has lost ticks that were final. */
  setBack(room: string): void {
    // A set-back can also bring back the seat of a page that has closed.
    for (const page of [...this.pages, ...this.#pagesById.values()]) if (page.room.id === room) page.setBack()
  }

  #note(what: string): void {
    this.#ground.note(`${this.roomId} ${this.account} ${what}`)
  }

  #sample({ counts }: ClientSession): typeof IDLE {
    const { isQuiet, hasFaults } = this.#ground.options
    const isCalm = this.#stage.has('rest')
    if (this.#stage.isResting || isQuiet || (isCalm && this.#waits())) return IDLE
    if (this.#steps-- <= 0) {
      this.#steps = this.random.int(4, 30)
      this.#move = { x: this.random.int(-1, 1), y: this.random.int(-1, 1) }
    }
    // A paused page takes no inputs. Without faults, the player waits meanwhile, so that every press must count.
    const waits = this.#isPaused && !hasFaults
    const fire = this.random.next() < (isCalm ? 0.2 : 0.05) && !waits ? 1 : 0
    counts.presses += fire
    return { move: this.#move, fire }
  }

  #waits(): boolean {
    const nowMs = this.#stage.time.now()
    if (nowMs > this.#actsMs + CALM.actsMs) this.#actsMs = nowMs + CALM.waitsMs * (0.3 + 0.7 * this.random.next())
    return nowMs < this.#actsMs
  }
}
