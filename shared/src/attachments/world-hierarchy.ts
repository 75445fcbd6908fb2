/** Lists the parents and children of one world. The result depends only on the world's entities. */
import type { Hierarchy } from '../game/attachments.ts'
import { COLUMN_ID, COLUMN_OWNER } from '../game/compiled-game.ts'
import type { Table, View, World } from '../world/world.ts'
import { columnOf, type HierarchySchema, type HierarchyType, refOf } from './hierarchy-schema.ts'

const UNKNOWN = -1
const ON_PATH = -2

export class WorldHierarchy implements Hierarchy {
  readonly children: Int32Array
  count = 0
  readonly parents: Int32Array
  readonly isLinked: Uint8Array
  /** By an entity's index: how many ancestors it has, and the seat that steers it, or 0. */
  readonly depths: Int32Array
  readonly drivers: Uint16Array
  /** The result of `listAttachable`. */
  readonly attachable: Int32Array
  readonly #schema: HierarchySchema
  readonly #world: World
  /** The children in the order of their tables. */
  readonly #found: Int32Array
  #foundCount = 0
  readonly #path: Int32Array
  #settles = -1

  constructor(schema: HierarchySchema, world: World) {
    const { total, maxChildren } = schema
    this.#schema = schema
    this.#world = world
    this.children = new Int32Array(maxChildren)
    this.attachable = new Int32Array(maxChildren)
    this.#found = new Int32Array(maxChildren)
    this.#path = new Int32Array(maxChildren + 2)
    this.parents = new Int32Array(total).fill(-1)
    this.isLinked = new Uint8Array(total)
    this.depths = new Int32Array(total)
    this.drivers = new Uint16Array(total)
  }

  /** Reads the world, unless that was done since it was last settled or loaded. */
  refresh(): this {
    if (this.#settles !== this.#world.settles) this.read(false)
    return this
  }

  /**
   * A field that names no entity does not count. Neither does that of the entity with the lowest id in a cycle. With
   * `clears`, such fields are set to `NO_ENTITY`.
   */
  read(clears: boolean): void {
    this.#settles = this.#world.settles
    do this.#list(clears)
    while (this.#measure(clears) && clears)
    this.#sort()
  }

  /** The index of an entity of this world; -1 if it is gone, or was spawned into a full table. */
  indexOf(entity: View): number {
    const { type } = this.#world.byName[entity.type] as Table
    const isHere = entity.ints === this.#world.ints && entity.row < type.max
    return isHere ? (this.#schema.kinds[type.index] as HierarchyType).first + entity.row : -1
  }

  /** Lists the children, and `withFree` before them the entities whose `parentRef` names nothing. Returns how many. */
  listAttachable(withFree: boolean): number {
    const kinds = this.#schema.attachable
    let count = 0
    for (let n = 0; withFree && n < kinds.length; n++) {
      const { type, first } = kinds[n] as HierarchyType
      const end = first + this.#world.table(type.index).count
      for (let at = first; at < end; at++) if (this.depths[at] === 0) this.attachable[count++] = at
    }
    for (let n = 0; n < this.count; n++) this.attachable[count++] = this.children[n] as number
    return count
  }

  rootOf(at: number): number {
    let root = at
    while ((this.parents[root] ?? -1) >= 0) root = this.parents[root] as number
    return root
  }

  viewAt(at: number): View {
    const { type, first } = this.#schema.kindAt(at)
    return this.#world.table(type.index).viewAt(at - first)
  }

  ownerAt(at: number): number {
    return this.#valueAt(at, COLUMN_OWNER)
  }

  holderAt(at: number): number {
    let seat = 0
    for (let link = at; link >= 0 && seat === 0; link = this.parents[link] as number)
      seat = this.drivers[link] || this.ownerAt(link)
    return seat
  }

  idAt(at: number): number {
    return this.#valueAt(at, COLUMN_ID)
  }

  #valueAt(at: number, column: number): number {
    const kind = this.#schema.kindAt(at)
    return columnOf(kind, column, this.#world.ints, at - kind.first)
  }

  #list(clears: boolean): void {
    const { parents, depths } = this
    const { attachable } = this.#schema
    const { ints } = this.#world
    for (let n = 0; n < this.#foundCount; n++) this.#unlink(this.#found[n] as number)
    this.#foundCount = 0
    for (let n = 0; n < attachable.length; n++) {
      const kind = attachable[n] as HierarchyType
      const table = this.#world.table(kind.type.index)
      for (let row = 0, { count } = table; row < count; row++) {
        let parent = -1
        for (let ref = refOf(kind, ints, row); ref !== undefined && table.livesAt(row); ref = refOf(kind, ints, row)) {
          parent = this.#find(ints[ref.offset + row] ?? 0)
          if (parent >= 0 || !clears) break
          ints[ref.offset + row] = 0
        }
        if (parent < 0) continue
        parents[kind.first + row] = parent
        depths[kind.first + row] = UNKNOWN
        this.#found[this.#foundCount++] = kind.first + row
      }
    }
  }

  #unlink(child: number): void {
    const parent = this.parents[child] as number
    if (parent >= 0) this.isLinked[parent] = this.drivers[parent] = 0
    this.isLinked[child] = this.depths[child] = 0
    this.parents[child] = -1
  }

  #find(id: number): number {
    const { kinds } = this.#schema
    for (let n = 0; n < kinds.length; n++) {
      const table = this.#world.table(n)
      const row = table.type.grid === undefined ? table.rowOf(id) : -1
      if (row >= 0 && table.livesAt(row)) return (kinds[n] as HierarchyType).first + row
    }
    return -1
  }

  /** Sets `depths`. Returns true if it has opened a cycle. */
  #measure(clears: boolean): boolean {
    const { parents, depths } = this
    const path = this.#path
    let hadCycle = false
    for (let n = 0; n < this.#foundCount; n++) {
      let length = 0
      let at = this.#found[n] as number
      for (; depths[at] === UNKNOWN; at = parents[at] as number) {
        depths[at] = ON_PATH
        path[length++] = at
      }
      if (depths[at] === ON_PATH) {
        while (length > 0) depths[path[--length] as number] = UNKNOWN
        this.#open(at, clears)
        hadCycle = true
        n--
      }
      for (let depth = depths[at] as number; length > 0;) depths[path[--length] as number] = ++depth
    }
    return hadCycle
  }

  #open(member: number, clears: boolean): void {
    let root = member
    for (let at = this.parents[member] as number; at !== member; at = this.parents[at] as number)
      if (this.idAt(at) < this.idAt(root)) root = at
    this.#unlink(root)
    const kind = this.#schema.kindAt(root)
    const ref = refOf(kind, this.#world.ints, root - kind.first)
    if (clears && ref !== undefined) this.#world.ints[ref.offset + root - kind.first] = 0
  }

  /** A counting sort by depth, which keeps the order of the tables within a depth. */
  #sort(): void {
    const { parents, depths, drivers } = this
    const starts = this.#path.fill(0, 0, this.#foundCount + 2)
    this.count = 0
    for (let n = 0; n < this.#foundCount; n++) {
      const next = (depths[this.#found[n] as number] as number) + 1
      if (next > 1) starts[next] = (starts[next] as number) + 1
    }
    for (let depth = 2; depth <= this.#foundCount; depth++)
      starts[depth] = (starts[depth] as number) + (starts[depth - 1] as number)
    for (let n = 0; n < this.#foundCount; n++) {
      const child = this.#found[n] as number
      const parent = parents[child] as number
      if (parent < 0) continue
      const depth = depths[child] as number
      this.children[starts[depth] as number] = child
      starts[depth] = (starts[depth] as number) + 1
      this.count++
      this.isLinked[child] = this.isLinked[parent] = 1
      const kind = this.#schema.kindAt(child)
      if (drivers[parent] === 0 && refOf(kind, this.#world.ints, child - kind.first)?.steers)
        drivers[parent] = this.ownerAt(child)
    }
  }
}
