/**
 * Releases new versions of the game during a simulation, and goes back to earlier ones. One machine after the other drains,
 * and starts again with the other version. Other faults go on meanwhile.
 */
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { Machine } from './machine.ts'
import { BUILDS, type BuildName } from './play/tally-game.ts'
import type { Trace } from './trace.ts'

export interface ReleaseField {
  readonly time: VirtualScheduler
  readonly trace: Trace
  readonly machines: readonly Machine[]
  /** Whether the cluster still has a majority without this machine. */
  isSpared(machine: Machine): boolean
}

const LOOK_MS = 100
const MAX_GAP_MS = 5_000
/** The time limit of a drain is drawn from this range. Players who reload need some of it, and an empty room waits 5 s. */
const DRAIN_MS = { least: 1_000, most: 9_000 }
/** A shard that has not left the cluster this long after its time limit is killed. */
const KILL_MS = 5_000
/** The operator waits this long at most until a new shard is ready. */
const READY_MS = 4_000
const BACK_SHARE = 0.4

export class Releases {
  readonly counts = { releases: 0, rollbacks: 0 }
  isUnderWay = false
  readonly #field: ReleaseField
  readonly #random: SeededRandom
  #build: BuildName = BUILDS[0]
  #before: BuildName | undefined

  constructor(field: ReleaseField, random: SeededRandom) {
    this.#field = field
    this.#random = random
  }

  /** Begins one release after the other, until `untilMs`. The last one may end later. */
  start(untilMs: number): void {
    const { time } = this.#field
    const atMs = time.now() + MAX_GAP_MS * this.#random.next()
    if (atMs < untilMs) time.at(atMs, () => this.#release(() => this.start(untilMs)))
  }

  #release(done: () => void): void {
    const { machines, time, trace } = this.#field
    const others = BUILDS.filter((build) => build !== this.#build)
    const back = this.#random.next() < BACK_SHARE ? this.#before : undefined
    const build = back ?? others[this.#random.int(0, others.length - 1)] ?? this.#build
    this.counts.releases++
    if (build === this.#before) this.counts.rollbacks++
    this.#before = this.#build
    this.#build = build
    this.isUnderWay = true
    trace.add(time.now(), 'fault: release', -1, build)
    const roll = ([machine, ...rest]: readonly Machine[]): void => {
      if (machine !== undefined) return this.#replace(machine, () => roll(rest))
      this.isUnderWay = false
      done()
    }
    roll(machines)
  }

  #replace(machine: Machine, done: () => void): void {
    const { time, isSpared } = this.#field
    const { process } = machine
    machine.build = this.#build
    if (process === undefined) return done()
    const endMs = time.now() + DRAIN_MS.least + (DRAIN_MS.most - DRAIN_MS.least) * this.#random.next()
    const look = (): void => {
      if (machine.process !== process) return this.#awaitReady(machine, time.now() + READY_MS, done)
      const leftMs = endMs - time.now()
      if (leftMs < -KILL_MS && isSpared(machine)) {
        machine.crash('is killed after its drain')
        machine.start()
      } else if (isSpared(machine) || this.#allHaveLeases())
        machine.accept(({ node, played }, nowMs) => {
          played.drain()
          node.drain(nowMs)
          if (leftMs <= 0) node.leave(nowMs)
          else if (node.versions.isLast) played.playOn(leftMs)
        })
      time.at(time.now() + LOOK_MS, look)
    }
    look()
  }

  /** Then a shard can leave in order, even from a cluster that could not lose it by a crash. */
  #allHaveLeases(): boolean {
    return this.#field.machines.every(({ process, clock }) => process?.node.mayAct(clock.localMs) !== false)
  }

  #awaitReady(machine: Machine, untilMs: number, done: () => void): void {
    const { time } = this.#field
    if (machine.process?.node.mayAct(machine.clock.localMs) === true || time.now() >= untilMs) done()
    else time.at(time.now() + LOOK_MS, () => this.#awaitReady(machine, untilMs, done))
  }
}
