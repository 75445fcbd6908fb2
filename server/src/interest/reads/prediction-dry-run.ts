/** Computes a tick of the server again, as one player's client would predict it. The room's world does not change. */
import { advanceByMotion, type CompiledEntity, Simulation, saveWorld } from '@tickmesh/shared/internal'
import { type Read, tracedSeen, tracedWorld } from './read-tracing-world.ts'

export interface StepRead extends Read {
  /** The type of the entity whose step has read. Undefined for the game's own `step`. */
  readonly by: CompiledEntity | undefined
  /** The owner of that entity. */
  readonly seat: number
}

export class PredictionDryRun {
  /** The server's world before the steps of this tick. */
  readonly before: Int32Array
  /** How many commands the steps of the player's entities gave in the last run. A client itself drops them. */
  commands = 0
  /** What `ctx.seenBy` shows. */
  private shown: Int32Array
  private readonly server: Simulation
  private page: Simulation | undefined
  private seat = 0

  constructor(server: Simulation) {
    this.server = server
    this.before = new Int32Array(server.game.worldInts)
    this.shown = this.before
  }

  /** Call this before the server's steps. The other methods are for the time after them. */
  keepWorld(): void {
    saveWorld(this.server.world, this.before)
  }

  /** Chooses the client of the next runs. */
  playAs(seat: number): void {
    this.seat = seat
  }

  /** Returns the world after the tick, or undefined if a step throws. The next run overwrites it. `ctx.seenBy` gives `shown`. */
  run(from: Int32Array, shown = this.before): Int32Array | undefined {
    const page = this.load(from, shown)
    page.context.world = page.world.byName
    return this.step(page)
  }

  /** Like `run`, but only the motions run, as for entities that a client extrapolates. */
  move(from: Int32Array): Int32Array {
    const page = this.load(from, this.before)
    advanceByMotion(page.world, 1 / page.game.tickRate)
    page.settle()
    return page.world.ints
  }

  /** Returns what the steps read of `ctx.world`, and of the types `targets` in `ctx.seenBy`. */
  trace(targets: readonly CompiledEntity[] = []): readonly StepRead[] {
    const page = this.load(this.before, this.before)
    const { context, world } = page
    const reads: StepRead[] = []
    const report = (read: Read) => {
      const by = world.tables.find((table) => table.rowOf(context.entityId) >= 0)?.type
      reads.push({ ...read, by, seat: context.seat })
    }
    context.world = tracedWorld(world, report)
    context.observers.push({ rewound: (seen) => tracedSeen(seen, targets, report) })
    this.step(page)
    context.observers.pop()
    return reads
  }

  private makePage(): Simulation {
    const { game, world } = this.server
    const snapshots = { find: () => this.shown }
    const page = new Simulation(game, {
      side: 'client',
      development: false,
      snapshots,
      eventTicks: 1,
      blocks: world.blocks,
    })
    const commanded = () => {
      if (page.context.seat === this.seat) this.commands++
    }
    page.context.observers.push({ commanded })
    return page
  }

  private load(from: Int32Array, shown: Int32Array): Simulation {
    const { server, seat } = this
    const { game, world, inputs } = server
    this.page ??= this.makePage()
    const { page } = this
    this.shown = shown
    this.commands = 0
    page.seat = seat
    page.world.level = world.level
    page.world.mixesKeys = world.mixesKeys
    const secret = world.opaqueIds?.secretOf(seat)
    page.world.opaqueIds = secret && { secretOf: () => secret }
    page.world.load(from)
    // A client knows only the presses of its own player.
    const presses = game.presses.length
    page.inputs.pressed.set(inputs.pressed)
    page.inputs.pressed.fill(0, 0, seat * presses).fill(0, (seat + 1) * presses, game.seatRows * presses)
    page.inputs.pressTotals.set(inputs.pressTotals)
    page.inputs.lateTicks.set(inputs.lateTicks)
    page.inputs.stamps.fill(-1)
    page.inputs.setStamp(seat, world.tick - 1, world.tick - 1, 0)
    return page
  }

  private step(page: Simulation): Int32Array | undefined {
    try {
      page.step(this.server.world.tick)
      return page.world.ints
    } catch {
      // The real client reports its own errors.
      return undefined
    } finally {
      page.settle()
    }
  }
}
