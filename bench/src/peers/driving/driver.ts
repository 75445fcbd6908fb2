/** A player of the load game whose hands follow the clock, so they do the same however often a client reads them. */
import { InputGenerator } from '../../harness/raw-player.ts'
import type { Input } from '../client.ts'
import { AIM_STEPS } from '../movement-monitor.ts'

/** As fast as in the load bench. The aim then differs in any two inputs that are 4 ms or more apart. */
const AIM_STEPS_PER_TICK = 4.5
/** No multiple of the ticks between two states, so that dashes meet each phase of them. */
const OFTEN_TICKS = 91

export class Driver {
  private readonly inputGenerator: InputGenerator
  private readonly hz: number
  private readonly startMs: number
  /** Undefined if the player dashes only by chance. */
  private readonly dashPhase: number | undefined
  private ticks = 0
  private dashes = 0
  private hasJustDashed = false

  /** The aim turns all the time. `dashesOften` gives a few players enough dashes to measure latency. */
  constructor(seed: number, hz: number, nowMs: number, dashesOften = false) {
    this.dashPhase = dashesOften ? (seed * 37) % OFTEN_TICKS : undefined
    this.inputGenerator = new InputGenerator(seed, hz)
    this.hz = hz
    this.startMs = nowMs
  }

  /** Each dash is in exactly one result, and never in two results in a row. */
  read(nowMs: number): Input {
    const { inputGenerator } = this
    const ticks = ((nowMs - this.startMs) * this.hz) / 1000
    for (; this.ticks < ticks; this.ticks++) {
      inputGenerator.move()
      if (this.ticks % OFTEN_TICKS === this.dashPhase) inputGenerator.dashes++
    }
    const dash = inputGenerator.dashes > this.dashes && !this.hasJustDashed
    if (dash) this.dashes++
    this.hasJustDashed = dash
    const turns = ((ticks * AIM_STEPS_PER_TICK) / AIM_STEPS) % 1
    const aim = (turns - 0.5) * 2 * Math.PI
    return { x: inputGenerator.x, y: inputGenerator.y, aim, fire: inputGenerator.fire, dash }
  }
}

/** True if a server that holds the last input must get `next`. */
export function isNews(next: Input, last: Input): boolean {
  return next.dash || next.x !== last.x || next.y !== last.y || next.aim !== last.aim || next.fire !== last.fire
}
