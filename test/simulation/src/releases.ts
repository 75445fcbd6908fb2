/**
 * Releases new versions of the game during a simulation, and goes back to earlier ones. One machine after the other drains,
 * with all its shards at once, and starts again with the other version. Other faults go on meanwhile.
 */
import type { SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import { type BuildName, FULL_BUILD } from './game/builds.ts'
import type { Invariants } from './invariants.ts'
import type { Machine } from './machine.ts'
import type { Process } from './process.ts'
import { ReleaseHistory } from './release-history.ts'
import type { Trace } from './trace.ts'
import type { Zone } from './zones.ts'

export interface ReleaseField {
  readonly time: VirtualScheduler
  readonly trace: Trace
  readonly invariants: Invariants
  readonly hasFaults: boolean
  readonly hasSaves: boolean
  readonly machines: readonly Machine[]
  readonly zones: readonly Zone[]
  /** Whether the cluster still has a majority without this machine. */
  isSpared(machine: Machine): boolean
}

const LOOK_MS = 100
const MAX_GAP_MS = 3_000
/** The time limit of a drain is drawn from this range. Players who reload need some of it, and an empty room waits 5 s. */
const DRAIN_MS = { min: 1_000, max: 9_000 }
/** A shard that has not left the cluster this long after its time limit is killed. */
const KILL_MS = 5_000
/** The operator waits this long at most until a new shard is ready. */
const READY_MS = 4_000
/** Like a real shard, a simulated one spends at most this share of its drain on waiting for moves. */
const MOVING_SHARE = 0.6
/** Without faults, matches must have left a draining shard after this time, if the other version takes them. */
const MOVED_ON_MS = 4_000
/** This share of the releases is rolled back before it has reached all machines. */
const TURNED_SHARE = 0.25

export class Releases {
  readonly history: ReleaseHistory
  isUnderWay = false
  readonly #field: ReleaseField
  readonly #random: SeededRandom

  constructor(field: ReleaseField, random: SeededRandom) {
    this.#field = field
    this.#random = random
    this.history = new ReleaseHistory(field.hasSaves)
  }

  /** Begins one release after the other, until `untilMs`. The last one may end later, and lets all players in again. */
  start(untilMs: number): void {
    const { time } = this.#field
    const atMs = time.now() + MAX_GAP_MS * this.#random.next()
    if (atMs < untilMs) time.at(atMs, () => this.#release(this.history.draw(this.#random), () => this.start(untilMs)))
    else if (this.history.locksOut) this.#release(FULL_BUILD, () => {}, false)
  }

  #release(build: BuildName, done: () => void, mayTurn = true): void {
    const { zones, time, trace } = this.#field
    const before = this.history.build
    this.history.add(build)
    this.isUnderWay = true
    trace.add(time.now(), 'fault: release', -1, build)
    const running = zones.filter((zone) => zone.some(({ process }) => process !== undefined))
    const isTurned = mayTurn && running.length > 1 && this.#random.next() < TURNED_SHARE
    const turnAt = isTurned ? running[this.#random.int(1, running.length - 1)] : undefined
    const roll = ([zone, ...rest]: readonly Zone[]): void => {
      if (zone === undefined) {
        this.isUnderWay = false
        done()
      } else if (zone === turnAt) {
        this.history.counts.rollbacksMidway++
        this.#release(before, done, false)
      } else {
        const outdated = zone.filter((machine) => machine.build !== build)
        let left = outdated.length
        if (left === 0) roll(rest)
        for (const machine of outdated) {
          machine.build = build
          this.#replace(machine, () => --left === 0 && roll(rest))
        }
      }
    }
    roll(zones)
  }

  /** Replaces one shard after the other by one with this patch. Each drain gets the longest time. */
  patch(patch: number, [machine, ...rest] = this.#field.machines): void {
    this.isUnderWay = machine !== undefined
    if (machine === undefined) return
    this.#field.trace.add(this.#field.time.now(), 'gets the patch', machine.index, patch)
    machine.patch = patch
    this.#replace(machine, () => this.patch(patch, rest), DRAIN_MS.max)
  }

  #replace(machine: Machine, done: () => void, minMs = DRAIN_MS.min): void {
    const { time, isSpared } = this.#field
    const { process } = machine
    if (process === undefined) return done()
    const startMs = time.now()
    const drainMs = minMs + (DRAIN_MS.max - minMs) * this.#random.next()
    const look = (): void => {
      if (machine.process !== process) return this.#awaitReady(machine, time.now() + READY_MS, done)
      const leftMs = startMs + drainMs - time.now()
      if (leftMs < -KILL_MS && isSpared(machine)) {
        machine.crash('is killed after its drain')
        machine.start()
      } else if (isSpared(machine) || this.#allHaveLeases())
        machine.accept((_, nowMs) => this.#drain(process, time.now() - startMs, drainMs, nowMs))
      time.at(time.now() + LOOK_MS, look)
    }
    look()
  }

  /** Does what a real shard does that has drained for `sinceMs`. It leaves as soon as it has no match. */
  #drain({ node, played, light, index }: Process, sinceMs: number, drainMs: number, nowMs: number): void {
    const { hasFaults, invariants } = this.#field
    light.endAll()
    played.drain()
    node.drain(nowMs, MOVING_SHARE * drainMs)
    const mustHaveLeft = !hasFaults && sinceMs > MOVED_ON_MS && this.history.takesAll
    if (mustHaveLeft && played.running.size > 0 && (node.view?.members.length ?? 0) > 1)
      invariants.accuse('match did not move on', `shard ${index} still runs ${[...played.running.keys()]}`)
    const isMoving = played.mayMove && sinceMs < MOVING_SHARE * drainMs
    if (sinceMs >= drainMs || played.host.rooms.size === 0) node.leave(nowMs)
    else if (node.versions.isLast && !isMoving) played.playOn(drainMs - sinceMs)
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
