/**
 * Causes random faults, which depend only on the run's seed. Most faults end by themselves. Crashes always leave a
 * majority of the voters running. Otherwise the cluster would rightly do nothing, and the run would test nothing. Only
 * a restart of the whole cluster stops all machines.
 */
import { type Membership, majorityOf } from '@tickmesh/server/cluster'
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import { LAN, type SimulatedNetwork } from '../../../shared/test/network/simulated-network.ts'
import { hasCrashLoops, hasRestores } from './disk-faults.ts'
import { FAULTS, type FaultName } from './fault-names.ts'
import { type FeatureName, hasOwnDisks } from './game/feature-names.ts'
import type { Machine } from './machine.ts'
import { passUntil } from './pass-time.ts'
import type { GameplayApi } from './play/gameplay-api.ts'
import type { Match } from './play/match.ts'
import { ownerOf, RETURN_MS } from './play/owners.ts'
import { STEPS, StepFaults, type StepGround, type StepWhat, stepName, UPGRADE_STEPS } from './step-faults.ts'
import { LOOP_CRASHES } from './throw-trials.ts'
import type { Trace } from './trace.ts'
import type { Zone } from './zones.ts'

export interface FaultField {
  readonly time: VirtualScheduler
  readonly network: SimulatedNetwork
  readonly trace: Trace
  readonly machines: readonly Machine[]
  readonly zones: readonly Zone[]
  /** This many machines form the cluster at the start. The others join and leave during the run. */
  readonly shards: number
  readonly seed: number
  readonly hasAuthority: boolean
  readonly features: readonly FeatureName[]
  /** Returns the newest two lists of the cluster's members. Some shards may still use the older one. */
  newestViews(): readonly Membership[]
  play(): GameplayApi
  /**
   * The index in `STEPS` of the first fault to cause. `STEPS` lists the faults that happen right before or after a
   * message.
   */
  readonly firstStep: number
}

const MEAN_GAP_MS = 800
/** A cluster that hardly recovers has few upgrades, trades or ratings. So runs with these draw one of three gaps. */
const MEAN_GAPS_MS = [MEAN_GAP_MS, 2_000, 5_000]
const STEP_REST_MS = 1_500
/** Longer, so that the next attempt to upgrade the match may succeed. */
const UPGRADE_REST_MS = 5_000
const USUAL_RATE = 500e-6
const WORST_RATE = 0.08

/** These faults happen twice as often as the others. */
const OFTEN: ReadonlySet<FaultName> = new Set([
  'crash',
  'hang',
  'partition',
  'oneway',
  'reject',
  'move',
  'power-cut',
  'disk',
  'late-boot',
])

/** No player may notice these. Some runs have no others, so that they can check that. */
const GENTLE: ReadonlySet<FaultName> = new Set(['move', 'duplicate', 'reorder', 'wall'])
const GENTLE_EVERY = 11
/** Some runs have only slow shards, so that they can check that none is removed. */
const SLOW_EVERY = 7
/** A minute without a lease doubles the time that a run takes. */
const LOST_LEASE_EVERY = 6
const LOST_LEASE_MS = 60_000
/** A shard whose turns take longer is as good as frozen. */
const LONGEST_TURN_MS = 1_000
/** In this share of the cases all shards are slow at once, as when another program takes their machine's cores. */
const ALL_SLOW_SHARE = 0.25
/** On a physical machine with several shards, this share of the crashes takes all of them. */
const WHOLE_MACHINE_SHARE = 0.4

const PAYOUT_CRASH_SHARE = 0.12
const LOOP_LOOK_MS = 500
/** Half of these take longer than the name of a room waits. */
const LATE_BOOT_MS = { min: 6_000, max: 40_000 }

export function restartAtOnce(machines: readonly Machine[]): void {
  const running = machines.filter(({ listens }) => listens)
  for (const machine of running) machine.crash('crashes with all others')
  for (const machine of running) machine.start()
}

export class Faults {
  count = 0
  readonly struck = new Set<FaultName>()
  readonly isGentle: boolean
  readonly isOnlySlow: boolean
  readonly steps: StepFaults
  readonly upgradeSteps: StepFaults
  readonly #field: FaultField
  readonly #random: SeededRandom
  readonly #names: readonly FaultName[]
  /** True if clocks in this run may be wrong by up to 8 %. */
  readonly #wildClocks: boolean
  readonly #strikesSteps: boolean
  readonly #losesLeases: boolean
  readonly #meanGapMs: number
  readonly #hasJournals: boolean
  readonly #hasOwnDisks: boolean
  readonly #restoresDisks: boolean
  #stopped = false
  /** Whether all shards have restarted while the late one was a voter, so that their disks name it. */
  #isLateShardSaved = false

  constructor(field: FaultField, random: SeededRandom, given: readonly FaultName[]) {
    this.#field = field
    this.#random = random
    const { features } = field
    this.#hasJournals = features.includes('journals') || features.includes('shared-disk')
    this.#hasOwnDisks = hasOwnDisks(features)
    this.#restoresDisks = this.#hasOwnDisks && hasRestores(field.seed)
    // Without journals, restarts of the whole cluster happen only in a quarter of the runs.
    const rare = random.next() < 0.25 || this.#hasJournals
    const isGentleSeed = field.seed % GENTLE_EVERY === 0 && given.length === FAULTS.length
    const isSlowSeed = field.seed % SLOW_EVERY === 0 && given.length === FAULTS.length
    const allowed: readonly FaultName[] = isGentleSeed ? [...GENTLE] : isSlowSeed ? ['slow'] : given
    this.isOnlySlow = String(allowed) === 'slow'
    // A store has faults of its own, whichever others are given.
    const hasStore = field.hasAuthority || features.includes('saves') || features.includes('ranked')
    this.isGentle = isGentleSeed || given.every((name) => GENTLE.has(name) && !hasStore)
    const needsCalm = features.some((name) => name === 'versions' || name === 'saves' || name === 'ranked')
    this.#wildClocks = random.next() < 0.3
    this.#meanGapMs = MEAN_GAPS_MS[needsCalm && !this.isGentle ? random.int(0, 2) : 0] ?? MEAN_GAP_MS
    // `StepFaults` causes the fault `step`, and `lost-lease` comes last, so they are not chosen here.
    const fits: Partial<Record<FaultName, boolean>> = {
      step: false,
      'lost-lease': false,
      disk: this.#hasJournals,
      'restart-all': rare,
      'crash-loop': this.#hasJournals && hasCrashLoops(field.seed),
      'power-cut': this.#hasJournals && hasRestores(field.seed),
      'late-boot': this.#hasOwnDisks,
    }
    const drawn = allowed.filter((name) => fits[name] !== false)
    this.#losesLeases = allowed.includes('lost-lease') && (field.seed % LOST_LEASE_EVERY === 3 || given.length === 1)
    this.#strikesSteps = allowed.includes('step')
    this.#names = [...drawn, ...drawn.filter((name) => OFTEN.has(name))]
    const ground: StepGround = {
      time: field.time,
      steps: STEPS,
      restMs: STEP_REST_MS,
      isPlayed: (room) => field.play().rooms.includes(room),
      strike: (what, at, from, to) => this.#strikeAt(what, at, from, to),
      struck: (step) => {
        this.count++
        this.struck.add('step')
        field.trace.add(field.time.now(), 'step fault:', -1, stepName(step))
      },
    }
    this.steps = new StepFaults(ground, field.firstStep)
    const buildAt = (index: number) => field.machines[index]?.process?.played.build
    const strike: StepGround['strike'] = (what, at, from, to) =>
      buildAt(from) !== buildAt(to) && this.#strikeAt(what, at, from, to)
    this.upgradeSteps = new StepFaults(
      { ...ground, steps: UPGRADE_STEPS, restMs: UPGRADE_REST_MS, strike },
      field.firstStep,
    )
  }

  /** Returns at which speed a machine's clock runs. 1 is correct. */
  drawRate(): number {
    if (!this.#names.includes('drift')) return 1
    const bound = this.#wildClocks ? WORST_RATE : USUAL_RATE
    return 1 + bound * (2 * this.#random.next() - 1)
  }

  get wildClocks(): boolean {
    return this.#wildClocks && this.#names.includes('drift')
  }

  start(): void {
    if (this.#names.length > 0) this.#later()
    if (this.#strikesSteps) this.steps.start()
    if (this.#strikesSteps && this.#field.features.includes('versions')) this.upgradeSteps.start()
  }

  /** Call this when a payout begins. Random crashes would seldom meet one. */
  mayCrashSoon(machine: number): void {
    if (!this.#names.includes('crash') || this.#random.next() >= PAYOUT_CRASH_SHARE) return
    this.#after(this.#drawMs(10, 600), () => this.#crash(this.#field.machines[machine]))
  }

  /** Ends all faults, lets no new ones begin, and restarts the machines that are down. */
  heal(): void {
    this.#stopped = true
    this.steps.stop()
    this.upgradeSteps.stop()
    const { network, machines, shards, time, trace } = this.#field
    trace.add(time.now(), 'all faults end', -1)
    network.heal()
    network.weather = { ...LAN }
    for (const machine of machines) {
      // A leaving shard will start again, because the cluster may need it for a majority.
      if (machine.process !== undefined) machine.process.isLeaving = false
      machine.journals.cancelKill()
      machine.recover()
      if (machine.process === undefined && (machine.index < shards || machine.boot > 0)) machine.start()
    }
  }

  /** Call this after `heal`. The other faults would make such a long one too costly. */
  async strikeLast(): Promise<void> {
    if (!this.#losesLeases) return
    this.count++
    this.struck.add('lost-lease')
    const { time, network, trace, machines, play } = this.#field
    const owners = play().rooms.flatMap((room) => ownerOf(machines, room) ?? [])
    const owner = owners[Math.floor(owners.length * this.#random.next())]
    const choices = owner === undefined ? [] : [[owner], [owner], [owner, ...this.#standbysOf(owner)]]
    const victims = (choices[this.#random.int(0, 3)] ?? machines).map(({ index }) => index)
    trace.add(time.now(), 'fault: lost-lease', -1, victims.join())
    // The victims keep their clients and their database, so only the missing lease stops them.
    for (const victim of victims)
      for (const { index } of machines) {
        if (index === victim) continue
        network.cut(victim, index)
        network.cut(index, victim)
      }
    await passUntil(time, time.now() + LOST_LEASE_MS)
    network.heal()
  }

  #standbysOf(owner: Machine): Machine[] {
    return this.#field.machines.filter(({ process }) =>
      [...(process?.node.standby.held.values() ?? [])].some((copy) => copy.owner === owner.process?.shardId),
    )
  }

  #later(): void {
    const { time } = this.#field
    time.at(time.now() - Math.log(1 - this.#random.next()) * this.#meanGapMs, () => {
      if (this.#stopped) return
      this.#strike()
      this.#later()
    })
  }

  #strike(): void {
    const name = this.#names[this.#random.int(0, this.#names.length - 1)]
    if (name === undefined) return
    this.count++
    this.struck.add(name)
    const { trace, time } = this.#field
    trace.add(time.now(), `fault: ${name}`, -1)
    if (this.#restoresDisks) for (const { journals } of this.#field.machines) journals.backUp()
    switch (name) {
      case 'crash':
        return this.#hasJournals && this.#random.next() < 0.5 ? this.#crashAtWrite() : void this.#crash()
      case 'hang':
        return this.#running()?.hang(this.#random.next() < 0.5 ? this.#drawMs(80, 1_000) : this.#drawMs(1_500, 6_000))
      case 'slow':
        return this.#slow()
      case 'partition':
        return this.#partition()
      case 'oneway':
        return this.#oneWay()
      case 'reject':
        return this.#reject()
      case 'loss':
        return this.#forAWhile(2_000, 10_000, 'loss', 0.3 * this.#random.next())
      case 'burst':
        return this.#burst(this.#random.int(2, 8))
      case 'duplicate':
        return this.#forAWhile(2_000, 10_000, 'duplicate', 0.3 * this.#random.next())
      case 'reorder':
        return this.#forAWhile(2_000, 10_000, 'reorder', 0.5 * this.#random.next())
      case 'delay':
        return this.#delay()
      case 'drift':
        return this.#running()?.setRate(this.drawRate())
      case 'wall':
        return this.#stepWall()
      case 'churn':
        return this.#churn()
      case 'drain':
        return this.#running()?.accept((process, nowMs) => {
          process.played.drain()
          process.node.drain(nowMs)
        })
      case 'move':
        return this.#move()
      case 'cut-client':
        return this.#cutClient()
      case 'restart-all':
        return this.#restartAll()
      case 'crash-loop':
        return this.#crashLoop(LOOP_CRASHES)
      case 'power-cut':
        return this.#cutPower()
      case 'disk':
        return this.#troubleDisks()
      case 'late-boot':
        return this.#bootLate()
      case 'step':
      case 'lost-lease':
        return
    }
  }

  #stepWall(): void {
    const { machines, features } = this.#field
    const machine = this.#running()
    if (machine === undefined) return
    const byMs = (this.#random.next() - 0.5) * 10 ** this.#random.int(3, 8)
    for (const { clock } of features.includes('shared-disk') ? machines : [machine]) clock.stepWall(byMs)
  }

  #slow(): void {
    const machines = this.#random.next() < ALL_SLOW_SHARE ? this.#field.machines : [this.#running()]
    const [forMs, turnMs] = [this.#drawMs(1_000, 10_000), this.#drawMs(50, LONGEST_TURN_MS)]
    for (const machine of machines) machine?.slowDown(forMs, turnMs)
  }

  #crash(machine = this.#running()): boolean {
    if (machine === undefined || !this.isSpared(machine)) return false
    const zone = this.#field.zones.find((shards) => shards.includes(machine)) ?? []
    if (zone.length > 1 && this.#random.next() < WHOLE_MACHINE_SHARE && this.isSpared(...zone)) {
      for (const shard of zone) shard.crash('dies with its machine')
      this.#after(this.#drawMs(30, 6_000), () => {
        for (const shard of zone) shard.start()
      })
      return true
    }
    const isOnlyMachine = this.#field.hasAuthority && this.#field.machines.length === 1
    if (isOnlyMachine && this.#random.next() < 0.3) {
      machine.replace()
      if (this.#hasOwnDisks) this.#field.play().stage.matches.excuseAll('lost volume')
    } else machine.crash('crashes')
    this.#mayRestoreDisk(machine)
    this.#after(this.#drawMs(30, 6_000), () => machine.start())
    return true
  }

  #crashAtWrite(): void {
    const owner = this.#field.machines.find(({ process }) => (process?.played.running.size ?? 0) > 0)
    owner?.journals.killAtWrite(this.#random, () => this.#crash(owner))
  }

  #mayRestoreDisk({ journals, index }: Machine): void {
    const { time, trace } = this.#field
    if (!this.#restoresDisks || this.#random.next() < 0.5) return
    trace.add(time.now(), 'gets older journals', index)
    journals.restore(this.#random)
    this.#field.play().stage.matches.excuseAll('restored volume')
  }

  #strikeAt(what: StepWhat, at: number, from: number, to: number): boolean {
    const machine = this.#field.machines[at]
    if (machine?.process === undefined || machine.hung) return false
    if (what === 'crash') return this.#crash(machine)
    if (what === 'hang') machine.hang(this.#drawMs(300, 5_000))
    else
      this.#cutFor(
        [
          [from, to],
          [to, from],
        ],
        this.#drawMs(300, 5_000),
      )
    return true
  }

  #cutFor(cuts: readonly (readonly [from: number, to: number])[], ms: number): void {
    const { network } = this.#field
    for (const [from, to] of cuts) network.cut(from, to)
    this.#after(ms, () => {
      for (const [from, to] of cuts) network.mend(from, to)
    })
  }

  /** Moves a room with a real match to another shard, as an operator would. */
  #move(): void {
    const { machines, play } = this.#field
    const { moves } = play()
    const rooms = machines.flatMap(({ process }) => [...(process?.played.running.keys() ?? [])])
    const room = rooms[this.#random.int(0, Math.max(0, rooms.length - 1))] ?? ''
    const machine = machines.find(({ process }) => process?.played.running.has(room) === true)
    const members =
      machine?.process?.node.view?.members.filter((member) => member.life !== machine.process?.shardId) ?? []
    const to = members[this.#random.int(0, Math.max(0, members.length - 1))]
    if (machine === undefined || to === undefined) return
    machine.accept((process, nowMs) =>
      process.node.moves.move(room, to.life, nowMs, (outcome) => void moves[outcome]++),
    )
  }

  /** Cuts a player's connection to all shards, or to one. */
  #cutClient(): void {
    const { machines, play } = this.#field
    const { places } = play()
    const place = places[this.#random.int(0, places.length - 1)]
    if (place === undefined) return
    const only = this.#random.next() < 0.6 ? this.#random.int(0, machines.length - 1) : undefined
    const cuts: [number, number][] = []
    for (const { index } of machines)
      if (only === undefined || only === index) cuts.push([index, place], [place, index])
    this.#cutFor(cuts, this.#drawMs(100, 4_000))
  }

  #restartAll(): void {
    this.#forgetLateShards()
    for (const machine of this.#field.machines) {
      if (machine.process === undefined) continue
      machine.crash('crashes with all others')
      this.#mayRestoreDisk(machine)
      this.#after(this.#drawMs(100, 5_000), () => machine.start())
    }
  }

  #troubleDisks(): void {
    const { machines, play } = this.#field
    const some = this.#hasOwnDisks
      ? machines.flatMap(({ index }) => (this.#random.next() < 0.5 ? index : []))
      : undefined
    play().diskTrouble.strike(this.#random, some)
  }

  /** A run has one late boot, because it has to wait for it. */
  #bootLate(): void {
    const { machines, time } = this.#field
    const owner = machines.find(({ process }) => (process?.played.running.size ?? 0) > 0)
    if (owner === undefined || machines.some(({ journals }) => journals.mountsAtMs > 0)) return
    const standbys = this.#standbysOf(owner)
    const { min, max } = LATE_BOOT_MS
    const isAlone = this.#random.next() < 0.3 && this.isSpared(owner)
    const withStandbys = this.#random.next() < 0.5 && this.isSpared(owner, ...standbys)
    const known = this.#knownMatchesOf(owner)
    const backMs = time.now() + min + (max - min) * this.#random.next()
    owner.crash(`crashes, and is back at ${Math.round(backMs)}`)
    owner.journals.mountsAtMs = backMs
    time.at(backMs, () => owner.start())
    // Its match continues, so its journal is stale in the next cluster.
    if (isAlone) this.#after(this.#drawMs(2_000, min), () => this.#restartAll())
    else if (withStandbys) for (const standby of standbys) this.#crash(standby)
    else {
      this.#restartAll()
      this.#isLateShardSaved = true
    }
    const { awaitedUntilMs } = this.#field.play().stage.matches
    for (const match of known) awaitedUntilMs.set(match, time.now() + RETURN_MS / (1 + WORST_RATE))
  }

  /** The matches of a voter that all shards list. A shard that is cut off cannot know that any other is missing. */
  #knownMatchesOf({ process: owner }: Machine): Match[] {
    const { machines, play } = this.#field
    const nodes = machines.flatMap(({ process }) => process?.node ?? [])
    const isKnown = (room: string) =>
      nodes.every(
        ({ view, lobby }) => view?.voters.includes(owner?.shardId ?? '') && lobby.room(room)?.owner === owner?.shardId,
      )
    return [...(owner?.played.running.keys() ?? [])]
      .filter(isKnown)
      .flatMap((room) => play().stage.matches.of(room) ?? [])
  }

  /** A new cluster does not wait for a shard that a running cluster has removed. */
  #forgetLateShards(): void {
    if (!this.#isLateShardSaved) this.#field.play().stage.matches.awaitedUntilMs.clear()
  }

  /** Each crash follows soon after a match has resumed. */
  #crashLoop(left: number): void {
    const hasResumed = this.#field.machines.some(({ process }) => (process?.played.running.size ?? 0) > 0)
    if (hasResumed) this.#forgetLateShards()
    if (hasResumed) restartAtOnce(this.#field.machines)
    if (left > 1 || !hasResumed) this.#after(LOOP_LOOK_MS, () => this.#crashLoop(left - Number(hasResumed)))
  }

  #cutPower(): void {
    const { machines, play, time, trace } = this.#field
    const disks = (this.#hasOwnDisks ? machines : machines.slice(0, 1)).map(({ journals }) => journals)
    for (const disk of disks) disk.backUp()
    this.#after(this.#drawMs(200, 5_000), () => {
      trace.add(time.now(), 'the power is cut', -1)
      this.#restartAll()
      for (const disk of disks) disk.cutPower(this.#random)
      play().stage.matches.excuseAll('power cut')
    })
  }

  #partition(): void {
    const { machines } = this.#field
    const side = machines.map(() => this.#random.next() < 0.5)
    const cuts: [number, number][] = []
    for (const a of machines) {
      for (const b of machines) if (side[a.index] !== side[b.index]) cuts.push([a.index, b.index])
    }
    this.#cutFor(cuts, this.#drawMs(300, 9_000))
  }

  /** Cuts a machine's connections in one direction only, to all other machines or to one. */
  #oneWay(): void {
    const { machines } = this.#field
    const victim = this.#random.int(0, machines.length - 1)
    const only = this.#random.next() < 0.4 ? this.#random.int(0, machines.length - 1) : undefined
    const outwards = this.#random.next() < 0.5
    const cuts: [number, number][] = []
    for (const { index } of machines) {
      if (index === victim || (only !== undefined && index !== only)) continue
      cuts.push(outwards ? [victim, index] : [index, victim])
    }
    this.#cutFor(cuts, this.#drawMs(300, 8_000))
  }

  /** A machine refuses new connections for a while, although its process runs. This simulates a firewall or proxy. */
  #reject(): void {
    const { machines, network } = this.#field
    const victim = this.#random.int(0, machines.length - 1)
    network.refuse(victim, true)
    this.#after(this.#drawMs(100, 3_000), () => network.refuse(victim, false))
  }

  /**
   * The connection between two machines fails in one direction, again and again, each time for a fraction of a second.
   */
  #burst(left: number): void {
    const { machines, network } = this.#field
    const from = this.#random.int(0, machines.length - 1)
    const to = this.#random.int(0, machines.length - 1)
    if (from === to) return
    network.cut(from, to)
    this.#after(this.#drawMs(50, 700), () => {
      network.mend(from, to)
      if (left > 0 && !this.#stopped) this.#after(this.#drawMs(50, 500), () => this.#burst(left - 1))
    })
  }

  #forAWhile(minMs: number, maxMs: number, what: 'loss' | 'duplicate' | 'reorder', value: number): void {
    const { weather } = this.#field.network
    weather[what] = value
    this.#after(this.#drawMs(minMs, maxMs), () => {
      weather[what] = 0
    })
  }

  #delay(): void {
    const { weather } = this.#field.network
    const { delayMs, jitterMs = 0 } = weather
    weather.delayMs = this.#drawMs(1, 120)
    weather.jitterMs = this.#drawMs(1, 60)
    this.#after(this.#drawMs(500, 6_000), () => {
      weather.delayMs = delayMs
      weather.jitterMs = jitterMs
    })
  }

  /**
   * Chooses a random machine. If it runs, its shard leaves the cluster properly. If it does not run, it starts and
   * joins the cluster.
   */
  #churn(): void {
    const { machines } = this.#field
    const machine = machines[this.#random.int(0, machines.length - 1)]
    if (machine === undefined) return
    const running = machine.process
    if (running === undefined) return machine.start()
    if (!this.isSpared(machine) || running.isLeaving) return
    running.isLeaving = true
    machine.accept((process, nowMs) => process.node.leave(nowMs))
    const { boot } = machine
    // After 5 s the process is stopped, even if its shard has not left the cluster yet.
    this.#after(5_000, () => {
      if (machine.boot === boot) machine.crash('is stopped')
      this.#after(this.#drawMs(100, 4_000), () => machine.start())
    })
  }

  #running(): Machine | undefined {
    const running = this.#field.machines.filter(
      ({ process, hung, pace }) => process !== undefined && (pace === 'slow' || !hung),
    )
    return running[this.#random.int(0, Math.max(0, running.length - 1))]
  }

  /** Returns true if the cluster still has a majority without these machines. */
  isSpared(...lost: Zone): boolean {
    const alive = new Set<string>()
    for (const other of this.#field.machines) {
      if (!lost.includes(other) && other.process !== undefined && !other.process.isLeaving)
        alive.add(other.process.shardId)
    }
    // An authority breaks a tie, and lets a single shard start again.
    const needed = (voters: number) =>
      !this.#field.hasAuthority ? majorityOf(voters) : voters === 1 ? 0 : Math.ceil(voters / 2)
    return this.#field
      .newestViews()
      .every(({ voters }) => voters.filter((shardId) => alive.has(shardId)).length >= needed(voters.length))
  }

  #after(ms: number, run: () => void): void {
    const { time } = this.#field
    time.at(time.now() + ms, () => {
      if (!this.#stopped) run()
    })
  }

  /** Draws a random duration. Short ones are more likely than long ones. */
  #drawMs(minMs: number, maxMs: number): number {
    return minMs * (maxMs / minMs) ** this.#random.next()
  }
}
