/** Rewinds the tables that attachments work on: those that can have children in them, and those that have had a parent. */
import { type Family, type Kind, type Ref, rowIn } from '../attachments/family.ts'
import type { Relations } from '../attachments/relations.ts'
import { advanceByMotion } from '../world/advance.ts'
import type { World } from '../world/world.ts'
import type { PastTables } from './past-tables.ts'

export function completeAttached(tables: PastTables, live: World, relations: Relations): void {
  const { world, extrapolatedTicks } = tables
  const { family } = relations
  // A motion asks who steers its entity. With 'near', a body may have its parent from any other tick.
  const kinds = extrapolatedTicks > 0 || live.game.predict === 'near' ? family.kinds : family.attachable
  for (let n = 0; n < kinds.length; n++) tables.load((kinds[n] as Kind).type.index)
  for (let tick = 0; tick < extrapolatedTicks; tick++) advanceByMotion(world, 1 / world.game.tickRate)
  if ((tables.stamp[2] as number) > 0) relations.mixed(world, tables.snapshot(0), tables.snapshot(1))
  for (let n = 0; n < kinds.length; n++) tables.complete((kinds[n] as Kind).type.index)
  const links = relations.linksOf(live)
  for (let n = 0; n < links.count; n++)
    tables.complete(family.kindAt(links.parents[links.children[n] as number] as number).type.index)
  const formerParents = relations.historiesOf(live)?.present.parentTypes
  for (let n = 0; n < family.kinds.length; n++) if (formerParents?.[n] === 1) tables.complete(n)
  completeParents(tables, family, world)
  completeParents(tables, family, live)
}

function completeParents(tables: PastTables, { attachable, kinds }: Family, world: World): void {
  for (let n = 0; n < attachable.length; n++) {
    const { type, refs } = attachable[n] as Kind
    for (let row = world.table(type.index).count - 1; row >= 0; row--) {
      for (let ref = 0; ref < refs.length; ref++) {
        const id = world.ints[(refs[ref] as Ref).offset + row] as number
        if (id !== 0) completeTableOf(id, tables, kinds)
      }
    }
  }
}

function completeTableOf(id: number, tables: PastTables, kinds: readonly Kind[]): void {
  const a = tables.history.find(tables.stamp[0] as number) ?? tables.snapshot(0)
  const b = tables.history.find(tables.stamp[1] as number) ?? tables.snapshot(1)
  for (let index = 0; index < kinds.length; index++) {
    const kind = kinds[index] as Kind
    if (tables.isEmpty(index) && (rowIn(kind, a, id) >= 0 || rowIn(kind, b, id) >= 0)) tables.complete(index)
  }
}
