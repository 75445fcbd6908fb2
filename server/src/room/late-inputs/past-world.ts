/**
 * The world that a late step gets as `ctx.world`: a copy of its own tick, in which some entities are the live ones. Those
 * are the seat's waiting entities, what the tick spawns, and what the tick is known to write. Other writes go to the copy.
 */
import {
  type CompiledEntity,
  type CompiledGame,
  copyRow,
  copyWorld,
  type Simulation,
  type Table,
  type View,
  WATCHED,
  World,
} from '@tickmesh/shared/internal'
import type { LateChanges } from './late-changes.ts'
import type { OpenTicks } from './open-ticks.ts'
import type { PastTicks } from './past-ticks.ts'
import type { SavedEntity } from './saved-entity.ts'
import { applyChange, type Change, cellIn, changesSince } from './world-changes.ts'

/** The late ticks of two rooms never overlap, so all rooms of a game share this memory. */
const copies = new WeakMap<CompiledGame, Int32Array>()

export class PastWorld {
  readonly world: World
  private readonly sim: Simulation
  private readonly ticks: PastTicks
  /** Unpacks a tick. From the first write on, it has the world before that. */
  private readonly copy: Int32Array
  private isWritten = false
  /** The first `liveCount` are the live entities, and the objects of this world whose rows they have taken. */
  private readonly live: (View | undefined)[] = []
  private readonly replaced: (View | undefined)[] = []
  private liveCount = 0
  /** By entity type: the live rows from this one on are new, and not shown yet. */
  private readonly shownCounts: Int32Array

  constructor(sim: Simulation, ticks: PastTicks) {
    const { game, world: present } = sim
    this.sim = sim
    this.ticks = ticks
    this.copy = copies.get(game) ?? new Int32Array(game.worldInts)
    copies.set(game, this.copy)
    this.shownCounts = new Int32Array(game.entities.length)
    this.world = new World(game, { strict: present.strict, blocks: present.blocks, viewsLocked: WATCHED })
    this.world.policy = present.policy
    this.world.timerReads = present.timerReads
    this.world.onEffect = () => {
      // This ends a guess.
      present.onEffect?.()
      this.beforeWrite()
    }
    const { onDespawn } = present
    // The step may be looping over a table of this world.
    present.onDespawn = (index, row) => {
      onDespawn?.(index, row)
      this.updateLiveRows()
    }
  }

  /** `written` names the entities and cells that are read in the present. Call `close` when the steps have run. */
  open(tick: number, { entities, count }: OpenTicks, own: LateChanges | undefined, written: readonly Change[]): void {
    const { world, copy } = this
    const present = this.sim.world
    const pastTick = this.ticks.read(tick, copy)
    world.load(copy)
    world.tick = tick
    world.level = present.level
    world.physicsRevision = present.physicsRevision
    this.isWritten = false
    own?.applyTo(world, pastTick)
    for (let i = 0; i < count; i++) {
      const { type, view, fromTick } = entities[i] as SavedEntity
      if (fromTick <= tick) this.addLive(type, view.id)
    }
    for (let i = 0; i < written.length; i++) {
      const change = written[i] as Change
      if (change.type.grid === undefined) this.addLive(change.type, change.id)
      else applyChange(world, { ...change, after: cellIn(present, change) })
    }
    world.settle()
    for (let i = 0; i < this.liveCount; i++) this.replace(i)
    for (let index = 0; index < world.tables.length; index++) this.shownCounts[index] = present.settledCount(index)
  }

  /** Gives the live entity a row. If it is gone, it is gone here, too. */
  private addLive(type: CompiledEntity, id: number): void {
    const { world } = this
    const table = world.table(type.index)
    const view = this.sim.world.table(type.index).get(id)
    const past = table.get(id)
    if (view === undefined && past !== undefined) world.despawn(past)
    if (view === undefined) return
    if (past === undefined) {
      // This frees the rows of despawned entities, which may have this id.
      world.settle()
      if (table.count === type.max) return
      world.spawn(type.index, id, 0)
    }
    this.live[this.liveCount++] = view
  }

  private replace(i: number): void {
    const view = this.live[i] as View
    const table = this.tableOf(view)
    const row = table.rowOf(view.id)
    this.replaced[i] = table.viewAt(row)
    table.views[row] = view
  }

  /** Call this each time that a step gets the world. Queries read the rows, and not the objects. */
  update(): void {
    const present = this.sim.world
    for (let index = 0; index < present.tables.length; index++) {
      const table = present.table(index)
      for (let row = this.shownCounts[index] ?? 0; row < table.count; row++) this.addSpawned(table.viewAt(row))
      this.shownCounts[index] = table.count
    }
    this.updateLiveRows()
  }

  private addSpawned(view: View): void {
    const { type, count } = this.tableOf(view)
    if (count === type.max || this.world.has(view.id)) return
    this.world.spawn(type.index, view.id, 0)
    this.live[this.liveCount] = view
    this.replace(this.liveCount++)
  }

  private updateLiveRows(): void {
    for (let i = 0; i < this.liveCount; i++) {
      const view = this.live[i] as View
      const { row } = this.replaced[i] as View
      const { type, places } = this.tableOf(view)
      copyRow(type, view.ints, view.row, this.world.ints, row)
      places?.moved(row)
    }
  }

  beforeWrite(): void {
    if (this.isWritten) return
    this.isWritten = true
    copyWorld(this.sim.game, this.world.ints, this.copy)
  }

  /** Returns what the steps have written to the copy, if anything. */
  close(): Change[] | undefined {
    const { world } = this
    const liveIds = this.isWritten ? new Set(this.live.map((view) => view?.id)) : undefined
    while (this.liveCount > 0) {
      const view = this.replaced[--this.liveCount] as View
      this.tableOf(view).views[view.row] = view
      this.live[this.liveCount] = this.replaced[this.liveCount] = undefined
    }
    this.sim.world.misused ??= world.misused
    world.misused = undefined
    world.seal()
    return liveIds && changesSince(this.copy, world).filter(({ id }) => !liveIds.has(id))
  }

  private tableOf(view: View): Table {
    return this.world.byName[view.type] as Table
  }
}
