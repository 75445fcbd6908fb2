/** Plays the simulated game with real clients during a run. It connects the run's features with shards and players. */
import type { Room, Rules } from '@tickmesh/server'
import { RoomHost } from '@tickmesh/server/advanced'
import type { MoveOutcome } from '@tickmesh/server/cluster'
import { type CloseReason, type Game, NetError, SeededRandom } from '@tickmesh/shared'
import { Ranking } from '../../../../server/src/room/ranked/ranking.ts'
import { Saves } from '../../../../server/src/room/saves/saves.ts'
import { CoinCensus } from '../../saves/coins/coin-census.ts'
import { ROOMS, TOWN } from '../../saves/coins/coin-game.ts'
import type { BuildName } from '../game/builds.ts'
import { type Feature, merge } from '../game/feature.ts'
import type { FeatureName } from '../game/feature-names.ts'
import { isRanked } from '../game/features/ranked.ts'
import { makeGame, PARTS } from '../game/game.ts'
import { type Sim, type SimWorld, teamOf } from '../game/schema.ts'
import type { Machine } from '../machine.ts'
import { type OpenSqlite, SimDatabase } from '../sim-database.ts'
import type { Surroundings } from '../surroundings.ts'
import type { Twin } from '../twin.ts'
import { ClientConnections } from './client-connections.ts'
import { matchWitness } from './match-witness.ts'
import { Matches } from './matches.ts'
import { isLeftBehind, ownerOf, standbyOf } from './owners.ts'
import type { Page, Visitor } from './page.ts'
import type { HostGround, PlayGround, RoomWitness } from './play-ground.ts'
import { type PlayerGround, SimPlayer } from './player.ts'

export interface PlayOptions extends Pick<Surroundings, 'time' | 'trace' | 'network' | 'invariants' | 'rules'> {
  readonly machines: readonly Machine[]
  readonly shards: number
  readonly features: readonly FeatureName[]
  readonly openSqlite: OpenSqlite
  readonly twin: Twin
  readonly isPlayed: boolean
  readonly isQuiet: boolean
  readonly hasFaults: boolean
  readonly isGentle: boolean
  /** True if the machines' clocks run several percent too fast or too slow. */
  readonly wildClocks: boolean
}

const PLAYERS = 4

export class Play implements PlayGround, PlayerGround {
  readonly options: PlayOptions
  readonly time: PlayOptions['time']
  readonly machines: readonly Machine[]
  readonly shards: number
  readonly hasFaults: boolean
  readonly isGentle: boolean
  readonly isQuiet: boolean
  readonly twin: Twin
  readonly matches: Matches
  readonly witness: RoomWitness
  readonly lines: ClientConnections
  readonly database: SimDatabase | undefined
  readonly features: readonly Feature[]
  readonly byName = new Map<FeatureName | 'core', Feature[]>()
  readonly players: SimPlayer[] = []
  readonly rooms: string[]
  readonly moves: Record<MoveOutcome, number> = { moved: 0, refused: 0, aborted: 0, unknown: 0 }
  readonly dismissed = new Set<string>()
  readonly replayed = { ticks: 0, mismatches: 0 }
  isResting = false
  readonly #random: SeededRandom
  readonly #snapshotRate: 10 | 20
  readonly #games = new Map<BuildName | undefined, Game<Sim>>()
  #rules: Rules<Sim> | undefined

  constructor(options: PlayOptions, random: SeededRandom) {
    const { time, network, invariants, machines, twin } = options
    this.options = options
    this.time = time
    this.machines = machines
    this.shards = options.shards
    this.hasFaults = options.hasFaults
    this.isGentle = options.isGentle
    this.isQuiet = options.isQuiet
    this.twin = twin
    this.#random = random
    this.#snapshotRate = random.next() < 0.5 ? 10 : 20
    this.matches = new Matches(
      invariants,
      (room, match) => standbyOf(machines, room, match),
      (room) => {
        for (const player of this.players) player.setBack(room)
      },
    )
    this.witness = matchWitness(this.matches, (room) => {
      for (const feature of this.features) feature.ticked?.(room)
    })
    this.lines = new ClientConnections({
      network,
      time,
      machineAt: (url) => machines.find(({ self }) => self.url === url),
      onSend: (to, bytes) => twin.sends(time.now(), to, bytes),
    })
    // This build has the fields of all others.
    const census = new CoinCensus(PLAYERS, () => ({
      game: this.gameOf(this.has('versions') ? 'added-field' : undefined),
      rules: { ...this.#rules, upgrade: true } as object,
    }))
    if (this.has('saves') || this.has('ranked'))
      this.database = new SimDatabase(options.openSqlite, census, options, this.fork())
    const homes = this.has('saves') ? [TOWN] : random.next() < 0.4 ? ['match-1', 'match-2'] : ['match-1']
    this.rooms = !options.isPlayed ? [] : this.has('saves') ? [...ROOMS] : [...homes]
    if (options.isPlayed) this.#addPlayers(census.accounts, homes)
    for (const name of ['core', ...options.features] as const)
      this.byName.set(
        name,
        PARTS[name].map((make) => make(this)),
      )
    this.features = [...this.byName.values()].flat()
  }

  #addPlayers(accounts: readonly string[], homes: readonly string[]): void {
    for (const [index, account] of [...accounts, ...(this.has('spectators') ? ['spectator'] : [])].entries()) {
      const player = new SimPlayer(this, index, account, homes[Math.floor(index / 2) % homes.length] ?? '')
      this.players.push(player)
      // Spectators see what interest hides.
      const isOutsider = player.isSpectator ? !this.has('interest') : teamOf(index) !== 1
      if (isOutsider) this.twin.outsiders.set(player.place, account)
    }
  }

  has(feature: FeatureName): boolean {
    return this.options.features.includes(feature)
  }

  fork(): SeededRandom {
    return new SeededRandom(this.#random.uint32())
  }

  accuse(rule: string, what: string): void {
    this.options.invariants.accuse(rule, what)
  }

  gameOf(build: BuildName | undefined): Game<Sim> {
    const game = this.#games.get(build) ?? makeGame(this.byName, this.#snapshotRate, build)
    this.#games.set(build, game)
    return game
  }

  get expectedErrors(): string[] {
    // The external service and the database fail on purpose.
    return ['effect-failed', 'database-away', ...this.features.flatMap(({ expectedErrors = [] }) => expectedErrors)]
  }

  get places(): number[] {
    return this.players.map(({ place }) => place)
  }

  openHost(shard: HostGround): RoomHost<Sim> {
    const { machine } = shard
    const options = Object.assign({}, shard.options, ...this.features.map((feature) => feature.host?.(shard)))
    if (this.database !== undefined) {
      const saves = new Saves({ ...options, store: this.database.link(machine) })
      if (this.has('ranked')) saves.ranking = new Ranking(saves)
      this.options.rules.saves.started(saves)
      Object.assign(options, { saves, authenticate: ({ auth }: { readonly auth: unknown }) => auth })
    }
    this.#rules = merge(this.features.map((feature) => feature.rules?.(shard))) as Rules<Sim>
    return new RoomHost<Sim>(this.gameOf(machine.build), this.#rules, options)
  }

  holdSeats(machine: number, room: string, version: string, travelIds: readonly string[]): void {
    try {
      this.machines[machine]?.process?.played.host.holdSeats(room, version, travelIds)
    } catch (error) {
      if (!(error instanceof NetError)) throw error
    }
  }

  pages(): Page[] {
    return this.players.flatMap(({ page, isSpectator }) => (isSpectator ? [] : (page ?? [])))
  }

  roomOf(id: string): Room<Sim> | undefined {
    return ownerOf(this.machines, id)?.process?.played.host.runner.roomNamed(id)?.forRules as unknown as
      | Room<Sim>
      | undefined
  }

  running(): Room<Sim>[] {
    return this.rooms.flatMap((id) => this.roomOf(id) ?? [])
  }

  note(what: string): void {
    this.options.trace.add(this.time.now(), 'page', -1, what)
  }

  joined(page: Page): void {
    for (const feature of this.features) feature.play?.(page)
  }

  refused(player: Visitor, code: string): void {
    for (const feature of this.features) feature.refused?.(player, code)
  }

  checkWorld(world: SimWorld, page?: Page): string[] {
    return this.features.flatMap((feature) => feature.checkWorld?.(world, page) ?? [])
  }

  /** Called when a page is closed. That is right if its match is over or lost, and otherwise a bug. */
  placeLost({ room: { id }, id: player, match, counts, accuse }: Page, { code, message }: CloseReason): void {
    // The features that cause these check them.
    if (code === 'ROOM_LOST' || (isRanked(id) && (code === 'KICKED' || code === 'ROOM_CLOSED'))) return
    // A join that the player has given up may still take its character.
    if ((code === 'REPLACED' && !this.isGentle) || this.dismissed.has(player)) return
    if (match === undefined || match.over !== undefined || counts.wasSetBack) return
    const { machines } = this
    const owner = ownerOf(machines, id)
    if (owner === undefined || isLeftBehind(machines, owner)) return this.matches.lost(id, match.epoch)
    accuse('player lost its seat', `${code}: ${message}`)
  }

  /** Simulates all matches once more from what was recorded, and compares the results. Call it once, at the end. */
  finish(): void {
    for (const match of this.matches.all) {
      const { ticks, mismatches } = match.replay()
      this.replayed.ticks += ticks
      this.replayed.mismatches += mismatches
    }
    for (const feature of this.features) feature.finish?.()
  }
}
