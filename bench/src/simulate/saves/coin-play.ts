/**
 * Plays the coin game during a simulation. At the end, all players must be in, the database must have what the rooms
 * have, and an accepted act may be missing only for a reason that the promise names.
 */
import { joinThrough } from '@tickmesh/client'
import type { LogLine, Room } from '@tickmesh/server'
import { RoomHost } from '@tickmesh/server/advanced'
import { SeededRandom } from '@tickmesh/shared'
import { Saves } from '../../../../server/src/room/saves/saves.ts'
import { sumEach } from '../../figures.ts'
import { CoinCensus, coinsOn, purseIn } from '../../saves/coins/coin-census.ts'
import { type Coins, coinGame, coinRules, hasAct, purse, ROOMS, TOWN } from '../../saves/coins/coin-game.ts'
import { CoinPlayer } from '../../saves/coins/coin-player.ts'
import { ClientConnections } from '../play/client-connections.ts'
import { clientHost } from '../play/client-host.ts'
import type { PlayOptions } from '../play/play.ts'
import type { HostGround, PlayGround } from '../play/play-ground.ts'
import type { SimRules } from '../sim-rules.ts'
import { RunWatch } from './run-watch.ts'
import { type OpenSqlite, SimDatabase } from './sim-database.ts'

type CoinOptions = PlayOptions & { readonly rules: SimRules; readonly openSqlite: OpenSqlite }

const PLAYERS = 4
const FIRST_JOIN_MS = 1_500
const STEP_MS = 300
const FRAME_MS = 100
const JOINING = { timeoutMs: 6_000, silenceMs: 2_000 } as const
/** Short, so that the town often falls asleep. */
const ROOM_IDLE_MS = 1_000

export class CoinPlay implements PlayGround {
  readonly rooms = ROOMS
  readonly places: number[] = []
  readonly witness = new RunWatch()
  readonly lines: ClientConnections
  readonly database: SimDatabase
  readonly #options: CoinOptions
  readonly #census = new CoinCensus(PLAYERS)
  readonly #players: readonly CoinPlayer[]
  /** By account and number: the run in which an act was applied. */
  readonly #runOfAct = new Map<string, string>()
  /** Runs whose room has ended. A standby may end it once more, and only one of the last saves counts. */
  readonly #ended = new Set<string>()
  readonly #counts = { townSleeps: 0, roomsFenced: 0, actsAccepted: 0, actsUndone: 0 }

  constructor(options: CoinOptions, random: SeededRandom) {
    const { machines, network, time } = options
    const fork = () => new SeededRandom(random.uint32())
    this.#options = options
    this.lines = new ClientConnections({
      network,
      time,
      machineAt: (url) => machines.find(({ self }) => self.url === url),
    })
    this.database = new SimDatabase(options.openSqlite, this.#census, options, fork())
    this.#players = this.#census.accounts.map((account) => this.#addPlayer(account, fork()))
  }

  get counts() {
    const played = sumEach(this.#players.map(({ counts }) => counts))
    return { ...played, ...this.witness.counts, ...this.database.counts, ...this.#counts }
  }

  openHost({ machine, options, onTick }: HostGround): RoomHost<Coins> {
    const runOf = (id = '') => host.runner.roomNamed(id)?.backup.saves?.run
    const log = (line: LogLine): void => {
      const isExpected = line.event === 'run-lost' || line.event === 'database-away'
      options.log(isExpected ? { ...line, level: 'info' } : line)
      if (line.event === 'run-lost') this.#fenced(line.room, runOf(line.room)?.id)
    }
    const saves = new Saves({ ...options, log, store: this.database.link(machine) })
    this.#options.rules.saves.started(saves)
    const runs = new WeakMap<Room<Coins>, ReturnType<typeof runOf>>()
    const host: RoomHost<Coins> = new RoomHost<Coins>(
      coinGame,
      {
        ...coinRules((room, account, act) => this.#runOfAct.set(`${account} ${act}`, runs.get(room)?.id ?? '')),
        rests: true,
        onTick(room) {
          runs.set(room, runOf(room.id))
          onTick(room.id)
        },
        onRestore: (room) => void runs.set(room, runOf(room.id)),
        onDispose: (room) => {
          const run = runs.get(room)
          if (run?.id === undefined || run.state === 'lost') return
          this.#ended.add(run.id)
          if (room.id === TOWN) this.#counts.townSleeps++
        },
      },
      { ...options, log, saves, roomIdleMs: ROOM_IDLE_MS, authenticate: ({ auth }) => auth },
    )
    return host
  }

  rest(): void {
    for (const player of this.#players) player.state = 'resting'
  }

  /** Call this after the cluster has recovered. */
  whatIsWrong(): string[] {
    const wrong = this.#players.flatMap(({ problem }) => problem ?? [])
    const { rows } = this.database
    const compare = (what: string, played: unknown, saved: unknown): void => {
      const [a, b] = [JSON.stringify(played), JSON.stringify(saved)]
      if (a !== b) wrong.push(`${what} has ${a}, but the database has ${b}`)
    }
    const rooms = this.#options.machines.flatMap(({ process }) => [
      ...(process?.played.host.rooms.values() ?? []),
    ]) as Room<Coins>[]
    for (const { id, players, world } of rooms) {
      for (const player of players.values())
        compare(`${player.identity} in ${id}`, purse.of(player), purseIn(rows, String(player.identity)))
      const ground = rows.filter(({ key }) => key.startsWith('room:')).flatMap((row) => this.#census.coinsIn(row))
      if (id === TOWN) compare(id, coinsOn(world), ground)
    }
    const seats = rooms.flatMap(({ players }) => [...players.values()].map(({ identity }) => identity))
    if (seats.length !== PLAYERS) wrong.push(`the rooms have seats of ${seats.join(', ')}`)
    return wrong
  }

  /** Looks for each accepted act in the database. */
  finish(): void {
    for (const { account, accepted } of this.#players) {
      const saved = purseIn(this.database.rows, account)
      this.#counts.actsAccepted += accepted.length
      for (const { act, isDurable } of accepted) {
        if (hasAct(saved, act)) continue
        const run = this.#runOfAct.get(`${account} ${act}`) ?? ''
        if (isDurable ? this.database.undone.has(run) : this.#mayGoBack(run)) this.#counts.actsUndone++
        else
          this.#options.invariants.accuse(
            `${isDurable ? 'durable' : 'accepted'} act lost`,
            `${act} of ${account} in ${run}`,
          )
      }
    }
  }

  #mayGoBack(run: string): boolean {
    return this.database.deleted.has(run) || this.database.undone.has(run) || this.witness.setBack.has(run)
  }

  #fenced(room: string | undefined, run = ''): void {
    this.#counts.roomsFenced++
    if (this.#mayGoBack(run) || this.#ended.has(run)) return
    this.#options.invariants.accuse('fence closed a sound match', `${room}: ${run} was neither deleted nor set back`)
  }

  #addPlayer(account: string, random: SeededRandom): CoinPlayer {
    const { machines, shards, time } = this.#options
    const place = this.lines.attach()
    const page = clientHost(time, random, FRAME_MS)
    const join = (room: string) => {
      const url = machines[random.int(0, shards - 1)]?.self.url ?? ''
      return joinThrough(coinGame, url, page, (to, how) => this.lines.dial(place, to, how), {
        ...JOINING,
        room,
        auth: account,
      })
    }
    const player = new CoinPlayer(
      account,
      { join, after: (ms, run) => time.at(time.now() + ms, run), stepMs: STEP_MS },
      random,
    )
    this.places.push(place)
    time.at(FIRST_JOIN_MS * (0.5 + random.next()), () => player.play())
    return player
  }
}
