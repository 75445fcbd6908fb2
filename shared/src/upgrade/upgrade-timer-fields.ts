/** Moves the `timer` fields of a converted world to the tick after which it resumes. */
import { HEADER_COUNTS } from '../game/compiled-game.ts'
import { withEndMarked } from '../journal/former-rules/former-timer-ends.ts'
import { hasEnded, withoutTick } from '../timers/seen-timer.ts'
import { timeLeft } from '../timers/stored-timer.ts'
import type { World } from '../world/world.ts'
import type { SchemaConversion } from './schema-conversion.ts'

/** Expects each timer of `next` to hold its time left, or an end tick that counts in the ticks of `old`. */
export function resumeTimerFields(old: World, next: World, conversion: SchemaConversion): void {
  for (const { timers, index } of next.game.entities) {
    if (timers === undefined) continue
    for (let row = 0; next.tick !== old.tick && row < (next.ints[HEADER_COUNTS + index] ?? 0); row++)
      timers.advanceRow(next.ints, row, old.tick, 0)
    timers.beginTick(next.ints, next.tick)
  }
  keepPastEnds(old, next, conversion)
}

/** Restores the timers that have run out, because the game may have yet to see their ends. */
function keepPastEnds(old: World, next: World, { from, renames }: SchemaConversion): void {
  for (const { name, fields } of from.entities) {
    const table = old.byName[name]
    const columns = table?.type.timers?.columns
    const newName = renames.name(name)
    const newTable = next.byName[newName]
    const newColumns = newTable?.type?.timers?.columns
    if (!(table && columns && newTable && newColumns)) continue
    for (const [at, field] of renames.fields(fields, name, newName).entries()) {
      const [offset, newOffset] = [columns.get(fields[at]?.name ?? '')?.offset, newColumns.get(field.name)?.offset]
      if (offset === undefined || newOffset === undefined) continue
      for (let row = 0; row < table.count; row++) {
        const stored = old.ints[offset + row] ?? 0
        if (!hasEnded(stored, old.tick)) continue
        const newRow = newTable.rowOf(table.viewAt(row).id)
        // An upgrade function may have started the timer again.
        if (newRow < 0 || timeLeft(next.ints[newOffset + newRow] ?? 0, next.tick) > 0) continue
        const end = withEndMarked(stored, old)
        next.ints[newOffset + newRow] = end === 0 || next.tick === old.tick ? end : withoutTick(end)
      }
    }
  }
}
