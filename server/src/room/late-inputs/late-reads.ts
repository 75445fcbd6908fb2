/**
 * Lets a late step read other entities, grids, teams and inputs as they were in its own tick. Its effects land on the
 * present, so a tick that may take something runs again, and then reads that in the present:
 *
 * - Each entity or cell that it has written. So it takes no coin that a rival has taken since.
 * - The whole world, if the present would deny it a spawn, or both a command and a change of its own entities. It may have
 *   paid itself for a coin, and left the despawn to the command. Also if it has thrown, so that a crash file can repeat it.
 *
 * If that run puts the seat's entities elsewhere, a later write has acted early. Then the tick is dropped.
 */
import { FIRST_KEYED_ID, type LateWorld, type View, type World } from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'
import { LateChanges } from './late-changes.ts'
import type { OpenTickGate } from './open-tick-gate.ts'
import type { OpenTicks } from './open-ticks.ts'
import { PastTicks } from './past-ticks.ts'
import { PastWorld } from './past-world.ts'
import type { SavedEntity } from './saved-entity.ts'
import { pathFieldsOf } from './seen-path.ts'
import { applyChange, type Change, cellIn, changesSince } from './world-changes.ts'

/** Each run may write further entities. After this many, the tick reads the whole present, so that the runs end. */
const MAX_PAST_RUNS = 4

/** What a run on the past has done that the present may deny. */
interface Claims {
  readonly commands: readonly string[]
  readonly ownState: string
  /** The counts of the tables to which it has added, and which have grown since its tick. */
  readonly counts: readonly (readonly [index: number, count: number])[]
}

type Run =
  | { readonly name: 'past' | 'past, checked' | 'present' | 'dropped' }
  | { readonly name: 'check'; readonly claims: Claims }

const FIRST_RUN: Run = { name: 'past' }

export class LateReads implements LateWorld {
  /** True if the last late tick has not run. */
  isDropped = false
  private readonly match: Match
  private readonly gate: OpenTickGate
  private readonly ticks: PastTicks
  private past: PastWorld | undefined = undefined
  private readonly changes = new WeakMap<OpenTicks, LateChanges>()
  /** The entity type that steps in the present tick. */
  private steppingType = 0
  /** The seat whose late steps are reading the past, and their tick. */
  private reading: OpenTicks | undefined = undefined
  private tick = 0
  /** Set once they have asked for it. */
  private shown: PastWorld | undefined = undefined
  private hasThrown = false
  private run = FIRST_RUN
  private runs = 0
  /** One change of each entity and cell that the tick reads in the present. */
  private readonly written: Change[] = []
  /** Where the first run has put the seat's entities. */
  private firstPositions = ''
  private wasRepeated = false
  private onThrow = (_error: unknown): void => {}
  private readonly noteThrow = (error: unknown): void => {
    if (this.shown === undefined) this.onThrow(error)
    else this.hasThrown = true
  }

  constructor(match: Match, gate: OpenTickGate, maxWaitMs: number) {
    this.match = match
    this.gate = gate
    this.ticks = new PastTicks(match.sim.world, match.history, maxWaitMs)
    match.sim.context.late = this
  }

  beforeTable(index: number): void {
    const { seats } = this.gate
    this.steppingType = index
    if (index !== this.ticks.firstReader) return
    for (let seat = 1; seat < seats.length; seat++)
      if ((seats[seat]?.kind ?? 'final') !== 'final') return this.ticks.record()
  }

  read(): World | undefined {
    if (this.reading !== undefined) return this.show(this.reading)
    if (this.steppingType < this.ticks.firstReader && this.mayRunLate()) this.ticks.addReader(this.steppingType)
    return undefined
  }

  private mayRunLate(): boolean {
    const { context, game } = this.match.sim
    const type = game.entities[this.steppingType]
    if (type === undefined || this.gate.seats[context.seat] === undefined) return false
    return context.entityId < FIRST_KEYED_ID || this.gate.readers.has(type)
  }

  private show(open: OpenTicks): World {
    const { sim } = this.match
    if (this.shown === undefined) {
      this.addLateReader(open)
      this.shown = this.past ??= new PastWorld(sim, this.ticks)
      this.shown.open(this.tick, open, this.changes.get(open), this.written)
    }
    this.shown.update()
    return this.shown.world
  }

  /** A bullet runs late only in the catch-up that has spawned it. It is no reason to record the world earlier. */
  private addLateReader(open: OpenTicks): void {
    const { entityId } = this.match.sim.context
    for (let i = 0; i < open.count; i++) {
      const { type, view } = open.entities[i] as SavedEntity
      if (view.id === entityId && (entityId < FIRST_KEYED_ID || this.gate.readers.has(type)))
        this.ticks.addReader(type.index)
    }
  }

  worldToWrite(entity: View): World | undefined {
    const { shown } = this
    if (shown === undefined || entity.world !== shown.world) return undefined
    shown.beforeWrite()
    return shown.world
  }

  /** The next late tick is that of a crash file. It has thrown on the present. */
  usePresent(): void {
    this.run = { name: 'present' }
  }

  /** Calls the `steps` of a late tick. Returns false if they must be undone, and this function called again. */
  step(open: OpenTicks, tick: number, steps: () => void): boolean {
    let next: Run | undefined
    this.tick = tick
    this.isDropped = this.run.name === 'dropped'
    this.wasRepeated = this.runs++ > 0
    try {
      next = this.runOnce(open, steps)
    } finally {
      this.run = next ?? FIRST_RUN
      if (next === undefined) this.runs = 0
      if (next === undefined && this.written.length > 0) this.written.length = 0
    }
    return next === undefined
  }

  /** Returns the next run, if one is needed. */
  private runOnce(open: OpenTicks, steps: () => void): Run | undefined {
    const { run, match } = this
    if (run.name === 'past' || run.name === 'past, checked') return this.runOnPast(open, steps)
    if (run.name === 'dropped') {
      // This forgets the commands of the undone run.
      match.sim.context.begin(match.tick)
      return undefined
    }
    steps()
    if (run.name === 'check' && !this.denies(run.claims, open)) return { name: 'past, checked' }
    return this.dropIfMoved(open)
  }

  private runOnPast(open: OpenTicks, steps: () => void): Run | undefined {
    const { world, context } = this.match.sim
    let past: PastWorld | undefined
    let writes: Change[] | undefined
    this.reading = open
    this.hasThrown = false
    this.onThrow = context.onThrow
    context.onThrow = this.noteThrow
    try {
      steps()
    } finally {
      context.onThrow = this.onThrow
      past = this.shown
      writes = past?.close()
      this.reading = this.shown = undefined
    }
    if (past === undefined) return undefined
    const next = this.judge(open, past.world, writes) ?? this.dropIfMoved(open)
    if (next !== undefined && this.runs === 1) this.firstPositions = stateOf(open, true)
    if (next !== undefined || writes === undefined) return next
    // Only cells are left, and they have not changed since.
    for (const cell of writes) applyChange(world, cell)
    world.seal()
    return undefined
  }

  private judge(open: OpenTicks, past: World, writes: readonly Change[] | undefined): Run | undefined {
    if (this.hasThrown) return { name: 'present' }
    if (writes !== undefined && this.addWritten(writes))
      return this.runs < MAX_PAST_RUNS ? FIRST_RUN : { name: 'present' }
    if (this.run.name === 'past, checked' || !this.gate.hadEffect) return undefined
    const { world } = this.match.sim
    const counts = world.tables
      .filter(({ type: { index }, count }) => count > world.settledCount(index))
      .filter(({ type: { index } }) => world.settledCount(index) > past.settledCount(index))
      .map(({ type, count }) => [type.index, count] as const)
    const commands = this.commands()
    if (commands.length + counts.length === 0) return undefined
    return { name: 'check', claims: { commands, counts, ownState: stateOf(open, false) } }
  }

  /** Returns true if the steps must run again. A write to an entity must, because the room observes those. */
  private addWritten(writes: readonly Change[]): boolean {
    const { written } = this
    const { length } = written
    for (const write of writes) {
      const isCell = write.type.grid !== undefined
      if (isCell ? cellIn(this.match.sim.world, write) !== write.before : written.at(-1)?.id !== write.id)
        written.push(write)
    }
    return written.length > length
  }

  /** Call this after a run on the present. */
  private denies({ commands, counts, ownState }: Claims, open: OpenTicks): boolean {
    const { world } = this.match.sim
    if (counts.some(([index, count]) => world.table(index).count < count)) return true
    const granted = new Set(this.commands())
    return commands.some((command) => !granted.has(command)) && stateOf(open, false) !== ownState
  }

  private commands(): string[] {
    return this.match.sim.commands.map((command) => JSON.stringify(command))
  }

  private dropIfMoved(open: OpenTicks): Run | undefined {
    return this.runs > 1 && stateOf(open, true) !== this.firstPositions ? { name: 'dropped' } : undefined
  }

  /** Call this after the commands of a late tick, in its transaction. */
  noteChanges(open: OpenTicks): void {
    const { sim, transaction, tick } = this.match
    if (!(this.gate.hadEffect || this.wasRepeated) || !(this.past !== undefined || this.ticks.hasReader)) return
    sim.world.seal()
    const changes = changesSince(transaction.world.savedWorld, sim.world)
    const own = this.changes.get(open) ?? new LateChanges()
    this.changes.set(open, own)
    transaction.onCommit(() => own.add(changes, tick, this.ticks.keptTicks))
  }
}

/** The columns of the seat's entities, or only their positions, in a form that can be compared. */
function stateOf({ entities, count }: OpenTicks, isPositions: boolean): string {
  const valuesOf = ({ type, view }: SavedEntity): unknown[] => {
    const offsets = isPositions
      ? pathFieldsOf(type).map(({ offset }) => offset)
      : Array.from({ length: type.columns }, (_, column) => type.base + column * type.rows)
    return offsets.map((offset) => view.ints[offset + view.row])
  }
  return (entities.slice(0, count) as SavedEntity[]).map(valuesOf).join(';')
}
