/** Moves the `timer` fields of a converted world to the tick after which it resumes. */
import { HEADER_COUNTS } from '../game/compiled-game.ts'
import type { World } from '../world/world.ts'
import type { SchemaConversion } from './schema-conversion.ts'

/** Expects each timer of `next` to hold its time left, or an end tick that counts in the ticks of `old`. */
export function resumeTimerFields(old: World, next: World, conversion: SchemaConversion): void {
  for (const { timers, index } of next.game.entities) {
    if (timers === undefined) continue
    for (let row = 0; next.tick !== old.tick && row < (next.ints[HEADER_COUNTS + index] ?? 0); row++)
      timers.advanceRow(next.ints, row, old.tick, 0)
    timers.followSleep(next.ints, next.tick)
  }
  keepPastEnds(old, next, conversion)
}

/** Restores the end ticks of timers that have run out, because `onTick` or a skipped step may have yet to see them. */
function keepPastEnds(old: World, next: World, { from, renames }: SchemaConversion): void {
  for (const { name, fields } of from.entities) {
    const table = old.byName[name]
    const offsets = table?.type.timers?.offsetsByName
    const newName = renames.name(name)
    const newTable = next.byName[newName]
    const newOffsets = newTable?.type?.timers?.offsetsByName
    if (!(table && offsets && newTable && newOffsets)) continue
    for (const [at, field] of renames.fields(fields, name, newName).entries()) {
      const [offset, newOffset] = [offsets.get(fields[at]?.name ?? ''), newOffsets.get(field.name)]
      if (offset === undefined || newOffset === undefined) continue
      for (let row = 0; row < table.count; row++) {
        const endTick = old.ints[offset + row] ?? 0
        const newEndTick = endTick - old.tick + next.tick
        if (endTick <= 0 || endTick > old.tick || newEndTick <= 0) continue
        const newRow = newTable.rowOf(table.viewAt(row).id)
        if (newRow >= 0 && next.ints[newOffset + newRow] === 0) next.ints[newOffset + newRow] = newEndTick
      }
    }
  }
}
