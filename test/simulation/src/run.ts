/**
 * Runs one simulation from one seed: machines, network, clients and faults in virtual time. At the end all faults stop
 * and the cluster must recover. The same settings give exactly the same events.
 */

import { compareMemberships, type Membership, majorityOf } from '@tickmesh/server/cluster'
import { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import { hash32 } from '@tickmesh/shared/internal'
import { sum } from '../../../bench/src/figures.ts'
import { loadSqlite } from '../../../server/src/database/sqlite-driver.ts'
import { LAN, SimulatedNetwork } from '../../../shared/test/network/simulated-network.ts'
import { SimStore } from './authority/sim-store.ts'
import { runTrials, type Trial } from './authority/trials.ts'
import { SimClient } from './client.ts'
import { ClientGate } from './client-gate.ts'
import { whatIsWrong } from './convergence-check.ts'
import { Faults, restartAtOnce } from './faults.ts'
import { FIRST_BUILD } from './game/builds.ts'
import { merge } from './game/feature.ts'
import { type FeatureName, featuresOf, hasOwnDisks } from './game/feature-names.ts'
import { Invariants, type Violation } from './invariants.ts'
import { Machine } from './machine.ts'
import { MachineClock } from './machine-clock.ts'
import { MemoryPressure } from './memory-pressure.ts'
import type { Met } from './pairwise-coverage.ts'
import { comesTrue, passUntil } from './pass-time.ts'
import { GameplayDriver } from './play/gameplay-driver.ts'
import { runLastTrials } from './play/last-trials.ts'
import { countsOf, type PlayCounts, waysOf } from './play/play-counts.ts'
import { awaitRecovery, CHECK_EVERY_MS } from './recovery.ts'
import type { ReleaseHistory } from './release-history.ts'
import { Releases } from './releases.ts'
import { SecretLeakCheck, type Secrets } from './secret-leak-check.ts'
import type { OpenSqlite } from './sim-database.ts'
import type { SimEnvironment } from './sim-environment.ts'
import { type SimRules, TRUE_RULES } from './sim-rules.ts'
import { SingleRun, type SingleSettings } from './single/single-run.ts'
import { AUTHORITY_FAULTS, DATABASE_FAULTS, StoreFaults } from './store-faults.ts'
import { type Hosting, hasThrowTrials, LOOP_CRASHES, runThrowTrials } from './throw-trials.ts'
import { Trace } from './trace.ts'
import { runZoneTrial, type Zone, zoneOf } from './zones.ts'

export interface RunSettings extends SingleSettings {
  readonly shards: number
  /** Whether the cluster has an authority. Unless `faults` is empty, that has faults of its own. */
  readonly hasAuthority?: boolean
  /** Whether the shards' memory is limited. Unless `faults` is empty, it runs out now and then. */
  readonly hasMemoryLimit?: boolean
  /**
   * On how many other shards each room with a real match has a live copy. If left out, the number depends on the seed.
   */
  readonly holders?: number
  /** Whether to play real matches as well, true by default. A run without them is much faster. */
  readonly isPlayed?: boolean
  /** If true, the network has no jitter, players send only messages, and the run ends without its last checks. */
  readonly isQuiet?: boolean
  /** Causes faults by hand, for a case that few seeds reach. It is called when the random faults begin. */
  readonly script?: (run: Pick<Run, 'time' | 'network' | 'machines' | 'play' | 'memory'>) => void
}

export interface RunResult extends PlayCounts {
  readonly seed: number
  readonly shards: number
  readonly violations: readonly Violation[]
  readonly traceHash: string
  readonly events: number
  readonly virtualSeconds: number
  /** How long the cluster took to recover after the faults ended, or undefined if it never recovered. */
  readonly healedMs: number | undefined
  readonly faults: number
  readonly views: number
  readonly roomsOpened: number
  readonly roomTicks: number
  readonly packets: number
  readonly frames: number
  readonly framesRefused: number
  readonly answers: Readonly<Record<string, number>>
  /** Which faults of the list `STEPS` in step-faults.ts this run caused, as indices. */
  readonly stepsHit: readonly number[]
  readonly lastEvents: readonly string[]
  readonly authority?: AuthorityCounts
  readonly versions?: VersionCounts
  readonly saves?: Readonly<Record<string, number>>
  readonly ranked?: Readonly<Record<string, number>>
  readonly requests?: Readonly<Record<string, number>>
  readonly operator?: Readonly<Record<string, number>>
  readonly payouts?: Readonly<Record<string, number>>
  readonly throws?: Readonly<Record<string, number>>
  readonly culprits?: Readonly<Record<string, number>>
  readonly 'lost-welcomes'?: Readonly<Record<string, number>>
  readonly people?: Readonly<Record<string, number>>
  readonly 'waiting-room'?: Readonly<Record<string, number>>
  readonly 'saved-seats'?: Readonly<Record<string, number>>
  readonly routes?: Readonly<Record<string, number>>
  readonly erasures?: Readonly<Record<string, number>>
  readonly growth?: Readonly<Record<string, number>>
  readonly bank?: Readonly<Record<string, number>>
  /** What the host of a single server did, and what became of the matches. */
  readonly single?: Readonly<Record<string, number>>
  readonly memory?: Readonly<Record<string, number>>
  readonly met: Met
  /** How many pairs of twins were compared. */
  readonly twins: number
}

export type VersionCounts = {
  /** All releases, including rollbacks. */
  readonly releases: number
  readonly rollbacks: number
  /** Rollbacks that began before the release had reached all machines. */
  readonly rollbacksMidway: number
  /** How often a match moved on to another version. */
  readonly upgrades: number
  /** How often the version before then continued it, because the shards of the new one had died. */
  readonly upgradesUndone: number
  /** Faults right before or after a message of an upgrade. */
  readonly upgradeFaults: number
  readonly reloads: number
  /** How often a reloaded page got the seat of the page before it. */
  readonly resumes: number
}

export interface AuthorityCounts {
  readonly requests: number
  readonly faults: number
  readonly trial: Trial | undefined
}

/** The features that report figures. */
export const COUNTED = [
  'saves',
  'ranked',
  'requests',
  'operator',
  'payouts',
  'throws',
  'bank',
  'culprits',
  'lost-welcomes',
  'growth',
  'people',
  'waiting-room',
  'saved-seats',
  'routes',
  'erasures',
] as const
/** The number of machines that are not in the cluster at the start. They join and leave during the run. */
const SPARE_MACHINES = 2
/** With an authority or a database, most runs have no such machine, so that a small cluster stays small. */
const ONE_SPARE_SHARE = 0.3
/** The mean time between two faults of the authority or the database. Each run draws one of these. */
const STORE_FAULT_GAPS_MS = [1_500, 4_000, 12_000]
/** A restored database may lose much, which would hide other losses. So only every fifth seed has restores. */
const RESTORES_EVERY = 5
const CLIENTS = 4
/** Releases and the database concern the played matches, so such runs spend less time on light rooms. */
const FEW_CLIENTS = 1
/** A twin takes as long as its run, so only every fourth seed has one. */
const TWIN_EVERY = 4
/**
 * A page whose secret is not written gets fewer packets, and that would change all later random numbers of the run. So
 * these twins have one shard, and nothing that such numbers decide.
 */
const QUIET = { shards: 1, minutes: 0.4, faults: [], isQuiet: true } as const
const NOT_QUIET: ReadonlySet<FeatureName> = new Set([
  'versions',
  'saves',
  'ranked',
  'journals',
  'shared-disk',
  'payouts',
  'throws',
  'culprits',
  'saved-seats',
])
const RESTART_MS = 300
const CALM_MS = 2_500
/** Physical machines start in turn within this time, so that the first ones get all the voters. */
const MACHINES_START_MS = 5_000
/** A release that is under way when the faults end must be over within this time. */
const RELEASE_MS = 180_000

class Run {
  readonly settings: RunSettings
  readonly time: VirtualScheduler
  readonly trace = new Trace()
  readonly invariants: Invariants
  readonly network: SimulatedNetwork
  readonly machines: Machine[] = []
  /** The shards that share a physical machine. */
  readonly zones: Zone[] = []
  readonly clients: SimClient[] = []
  readonly faults: Faults
  readonly play: GameplayDriver
  readonly authority: { readonly store: SimStore; readonly faults: StoreFaults } | undefined
  readonly databaseFaults: StoreFaults | undefined
  readonly features: readonly FeatureName[]
  readonly releases: Releases | undefined
  memory: MemoryPressure | undefined
  healedMs: number | undefined
  trial: Trial | undefined
  readonly #random: SeededRandom
  #isCalm = false
  #newest: Membership[] = []

  constructor(settings: RunSettings, openSqlite: OpenSqlite, secrets: Secrets) {
    this.settings = settings
    const { seed, shards, faults, hasAuthority = false } = settings
    const features = featuresOf(seed, settings)
    const hasVersions = features.includes('versions')
    this.features = features
    const hasFaults = faults.length > 0
    this.#random = new SeededRandom(hash32(seed, shards, 0x5eed, 0))
    this.invariants = new Invariants(this.trace, () => this.time.now())
    this.network = new SimulatedNetwork({ seed: this.#random.uint32(), maxPending: 500_000 })
    this.time = this.network.time
    if (settings.isQuiet === true) this.network.weather = { delayMs: LAN.delayMs }
    this.faults = new Faults(
      {
        time: this.time,
        network: this.network,
        trace: this.trace,
        machines: this.machines,
        zones: this.zones,
        shards,
        seed,
        hasAuthority,
        features,
        newestViews: () => this.#newest,
        play: () => this.play,
        // A run causes about 5 faults of the list `STEPS`. So each seed begins 5 faults after the seed before it.
        firstStep: seed * 5,
      },
      new SeededRandom(this.#random.uint32()),
      faults,
    )
    const { time, network, invariants, machines, trace } = this
    if (hasAuthority) {
      const store = new SimStore({ time, trace, invariants }, new SeededRandom(this.#random.uint32()))
      const random = new SeededRandom(this.#random.uint32())
      this.authority = {
        store,
        faults: new StoreFaults({ time, trace, machines, store, names: AUTHORITY_FAULTS }, random),
      }
    }
    this.#buildMachines()
    const sharesDisk = features.includes('shared-disk')
    if (hasVersions) for (const machine of machines) machine.build = FIRST_BUILD
    if (hasVersions || sharesDisk) {
      const isSpared = (machine: Machine) => this.faults.isSpared(machine)
      this.releases = new Releases(
        {
          time,
          trace,
          invariants,
          hasFaults,
          hasSaves: features.includes('saves') || features.includes('saved-seats'),
          zones: this.zones,
          machines,
          isSpared,
        },
        new SeededRandom(this.#random.uint32()),
      )
    }
    const { isPlayed = true, isQuiet = false, rules = TRUE_RULES } = settings
    const { wildClocks, isGentle } = this.faults
    const around = {
      time,
      trace,
      network,
      invariants,
      machines,
      shards,
      rules,
      openSqlite,
      twin: new SecretLeakCheck(secrets),
    }
    const how = { features, isPlayed, isQuiet, hasFaults, isGentle, wildClocks }
    const disks = { hasOwnDisks: hasOwnDisks(features), keepsMatches: sharesDisk || hasOwnDisks(features) }
    this.play = new GameplayDriver({ ...around, ...how, ...disks }, new SeededRandom(this.#random.uint32()))
    const { database } = this.play.stage
    if (database !== undefined) {
      const names = seed % RESTORES_EVERY === 0 ? ([...DATABASE_FAULTS, 'backup', 'backup'] as const) : DATABASE_FAULTS
      const field = { time, trace, machines, store: database, names }
      this.databaseFaults = new StoreFaults(field, new SeededRandom(this.#random.uint32()))
    }
    const gate = new ClientGate(time, network, machines)
    for (let index = 0; index < (hasVersions || database !== undefined ? FEW_CLIENTS : CLIENTS); index++)
      this.clients.push(new SimClient(time, new SeededRandom(this.#random.uint32()), gate, invariants))
  }

  async run(): Promise<void> {
    const storeFaults = [this.authority?.faults, this.databaseFaults].flatMap((faults) => faults ?? [])
    const faultsEndMs = Math.max(CALM_MS, this.settings.minutes * 60_000 - 10_000)
    const { shards, machines } = this.settings
    const gapMs = machines === undefined ? 0 : MACHINES_START_MS / (machines - 1)
    for (const [turn, zone] of this.zones.entries())
      for (const machine of zone)
        if (machine.index < shards) this.time.at(turn * gapMs + 500 * this.#random.next(), () => machine.start())
    for (const client of this.clients) client.start()
    for (const faults of this.faults.isGentle ? [] : storeFaults)
      faults.start(STORE_FAULT_GAPS_MS[this.#random.int(0, 2)] ?? 0, faultsEndMs)
    await passUntil(this.time, CALM_MS)
    this.faults.start()
    if (this.settings.faults.length > 0 && !this.faults.isGentle)
      this.memory?.start(new SeededRandom(this.settings.seed), this.machines.length, faultsEndMs)
    this.play.stage.failures.onPayout = (machine) => this.faults.mayCrashSoon(machine)
    this.settings.script?.(this)
    if (this.play.has('versions')) this.releases?.start(faultsEndMs)
    await passUntil(this.time, faultsEndMs)
    if (this.settings.isQuiet === true) return
    this.faults.heal()
    for (const faults of storeFaults) faults.heal()
    await passUntil(this.time, Math.max(this.time.now(), ...this.machines.map(({ journals }) => journals.mountsAtMs)))
    await this.#finishRelease()
    for (const client of this.clients) client.stop()
    await this.faults.strikeLast()
    this.#isCalm = true
    this.play.stage.isResting = true
    await this.#awaitHealth()
    await this.#tryThrows()
    await this.#tryAuthority()
    await this.#tryZones()
    await this.#tryLast()
    await this.play.finish()
  }

  async #finishRelease(): Promise<void> {
    const { time, releases } = this
    const untilMs = time.now() + RELEASE_MS
    while (releases?.isUnderWay === true && time.now() < untilMs)
      await passUntil(this.time, time.now() + CHECK_EVERY_MS)
    if (releases?.isUnderWay === true) this.invariants.accuse('release did not end', `within ${RELEASE_MS} ms`)
  }

  /** Undefined unless the shards keep their matches, and get deploys. */
  get #hosting(): Hosting | undefined {
    const { time, machines, play, releases } = this
    if (!play.stage.matches.keepsMatches || releases === undefined) return undefined
    return {
      deployPatch: (patch) => {
        releases.patch(patch)
        return this.#finishRelease()
      },
      async crashLoop() {
        for (let crash = 0; crash < LOOP_CRASHES; crash++) {
          restartAtOnce(machines)
          await comesTrue(time, RELEASE_MS, () => play.stage.running().length > 0, CHECK_EVERY_MS)
        }
      },
    }
  }

  async #tryThrows(): Promise<void> {
    const { settings, invariants, play, healedMs } = this
    if (!hasThrowTrials(play.stage, settings) || invariants.violations.length > 0) return
    await runThrowTrials(play.stage, settings.seed, play.has('shared-disk') ? this.#hosting : undefined)
    await this.#awaitHealth()
    if (this.healedMs !== undefined) this.healedMs = healedMs
  }

  async #tryAuthority(): Promise<void> {
    const { time, invariants, machines, play, authority, healedMs } = this
    if (authority === undefined || invariants.violations.length > 0) return
    const ground = { time, invariants, machines, play, storeFaults: authority.faults }
    this.trial = await runTrials(ground, this.settings.seed)
    await this.#awaitHealth()
    if (this.healedMs !== undefined) this.healedMs = healedMs
  }

  async #tryZones(): Promise<void> {
    const { settings, invariants, healedMs } = this
    if (settings.machines === undefined || invariants.violations.length > 0) return
    await runZoneTrial(this, settings.seed)
    await this.#awaitHealth()
    if (this.healedMs !== undefined) this.healedMs = healedMs
  }

  async #tryLast(): Promise<void> {
    const { time, machines, healedMs } = this
    await runLastTrials(this.play, {
      crash(index) {
        const machine = machines[index]
        const voters = machine?.process?.node.view?.voters ?? []
        const others = machines.filter((other) => other !== machine && voters.includes(other.process?.shardId ?? ''))
        if (machine === undefined || others.length < majorityOf(voters.length)) return false
        machine.crash('is crashed by an effect')
        time.at(time.now() + RESTART_MS, () => machine.start())
        return true
      },
      recover: () => this.#awaitHealth(),
    })
    if (this.healedMs !== undefined) this.healedMs = healedMs
  }

  #buildMachines(): void {
    const { shards, machines, rules, seed } = this.settings
    const byAddress = new Map<string, Machine>()
    const store = this.authority?.store
    // With an authority, shards are not told who starts the cluster, or where the others are.
    const named = store === undefined ? (machines ?? shards) : 0
    const spares =
      store === undefined && !this.features.includes('saves')
        ? SPARE_MACHINES
        : Number(this.#random.next() < ONE_SPARE_SHARE)
    const sharedDisk = this.features.includes('shared-disk') ? new Map() : undefined
    if (this.settings.hasMemoryLimit === true) this.memory = new MemoryPressure(this)
    const around: SimEnvironment = {
      memory: this.memory,
      time: this.time,
      network: this.network,
      invariants: this.invariants,
      trace: this.trace,
      rules: this.#drawTimes(rules ?? TRUE_RULES),
      cluster: 'simulated',
      bootstrapNames: Array.from({ length: named }, (_, index) => `shard-${index}`),
      byAddress,
      seeds: Array.from({ length: Math.min(3, named) }, (_, index) => `10.0.0.${index + 1}:7946`),
      store,
      steps: [this.faults.steps, this.faults.upgradeSteps],
      sharedDisk,
      keepMatches: sharedDisk !== undefined || this.features.includes('journals'),
      standbys: sharedDisk ? 0 : (this.settings.holders ?? (this.#random.next() < 0.7 ? 1 : 2)),
      play: () => this.play,
      onView: (membership) => this.#onView(membership),
      isOnlySlow: this.faults.isOnlySlow,
      isCalm: () => this.#isCalm,
    }
    for (let index = 0; index < shards + (machines === undefined ? spares : 0); index++) {
      const [localMs, rate] = [1_000 + 1e6 * this.#random.next(), this.faults.drawRate()]
      // Shards that share a disk share a wall clock, too.
      const wallAheadMs = 1.79e12 + (sharedDisk ? -localMs : 2_000 * this.#random.next())
      const clock = new MachineClock(this.time, localMs, rate, wallAheadMs)
      const at = machines === undefined ? index : zoneOf(index, machines, seed)
      const zone = machines === undefined ? `zone-${index % 2}` : `machine-${at}`
      const machine = new Machine(index, clock, hash32(seed, index, 0xc0de, 1), around, zone)
      this.zones[at] = [...(this.zones[at] ?? []), machine]
      this.machines.push(machine)
      byAddress.set(machine.self.address, machine)
      this.network.attach(machine)
    }
  }

  /**
   * Half of the runs use longer leases. This finds shards that take a room over while the old owner still has a lease.
   */
  #drawTimes(rules: SimRules): SimRules {
    const factor = this.#random.next() < 0.5 ? 1 : 2 + 2 * this.#random.next()
    return { ...rules, times: { ...rules.times, leaseMs: rules.times.leaseMs * factor } }
  }

  /** Remembers the two newest lists of the cluster's members. Some shards may still use the older one. */
  #onView(membership: Membership): void {
    if (this.#newest.some((known) => compareMemberships(known, membership) === 0)) return
    this.#newest = [...this.#newest, membership].sort((a, b) => compareMemberships(b, a)).slice(0, 2)
  }

  async #awaitHealth(): Promise<void> {
    const { machines, network, time, play, faults } = this
    const wrongInCluster = () => whatIsWrong({ machines, network, wildClocks: faults.wildClocks })
    const { healedMs, wrong } = await awaitRecovery(time, play, this.#hosting, wrongInCluster)
    this.healedMs = healedMs
    for (const what of wrong) this.invariants.accuse('cluster did not recover', what)
  }
}

async function play<Played extends Run | SingleRun>(run: Played): Promise<Played> {
  try {
    await run.run()
  } catch (error) {
    run.invariants.accuse('threw', error instanceof Error ? (error.stack ?? error.message) : String(error))
  }
  run.play.stage.database?.close()
  return run
}

/** Plays the twins of a run, and accuses it if an outsider can tell two apart. Returns how many pairs it has compared. */
async function playTwins({ settings, features, invariants, play: { stage } }: Run): Promise<number> {
  if (invariants.violations.length > 0) return 0
  const pairs: [SecretLeakCheck, SecretLeakCheck][] = []
  const twinOf = async (of: RunSettings, secrets: Secrets) =>
    (await play(new Run(of, await loadSqlite(), secrets))).play.stage.twin
  if (settings.seed % TWIN_EVERY === 0 && features.some((name) => ['secrets', 'views', 'interest'].includes(name)))
    pairs.push([stage.twin, await twinOf(settings, 'other')])
  if ((features.includes('secrets') || features.includes('views')) && features.includes('rest')) {
    const quiet = { ...QUIET, seed: settings.seed, features: features.filter((name) => !NOT_QUIET.has(name)) }
    pairs.push([await twinOf(quiet, 'usual'), await twinOf(quiet, 'unwritten')])
  }
  for (const [first, second] of pairs) {
    const difference = first.differenceTo(second)
    if (difference !== undefined) invariants.accuse('bytes depend on a secret', difference)
  }
  return pairs.length
}

export async function runSimulation(settings: RunSettings): Promise<RunResult> {
  if (settings.isSingle === true) return resultOfSingle(await play(new SingleRun(settings, await loadSqlite())))
  const run = await play(new Run(settings, await loadSqlite(), 'usual'))
  const twins = await playTwins(run)
  const answers: Record<string, number> = {}
  for (const client of run.clients) {
    for (const [kind, count] of Object.entries(client.answers)) answers[kind] = (answers[kind] ?? 0) + count
  }
  const { authority, trial, releases, features, faults } = run
  return {
    ...resultOf(run),
    faults: faults.count,
    frames: sum(run.clients.map(({ frames }) => frames)),
    framesRefused: sum(run.clients.map(({ refused }) => refused)),
    answers,
    stepsHit: faults.steps.hit,
    ...(authority && { authority: { requests: authority.store.requests, faults: authority.faults.count, trial } }),
    met: { features, faults: [...faults.struck], ...waysOf(run.play) },
    ...(run.memory && { memory: run.memory.counts }),
    twins,
    ...(releases &&
      features.includes('versions') && {
        versions: versionCountsOf(run.play, releases.history, faults.upgradeSteps.hit.length),
      }),
  }
}

function resultOfSingle(run: SingleRun): RunResult {
  const { play, features, history, counts, kept } = run
  return {
    ...resultOf(run),
    ...{ frames: 0, framesRefused: 0, answers: {}, stepsHit: [], twins: 0 },
    faults: sum(Object.values(counts)) - counts.killsAtWrites,
    single: { ...counts, diskTroubles: play.diskTrouble.count, ...kept.counts },
    met: { features, faults: counts.kills > 0 ? ['crash'] : [], ...waysOf(play) },
    ...(history && { versions: versionCountsOf(play, history, 0) }),
  }
}

function resultOf(run: Run | SingleRun) {
  const { settings, invariants, trace, time, network } = run
  const counts = countsOf(run.play)
  const ofFeatures: Pick<RunResult, (typeof COUNTED)[number]> = Object.fromEntries(
    COUNTED.flatMap((name) => {
      const figures = merge(run.play.byName.get(name)?.map(({ counts }) => counts?.()) ?? [])
      return figures === undefined ? [] : [[name, figures]]
    }),
  )
  const { saves } = ofFeatures
  const { joins, failovers: takeovers, moves, matchesLost: roomsLost, setBacks } = counts
  const databaseFaults = run.databaseFaults?.count ?? 0
  return {
    seed: settings.seed,
    shards: 'shards' in settings ? settings.shards : 1,
    violations: invariants.violations,
    traceHash: trace.hash,
    events: trace.events,
    virtualSeconds: time.now() / 1000,
    healedMs: run.healedMs,
    views: invariants.viewCount,
    roomsOpened: invariants.opens,
    roomTicks: invariants.acts,
    packets: network.packets,
    ...counts,
    lastEvents: invariants.lastEvents,
    ...ofFeatures,
    ...(saves && { saves: { ...saves, joins, takeovers, moves, roomsLost, setBacks, databaseFaults } }),
  }
}

function versionCountsOf(play: GameplayDriver, { counts }: ReleaseHistory, upgradeFaults: number): VersionCounts {
  const { players, matches } = play.stage
  return {
    ...counts,
    upgrades: sum(matches.all.map(({ continued }) => continued.upgrade)),
    upgradesUndone: sum(matches.all.map(({ versions }) => versions.undone)),
    upgradeFaults,
    reloads: sum(players.map(({ reloads }) => reloads)),
    resumes: sum(players.map(({ resumes }) => resumes)),
  }
}
