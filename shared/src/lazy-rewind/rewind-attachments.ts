/** Rewinds the tables that attachments work on: those that can have children in them, and those that have had a parent. */

import type { HierarchyPredictionPolicy } from '../attachments/hierarchy-prediction-policy.ts'
import {
  type HierarchySchema,
  type HierarchyType,
  type ParentRefField,
  rowIn,
} from '../attachments/hierarchy-schema.ts'
import { advanceByMotion } from '../world/extrapolation.ts'
import type { World } from '../world/world.ts'
import type { LazyRewoundTables } from './lazy-rewound-tables.ts'

export function rewindAttachments(
  tables: LazyRewoundTables,
  live: World,
  hierarchyPredictionPolicy: HierarchyPredictionPolicy,
): void {
  const { world, extrapolatedTicks } = tables
  const { schema } = hierarchyPredictionPolicy
  // A motion asks who steers its entity. A near body or a released entity may have its parent from any other tick.
  const kinds =
    extrapolatedTicks > 0 || live.game.predict === 'near' || tables.frame.hasReleased ? schema.kinds : schema.attachable
  for (let n = 0; n < kinds.length; n++) tables.load((kinds[n] as HierarchyType).type.index)
  for (let tick = 0; tick < extrapolatedTicks; tick++) advanceByMotion(world, 1 / world.game.tickRate)
  if ((tables.stamp[2] as number) > 0) hierarchyPredictionPolicy.mixed(world, tables.snapshot(0), tables.snapshot(1))
  for (let n = 0; n < kinds.length; n++) tables.complete((kinds[n] as HierarchyType).type.index)
  completeLinked(tables, hierarchyPredictionPolicy, live)
  completeLinked(tables, hierarchyPredictionPolicy, tables.frame.present.world)
  const formerParents = hierarchyPredictionPolicy.historiesOf(live)?.present.parentTypes
  for (let n = 0; n < schema.kinds.length; n++) if (formerParents?.[n] === 1) tables.complete(n)
  completeParents(tables, schema, world)
  completeParents(tables, schema, live)
}

function completeLinked(tables: LazyRewoundTables, policy: HierarchyPredictionPolicy, world: World): void {
  const links = policy.linksOf(world)
  for (let n = 0; n < links.count; n++)
    tables.complete(policy.schema.kindAt(links.parents[links.children[n] as number] as number).type.index)
}

function completeParents(tables: LazyRewoundTables, { attachable, kinds }: HierarchySchema, world: World): void {
  for (let n = 0; n < attachable.length; n++) {
    const { type, refs } = attachable[n] as HierarchyType
    for (let row = world.table(type.index).count - 1; row >= 0; row--) {
      for (let ref = 0; ref < refs.length; ref++) {
        const id = world.ints[(refs[ref] as ParentRefField).offset + row] as number
        if (id !== 0) completeTableOf(id, tables, kinds)
      }
    }
  }
}

function completeTableOf(id: number, tables: LazyRewoundTables, kinds: readonly HierarchyType[]): void {
  const a = tables.history.find(tables.stamp[0] as number) ?? tables.snapshot(0)
  const b = tables.history.find(tables.stamp[1] as number) ?? tables.snapshot(1)
  for (let index = 0; index < kinds.length; index++) {
    const kind = kinds[index] as HierarchyType
    if (tables.isEmpty(index) && (rowIn(kind, a, id) >= 0 || rowIn(kind, b, id) >= 0)) tables.complete(index)
  }
}
