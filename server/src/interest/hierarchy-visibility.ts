/** A child (`parentRef`) is visible while its parent is. A player also sees what its own entities are attached to. */
import type { Hierarchy } from '@tickmesh/shared/internal'
import { addBit, hasBit, removeBit } from './bit-set.ts'
import type { CompiledInterest } from './compiled-interest.ts'

/** Call this before the game's `visible` rule, which may still hide a child. */
export function addHierarchies(links: Hierarchy, seat: number, seen: Int32Array): void {
  addAncestors(links, seat, seen)
  for (let n = 0; n < links.count; n++) {
    const child = links.children[n] ?? 0
    if (hasBit(seen, links.parents[child] ?? 0)) addBit(seen, child)
  }
}

/** Call this after the `visible` rule. A child stays if it is `always` visible, or a teammate's with `teamOnly` fields. */
export function removeOrphans(
  links: Hierarchy,
  setup: CompiledInterest,
  ints: Int32Array,
  seat: number,
  seen: Int32Array,
): void {
  const { game, tables, typeOf } = setup
  addAncestors(links, seat, seen)
  for (let n = 0; n < links.count; n++) {
    const child = links.children[n] ?? 0
    const table = tables[typeOf[child] ?? 0]
    if (hasBit(seen, links.parents[child] ?? 0) || table?.always) continue
    const isOfTeam =
      seat > 0 && table?.teamColumns.length !== 0 && game.teams?.together(ints, seat, links.ownerAt(child))
    if (!isOfTeam) removeBit(seen, child)
  }
}

/** Adds the player's own parents and children, and all their ancestors. */
function addAncestors(links: Hierarchy, seat: number, seen: Int32Array): void {
  for (let n = 0; n < links.count; n++) {
    const child = links.children[n] ?? 0
    const parent = links.parents[child] ?? 0
    if (links.ownerAt(parent) === seat) addBit(seen, parent)
    if (links.ownerAt(child) === seat) for (let at = child; at >= 0; at = links.parents[at] ?? -1) addBit(seen, at)
  }
}
