/** A place in which a host runs a single server. It has two, so that it can run the next server beside the old one. */
import type { SeededRandom } from '@tickmesh/shared'
import type { BuildName } from '../game/builds.ts'
import { MachineClock } from '../machine-clock.ts'
import type { PlayedMachine, PlayedProcess } from '../play/played-machine.ts'
import { type ServerGround, SingleServer, type Volume } from './single-server.ts'

/** The wall clocks of two processes differ by up to this much. */
export const SKEW_MS = 100

export class Container implements PlayedMachine {
  readonly index: number
  readonly self = { url: 'ws://10.0.0.1:8080' }
  patch = 0
  boot = 1
  clock: MachineClock
  build: BuildName | undefined
  process: SingleServer | undefined
  readonly #ground: ServerGround
  readonly #random: SeededRandom

  constructor(index: number, ground: ServerGround, random: SeededRandom) {
    this.index = index
    this.#ground = ground
    this.#random = random
    this.clock = this.#newClock()
  }

  get listens(): boolean {
    return this.process !== undefined
  }

  accept(what: (process: PlayedProcess) => void): void {
    if (this.process !== undefined) what(this.process)
  }

  start(volume: Volume): void {
    const { time, trace } = this.#ground
    this.clock = this.#newClock()
    trace.add(time.now(), 'starts', this.index, this.build)
    this.process = new SingleServer(this, this.#ground, volume, () => this.#random.uint32())
  }

  /** Ends the process at once. */
  end(why: string): void {
    const { time, trace, play } = this.#ground
    trace.add(time.now(), why, this.index)
    this.process?.gone()
    this.process = undefined
    // A process that is killed at a write still finishes its call, but must not reach the database.
    this.boot++
    play().lines.processDied(this.index)
  }

  #newClock(): MachineClock {
    const localMs = 1_000 + 1e6 * this.#random.next()
    return new MachineClock(this.#ground.time, localMs, 1, 1.79e12 - localMs + SKEW_MS * this.#random.next())
  }
}
