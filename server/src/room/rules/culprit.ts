/**
 * Names the step, motion or `onContact` that a throw is blamed on. The simulation records what runs, so nothing is guessed.
 * A command is blamed on its sender, which may have taken a price for it.
 */
import { type CompiledEntity, GAME_STEP, type Simulation } from '@tickmesh/shared/internal'

export interface FailedCall {
  readonly culprit: Culprit
  /** The function that has thrown. */
  readonly name: string
  readonly error: unknown
}

export class Culprit {
  /** An entity's id, or `GAME_STEP`. */
  entity = 0
  /** For an `onContact`: the id of what the entity touches. */
  touching: number | undefined = undefined
  /** The seat for which the code acts, or 0. */
  seat = 0
  isMotion = false
  /** Has the bit of each seat whose press the code has read. */
  pressesRead = 0

  /** Makes this the code that is running. */
  note({ context, world }: Simulation): this {
    const { stepping, entityId, touching } = context
    this.touching = touching
    this.entity = touching === undefined ? stepping : entityId
    // A motion gets no `ctx`, which still describes an earlier step.
    this.isMotion = this.entity !== GAME_STEP && this.entity !== entityId
    this.seat = this.isMotion ? (world.find(stepping)?.owner ?? 0) : context.seat
    this.pressesRead = this.isMotion ? 0 : world.pressesRead
    return this
  }

  /** Stays the same from run to run. */
  get key(): number | string {
    return this.touching === undefined ? this.entity : contactKeyOf(this.entity, this.touching)
  }

  /** Also finds an entity that the tick has despawned. Undefined for the game's `step`. */
  typeIn({ world }: Simulation): CompiledEntity | undefined {
    return world.tables.find((table) => table.rowOf(this.entity) >= 0)?.type
  }

  nameIn(sim: Simulation): string {
    const type = this.typeIn(sim)
    if (type === undefined) return 'step'
    return `entities.${type.name}.${this.touching !== undefined ? 'onContact' : this.isMotion ? 'motion' : 'step'}`
  }

  /** The seat whose press the code has read: its own, or else the only one. 0 if there is no such seat. */
  presserIn({ game, inputs }: Simulation): number {
    if (this.pressesRead === 0) return 0
    const seats = Array.from({ length: game.seatRows }, (_, seat) => seat)
    const read = seats.filter((seat) => inputs.hasPress(seat) && (this.pressesRead & (1 << seat)) !== 0)
    if (read.includes(this.seat)) return this.seat
    return read.length === 1 ? (read[0] ?? 0) : 0
  }
}

export function contactKeyOf(entity: number, touching: number): string {
  return `${entity} ${touching}`
}
