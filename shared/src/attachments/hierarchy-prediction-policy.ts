/**
 * Says at which time the parents and children of a game are shown. A screen chooses past or present for each entity, and
 * then puts each child on its parent: its place *on* the parent is from its own time, and the parent's place is as drawn.
 * Lag compensation, bots and kill cams do the same.
 */
import { groundAxisOf, type Up } from '../fields/up-axis.ts'
import { COLUMN_ID, type CompiledEntity, HEADER_COUNTS, type PredictRule } from '../game/compiled-game.ts'
import { saveWorld } from '../world/copy-and-compare.ts'
import type { Table, View, World } from '../world/world.ts'
import {
  columnOf,
  HierarchySchema,
  type HierarchyType,
  type ParentRefField,
  parentIdOf,
  refOf,
  rowIn,
} from './hierarchy-schema.ts'
import { type ParentHistories, ParentHistory } from './parent-history.ts'
import { PoseDelta } from './pose.ts'
import { WorldHierarchy } from './world-hierarchy.ts'

export class HierarchyPredictionPolicy {
  readonly predict: PredictRule
  readonly schema: HierarchySchema
  readonly #given: PredictRule
  readonly ground: string
  readonly #links = new WeakMap<object, WorldHierarchy>()
  readonly #histories = new WeakMap<object, ParentHistories>()
  readonly #poseDelta = new PoseDelta()
  /** The world of the last `keepPlayback`. */
  played = new Int32Array(0)

  constructor(entities: readonly CompiledEntity[], given: PredictRule, up: Up) {
    this.schema = new HierarchySchema(entities, up)
    this.#given = given
    this.ground = groundAxisOf(up)
    this.predict =
      given === 'all' || given === 'near'
        ? given
        : (entity, seat, world, level) => this.#isAhead(entity as View, seat, world, level)
  }

  linksOf(world: World): WorldHierarchy {
    let links = this.#links.get(world)
    if (links === undefined) {
      links = new WorldHierarchy(this.schema, world)
      this.#links.set(world, links)
    }
    return links.refresh()
  }

  /** Starts the histories that these simulated worlds share. */
  keepHistories(worlds: readonly World[]): ParentHistories {
    const { schema } = this
    const { game } = worlds[0] as World
    // With 'near', a free body is drawn at its own moment.
    const played = schema.attachable.filter(({ type }) => this.#given !== 'near' || !game.physics?.bodies[type.index])
    const histories = {
      present: new ParentHistory(schema, schema.attachable, game, 1),
      past: new ParentHistory(schema, played, game, game.ticksPerSnapshot),
    }
    for (const world of worlds) this.#histories.set(world, histories)
    return histories
  }

  historiesOf(live: object): ParentHistories | undefined {
    return this.#histories.get(live)
  }

  hasParent(type: CompiledEntity, ints: Int32Array, row: number): boolean {
    return refOf(this.schema.kinds[type.index] as HierarchyType, ints, row) !== undefined
  }

  parentIdAt(type: CompiledEntity, ints: Int32Array, row: number): number {
    return parentIdOf(this.schema.kinds[type.index] as HierarchyType, ints, row)
  }

  seatOf(entity: View): number {
    const links = this.linksOf(entity.world as World)
    const at = links.indexOf(entity)
    return (at < 0 ? 0 : links.drivers[at]) || entity.owner
  }

  isAhead(entity: View, seat: number, present: World): boolean {
    return this.#isAhead(entity, seat, present.byName, present.level)
  }

  /** An unowned child is in the time of its parent. */
  #isAhead(entity: View, seat: number, world: object, level: unknown): boolean {
    const given = this.#given
    if (given === 'all') return true
    const links = this.linksOf(entity.world as World)
    for (let at = links.indexOf(entity); at >= 0; at = links.parents[at] as number) {
      const driver = links.drivers[at] as number
      const owner = links.ownerAt(at)
      if (typeof given === 'function' && given(links.viewAt(at), seat, world, level)) return true
      if (driver !== 0) return driver === seat
      if (owner !== 0) return owner === seat && typeof given !== 'function'
    }
    return false
  }

  isRootAhead(entity: View, seat: number, world: World): boolean {
    const links = this.linksOf(world)
    return this.isAhead(links.viewAt(links.rootOf(links.indexOf(entity))), seat, world)
  }

  isWritable(entity: View, seat: number): boolean {
    if (seat === 0 || entity.owner !== 0) return seat !== 0 && entity.owner === seat && this.#given === 'own'
    const { type } = (entity.world as World).byName[entity.type] as Table
    return (this.schema.kinds[type.index] as HierarchyType).refs.length > 0
  }

  mixed(out: World, older: Int32Array, newer: Int32Array): void {
    if (older !== newer) this.#detachChanged(out, newer)
    else
      for (let n = 0, links = this.linksOf(out); n < links.count; n++)
        this.put(out, links, links.children[n] as number, older)
  }

  /** A child that has another parent in the newer snapshot is already on its way there, and in the air if it jumps. */
  #detachChanged(out: World, newer: Int32Array): void {
    const { attachable } = this.schema
    const { ints } = out
    for (let n = 0; n < attachable.length; n++) {
      const kind = attachable[n] as HierarchyType
      for (let row = 0; row < (ints[HEADER_COUNTS + kind.type.index] ?? 0); row++) {
        const ref = refOf(kind, ints, row)
        if (ref === undefined) continue
        const next = rowIn(kind, newer, columnOf(kind, COLUMN_ID, ints, row))
        if (next < 0 || parentIdOf(kind, newer, next) === ints[ref.offset + row]) continue
        ints[ref.offset + row] = 0
        if (kind.grounded !== undefined && newer[kind.grounded + next] === 0) ints[kind.grounded + row] = 0
      }
    }
  }

  /** True if screens show this child on a new parent at once, like an item that a player picks up. Others slide there. */
  snaps(links: WorldHierarchy, at: number): boolean {
    const isItem = this.schema.kindAt(at).grounded === undefined && links.ownerAt(at) === 0
    return isItem && links.ownerAt(links.parents[at] as number) !== 0
  }

  /** Puts a child of `world` on its parent, as it stands there in `source`. Returns false if it does not. */
  put(world: World, links: WorldHierarchy, at: number, source: Int32Array | World): boolean {
    const parentAt = links.parents[at] as number
    const child = this.schema.kindAt(at)
    const parent = this.schema.kindAt(parentAt)
    const parentId = links.idAt(parentAt)
    const isPlain = source instanceof Int32Array
    const ints = isPlain ? source : source.ints
    const row = isPlain ? rowIn(child, ints, links.idAt(at)) : source.table(child.type.index).rowOf(links.idAt(at))
    const parentRow = isPlain ? rowIn(parent, ints, parentId) : source.table(parent.type.index).rowOf(parentId)
    if (row < 0 || parentRow < 0 || parentIdOf(child, ints, row) !== parentId) return false
    const { turns } = refOf(child, ints, row) as ParentRefField
    parent.pose.read(ints, parentRow, turns, this.#poseDelta.from)
    parent.pose.read(world.ints, parentAt - parent.first, turns, this.#poseDelta.to)
    child.pose.follow(parent.pose, ints, row, this.#poseDelta, world.ints, at - child.first)
    return true
  }

  putAll(world: World, seat: number, past: Int32Array, present: Int32Array): void {
    world.adopt()
    const links = this.linksOf(world)
    for (let n = 0; n < links.count; n++) {
      const at = links.children[n] as number
      if (!(this.isAhead(links.viewAt(at), seat, world) && this.put(world, links, at, present)))
        this.put(world, links, at, past)
    }
  }

  keepPlayback(seen: World): void {
    if (this.played.length === 0) this.played = new Int32Array(seen.ints.length)
    saveWorld(seen, this.played)
  }
}
