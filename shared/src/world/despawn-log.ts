/** Keeps the rows of recently despawned entities. No snapshot has the place at which a bullet ended, so this does. */
import { COLUMN_ID, type CompiledEntity } from '../game/compiled-game.ts'
import { TickLog } from './tick-log.ts'

/** The key is the id, which is the first column. So `find` returns where an entity's columns begin. */
export class DespawnLog extends TickLog {
  readonly #type: CompiledEntity

  constructor(type: CompiledEntity, keptTicks: number) {
    super(type.columns - 1, keptTicks)
    this.#type = type
  }

  /** A second record of an entity in one tick replaces the first, whose despawn was undone. */
  add(tick: number, world: Int32Array, row: number): void {
    const { base, rows, columns } = this.#type
    const at = this.put(tick, world[base + COLUMN_ID * rows + row] as number)
    for (let column = 0; column < columns; column++)
      this.ints[at + column] = world[base + column * rows + row] as number
  }
}
