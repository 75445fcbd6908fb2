/** Runs one simulation of a single server with `keepMatches`, which its host deploys, rolls back and kills. */

import { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import { hash32 } from '@tickmesh/shared/internal'
import { SimulatedNetwork } from '../../../../shared/test/network/simulated-network.ts'
import { DiskFaults, hasCrashLoops, hasRestores } from '../disk-faults.ts'
import { TROUBLE_MS } from '../disk-trouble.ts'
import type { FaultName } from '../fault-names.ts'
import { type BuildName, FULL_BUILD } from '../game/builds.ts'
import { type FeatureChoice, type FeatureName, featuresOf } from '../game/feature-names.ts'
import { Invariants } from '../invariants.ts'
import { comesTrue, passUntil } from '../pass-time.ts'
import { GameplayDriver } from '../play/gameplay-driver.ts'
import { runLastTrials } from '../play/last-trials.ts'
import { awaitRecovery } from '../recovery.ts'
import { ReleaseHistory } from '../release-history.ts'
import { SecretLeakCheck } from '../secret-leak-check.ts'
import type { OpenSqlite } from '../sim-database.ts'
import { type SimRules, TRUE_RULES } from '../sim-rules.ts'
import { DATABASE_FAULTS, StoreFaults } from '../store-faults.ts'
import { type Hosting, hasThrowTrials, LOOP_CRASHES, runThrowTrials } from '../throw-trials.ts'
import { Trace } from '../trace.ts'
import { Container, SKEW_MS } from './container.ts'
import { ResumeInvariants } from './resume-invariants.ts'
import type { Volume } from './single-server.ts'

export interface SingleSettings extends FeatureChoice {
  readonly seed: number
  /**
   * Approximate length of the run in virtual time. The faults stop 10 seconds before that. Then the run ends when the
   * servers have recovered.
   */
  readonly minutes: number
  readonly faults: readonly FaultName[]
  readonly rules?: SimRules
}

/** Seeds take these hosts in turn. One without a volume runs the new server beside the old one. */
const HOSTS = [
  { name: 'a volume', hasVolume: true, hasPostgres: false },
  { name: 'a volume and PostgreSQL', hasVolume: true, hasPostgres: true },
  { name: 'only PostgreSQL', hasVolume: false, hasPostgres: true },
] as const

export const hostOf = (seed: number) => HOSTS[seed % HOSTS.length] ?? HOSTS[0]

/** A longer outage lets a server without a volume take over while the old one still runs, which `keepMatches` allows. */
const BRIEF_FAULTS = ['doubled', 'restart'] as const
const DATABASE_FAULT_GAP_MS = 6_000
const PLAY_MS = { min: 1_000, max: 8_000 }
const GAP_MS = { stop: 60_000, kill: 3_000, overlap: 3_000 }
const KILL_SHARE = { withVolume: 0.5, without: 0.15 }
/** After this share of the kills, the host starts another build. */
const KILL_AND_RELEASE_SHARE = 0.3
/** A server that waits for a dead predecessor without a volume finishes that wait of 8 s first. */
const STOP_MS = { usual: 2_000, forPayouts: 4_000, afterLostVolume: 10_000 }
/** A server retries a failing database for the whole drain timeout of 30 s, and its watchdog allows 8 s more. */
const LONGEST_STOP_MS = 38_000
const CRASH_LOOP = { share: 0.25, resumeMs: 10_000, runMs: 1_500 }
/** Idle rooms write nothing, so a kill waits at most this long for its write. */
const WRITE_MS = 3_000
const RESTORE_SHARE = { disk: 0.35, database: 0.2, powerCut: 0.4 }
const TROUBLE_SHARE = 0.25
const LOOK_MS = 10

export class SingleRun {
  readonly settings: SingleSettings
  readonly network: SimulatedNetwork
  readonly time: VirtualScheduler
  readonly trace = new Trace()
  readonly invariants = new Invariants(this.trace, () => this.time.now())
  readonly features: readonly FeatureName[]
  readonly play: GameplayDriver
  readonly kept: ResumeInvariants
  readonly databaseFaults: StoreFaults | undefined
  readonly history: ReleaseHistory | undefined
  readonly counts = {
    stops: 0,
    overlaps: 0,
    kills: 0,
    killsAtWrites: 0,
    olderDisks: 0,
    olderDatabases: 0,
    powerCuts: 0,
  }
  healedMs: number | undefined
  readonly #random: SeededRandom
  readonly #host: (typeof HOSTS)[number]
  #current: Container
  #spare: Container
  /** The share of the new connections that reach the spare container. */
  #spareShare = 0
  #volume: Volume | undefined

  constructor(settings: SingleSettings, openSqlite: OpenSqlite) {
    const { seed, faults, rules = TRUE_RULES } = settings
    this.settings = settings
    this.features = featuresOf(seed, settings)
    this.#random = new SeededRandom(hash32(seed, 1, 0x5eed, 1))
    this.#host = hostOf(seed)
    this.network = new SimulatedNetwork({ seed: this.#random.uint32(), maxPending: 500_000 })
    this.time = this.network.time
    const { time, trace, invariants, network, features } = this
    const { hasPostgres, hasVolume } = this.#host
    const fork = () => new SeededRandom(this.#random.uint32())
    const ground = { time, trace, invariants, hasPostgres, play: () => this.play, kept: () => this.kept }
    this.#current = new Container(0, ground, fork())
    this.#spare = new Container(1, ground, fork())
    const machines = [this.#current, this.#spare]
    if (features.includes('versions'))
      this.history = new ReleaseHistory(features.includes('saves') || features.includes('saved-seats'))
    for (const machine of machines) {
      machine.build = this.history?.build
      network.attach(machine)
    }
    const route = () => (this.#random.next() < this.#spareShare ? this.#spare : this.#current)
    const around = {
      time,
      trace,
      network,
      invariants,
      machines,
      shards: 1,
      rules,
      openSqlite,
      twin: new SecretLeakCheck('usual'),
    }
    const how = { isPlayed: true, isQuiet: false, hasFaults: faults.length > 0, isGentle: false, wildClocks: false }
    const hosting = { route, needsDatabase: hasPostgres, keepsMatches: true }
    this.play = new GameplayDriver({ ...around, ...how, ...hosting, features }, fork())
    const store = this.play.stage.database
    if (store !== undefined && hasPostgres && faults.length > 0 && this.#random.next() < 0.5) {
      const names = hasVolume ? DATABASE_FAULTS : BRIEF_FAULTS
      this.databaseFaults = new StoreFaults({ time, trace, machines, store, names }, fork())
    }
    this.kept = new ResumeInvariants(this.play, this.databaseFaults !== undefined)
  }

  async run(): Promise<void> {
    const { history, play } = this
    const { faults, seed } = this.settings
    const mayLoop = faults.includes('crash-loop') && this.#host.hasVolume && hasCrashLoops(seed)
    const random = this.#random
    const killShare = KILL_SHARE[this.#host.hasVolume ? 'withVolume' : 'without']
    this.#start(this.#current)
    this.databaseFaults?.start(DATABASE_FAULT_GAP_MS, 0)
    // Only the time with a server counts, so that long gaps do not shorten the play.
    for (let leftMs = this.settings.minutes * 60_000 - 10_000; ;) {
      const playMs = PLAY_MS.min + (PLAY_MS.max - PLAY_MS.min) * random.next()
      await this.#pass(playMs / 2)
      this.#volume?.disk.backUp()
      if (faults.includes('disk') && random.next() < TROUBLE_SHARE) play.diskTrouble.strike(random)
      await this.#pass(playMs / 2)
      leftMs -= playMs
      if (leftMs <= 0) break
      if (mayLoop && random.next() < CRASH_LOOP.share) await this.#crashLoop()
      else if (faults.includes('crash') && random.next() < killShare) await this.#killThenStart()
      else await this.#deploy(history?.draw(random))
    }
    this.databaseFaults?.heal()
    if (history?.locksOut === true) await this.#deploy(FULL_BUILD)
    play.stage.isResting = true
    this.healedMs = await this.#awaitHealth()
    if (hasThrowTrials(play.stage, this.settings) && this.invariants.violations.length === 0) {
      await runThrowTrials(play.stage, seed, this.#hosting)
      await this.#awaitHealth()
    }
    await runLastTrials(play, {
      crash: this.#host.hasVolume ? () => this.#crashByEffect() : undefined,
      recover: () => this.#awaitHealth(),
    })
    this.kept.finish()
    await play.finish()
  }

  async #awaitHealth(): Promise<number | undefined> {
    const { healedMs, wrong } = await awaitRecovery(this.time, this.play, this.#hosting)
    for (const what of wrong) this.invariants.accuse('server did not recover', what)
    return healedMs
  }

  get #hosting(): Hosting {
    return {
      deployPatch: (patch) => {
        this.#current.patch = patch
        this.#spare.patch = patch
        return this.#deploy(undefined)
      },
      crashLoop: this.#host.hasVolume ? () => this.#crashLoop() : undefined,
    }
  }

  #crashByEffect(): boolean {
    if (!this.#current.listens) return false
    this.counts.kills++
    this.#current.end('is crashed by an effect')
    this.time.at(this.time.now() + SKEW_MS, () => this.#start(this.#current))
    return true
  }

  async #crashLoop(): Promise<void> {
    for (let crash = 0; crash < LOOP_CRASHES; crash++) {
      this.counts.kills++
      this.#current.end('crashes')
      // Until a resumed room has ticked, only the wall clock makes its next epoch higher.
      await this.#pass(SKEW_MS)
      this.#start(this.#current)
      await comesTrue(this.time, CRASH_LOOP.resumeMs, () => this.play.stage.running().length > 0)
      await this.#pass(CRASH_LOOP.runMs * this.#random.next())
    }
  }

  async #deploy(build: BuildName | undefined): Promise<void> {
    this.#release(build)
    if (!this.#host.hasVolume) return this.#overlap()
    this.counts.stops++
    const hasRooms = (this.#current.process?.running.size ?? 0) > 0
    await this.#stop(this.#current)
    this.#mayRestore(hasRooms && this.#host.hasPostgres && this.databaseFaults === undefined)
    await this.#pass(GAP_MS.stop * this.#random.next() ** 3)
    this.#start(this.#current)
  }

  /** Clients reach the old server, then either, then the new one. */
  async #overlap(): Promise<void> {
    const [old, next] = [this.#current, this.#spare]
    this.counts.overlaps++
    this.#start(next)
    for (const share of [0, 0.5, 1]) {
      this.#spareShare = share
      await this.#pass(GAP_MS.overlap * this.#random.next())
    }
    await this.#stop(old)
    this.#current = next
    this.#spare = old
    this.#spareShare = 0
  }

  async #killThenStart(): Promise<void> {
    this.counts.kills++
    if (!this.#host.hasVolume) this.kept.volumeLost(this.#current.process?.running.keys() ?? [])
    else if (this.#random.next() < 0.5) await this.#killAtWrite()
    if (this.#current.listens) this.#current.end('is killed')
    if (this.history !== undefined && this.#random.next() < KILL_AND_RELEASE_SHARE) {
      this.#release(this.history.draw(this.#random))
      // The new build replays the last ticks with its own steps, so it may compute another state.
      this.kept.mayRefuse = true
    }
    this.#mayCutPower()
    this.#mayRestore(false)
    await this.#pass(GAP_MS.kill * this.#random.next())
    this.#start(this.#current)
  }

  async #killAtWrite(): Promise<void> {
    const disk = this.#volume?.disk
    disk?.killAtWrite(this.#random, (what) => this.#current.end(`is killed as it is about to ${what}`))
    if (await comesTrue(this.time, WRITE_MS, () => !this.#current.listens)) this.counts.killsAtWrites++
    disk?.cancelKill()
  }

  #mayCutPower(): void {
    const { faults, seed } = this.settings
    if (!faults.includes('power-cut') || !this.#host.hasVolume || !hasRestores(seed)) return
    if (this.#random.next() >= RESTORE_SHARE.powerCut) return
    this.counts.powerCuts++
    this.trace.add(this.time.now(), 'the power is cut', -1)
    this.#volume?.disk.cutPower(this.#random)
    this.kept.diskWentBack('power cut')
  }

  /** Call this while no server runs. If the rooms `areInDatabase`, an older disk must cost nothing. */
  #mayRestore(areInDatabase: boolean): void {
    const { settings, time, trace, kept, counts } = this
    const random = this.#random
    if (!settings.faults.includes('crash') || !hasRestores(settings.seed) || this.play.stage.isResting) return
    if (this.#host.hasVolume && random.next() < RESTORE_SHARE.disk) {
      counts.olderDisks++
      trace.add(time.now(), 'an older disk is restored', -1)
      this.#volume?.disk.restore(random)
      if (areInDatabase) kept.diskWentBackAfterHandover()
      else kept.diskWentBack('restored volume')
    }
    const { database } = this.play.stage
    const backup = database?.versions[random.int(0, database.versions.length - 1)]
    if (backup !== undefined && random.next() < RESTORE_SHARE.database) {
      counts.olderDatabases++
      trace.add(time.now(), 'an older database is restored', -1)
      database?.restore(backup)
      kept.mayFence = true
    }
  }

  #release(build: BuildName | undefined): void {
    if (build === undefined || this.history === undefined) return
    this.history.add(build)
    this.#current.build = build
    this.#spare.build = build
    this.kept.released(this.history.takesAll)
  }

  #start(container: Container): void {
    if (this.#volume === undefined || !this.#host.hasVolume)
      this.#volume = { id: `volume-${container.index}-${container.boot}`, disk: new DiskFaults() }
    container.start(this.#volume)
  }

  async #stop(container: Container): Promise<void> {
    const { time, trace, invariants } = this
    const mayWait = !this.#host.hasVolume && this.counts.kills > 0
    const payoutMs = this.play.has('payouts') || this.play.has('bank') ? STOP_MS.forPayouts : 0
    const diskMs = this.play.diskTrouble.isRecent ? TROUBLE_MS.max : 0
    const usualMs = diskMs + payoutMs + STOP_MS[mayWait ? 'afterLostVolume' : 'usual']
    const limitMs = this.databaseFaults ? diskMs + LONGEST_STOP_MS : usualMs
    const untilMs = time.now() + limitMs
    let isDone = false
    trace.add(time.now(), 'is asked to stop', container.index)
    container.process?.stop().then(
      () => {
        isDone = true
      },
      (error: unknown) => invariants.accuse('threw', String(error)),
    )
    while (!isDone && time.now() < untilMs) await this.#pass(LOOK_MS)
    if (!isDone) invariants.accuse('server did not stop', `within ${limitMs} ms`)
    container.end('exits')
  }

  #pass(ms: number): Promise<void> {
    return passUntil(this.time, this.time.now() + ms)
  }
}
