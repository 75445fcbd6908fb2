/**
 * Computes the ticks of a room, on the server and, as a prediction, on clients. For each tick, set the inputs and call
 * `step`. On the server, then carry out the `commands`. At the end, call `settle`. The same state and inputs give the
 * same result on every machine.
 */
import type { CollectionBlockStore } from '../blocks/collection-block-store.ts'
import { LOCKED_NOT_PREDICTED, phase, UNLOCKED } from '../fields/row-view.ts'
import type { Propagator } from '../game/attachments.ts'
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
  FLAG_ASLEEP,
  FLAG_DEAD,
  HEADER_SEED,
} from '../game/compiled-game.ts'
import { type BodyStepper, running } from '../game/physics.ts'
import { predictsAll } from '../game/predicts-all.ts'
import type { PressLog } from '../presses/compiled-press.ts'
import type { View } from '../world/entity-view.ts'
import { EventLog } from '../world/event-log.ts'
import { moveEntity } from '../world/extrapolation.ts'
import { heldInputOffset, pressOffset } from '../world/input-view.ts'
import type { Table } from '../world/table.ts'
import { FIRST_KEYED_ID, World } from '../world/world.ts'
import type { DeterminismGuard } from './determinism-guard.ts'
import type { SnapshotSource } from './lag-compensation/rewound-world.ts'
import type { SecretDraws } from './secret-draws.ts'
import { GAME_STEP, type QueuedCommand, SimulationContext } from './step-context.ts'
import type { StepGate } from './step-gate.ts'
import { TickInputs } from './tick-inputs.ts'

/** Used instead of an entity id for random numbers that the game's server code draws. */
const BY_RULES = -1

export interface SimulationOptions {
  /**
   * On the server, all entities run their `step` function. On a client, only the entities that `game.predict` selects
   * run it, and the others are moved by their `motion` function.
   */
  readonly side: 'server' | 'client'
  /**
   * For development: a value out of range, or a write to a read-only entity, throws an error. In production it is
   * clamped or ignored.
   */
  readonly development: boolean
  /**
   * For development: makes functions such as `Math.sin` throw, whose results differ between machines. The guard is
   * passed in, so that production clients do not have to load it.
   */
  readonly guard?: DeterminismGuard | undefined
  readonly snapshots: SnapshotSource
  /** @internal A client's predicted ticks. A server has each tick among its `snapshots`. */
  readonly ticks?: SnapshotSource | undefined
  /** The numbers of `ctx.secretRandom`, which throws without them. A client has none. */
  readonly secrets?: SecretDraws | undefined
  /** For how many ticks events are kept; 128 by default. */
  readonly eventTicks?: number
  /** @internal The log to use, in place of a new one for `eventTicks`. */
  readonly events?: EventLog | undefined
  /** Holds the lists, texts and grids of `snapshots`. By default the simulation makes its own store. */
  readonly blocks?: CollectionBlockStore | undefined
}

export class Simulation {
  readonly game: CompiledGame
  readonly world: World
  readonly inputs: TickInputs
  readonly events: EventLog
  readonly context: SimulationContext
  /** @internal */
  readonly secrets: SecretDraws | undefined
  /** The client's own seat. 0 on the server. */
  seat = 0
  /** @internal */
  gate: StepGate | undefined
  readonly #predicting: boolean
  /** @internal */
  readonly guard: DeterminismGuard | undefined
  readonly #bodies: BodyStepper | undefined
  readonly #propagator: Propagator | undefined
  readonly #stepRows = (index: number, from: number, to: number): void => this.#stepTable(index, from, to)
  readonly #stepAll = (): void => this.#stepEntities()
  readonly #stepBodies = (): void => this.#bodies?.step()

  constructor(game: CompiledGame, options: SimulationOptions) {
    this.game = game
    this.#predicting = options.side === 'client'
    this.secrets = options.secrets
    const blocks = options.blocks ?? game.blocks?.createStore()
    this.world = new World(game, { strict: options.development, hidesServerFields: this.#predicting, blocks })
    if (!this.#predicting) {
      for (const table of this.world.tables) table.type.grid?.create(this.world, table)
      this.world.adopt()
    }
    this.inputs = new TickInputs(game)
    this.world.usePressed(this.inputs.pressed)
    this.events = options.events ?? new EventLog(game, options.eventTicks ?? 128)
    this.context = new SimulationContext(this.world, this.inputs, this.events, {
      predicting: this.#predicting,
      strict: options.development,
      secrets: options.secrets,
      snapshots: options.snapshots,
      ticks: options.ticks,
    })
    this.actAsRules()
    this.#bodies = game.physics?.stepperFor(this.world, this.context)
    this.#propagator = game.attachments?.carrierFor(this)
    this.guard = options.guard
  }

  /**
   * The changes that steps asked for in this tick, in their order. The game's server code carries them out. Always
   * empty on a client.
   */
  get commands(): readonly QueuedCommand[] {
    return this.context.commands
  }

  set publicSeed(seed: number) {
    this.world.ints[HEADER_SEED] = seed
  }

  /**
   * Sets the buttons and directions that a player holds. Their values start at `row[at]`, in the order of
   * `game.levels`. Shortens sticks that are too long.
   */
  setLevels(seat: number, row: Int32Array, at: number): void {
    const { game, world } = this
    for (let held = 0; held < game.levels.length; held++)
      world.ints[heldInputOffset(game, held) + seat] = row[at + held] ?? 0
    this.shortenSticks(seat)
  }

  /** @internal */
  shortenSticks(seat: number): void {
    const { game, world } = this
    for (let i = 0; i < game.sticks.length; i++) {
      const x = game.sticks[i]?.index ?? 0
      clampLength(
        world.ints,
        heldInputOffset(game, x) + seat,
        heldInputOffset(game, x + 1) + seat,
        game.levels[x]?.field.rawMax,
      )
    }
  }

  setNeutral(seat: number): void {
    this.world.setNeutral(seat)
  }

  /**
   * Applies the player's new presses, and returns how many there are. The player's input starts at `row[at]`. With
   * `refuse`, the presses are counted, but have no effect.
   *
   * For each kind of press with values, a call applies only the oldest new press in `log`, or `perTick`. Later ones wait.
   * Presses whose values `log` lacks are refused.
   */
  applyPresses(seat: number, row: Int32Array, at: number, refuse = false, log?: PressLog): number {
    const { game, world, inputs } = this
    const presses = game.presses.length
    let all = 0
    let total = 0
    for (let press = 0; press < presses; press++) {
      const place = pressOffset(game, press) + seat
      const counter = row[at + game.levels.length + press] ?? 0
      const fresh = Math.max(0, counter - (world.ints[place] ?? 0))
      if (fresh > 0) world.ints[place] = counter
      inputs.pressed[seat * presses + press] = refuse ? 0 : fresh
      if (fresh > 0 && !refuse) {
        const kind = game.presses[press]
        if (kind?.values !== undefined) {
          inputs.pressed[seat * presses + press] = 0
          const number = log?.take(kind, counter - fresh, counter, inputs.pressed, seat) ?? 0
          if (number > 0) world.ints[place] = number
        }
      }
      all += fresh
      total += world.ints[place] ?? 0
    }
    inputs.pressTotals[seat] = total
    return all
  }

  step(tick: number): void {
    this.settle()
    this.world.tick = tick
    const { entities } = this.game
    for (let index = 0; index < entities.length; index++) entities[index]?.timers?.beginTick(this.world.ints, tick - 1)
    this.events.begin(tick, this.gate?.lateEvents)
    this.context.begin(tick)
    this.runSteps(this.#stepAll)
    this.#bodies?.closeJoints()
    this.#propagator?.carry()
    this.world.seal()
    this.actAsRules()
  }

  /** @internal Calls a function that runs steps. */
  runSteps(steps: () => void): void {
    const outer = running.physicsRevision
    const wasInSteps = phase.isInSteps
    running.physicsRevision = this.world.physicsRevision
    phase.isInSteps = true
    try {
      if (this.guard) this.guard.run(steps, this.world)
      else steps()
    } finally {
      running.physicsRevision = outer
      phase.isInSteps = wasInSteps
    }
  }

  /**
   * After this call, random numbers and spawns belong to the game's server code, not to the entity that was stepped
   * last.
   */
  actAsRules(): void {
    this.context.actFor(0, BY_RULES)
  }

  /** Ends the changes that game code has made outside of a step. */
  settle(): void {
    this.#bodies?.closeJoints()
    this.#propagator?.carry()
    this.world.settle()
  }

  #stepEntities(): void {
    const { tables } = this.world
    if (this.#predicting && !this.context.skipsOthers) this.#lockUnpredicted()
    if (this.#propagator !== undefined) this.#propagator.step(this.#stepRows, this.#stepBodies)
    else {
      this.gate?.begin()
      for (let index = 0; index < tables.length; index++) {
        this.context.late?.beforeTable(index)
        this.#stepTable(index, 0, this.world.settledCount(index))
      }
      this.gate?.end()
      this.#bodies?.step()
    }
    if ((!this.#predicting || predictsAll(this.game)) && this.game.step) this.#stepGame()
  }

  #stepGame(): void {
    const { context } = this
    context.actFor(0, 0)
    if (context.skips?.(GAME_STEP, 0)) return
    context.stepping = GAME_STEP
    try {
      if (context.trials) context.trials.run(2 * this.game.entities.length, stepGame, this.game, context.world, context)
      else this.game.step?.(context.world, context)
    } catch (error) {
      context.onThrow(error)
    }
    context.stepping = 0
  }

  #lockUnpredicted(): void {
    const { tables } = this.world
    // Attachments and physics also write through objects between the steps.
    const isByOwner = this.game.predict === 'own' && !this.game.attachments && !this.game.physics
    for (let index = 0; index < tables.length; index++) {
      const table = tables[index] as Table
      if (table.type.grid !== undefined) continue
      if (isByOwner) this.#lockByOwner(table)
      for (let row = 0; !isByOwner && row < table.count; row++) {
        const view = table.viewAt(row)
        const isFree = this.predicts(view) || this.game.attachments?.isWritable(view, this.seat)
        view.locked = isFree ? UNLOCKED : LOCKED_NOT_PREDICTED
      }
    }
  }

  /** Makes no objects for the entities of others, most of which no step ever reads. */
  #lockByOwner(table: Table): void {
    const { type, views, count } = table
    const { ints } = this.world
    const { seat } = this
    const owners = type.base + COLUMN_OWNER * type.rows
    table.objects.newLock = LOCKED_NOT_PREDICTED
    for (let row = 0; row < count; row++) {
      if (ints[owners + row] === seat && seat !== 0) table.viewAt(row).locked = UNLOCKED
      else if (row < views.length && views[row] !== undefined) (views[row] as View).locked = LOCKED_NOT_PREDICTED
    }
  }

  predicts(view: View, world: World = this.world): boolean {
    const { predict } = this.game
    if (predict === 'own') return view.owner === this.seat && this.seat !== 0
    return typeof predict !== 'function' || predict(view, this.seat, world.byName, this.world.level)
  }

  /** Steps the entities in the rows from `from` up to `to`, except those that are asleep. */
  #stepTable(index: number, from: number, to: number): void {
    const table = this.world.tables[index] as Table
    const { type, views } = table
    const { world, context, gate } = this
    const body = this.game.physics?.bodies[index]
    if (!type.step && (!type.motion || body)) return
    const { ints } = world
    const ids = type.base + COLUMN_ID * type.rows
    const owners = type.base + COLUMN_OWNER * type.rows
    const flags = type.base + COLUMN_FLAGS * type.rows
    const { attachments } = this.game
    const { trials } = context
    for (let row = from; row < to; row++) {
      const stopped = (ints[flags + row] ?? 0) & (FLAG_ASLEEP | FLAG_DEAD)
      if (stopped && !(stopped === FLAG_ASLEEP && type.step && this.#stepsAsleep(type, row))) continue
      const owner = ints[owners + row] ?? 0
      if (context.skipsOthers && owner !== this.seat) continue
      const id = ints[ids + row] ?? 0
      if (context.skips?.(id, owner)) continue
      context.stepping = id
      const view = views[row] ?? table.viewAt(row)
      // This is no method of the gate, because V8 would inline that instead of the step's setters, which then allocate.
      const open = gate?.seats[owner]
      const isGated = gate?.isWatching || (open !== undefined && (open.kind !== 'final' || id >= FIRST_KEYED_ID))
      try {
        if (isGated) gate?.step(type, view)
        else if (!type.step || (this.#predicting && view.locked !== UNLOCKED)) {
          if (body) continue
          if (trials) trials.run(index, move, type, view, context)
          else moveEntity(world, type, view, context.dt)
        } else {
          const seat = attachments ? attachments.seatOf(view) : owner
          context.actFor(seat, id)
          if (trials) trials.run(index, type.step, view, world.inputView(seat), context)
          else type.step(view, world.inputView(seat), context)
          // An entity that its step has given away must go on moving.
          if (ints[owners + row] !== owner) context.hasLooked = true
        }
      } catch (error) {
        context.onThrow(error)
      }
    }
    context.stepping = 0
  }

  /** By the former rule of timers, an entity that is put to sleep in a timer's last tick still runs its step. */
  #stepsAsleep({ timers }: CompiledEntity, row: number): boolean {
    const { ints, tick, instantEndsUntil = 0 } = this.world
    return tick <= instantEndsUntil && timers?.endsNow(ints, row) === true
  }
}

function stepGame(game: CompiledGame, world: object, context: SimulationContext): void {
  game.step?.(world, context)
}

function move(type: CompiledEntity, view: View, { dt }: SimulationContext): void {
  moveEntity(view.world as World, type, view, dt)
}

/**
 * Shortens the direction at `ints[x]` and `ints[y]` to a length of at most `max`. Square roots and divisions have the
 * same result on every machine, so clients predict exactly this.
 */
function clampLength(ints: Int32Array, x: number, y: number, max = 0): void {
  const across = ints[x] ?? 0
  const down = ints[y] ?? 0
  const square = across * across + down * down
  if (square <= max * max) return
  const length = Math.sqrt(square)
  ints[x] = Math.trunc((across * max) / length)
  ints[y] = Math.trunc((down * max) / length)
}
