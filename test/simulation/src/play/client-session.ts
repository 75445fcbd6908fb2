/**
 * One join of a simulated player, until its room closes. It checks that time on its screen never runs backwards, that
 * final events stay there, and that the features agree with what it shows.
 */
import type { Room } from '@tickmesh/client'
import type { Game, SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import { countInputs } from '../../../../bench/src/players/lost-inputs.ts'
import { type Build, buildOf } from '../game/builds.ts'
import type { Sim, SimWorld } from '../game/schema.ts'
import type { Match } from './match.ts'
import type { Matches } from './matches.ts'
import type { SeatCounts } from './seat-counts.ts'

export interface PageGround {
  readonly time: VirtualScheduler
  readonly matches: Matches
  /** Once this is true, players do nothing more. Presses and messages that are on the way may still arrive. */
  readonly isResting: boolean
  accuse(rule: string, what: string): void
  checkWorld(world: SimWorld, page: ClientSession): string[]
}

/** A player or the spectator, over all its pages. */
export interface Visitor {
  readonly index: number
  readonly account: string
  readonly isSpectator: boolean
  readonly random: SeededRandom
  /** The room in which it is, or wants to be. */
  readonly roomId: string
  /** The page that it steers. */
  readonly page: ClientSession | undefined
  /** Leaves the room, and joins another. */
  goTo(room: string): void
  /** Joins in a second tab, while the first one stays open. */
  openTab(room: string): void
  /** Leaves the room, and never comes back. */
  quit(): void
  /** Holds up what it sends for so long. */
  stall(ms: number): void
  /** Breaks the connection that it has opened last. */
  breakConnection(): void
  /** While it is offline, it has no connection, and can open none. */
  setOffline(isOffline: boolean): void
  /** Tells its pages in this room that their match has gone back to an earlier state. */
  setBack(room: string): void
}

/** A page checks its world only once in this many frames, because what is wrong stays for seconds. */
const FRAMES_PER_CHECK = 8
/** A page that has lost its connection does each thing only this often, so that its queues do not overflow. */
const MAX_WAITING = 8

export class ClientSession {
  readonly player: Visitor
  readonly room: Room<Sim>
  readonly game: Game<Sim>
  readonly build: Build
  readonly name: string
  readonly account: string
  readonly index: number
  readonly isSpectator: boolean
  readonly random: SeededRandom
  /** The id that the room has given the player. */
  readonly id: string
  /** The record of the match that the page has joined. */
  readonly match: Match | undefined
  readonly counts: SeatCounts
  readonly #ground: PageGround
  readonly #shown = new Map<string, number>()
  /** How often the client has predicted each event. */
  readonly #predicted = new Map<string, number>()
  /** Events of other players that were shown. The client does not predict these, so it must never withdraw them. */
  readonly #final = new Set<string>()

  constructor(ground: PageGround, player: Visitor, room: Room<Sim>, game: Game<Sim>, counts: SeatCounts) {
    this.#ground = ground
    this.player = player
    this.room = room
    this.game = game
    this.counts = counts
    this.build = buildOf(game.build || undefined)
    this.name = `${room.id} ${player.account}`
    this.account = player.account
    this.index = player.index
    this.isSpectator = player.isSpectator
    this.random = player.random
    this.id = room.players.get(room.seat)?.id ?? ''
    this.match = ground.matches.of(room.id)
    this.#watchFrames()
  }

  readonly accuse = (rule: string, what: string): void => this.#ground.accuse(rule, `${this.name}: ${what}`)

  /** How many of the player's presses were refused. The player itself may not know of all of them. */
  get refused(): number {
    const { room, counts } = this
    return Math.max(
      counts.refused + room.stats.refusedPresses,
      this.#ground.matches.of(room.id)?.refused.of(this.id) ?? 0,
    )
  }

  /** Counted as in the benches. But a reload explains a loss, too, and a failover can undo a refusal. */
  get presses() {
    const { room, counts, refused } = this
    const applied = room.debug.server.hero.ownedBy(room.seat)?.fires ?? 0
    const [made, dropped] = [counts.presses, counts.dropped + room.stats.droppedPresses]
    const all = countInputs({ made, dropped, refused }, applied)
    const unexplained = Math.max(0, all.unexplained - counts.unconfirmed)
    return { ...all, applied, unexplained, twice: Math.max(0, applied + dropped - made) }
  }

  /** Calls `act` every `meanMs` on average, until the room closes or the players stop. */
  every(meanMs: number, act: () => void, waiting = 0): void {
    const { time } = this.#ground
    time.at(time.now() + meanMs * (0.5 + this.random.next()), () => {
      if (this.#ground.isResting || !this.room.open) return
      const isConnected = this.room.connection.state === 'connected'
      this.every(meanMs, act, isConnected ? 0 : waiting + 1)
      if (isConnected || waiting < MAX_WAITING) act()
    })
  }

  setBack(): void {
    this.counts.wasSetBack = true
    this.#final.clear()
  }

  watchEvents(name: 'fired' | 'faded'): void {
    this.room.onEvent(name, ({ seat, joined, number }, { own, predicted, watched }) => {
      if (watched) return
      const event = `${name} ${seat} ${joined} ${number}`
      this.#shown.set(event, this.timesShown(event) + 1)
      if (predicted) this.#predicted.set(event, (this.#predicted.get(event) ?? 0) + 1)
      if (predicted || own) return
      if (this.#final.has(event)) this.accuse('final event played twice', event)
      this.#final.add(event)
    })
    this.room.onEventWithdrawn(name, ({ seat, joined, number }) => {
      const event = `${name} ${seat} ${joined} ${number}`
      this.#shown.set(event, this.timesShown(event) - 1)
      // The client reuses the number of a refused press. So a predicted event can have the same name as a final one. Only
      // the predicted one may be withdrawn.
      const predicted = this.#predicted.get(event) ?? 0
      if (predicted > 0) this.#predicted.set(event, predicted - 1)
      else if (this.#final.has(event)) this.accuse('final event withdrawn', event)
    })
  }

  /** Returns how often the screen shows the event. Should be 0 or 1. */
  timesShown(event: string): number {
    return this.#shown.get(event) ?? 0
  }

  #watchFrames(): void {
    let frames = 0
    let before = { tick: Number.NEGATIVE_INFINITY, view: Number.NEGATIVE_INFINITY }
    this.room.onFrame((_view, { tick, viewTick, watching }) => {
      if (watching) return
      // The client may correct its time by a fraction of a tick, so only whole ticks are compared.
      const now = { tick: Math.floor(tick), view: viewTick }
      for (const what of ['tick', 'view'] as const)
        if (now[what] < before[what] - 1e-6)
          this.accuse(`client's ${what} runs backwards`, `from ${before[what]} to ${now[what]}`)
      before = now
      if (frames++ % FRAMES_PER_CHECK !== 0) return
      for (const problem of this.#ground.checkWorld(this.room.debug.server, this))
        this.accuse('page shows a wrong world', problem)
    })
  }
}
