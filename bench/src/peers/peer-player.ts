/** A simulated player who plays through the client of any framework, with the same inputs as those of the load bench. */
import { InputGenerator, type LoadPlayer } from '../harness/raw-player.ts'
import type { Client, ClientUser, Connect, Input, Place } from './client.ts'
import { AIM_STEPS, type MovementMonitor } from './movement-monitor.ts'

/** A player's place in a room whose moves are checked. */
export interface Watched {
  readonly watch: MovementMonitor
  readonly index: number
}

const RADIANS_PER_STEP = (2 * Math.PI) / AIM_STEPS

export class PeerPlayer implements LoadPlayer, ClientUser {
  states = 0
  bytesIn = 0
  failure: string | undefined
  input: Input
  private readonly inputGenerator: InputGenerator
  private readonly watched: Watched | undefined
  private client: Client | undefined
  private isMoving = false
  private hasLeft = false

  constructor(connect: Connect, place: Place, seed: number, watched?: Watched) {
    this.watched = watched
    this.inputGenerator = new InputGenerator(seed, place.hz)
    if (watched !== undefined) this.inputGenerator.aim = watched.watch.firstAim(watched.index)
    this.input = this.inputOfHand(false)
    connect(place, this).then(
      (client) => {
        if (this.hasLeft) client.leave()
        else this.client = client
      },
      (error: unknown) => this.onEnd(String(error)),
    )
  }

  get watches(): boolean {
    return this.watched !== undefined
  }

  get playing(): boolean {
    return this.isMoving && this.failure === undefined
  }

  sendInput(): void {
    if (this.states > 0 && this.failure === undefined) this.client?.sendInput?.()
  }

  onInputSent(): void {
    const { inputGenerator, watched } = this
    if (this.isMoving) watched?.watch.sent(watched.index, inputGenerator.aim, performance.now())
    else if (watched?.watch.allKnown === false) return
    this.isMoving = true
    const { dashes } = inputGenerator
    inputGenerator.move()
    this.input = this.inputOfHand(inputGenerator.dashes > dashes)
  }

  onBytes(bytes: number): void {
    this.bytesIn += bytes
  }

  onState(): void {
    this.states++
  }

  onPlayer(id: string | number, aim: number, x: number, y: number): void {
    const steps = (Math.round(aim / RADIANS_PER_STEP) + AIM_STEPS / 2) & (AIM_STEPS - 1)
    this.watched?.watch.saw(this.watched.index, id, steps, x, y, performance.now())
  }

  onEnd(why: string): void {
    if (!this.hasLeft) this.failure ??= why
  }

  leave(): void {
    this.hasLeft = true
    this.client?.leave()
    this.client = undefined
  }

  private inputOfHand(dash: boolean): Input {
    const { x, y, aim, fire } = this.inputGenerator
    return { x, y, aim: (aim - AIM_STEPS / 2) * RADIANS_PER_STEP, fire, dash }
  }
}
