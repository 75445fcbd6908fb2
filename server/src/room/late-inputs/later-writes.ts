/**
 * Hides from one late tick what other code has written to the seat's entities in later ticks.
 *
 * If the tick changes such a field itself, one of the two values would be lost, so the tick is dropped. But a tick with a
 * press, or one just before the write, may run after the write instead, if that makes no other difference.
 */
import { hashStep, type Simulation } from '@tickmesh/shared/internal'
import type { OpenTicks } from './open-ticks.ts'
import type { SavedEntity } from './saved-entity.ts'
import { pathFieldsOf } from './seen-path.ts'

/** The first write to a column after the late tick. */
interface LaterWrite {
  readonly entity: SavedEntity
  readonly entry: number
  readonly column: number
  /** The column's value after all writes. */
  readonly newest: number
  /** What the first run has made of the earlier value, if it has changed that. */
  changedTo?: number
}

type Run =
  | { readonly name: 'before the writes' }
  /** `outcome` is a hash of all else that the first run has done. */
  | { readonly name: 'after the writes'; readonly outcome: number }
  | { readonly name: 'dropped' }

export class LaterWrites {
  private readonly sim: Simulation
  private readonly open: OpenTicks
  private readonly tick: number
  private readonly writes: LaterWrite[] = []
  private run: Run = { name: 'before the writes' }

  /** Undefined if there are none. */
  static after(tick: number, open: OpenTicks, sim: Simulation): LaterWrites | undefined {
    for (let i = 0; i < open.count; i++)
      if ((open.entities[i] as SavedEntity).row.writes.newestTick > tick) return new LaterWrites(tick, open, sim)
    return undefined
  }

  private constructor(tick: number, open: OpenTicks, sim: Simulation) {
    this.sim = sim
    this.open = open
    this.tick = tick
    for (const entity of this.entities) {
      const { writes } = entity.row
      const columns: number[] = []
      for (let entry = 0; writes.newestTick > tick && entry < writes.count; entry++) {
        const column = writes.columnOf(entry)
        if (writes.tickOf(entry) <= tick || columns.includes(column)) continue
        columns.push(column)
        this.writes.push({ entity, entry, column, newest: entity.row.read(column) })
      }
    }
  }

  get isDropped(): boolean {
    return this.run.name === 'dropped'
  }

  /** Calls `steps`. Returns false if they must be undone, and this function called again. */
  step(steps: () => boolean, presentTick: number): boolean {
    const { open, run, sim } = this
    if (run.name === 'dropped') {
      // This forgets the commands of the undone run.
      sim.context.begin(presentTick)
      return true
    }
    const hidden = this.writes.filter(({ changedTo }) => changedTo === undefined)
    // An open tick saves its entities, and must save them with the writes.
    if (open.kind !== 'final') for (const { entity } of hidden) open.prepare(entity, presentTick)
    for (const write of hidden) write.entity.row.replace(write.column, earlierValueOf(write), sim.world)
    if (!steps()) return false
    const changed = hidden.filter((write) => isChanged(write, open.seat))
    for (const write of changed) write.changedTo = write.entity.row.read(write.column)
    for (const { entity, column, newest } of hidden)
      if (entity.view.alive) entity.row.replace(column, newest, sim.world)
    if (run.name === 'before the writes' && changed.length === 0) return true
    if (run.name === 'after the writes' && changed.length === 0 && this.outcome(presentTick) === run.outcome)
      return true
    const isRepeated = run.name === 'before the writes' && changed.every((write) => this.mayRunAfter(write))
    this.run = isRepeated ? { name: 'after the writes', outcome: this.outcome(presentTick) } : { name: 'dropped' }
    return false
  }

  private mayRunAfter(write: LaterWrite): boolean {
    // Earlier inputs must not start from where a later push or respawn has put the entity.
    if (isPosition(write)) return false
    // A whole stall must not count down a stun that begins after it. Rules that write in each tick drop no input.
    return this.sim.inputs.hasPress(this.open.seat) || write.entity.row.writes.tickOf(write.entry) === this.tick + 1
  }

  /** Call this when the tick is committed. The next late ticks go on from what it has made of the earlier values. */
  commit(): void {
    if (this.run.name !== 'after the writes') return
    for (const { entity, entry, changedTo = 0 } of this.conflicts) entity.row.writes.setValueBefore(entry, changedTo)
    if (this.open.kind !== 'final') this.open.mustClose = true
  }

  private get conflicts(): LaterWrite[] {
    return this.writes.filter(({ changedTo }) => changedTo !== undefined)
  }

  private get entities(): SavedEntity[] {
    const { entities, count, seat } = this.open
    return (entities.slice(0, count) as SavedEntity[]).filter((entity) => entity.belongsTo(seat))
  }

  private outcome(presentTick: number): number {
    const { world, events, commands } = this.sim
    const { conflicts } = this
    let hash = hashStep(events.count(presentTick), commands.length)
    for (const table of world.tables) hash = hashStep(hash, table.count)
    for (const entity of this.entities)
      for (let column = 0; column < entity.type.columns; column++)
        if (!conflicts.some((write) => write.entity === entity && write.column === column))
          hash = hashStep(hash, entity.row.read(column))
    return hash
  }
}

function earlierValueOf({ entity, entry }: LaterWrite): number {
  return entity.row.writes.valueBefore(entry)
}

/** A despawn or a change of owner builds on each field, as when the step drops the gold that a thief has taken since. */
function isChanged(write: LaterWrite, seat: number): boolean {
  return !write.entity.belongsTo(seat) || write.entity.row.read(write.column) !== earlierValueOf(write)
}

function isPosition({ entity: { type }, column }: LaterWrite): boolean {
  return pathFieldsOf(type).some(({ offset }) => offset === type.base + column * type.rows)
}
