/** Keeps a seat's open ticks as they are before steps that a throw may undo. */
import { clearSlots } from '@tickmesh/shared/internal'
import type { OpenTicks } from './open-ticks.ts'
import type { SavedEntity } from './saved-entity.ts'

/** Each entity's integers begin with `isSaved`, `isMerged`, `isBehind` and the size of its write log. */
const HEAD = 4

export class OpenTicksBackup {
  private readonly entities: (SavedEntity | undefined)[] = []
  private count = 0
  private ints = new Int32Array(0)
  private changeTick = -1
  private mustClose = false
  private areLinked = false

  save(open: OpenTicks): void {
    for (let i = 0, at = 0; i < open.count; i++) {
      const entity = open.entities[i] as SavedEntity
      const end = at + HEAD + entity.row.columns.length
      if (end > this.ints.length) this.grow(2 * end)
      this.entities[i] = entity
      this.ints[at] = Number(entity.isSaved)
      this.ints[at + 1] = Number(entity.isMerged)
      this.ints[at + 2] = Number(entity.isBehind)
      this.ints[at + 3] = entity.row.writes.added
      this.ints.set(entity.row.columns, at + HEAD)
      at = end
    }
    this.count = open.count
    this.changeTick = open.changeTick
    this.mustClose = open.mustClose
    this.areLinked = open.areLinked
  }

  restore(open: OpenTicks): void {
    for (const entity of open.entities) if (entity) entity.isListed = entity.isSaved = entity.isMerged = false
    clearSlots(open.entities)
    for (let i = 0, at = 0; i < this.count; i++) {
      const entity = this.entities[i] as SavedEntity
      const end = at + HEAD + entity.row.columns.length
      open.entities[i] = entity
      entity.isListed = true
      entity.isSaved = this.ints[at] === 1
      entity.isMerged = this.ints[at + 1] === 1
      entity.isBehind = this.ints[at + 2] === 1
      entity.row.writes.undoTo(this.ints[at + 3] ?? 0)
      entity.row.columns.set(this.ints.subarray(at + HEAD, end))
      at = end
    }
    open.count = this.count
    open.changeTick = this.changeTick
    open.mustClose = this.mustClose
    open.areLinked = this.areLinked
  }

  private grow(length: number): void {
    const { ints } = this
    this.ints = new Int32Array(length)
    this.ints.set(ints)
  }
}
