/**
 * Wakes a persistent room. It opens like any other, so players and tickets get their seats at once, but it stays at tick 0
 * until its row is here, and was read. Then it continues after the saved tick.
 */

import { type CloseReason, NetError } from '@tickmesh/shared'
import { isForTimer, optionsForRules } from '../../room/api/creation-options.ts'
import { type NewRoom, resumeRoom } from '../../room/backup/resume-room.ts'
import type { RoomReplica } from '../../room/backup/room-replica.ts'
import type { RoomOptions } from '../../room/match/room-options.ts'
import { SAVED_SEATS } from '../../room/seats/saved-seats-state.ts'
import type { Seats } from '../../room/seats/seats.ts'
import { databaseUnavailable, type Store } from '../../store/store-api.ts'
import type { TimeSlicedJob } from '../../tick/time-sliced-jobs.ts'
import { notLoaded } from '../characters/character-data.ts'
import type { SeatCharacters } from '../characters/seat-characters.ts'
import type { SaveRowLoader } from '../saves/save-row-loader.ts'
import type { SaveSession } from '../saves/save-session.ts'
import { WORLD_ROW } from '../saves/save-session-api.ts'
import type { SpectatorFeed } from '../spectators/spectator-feed.ts'
import { livesElsewhere } from './home-region.ts'
import type { PersistentWorld } from './persistent-world.ts'
import { readWorldInSteps } from './stored-world.ts'
import { WorldFetcher } from './world-fetcher.ts'

export interface LoadingRoom extends NewRoom {
  readonly seats: Seats
  readonly feed: SpectatorFeed | undefined
  readonly options: RoomOptions
}

interface LoaderParts {
  readonly world: PersistentWorld
  readonly run: SaveSession
  readonly loads: SaveRowLoader
  readonly database: Store
  readonly seatCharacters: SeatCharacters | undefined
}

type State =
  | { readonly name: 'new' | 'loading' | 'empty' }
  | { readonly name: 'fetching'; readonly fetcher: WorldFetcher; readonly tickAtMs: number | undefined }
  | { readonly name: 'reading'; readonly job: TimeSlicedJob<RoomReplica> }
  | { readonly name: 'refused'; readonly reason: CloseReason; readonly untilMs: number }

/** This server's region, and the home that the rules name for the room. */
type Regions = Readonly<Record<'region' | 'home', string | undefined>>

/** A refused room stays this long, so that players who come by way of another shard learn the cause, too. */
const REFUSED_MS = 2_000
const DELETED: CloseReason = { code: 'NOT_READY', message: 'The world of this room was just deleted. Try again.' }
const RESET = 'call server.deleteWorld(room)'
const RESET_IN_DEVELOPMENT =
  'stop the server, and delete the folder data. With TICKMESH_DATABASE=memory, each restart does'

export class WorldLoader {
  readonly #world: PersistentWorld
  readonly #run: SaveSession
  readonly #loads: SaveRowLoader
  readonly #database: Store
  readonly #seatCharacters: SeatCharacters | undefined
  readonly #regions: Regions
  #state: State = { name: 'new' }

  constructor({ world, run, loads, database, seatCharacters }: LoaderParts, regions: Regions) {
    this.#seatCharacters = seatCharacters
    this.#database = database
    this.#regions = regions
    this.#world = world
    this.#run = run
    this.#loads = loads
  }

  /** Call this in place of a tick. Returns true when the room can run. */
  look(parts: LoadingRoom): boolean {
    const { seats, feed, options } = parts
    if (this.#state.name === 'new') this.#load(options)
    if (this.#state.name === 'empty') return true
    if (this.#state.name === 'fetching') this.#fetch(parts, this.#state)
    if (this.#state.name === 'reading' && this.#state.job.isDone && this.#wake(parts, this.#state.job)) return true
    if (this.#state.name !== 'refused') return false
    const { reason, untilMs } = this.#state
    seats.refuseJoining(reason)
    feed?.abandon(reason)
    if (options.clock.nowMs() >= untilMs) options.onEnd(reason)
    return false
  }

  /** Call this when the room has ended. */
  cancel(): void {
    if (this.#state.name === 'fetching') this.#state.fetcher.cancel()
    if (this.#state.name === 'reading') this.#state.job.cancel()
  }

  #fetch({ match, hooks, options }: LoadingRoom, { fetcher, tickAtMs }: Extract<State, { name: 'fetching' }>): void {
    fetcher.poll(options.clock.nowMs())
    const { result } = fetcher
    if (result === undefined) return
    if (result === 'unavailable') return this.#refuse(databaseUnavailable().reason, Number.NEGATIVE_INFINITY)
    const sleptMs = tickAtMs === undefined ? 0 : options.clock.nowMs() - tickAtMs
    const work = readWorldInSteps({ game: match.game, rules: hooks.rules }, result, sleptMs)
    this.#state = { name: 'reading', job: options.slicedJobs.start(this.#loads.converting(this.#world.key, work)) }
  }

  #load({ id, clock, created }: RoomOptions): void {
    const { key } = this.#world
    const { region, home } = this.#regions
    const elsewhere = (other: string) => this.#refuse(livesElsewhere(id, other), clock.nowMs())
    if (region !== undefined && home !== undefined && home !== region) return elsewhere(home)
    this.#state = { name: 'loading' }
    this.#loads.start({
      key,
      region,
      movesHome: home !== undefined,
      mayCut: true,
      elsewhere,
      taken: ({ hold, data, sleptMs, ...row }) => {
        this.#run.add({ key, hold }, WORLD_ROW)
        // The timer of a world that was deleted since must not create a new one.
        if (data === null && isForTimer(created)) return this.#refuse(DELETED, Number.NEGATIVE_INFINITY)
        const tickAtMs = sleptMs === undefined ? undefined : clock.nowMs() - sleptMs
        this.#state =
          data === null
            ? { name: 'empty' }
            : { name: 'fetching', fetcher: new WorldFetcher(this.#database, { key, hold }, { ...row, data }), tickAtMs }
      },
      failed: ({ reason }) => {
        this.#state = { name: 'refused', reason, untilMs: Number.NEGATIVE_INFINITY }
      },
    })
  }

  #refuse(reason: CloseReason, nowMs: number): void {
    this.#state = { name: 'refused', reason, untilMs: nowMs + REFUSED_MS }
    this.#run.finish('dropping')
  }

  #wake(parts: LoadingRoom, job: TimeSlicedJob<RoomReplica>): boolean {
    const { match, hooks, seats, options } = parts
    const { log, id: room, development, clock } = options
    const remedy = `To begin anew, ${development ? RESET_IN_DEVELOPMENT : RESET}.`
    try {
      const replica = job.result()
      if (this.#seatCharacters?.load(replica.stateTables.rowsOf(SAVED_SEATS)) === false) return false
      resumeRoom(parts, replica, 'world')
      options.created = replica.head.created
      const world = this.#world
      if (replica.conversion !== undefined) world.converted(replica.conversion)
      if (world.row !== WORLD_ROW) this.#run.write(world.key, world.row, 0)
    } catch (error) {
      if (error instanceof NetError && error.code === 'NOT_READY') {
        this.#refuse(error.reason, Number.NEGATIVE_INFINITY)
        return false
      }
      if (!(error instanceof NetError) || error.code !== 'JOIN_REFUSED') throw error
      log({ level: 'error', event: 'world-refused', message: `${error.text} ${remedy}`, room })
      this.#refuse((development ? error : notLoaded("This room's saved world")).reason, clock.nowMs())
      return false
    }
    // Ticks repeat after a crash. With the new seed, their random numbers and the ids of their effects do not.
    match.sim.publicSeed = options.publicSeed
    Object.assign(hooks.room, { options: optionsForRules(options.created) })
    seats.free.releaseAbove(match.seats)
    const message = `the room wakes with its saved world, so onRestore runs in place of onCreate. ${remedy}`
    if (development) log({ level: 'info', event: 'world-woken', message, room })
    return true
  }
}
