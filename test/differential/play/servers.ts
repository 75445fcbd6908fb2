/**
 * The servers of a match, behind one address and on one database. The match resumes on one after the other. This class
 * stands in for the cluster and the disk, which differ too much between releases: it drives only the public `RoomHost`.
 */
import { type HostOptions, needsDatabase, RoomHost } from '@tickmesh/server/host'
import { Saves, type Store } from '@tickmesh/server/memory-saves'
import type { Link, Scheduler } from '@tickmesh/shared/internal'
import { type CloseReason, type Game, type Rules, SeededRandom } from 'tickmesh'
import type { Match, Resume } from './match.ts'

export const ROOM = 'main'
/** A resume is prepared for this long: the copy follows the room, and in a planned one the clients get ready. */
export const PREPARE_MS = 500
const DOWN_MS = { migration: 1, failover: 100, 'failover by states': 100, restart: 300, crash: 300 }
const POLL_MS = 10
/** A stopping server saves this long before its end. */
const SAVE_MS = 100
const LOST: CloseReason = { code: 'CONNECTION_LOST', message: 'the server is down.' }

type RunningRoom = NonNullable<ReturnType<RoomHost['runner']['roomNamed']>>
type TickRecord = Parameters<ReturnType<RoomHost['runner']['openReplica']>['append']>[0]

export interface ServersOptions {
  readonly game: Game
  readonly rules: Rules
  readonly match: Match
  readonly scheduler: Scheduler
  readonly store: Store
  readonly host: Omit<HostOptions, 'timer' | 'log'> & { readonly log: NonNullable<HostOptions['log']> }
  afterTimer(host: RoomHost): void
}

interface Server {
  readonly index: number
  readonly url: string
  readonly host: RoomHost
  readonly links: Link[]
  /** The ticks of its room that no copy has yet. */
  readonly records: TickRecord[]
  isAlive: boolean
}

export class Servers {
  readonly #options: ServersOptions
  #owner: Server
  /** The server to which the room is about to migrate. */
  #target: Server | undefined

  constructor(options: ServersOptions) {
    this.#options = options
    this.#owner = this.#start(0)
    // Other matches open their room as a plain server does, without a stream of ticks.
    if (options.match.resumes.length > 0) this.host.runner.openRoom(ROOM, this.#roomOn(this.#owner))
  }

  get host(): RoomHost {
    return this.#owner.host
  }

  accept(link: Link, url: string, isBot: boolean): void {
    const { host, links, isAlive } = this.#target?.url === url ? this.#target : this.#owner
    links.push(link)
    if (!isAlive) link.close(LOST)
    else if (isBot) host.bots.accept(link)
    else host.accept(link)
  }

  /** Resolves when the next server has the room. */
  async resume(how: Resume): Promise<void> {
    const [from, to] = [this.#owner, this.#start(this.#owner.index + 1)]
    const room = from.host.runner.roomNamed(ROOM)
    if (room === undefined) throw new Error(`the room has ended before its ${how}`)
    const isRestarted = how === 'restart' || how === 'crash'
    if (how === 'restart') await this.#quiesce(room)
    const replica = to.host.runner.openReplica(room.backup.keyframe(isRestarted ? 'for-restart' : 'for-standby'))
    from.records.length = 0
    if (how === 'migration') {
      this.#target = to
      to.host.runner.expectRoom(ROOM, replica)
      room.notifier.announceMove(to.url)
    }
    if (how !== 'restart') await this.#wait(PREPARE_MS)
    const pendingInputs = how === 'migration' ? room.lifecycle.stop().late : undefined
    for (const record of from.records) replica.append(record)
    if (how !== 'migration') this.#kill(from)

    await this.#wait(DOWN_MS[how])
    const about = { ...this.#roomOn(to), isRestarted }
    this.#owner = to
    to.host.runner.restoreRoom(ROOM, about, replica, pendingInputs)
    if (how === 'migration') from.host.runner.handOver(ROOM, { url: to.url, epoch: about.epoch })
  }

  /** A clean stop uses up the inputs that are under way, and saves. */
  async #quiesce({ lifecycle }: RunningRoom): Promise<void> {
    for (let ms = SAVE_MS; ms < PREPARE_MS; ms += POLL_MS) {
      lifecycle.closeInputs(this.#options.scheduler.now())
      await this.#wait(POLL_MS)
    }
    if (needsDatabase(this.#options.rules))
      void this.host.rooms
        .get(ROOM)
        ?.save()
        .catch(() => {})
    await this.#wait(SAVE_MS)
    lifecycle.stop()
  }

  #kill(server: Server): void {
    server.isAlive = false
    for (const link of server.links) link.close(LOST)
    server.host.runner.dropRoom(ROOM, LOST)
  }

  #roomOn({ index, records }: Server) {
    const mode = this.#options.match.resumes[index]?.how === 'failover by states' ? 'states' : 'inputs'
    const append = (record: TickRecord) => void records.push(record)
    const standby = { mode, heldTick: Number.POSITIVE_INFINITY, urls: [], append, mayRest: true } as const
    return { epoch: [1, 1 + index, 1], created: {}, standby } as const
  }

  #start(index: number): Server {
    const { game, rules, match, scheduler, store: database, host: given, afterTimer } = this.#options
    const timer = {
      nowMs: () => scheduler.now(),
      wakeAt: (timeMs: number, run: () => void) =>
        scheduler.at(timeMs, () => {
          if (!server.isAlive) return
          run()
          // A late client can open another room of this name on a server that has handed the match over.
          if (server === this.#owner) afterTimer(host)
        }),
    }
    const life = { isAlive: true }
    const store: Store = { ask: (...asked) => void (life.isAlive && database.ask(...asked)) }
    const seed = match.seed + 1000 * index
    const ids = new SeededRandom(seed)
    const saves = needsDatabase(rules)
      ? new Saves({ store, timer, log: given.log, entropy: () => ids.uint32() })
      : undefined
    const host = new RoomHost(game, rules, { ...given, timer, seed, saves })
    const server: Server = Object.assign(life, { index, url: `ws://server-${index}`, host, links: [], records: [] })
    return server
  }

  #wait(ms: number): Promise<void> {
    const { scheduler } = this.#options
    return new Promise((resolve) => scheduler.at(scheduler.now() + ms, resolve))
  }
}
