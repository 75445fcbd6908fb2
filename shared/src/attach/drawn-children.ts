/** Puts the children of a display frame on their parents. */

import { COLUMN_ID, HEADER_COUNTS } from '../game/compiled.ts'
import type { NearDrawing, NearFrame } from '../game/near.ts'
import type { World } from '../world/world.ts'
import type { Display } from './display.ts'
import { columnOf, type Kind, parentIdOf, parentIn, type Ref, refOf, rowIn } from './family.ts'
import { addOffsets } from './offsets.ts'
import type { Relations } from './relations.ts'

export class DrawnChildren implements NearDrawing {
  readonly #relations: Relations
  readonly #display: Display
  readonly #near: NearDrawing | undefined

  constructor(relations: Relations, display: Display, near: NearDrawing | undefined) {
    this.#relations = relations
    this.#display = display
    this.#near = near
  }

  draw(world: World, frame: NearFrame, after: Int32Array): void {
    const { screen, prediction } = this.#display
    const { past, present } = screen
    const { seat } = prediction
    this.#slideDetached()
    this.#near?.draw(world, frame, after)
    const links = this.#relations.linksOf(world)
    for (let n = 0; n < links.count; n++) {
      const at = links.children[n] as number
      const kind = this.#relations.family.kindAt(at)
      const id = links.idAt(at)
      const view = present.table(kind.type.index).get(id)
      const isAhead = view !== undefined && this.#relations.isAhead(view, seat, present)
      if (!isAhead && this.#relations.put(world, links, at, past.ints)) continue
      // In the tick of a grab, the present still has the child on its way to the parent.
      const isNew = parentIn(kind, prediction.present, id) !== parentIn(kind, after, id)
      if (
        this.#relations.put(world, links, at, isNew ? after : present.ints) ||
        this.#relations.put(world, links, at, prediction.present)
      )
        continue
      // A body at its own moment can still name a parent that it has left both in playback and in the present.
      world.ints[(refOf(kind, world.ints, at - kind.first) as Ref).offset + at - kind.first] = 0
    }
  }

  /** Lets the children slide that have just left a parent which is drawn at another time. */
  #slideDetached(): void {
    const { screen, prediction, smoothing } = this.#display
    const { world, drawn, present, leaving } = screen
    const { attachable } = this.#relations.family
    for (let n = 0; n < attachable.length; n++) {
      const kind = attachable[n] as Kind
      for (let then = 0; then < (drawn[HEADER_COUNTS + kind.type.index] ?? 0); then++) {
        const parentId = parentIdOf(kind, drawn, then)
        if (parentId === 0) continue
        const id = columnOf(kind, COLUMN_ID, drawn, then)
        const row = rowIn(kind, world.ints, id)
        if (row < 0 || refOf(kind, world.ints, row) !== undefined || leaving?.entities.has(id)) continue
        const child = present.find(id)
        const parent = present.find(parentId)
        const isAhead = child !== undefined && this.#relations.isAhead(child, prediction.seat, present)
        if (isAhead === (parent !== undefined && this.#relations.isRootAhead(parent, prediction.seat, present)))
          continue
        addOffsets(this.#display, kind.type, id, row, -1)
        smoothing.onSwitch(kind.type, id, drawn, then, world.ints, row, !isAhead)
        addOffsets(this.#display, kind.type, id, row, 1)
      }
    }
  }

  /** Events do not say which entity they are about. An event with a place belongs to the nearest one. */
  shownTickOf(cause: number, values: Readonly<Record<string, unknown>>): number {
    if (this.#near !== undefined) return this.#near.shownTickOf(cause, values)
    const { x, [this.#relations.ground]: y } = values
    const { world, present, leaving } = this.#display.screen
    const { seat } = this.#display.prediction
    if (this.#relations.predict === 'all') return Number.POSITIVE_INFINITY
    let tick = -1
    let least = Number.POSITIVE_INFINITY
    for (const table of world.tables)
      for (const entity of table.type.grid === undefined ? table : []) {
        if (entity.owner === seat) continue
        const isPlaced = typeof x === 'number' && typeof y === 'number'
        const gap = isPlaced
          ? (Reflect.get(entity, 'x') - x) ** 2 + (Reflect.get(entity, this.#relations.ground) - y) ** 2
          : 0
        if (!(gap <= least)) continue
        const shown = this.#relations.isAhead(entity, seat, present)
          ? Infinity
          : (leaving?.entities.get(entity.id)?.moment ?? -1)
        tick = gap < least ? shown : Math.max(tick, shown)
        least = gap
      }
    return tick
  }
}
