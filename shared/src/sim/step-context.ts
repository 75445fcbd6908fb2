/** What a game's `step` functions get as `ctx`: events, commands, spawns, rewinding and random numbers. */

import { FULL_TEXTS } from '#texts'
import type { NetError } from '../errors/error.ts'
import { usageError } from '../errors/usage-error.ts'
import { fromRaw, toRaw } from '../fields/quantize.ts'
import { LOCKED_NOT_PREDICTED, refuse, UNLOCKED } from '../fields/row-view.ts'
import type { CompiledGame, CompiledRecord } from '../game/compiled-game.ts'
import { predictsAll } from '../game/predicts-all.ts'
import { hashRandom } from '../math/random.ts'
import type { View } from '../world/entity-view.ts'
import { EVENT_FIELDS, type EventLog, LISTED_EVENTS, MAX_EVENTS_PER_TICK } from '../world/event-log.ts'
import { emitterOffset } from '../world/event-values.ts'
import { moveEntity } from '../world/extrapolation.ts'
import { NO_SECRET, opaqueKey, pressedKey } from '../world/opaque-id.ts'
import { KEY_ORDINALS, makeKey, mixKey } from '../world/spawn-key.ts'
import type { Table, World } from '../world/world.ts'
import { LagCompensation } from './lag-compensation/lag-compensation.ts'
import type { RewoundWorld, SeatViews, SnapshotSource } from './lag-compensation/rewound-world.ts'
import type { LateWorld } from './late-world.ts'
import type { SecretDraws } from './secret-draws.ts'
import type { StepGate } from './step-gate.ts'
import type { StepObserver } from './step-observer.ts'
import type { StepTrials } from './step-trials.ts'
import type { TickInputs } from './tick-inputs.ts'

type Values = Readonly<Record<string, unknown>>
type RecordField = CompiledRecord['fields'][number]

/**
 * A change that a step has asked for, such as damage to another player. The game's server code carries it out at the
 * end of the tick.
 */
export interface QueuedCommand {
  readonly index: number
  readonly values: Values
}

/** Built clients leave out the reasons why a step is unsteady, because only the log of a server shows them. */
const DRAWS = FULL_TEXTS ? 'a step draws a random number' : 'a step'
const NO_VALUES: Values = Object.freeze({})

/** Maximum number of commands in one tick. */
export const MAX_COMMANDS = 4096

/** Stands for the game's own `step` in place of an entity's id. */
export const GAME_STEP = -1

export interface ContextOptions {
  readonly predicting: boolean
  readonly strict: boolean
  readonly secrets?: SecretDraws | undefined
  readonly snapshots: SnapshotSource
  readonly ticks?: SnapshotSource | undefined
}

export class SimulationContext {
  readonly dt: number
  /** True from the first time that a step has got the present world, and so the entities of others. */
  hasLooked = false
  /** If true, a client computes only its own entities. That is enough while `hasLooked` is false. */
  skipsOthers = false
  readonly predicting: boolean
  /** Lets `tickmesh check` find the step that sets `unsteady`. */
  onUnsteady: (() => void) | undefined
  /** The snapshots that each player's client received, for `seenBy`. Undefined if all players receive the same ones. */
  views: SeatViews | undefined
  /** On a server: the keys that new entities must not get, because something refers to an earlier entity by them. */
  referred: { has(key: number): boolean; taken(key: number): void } | undefined
  /** @internal */
  gate: StepGate | undefined
  /** @internal */
  late: LateWorld | undefined
  /** @internal Set on a client whose steps have read an input that it lacks. */
  trials: StepTrials | undefined
  readonly commands: QueuedCommand[] = []
  // The server sets up the next four, so that they add little to the client's size.
  /** @internal The id of the entity whose `step` or `motion` runs, `GAME_STEP`, or 0. It stays if that function throws. */
  declare stepping: number
  /** @internal While an `onContact` runs: the id of what its entity touches, which is 0 for scenery. */
  declare touching: number | undefined
  /** @internal Set while a server leaves out steps and contacts that have thrown. */
  declare skips: ((entity: number, owner: number, touching?: number) => boolean) | undefined
  /** @internal With interest management: is told of event `n` of a tick, and of the seat for which the step runs. */
  declare audiences: { emitted(tick: number, n: number, actor: number): void } | undefined
  /** @internal Gets what a step, a motion or an `onContact` has thrown. If it returns, the tick goes on with the next one. */
  onThrow = (error: unknown): void => {
    throw error
  }
  /** @internal */
  readonly observers: StepObserver[] = []
  readonly game: CompiledGame
  // Servers that keep a copy of the room need the next five values to go on with the same random numbers and ids.
  seat = 0
  draws = 0
  secretDraws = 0
  readonly spawned: Uint8Array
  readonly emitted: Uint8Array
  /** The entity whose step runs. */
  entityId = 0
  #tick = 0
  /** The tick that gets the events. In a late tick, that is the present one. */
  #eventTick = 0
  /** The seat whose input this step has last read by `inputOf`, if clients predict such steps. */
  #readSeat = 0
  #unsteady = ''
  /** True if this tick has counted in `spawned` or `emitted`. On a server, other code writes to them, too. */
  #hasKeys = false
  #opaque: unknown
  #world: Values
  readonly #live: World
  readonly #inputs: TickInputs
  readonly #events: EventLog
  /** The raw values of the event that is being emitted. */
  readonly #raws: Int32Array
  readonly #options: ContextOptions
  /** @internal Made when a step first needs it. A room sets its own. */
  past: Pick<LagCompensation, keyof LagCompensation> | undefined
  readonly #eventIndex: ReadonlyMap<string, CompiledRecord>
  readonly #commandIndex: ReadonlyMap<string, CompiledRecord>

  constructor(live: World, inputs: TickInputs, events: EventLog, options: ContextOptions) {
    this.game = live.game
    this.#live = live
    this.#inputs = inputs
    this.#events = events
    this.#raws = new Int32Array(events.stride)
    this.#options = options
    this.predicting = options.predicting
    this.dt = 1 / this.game.tickRate
    this.#world = live.byName
    this.#eventIndex = new Map(this.game.events.map((event) => [event.name, event]))
    this.#commandIndex = new Map(this.game.commands.map((command) => [command.name, command]))
    this.spawned = new Uint8Array(this.game.seatRows)
    this.emitted = new Uint8Array(this.game.seatRows * this.game.events.length)
    this.#opaque = this.game.opaque?.create()
  }

  get world(): Values {
    if (!this.hasLooked) this.#look()
    return this.late?.read()?.byName ?? this.#world
  }

  #look(): void {
    this.hasLooked = true
    this.gate?.watchOthers()
  }

  /** A server may replace it, to watch what steps read. */
  set world(world: Values) {
    this.#world = world
  }

  /** What a step has read in this tick that can differ in the next one, although the world is the same; or ''. */
  get unsteady(): string {
    return this.#unsteady
  }

  set unsteady(reason: string) {
    this.#unsteady = reason
    this.onUnsteady?.()
  }

  get tick(): number {
    this.unsteady = FULL_TEXTS ? 'a step reads ctx.tick' : 'a step'
    return this.#tick
  }

  get opaque(): unknown {
    this.unsteady = FULL_TEXTS ? 'a step reads ctx.opaque' : 'a step'
    return this.#opaque
  }

  set opaque(state: unknown) {
    this.#opaque = state
  }

  get level(): unknown {
    return this.#live.level
  }

  begin(tick: number, eventTick = tick): void {
    this.#tick = tick
    this.#eventTick = eventTick
    this.#unsteady = ''
    // Setting the length is slow, even if it stays the same.
    if (this.commands.length > 0) this.commands.length = 0
    if (this.#hasKeys || !this.predicting) {
      this.spawned.fill(0)
      this.emitted.fill(0)
      this.#hasKeys = false
    }
    this.past?.forget()
    this.actFor(0, 0)
  }

  /** Call this before each step, with the entity and the seat of its owner. Both are 0 for the game's own `step`. */
  actFor(seat: number, entityId: number): void {
    if (this.observers.length > 0) this.#endStep()
    this.seat = seat
    this.entityId = entityId
    this.#readSeat = 0
    this.#live.pressesRead = 0
    this.draws = 0
    this.secretDraws = 0
  }

  // Apart from `actFor`, which V8 inlines: a longer one leaves less of the inlining budget for the game's step.
  #endStep(): void {
    for (let i = 0; i < this.observers.length; i++) this.observers[i]?.stepEnded?.()
  }

  move(entity: View): void {
    const table = this.#live.byName[entity.type]
    if (table === undefined) return
    if (entity.locked) this.#moveLocked(table, entity)
    else moveEntity(this.#live, table.type, entity, this.dt)
  }

  /** Stands apart so that `move` stays small enough to be inlined, and allocates nothing. */
  #moveLocked(table: Table, entity: View): void {
    refuse(entity, entity.type, 'moved')
    if (entity.locked > UNLOCKED) return
    moveEntity(this.late?.worldToWrite(entity) ?? this.#live, table.type, entity, this.dt)
  }

  inputOf(seat: number): object {
    if (predictsAll(this.game)) this.#readSeat = seat
    return this.gate?.inputOf(seat) ?? this.#live.inputView(seat)
  }

  areTeammates(a: number, b: number): boolean {
    return this.game.teams?.together((this.late?.read() ?? this.#live).ints, a, b) === true
  }

  /**
   * Returns the key by which a client recognises an event or entity that it has predicted. Each kind of event is
   * counted separately, so that one wrong prediction does not change the keys of other kinds.
   */
  #nextKey(ordinals: Uint8Array, kind: number): number {
    const { seat } = this
    const inputs = this.#inputs
    const at = kind * this.game.seatRows + seat
    const ordinal = ordinals[at] ?? 0
    this.#hasKeys = true
    if (ordinal < 255) ordinals[at] = ordinal + 1
    const byPress = inputs.hasPress(seat)
    return makeKey(seat, byPress, byPress ? (inputs.pressTotals[seat] ?? 0) : this.#tick, ordinal)
  }

  emit(name: string, values: Values = NO_VALUES): void {
    const event = this.#convertEvent(name, values)
    const events = this.#events
    const { policy } = this.#live
    this.#live.onEffect?.()
    const count = events.count(this.#eventTick)
    if (policy && count + policy.waitingEvents() >= MAX_EVENTS_PER_TICK) policy.refuseOverflow('event', name)
    const key = this.#nextKey(this.emitted, event.index)
    if (this.#inputs.isReplayed && count >= LISTED_EVENTS) return
    const at = events.add(this.#eventTick, event.index, key)
    if (at < 0) return
    for (let i = 0; i < event.fields.length; i++) events.ints[at + EVENT_FIELDS + i] = this.#raws[i] ?? 0
    const emitter = emitterOffset(event)
    if (emitter >= 0) events.ints[at + emitter] = Math.max(0, this.entityId)
    this.audiences?.emitted(this.#eventTick, count, this.seat)
  }

  /** @internal Returns an event as an `EventLog` would have it. Throws like `emit` for one that does not fit. */
  checkedEvent(name: string, values: Values): Int32Array {
    const { index, fields } = this.#convertEvent(name, values)
    return Int32Array.of(index, 0, ...this.#raws.subarray(0, fields.length))
  }

  /** Fills `#raws`, so that a wrong value throws before the event is in the log. */
  #convertEvent(name: string, values: Values): CompiledRecord {
    const event = this.#eventIndex.get(name)
    if (event === undefined) throw unknown('event', name, this.game.events)
    for (let i = 0; i < event.fields.length; i++) this.#raws[i] = this.#rawOf(event.fields[i] as RecordField, values)
    return event
  }

  #rawOf({ name, field, place }: RecordField, values: Values): number {
    const value = values[name]
    return value === undefined ? field.initial : toRaw(field, value, this.#live, place)
  }

  command(name: string, values: Values = NO_VALUES): void {
    const command = this.#commandIndex.get(name)
    if (command === undefined) throw unknown('command', name, this.game.commands)
    this.#live.onEffect?.()
    for (let i = 0; i < this.observers.length; i++) this.observers[i]?.commanded?.(command.fields, values)
    if (this.predicting) return
    if (this.commands.length >= MAX_COMMANDS) {
      this.#live.policy?.refuseOverflow('command', name)
      return
    }
    const rounded: Record<string, unknown> = {}
    for (const declared of command.fields) {
      rounded[declared.name] = fromRaw(declared.field, this.#rawOf(declared, values))
    }
    this.commands.push({ index: command.index, values: rounded })
  }

  canSpawn(name: string, count = 1): boolean {
    const table = this.#tableNamed(name)
    return table.count + count <= table.type.max
  }

  #tableNamed(name: string): Table {
    const table = this.#live.byName[name]
    if (table?.type === undefined) throw unknown('entity type', name, this.game.entities)
    return table
  }

  spawn(name: string, fields: Values & { readonly owner?: unknown } = NO_VALUES): View {
    const table = this.#tableNamed(name)
    this.#live.onEffect?.()
    if (table.count >= table.type.max) this.#live.policy?.refuseOverflow('spawn', name)
    const { index } = table.type
    const owner = (fields.owner ?? this.seat) as number
    const id = this.#freeKey(index, owner) || this.#live.takeId(index, owner)
    return this.#live.initialize(this.#live.spawn(index, id, owner), fields)
  }

  /** Returns 0 if the new entity gets no key. */
  #freeKey(typeIndex: number, owner: number): number {
    const { opaqueIds, mixesKeys } = this.#live
    const counted = this.#nextKey(this.spawned, 0)
    if (opaqueIds === undefined) return counted && this.#ifFree(mixesKeys ? mixKey(counted) : counted)
    const inputs = this.#inputs
    // No journal has the secret.
    inputs.isRepeatable = false
    const seat = this.seat || this.#readSeat
    // Only its own client predicts a press, also if all clients predict the step.
    const byPress = inputs.hasPress(seat) && (this.#live.pressesRead & (1 << seat)) !== 0
    const secret = byPress || !predictsAll(this.game) ? opaqueIds.secretOf(seat) : NO_SECRET
    // A late press keeps the tick in which its client predicted it.
    const tick = this.#tick - (byPress ? (inputs.lateTicks[seat] ?? 0) : 0)
    // Other types and other entities' steps begin at other slots, so that a hidden spawn seldom takes this one's.
    const first = 5 * typeIndex + (this.entityId % 13)
    let key = 0
    for (let n = 0; n < KEY_ORDINALS && key === 0 && counted !== 0; n++) {
      const slot = (first + n) % KEY_ORDINALS
      const candidate = byPress
        ? pressedKey(secret, this.game.seatRows, tick, slot)
        : opaqueKey(secret, owner & 1023, tick, slot)
      key = this.#ifFree(mixesKeys ? mixKey(candidate) : candidate)
    }
    if (key !== 0) this.referred?.taken(key)
    return key
  }

  #ifFree(key: number): number {
    return this.#live.has(key) || this.referred?.has(key) ? 0 : key
  }

  despawn(entity: View): void {
    this.#live.onEffect?.()
    // A client predicts the despawn of any entity of the present, also of one that it otherwise only interpolates.
    if (entity.locked > LOCKED_NOT_PREDICTED) refuse(entity, entity.type, 'despawned')
    else (this.late?.worldToWrite(entity) ?? this.#live).despawn(entity)
  }

  seenBy(entity: View): RewoundWorld {
    const ticks = this.gate?.predictedTicks
    this.past ??= new LagCompensation(this.#live, this.#inputs, this.#options, this, this.observers, ticks)
    this.unsteady = FULL_TEXTS ? 'a step calls ctx.seenBy' : 'a step'
    for (let i = 0; i < this.observers.length; i++) this.observers[i]?.rewinding?.(entity)
    let seen = this.past.seenBy(this.game.attachments?.seatOf(entity) ?? entity.owner, this.views)
    seen.viewer = entity
    // A client sends a frame's blends with its origin, and that only if a step has used it.
    if (this.predicting && this.#inputs.blends[entity.owner]) this.#inputs.onOrigin?.(entity)
    if (seen.moment === this.#live) this.#look()
    for (let i = 0; i < this.observers.length; i++) seen = this.observers[i]?.rewound?.(seen) ?? seen
    return seen
  }

  /**
   * A press has numbers of its own, which depend on the tick in which the client predicted it. So a late press keeps
   * them, and does not repeat those that the server drew in that tick without it.
   */
  random(): number {
    this.unsteady = DRAWS
    const inputs = this.#inputs
    const seat = this.seat || this.#readSeat
    let tick = this.#tick
    let first = 0
    if (inputs.hasPress(seat) && !this.game.former?.rollsByTick) {
      // No real tick is negative. The count tells apart presses that get the same tick, because they had to queue.
      tick = ~(tick - inputs.useLateTicks(seat))
      if (this.#live.opaqueIds === undefined) first = ((inputs.pressTotals[seat] ?? 0) & 0xff) << 20
      // With interest management, the count would tell others of hidden presses. A replay would use it.
      else inputs.isRepeatable = false
    }
    return hashRandom(this.#live.seed, tick, this.entityId, first + this.draws++)
  }

  /** Stays small enough to be inlined, so that its result is not boxed. */
  secretRandom(): number {
    return (this.#secretBits() >>> 0) / 2 ** 32
  }

  /** A draw is an effect: a player who may have seen the number must not be able to take its tick back with a late input. */
  #secretBits(): number {
    const { secrets } = this.#options
    if (secrets === undefined)
      throw usageError(
        'SERVER_ONLY',
        'ctx.secretRandom()',
        FULL_TEXTS && [
          'a client called ctx.secretRandom(), which only works on the server.',
          'Call it in a command, or only if ctx.predicting is false.',
        ],
      )
    this.#live.onEffect?.()
    this.unsteady = DRAWS
    const index = this.#inputs.hasPress(this.seat) ? ~this.secretDraws++ : this.secretDraws++
    return secrets.draw(this.#eventTick, this.#tick, this.entityId, index)
  }
}

function unknown(what: string, name: string, known: readonly { readonly name: string }[]): NetError {
  return usageError(
    'BAD_ARGUMENT',
    `the ${what} "${name}"`,
    FULL_TEXTS && [`there is no ${what} "${name}".`, `Use one of: ${known.map((each) => each.name).join(', ')}.`],
  )
}
