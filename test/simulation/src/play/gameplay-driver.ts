/** Plays the simulated game with real clients during a run. It connects the run's features with shards and players. */
import type { LogLine, Rules } from '@tickmesh/server'
import type { MoveOutcome } from '@tickmesh/server/cluster'
import { RoomHost } from '@tickmesh/server/host'
import { type CloseReason, type Game, NetError, type SeededRandom } from '@tickmesh/shared'
import { Ranking } from '../../../../server/src/features/ranked/ranking.ts'
import { Saves } from '../../../../server/src/features/saves/saves.ts'
import { CoinCensus } from '../../../restart/coin-census.ts'
import { ROOMS, TOWN } from '../../../restart/coin-game.ts'
import { DiskTrouble } from '../disk-trouble.ts'
import { type BuildName, FULL_BUILD } from '../game/builds.ts'
import { type Feature, rulesOf } from '../game/feature.ts'
import type { FeatureName } from '../game/feature-names.ts'
import { isRanked } from '../game/features/ranked.ts'
import { makeGame, PARTS } from '../game/game.ts'
import { type Sim, teamOf } from '../game/schema.ts'
import { type OpenSqlite, SimDatabase } from '../sim-database.ts'
import type { SimEnvironment } from '../sim-environment.ts'
import { ClientConnections } from './client-connections.ts'
import type { ClientSession, Visitor } from './client-session.ts'
import type { GameplayApi, HostGround, RoomWitness } from './gameplay-api.ts'
import type { Match } from './match.ts'
import { matchWitness } from './match-observer.ts'
import { isLeftBehind, ownerOf } from './owners.ts'
import { ParkedEffects } from './parked-effects.ts'
import type { PlayedMachine } from './played-machine.ts'
import { type PlayerGround, type PlayerOptions, SimPlayer } from './player.ts'
import { RunFeatureContext, type StageOptions } from './run-feature-context.ts'
import { codeHashOf, watchUnreadEnds } from './witness-recovery.ts'

export interface PlayOptions extends StageOptions, PlayerOptions, Pick<SimEnvironment, 'trace' | 'network' | 'rules'> {
  readonly openSqlite: OpenSqlite
  /** True if simulated clients play in the rooms. */
  readonly isPlayed: boolean
  /** True if the machines' clocks run several percent too fast or too slow. */
  readonly wildClocks: boolean
  /** Adds a database even if the game saves nothing. */
  readonly needsDatabase?: boolean
  /**
   * Picks the machine that gets a new connection, like a hosting provider's load balancer. Without this function, a
   * client connects to the machine in its URL.
   */
  route?(): PlayedMachine
}

const PLAYERS = 4

export class GameplayDriver implements GameplayApi, PlayerGround {
  readonly options: PlayOptions
  readonly stage: RunFeatureContext
  readonly witness: RoomWitness
  readonly lines: ClientConnections
  readonly diskTrouble: DiskTrouble
  readonly byName = new Map<FeatureName | 'core', Feature[]>()
  readonly moves: Record<MoveOutcome, number> = { moved: 0, refused: 0, aborted: 0, unknown: 0 }
  readonly replayed = { ticks: 0, mismatches: 0 }
  readonly #parked: ParkedEffects
  readonly #snapshotRate: 10 | 20
  readonly #games = new Map<BuildName | undefined, Game<Sim>>()
  #rules: Rules<Sim> | undefined

  constructor(options: PlayOptions, random: SeededRandom) {
    const { time, network, machines, twin } = options
    this.options = options
    this.stage = new RunFeatureContext(options, random)
    this.#snapshotRate = random.next() < 0.5 ? 10 : 20
    this.#parked = new ParkedEffects(this.stage)
    this.witness = matchWitness(this.stage)
    this.diskTrouble = new DiskTrouble(time, options.trace)
    this.lines = new ClientConnections({
      network,
      time,
      machineAt: (url) => options.route?.() ?? machines.find(({ self }) => self.url === url),
      onSend: (to, bytes) => twin.sends(time.now(), to, bytes),
    })
    const census = new CoinCensus(PLAYERS, () => ({
      game: this.gameOf(this.has('versions') ? FULL_BUILD : undefined),
      rules: { ...this.#rules, upgrade: true } as object,
    }))
    if (this.has('saves') || this.has('saved-seats') || this.has('ranked') || options.needsDatabase === true)
      this.stage.database = new SimDatabase(options.openSqlite, census, options, this.stage.fork())
    const homes = this.has('saves') ? [TOWN] : random.next() < 0.4 ? ['match-1', 'match-2'] : ['match-1']
    if (options.isPlayed) this.rooms.push(...(this.has('saves') ? ROOMS : homes))
    if (options.isPlayed) this.#addPlayers(census.accounts, homes)
    for (const name of ['core', ...options.features] as const)
      this.byName.set(
        name,
        PARTS[name].map((make) => make(this.stage)),
      )
    this.stage.features.push(...[...this.byName.values()].flat())
  }

  #addPlayers(accounts: readonly string[], homes: readonly string[]): void {
    for (const [index, account] of [...accounts, ...(this.has('spectators') ? ['spectator'] : [])].entries()) {
      const player = new SimPlayer(this, index, account, homes[Math.floor(index / 2) % homes.length] ?? '')
      this.stage.players.push(player)
      const isOutsider = player.isSpectator || teamOf(index) !== 1
      if (isOutsider) this.stage.twin.outsiders.set(player.place, account)
    }
  }

  has(feature: FeatureName): boolean {
    return this.stage.has(feature)
  }

  gameOf(build: BuildName | undefined): Game<Sim> {
    const game = this.#games.get(build) ?? makeGame(this.byName, this.#snapshotRate, build, this.stage.failures)
    this.#games.set(build, game)
    return game
  }

  expects(line: LogLine): boolean {
    const { features, failures, matches } = this.stage
    if (line.event === 'effect-parked') return this.#parked.explain(line.message)
    const isExcused = ({ key }: Match) => line.message.includes(key) && matches.excuses.for(key, 'payouts')
    if (line.event === 'effects-given-up') return matches.all.some(isExcused)
    if (line.event === 'match-not-saved')
      return matches.excuses.for(failures.finishedUnread.at(-1) ?? '', 'ticks') !== undefined
    // The external service and the database fail on purpose.
    if (line.event === 'outbox-stalled') return this.stage.database?.line.isRecentlyTroubled === true
    const events = ['effect-failed', 'database-away', ...features.flatMap(({ expectedErrors = [] }) => expectedErrors)]
    return events.includes(line.event) || features.some(({ expects }) => expects?.(line)) || failures.explain(line)
  }

  get rooms(): string[] {
    return this.stage.rooms
  }

  get places(): number[] {
    return this.stage.players.map(({ place }) => place)
  }

  openHost(shard: HostGround): RoomHost<Sim> {
    const { machine } = shard
    const options = Object.assign(
      { codeHash: codeHashOf(machine) },
      shard.options,
      ...this.stage.features.map((feature) => feature.host?.(shard)),
    )
    if (this.stage.database !== undefined) {
      const saves = new Saves({ ...options, store: this.stage.database.link(machine) })
      if (this.has('ranked')) saves.ranking = new Ranking(saves)
      this.options.rules.saves.started(saves)
      Object.assign(options, { saves, authenticate: ({ auth }: { readonly auth: unknown }) => auth })
    }
    if (shard.keeperFor !== undefined) options.keeper = shard.keeperFor(options.saves)
    const rules = rulesOf(this.stage.features, shard)
    const effects = rules.effects && this.#parked.watch(rules.effects, machine)
    this.#rules = { ...rules, ...(effects && { effects }) }
    const host = new RoomHost<Sim>(this.gameOf(machine.build), this.#rules, options)
    watchUnreadEnds(host, this.stage)
    return host
  }

  holdSeats(machine: number, room: string, version: string, travelIds: readonly string[]): void {
    try {
      this.stage.machines[machine]?.process?.played.host.holdSeats(room, version, travelIds)
    } catch (error) {
      if (!(error instanceof NetError)) throw error
    }
  }

  note(what: string): void {
    this.options.trace.add(this.stage.time.now(), 'page', -1, what)
  }

  joined(page: ClientSession): void {
    for (const feature of this.stage.features) feature.play?.(page)
  }

  refused(player: Visitor, code: string): void {
    for (const feature of this.stage.features) feature.refused?.(player, code)
  }

  /** Called when a page is closed. That is right if its match is over or lost, and otherwise a bug. */
  placeLost({ room: { id }, id: player, match, counts, accuse }: ClientSession, { code, message }: CloseReason): void {
    // The features that cause these check them.
    if (code === 'ROOM_LOST' || (isRanked(id) && (code === 'KICKED' || code === 'ROOM_CLOSED'))) return
    // A join that the player has given up may still take its character.
    if ((code === 'REPLACED' && !this.stage.isGentle) || this.stage.dismissed.has(player)) return
    if (match === undefined || match.over !== undefined || counts.wasSetBack) return
    const { machines } = this.stage
    const owner = ownerOf(machines, id)
    if (owner === undefined || isLeftBehind(machines, owner)) return this.stage.matches.lost(id, match.epoch)
    // `dismissed` learns of a removal only from `onLeave`, which waits while the room is paused.
    const seated = owner.process?.played.host.runner.roomNamed(id)?.seats.players.find((one) => one.id === player)
    const removal = (seated?.leaveReason ?? seated?.connection.endReason)?.code
    if (removal === 'ROOM_LOST' || ([removal, code].includes('INTERNAL') && this.stage.failures.keepsFailing(id)))
      return
    accuse('player lost its seat', `${code}: ${message}`)
  }

  /** Simulates all matches once more from what was recorded, and compares the results. Call it once, at the end. */
  async finish(): Promise<void> {
    for (const match of this.stage.matches.all) {
      const { ticks, mismatches } = match.records.replay(match.committedTick)
      this.replayed.ticks += ticks
      this.replayed.mismatches += mismatches
    }
    for (const feature of this.stage.features) feature.finish?.()
    for (const feature of this.stage.features)
      if (this.options.invariants.violations.length === 0) await feature.tryAfterChecks?.()
  }
}
