/** Like `TeleportShifts`, for a viewer that gets a series of whole worlds, as spectators and kill cams do. */
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  type CompiledEntity,
  type CompiledGame,
  HEADER_COUNTS,
  TELEPORT_MASK,
} from '@tickmesh/shared/internal'
import { shiftedFlags } from './teleport-shifts.ts'

/** The entities of one world: how many each type has, and then the ids and shifts of all. */
interface Shown {
  readonly counts: Int32Array
  readonly ids: Int32Array
  readonly shifts: Uint8Array
}

export class TeleportRecount {
  readonly #entities: readonly CompiledEntity[]
  #previous: Shown
  #next: Shown

  constructor({ entities }: CompiledGame) {
    const total = entities.reduce((sum, { rows }) => sum + rows, 0)
    const shown = () => ({
      counts: new Int32Array(entities.length),
      ids: new Int32Array(total),
      shifts: new Uint8Array(total),
    })
    this.#entities = entities
    this.#previous = shown()
    this.#next = shown()
  }

  /** In the next world, every entity counts as new in view. */
  forget(): void {
    this.#previous.counts.fill(0)
  }

  /** Replaces the true counts in the series' next world with the viewer's. */
  apply(world: Int32Array): void {
    const previous = this.#previous
    const next = this.#next
    for (let index = 0, from = 0, to = 0; index < this.#entities.length; index++) {
      const { base, rows } = this.#entities[index] as CompiledEntity
      const count = world[HEADER_COUNTS + index] as number
      const end = from + (previous.counts[index] as number)
      for (let row = 0; row < count; row++) {
        const id = world[base + COLUMN_ID * rows + row] as number
        const at = base + COLUMN_FLAGS * rows + row
        while (from < end && (previous.ids[from] as number) < id) from++
        const wasShown = from < end && previous.ids[from] === id
        const shift = wasShown ? (previous.shifts[from] as number) : (world[at] as number) & TELEPORT_MASK
        world[at] = shiftedFlags(world[at] as number, shift)
        next.ids[to] = id
        next.shifts[to++] = shift
      }
      next.counts[index] = count
      from = end
    }
    this.#previous = next
    this.#next = previous
  }
}
