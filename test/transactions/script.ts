/**
 * Runs the calls of a scenario, and notes what they see. The script of the *twin* gets the list of calls that have
 * failed in the first run, and leaves out their operations.
 */
import { type Player, type StepContext, toPlain, type ViewOf, type WorldView } from 'tickmesh'
import type { Room, Timer } from 'tickmesh/server'
import { CELLS, character, type Game, type StepPlace } from './game.ts'
import { type Entity, IN_RULES, IN_STEPS, IN_WORLD, type RulesScope, type Scope, type StepScope } from './operations.ts'
import { type Call, type Kind, kindOf, type Operation } from './scenario.ts'

const BUG = 'a scripted bug'

/**
 * For each run of a call that has failed, how many random numbers it has drawn. `room.random()` is not rewound, so that
 * a retry does not draw the unlucky number again. Nor is the server's source of ids.
 */
export type Failures = Map<string, { readonly ofRoom: number; readonly ofServer: number }>

interface Ground {
  note(what: string, value: unknown): void
  fault(what: string): void
  /** Resolves between two ticks. */
  pause(): Promise<void>
  /** Calls `run` if the main room's open transaction is undone. */
  onUndo(run: () => void): void
  readonly entropy: { count: number; draw(): number }
}

/** What one run of a call has got. */
interface Gains {
  readonly results: unknown[]
  readonly entities: Entity[]
  readonly timers: Timer[]
  draws: number
  /** The room whose later calls use these objects. */
  room?: Room<Game>
}

/** What the rule does beside its operations, such as the spawn of `onJoin`. Returns the rule's result. */
type Usual = () => unknown

const OPERATIONS = { ...IN_WORLD, ...IN_STEPS, ...IN_RULES }

export function plainWorld({ hero, chest, ball, ground }: Pick<WorldView<Game>, 'hero' | 'chest' | 'ball' | 'ground'>) {
  const cells = Array.from({ length: CELLS.width * CELLS.height }, (_, at) =>
    ground.get(at % CELLS.width, Math.floor(at / CELLS.width)),
  )
  return { hero: toPlain(hero), chest: toPlain(chest), ball: toPlain(ball), ground: cells.join('') }
}

export class Script {
  readonly failures: Failures = new Map()
  /** The calls that have begun. */
  readonly begun = new Set<number>()
  /** The operations that have run without a throw of their own. */
  readonly succeeded = new Set<string>()
  /** The entities that failed calls have spawned. */
  readonly undoneEntities: Entity[] = []
  /** True while a replica repeats a tick. */
  isReplaying = false
  readonly #calls: readonly Call[]
  readonly #leftOut: Failures | undefined
  readonly #ground: Ground
  readonly #runs = new Map<string, number>()
  /** Each call's results. If a tick runs its steps and commands again, the new results replace the old. */
  readonly #gains = new Map<string, Gains>()
  /** The calls that wait for their hook or step. A step then keeps its call for that tick. */
  readonly #due: { readonly call: number; tick?: number; id?: number | undefined }[] = []

  constructor(calls: readonly Call[], leftOut: Failures | undefined, ground: Ground) {
    this.#calls = calls
    this.#leftOut = leftOut
    this.#ground = ground
  }

  /** Later calls use these objects. */
  keep(name: string, room: Room<Game>, entities: Entity[], timers: Timer[] = []): void {
    this.#gains.set(name, { results: [], entities, timers, draws: 0, room })
  }

  expect(call: number): void {
    this.#due.push({ call })
  }

  /** Runs the next call that waits for this hook. */
  hook(kind: Kind, room: Room<Game>, usual: Usual = () => {}): unknown {
    const due = this.#due.find(({ call }) => this.#calls[call]?.kind === kind && !this.begun.has(call))
    return due === undefined ? usual() : this.rules(due.call, room, usual)
  }

  /** The retry of a call does nothing, unless it is a command. */
  rules(index: number, room: Room<Game>, usual: Usual = () => {}): unknown {
    const call = this.#calls[index]
    const isCommand = call !== undefined && kindOf(call.kind).rule === 'commands'
    if (call === undefined || (this.begun.has(index) && !isCommand)) return usual()
    this.begun.add(index)
    const { form = 'synchronous' } = call
    const isLater = form.startsWith('async') || form === 'late'
    const key = `${index}/${isLater ? 'later' : 'at once'}/${this.#countRun(`${index}`)}`
    const write = () => {
      const result = usual()
      this.#runOperations(index, key, call, room)
      // A command that is undone with its tick's steps must not go on beside its second run.
      if (isCommand && isLater) room.attributes.finished.push(index)
      return result
    }
    const after = async (next: () => unknown) => {
      await this.#ground.pause()
      return next
    }
    if (form === 'async') return after(write)
    if (form === 'async twice') return after(() => after(write))
    if (form === 'late')
      return this.#ground
        .pause()
        .then(() => this.#writeLate(key, call, room))
        .then(() => usual)
    // The twin of a call that is undone for its promise returns none.
    if (form === 'synchronous' || this.#leftOut?.has(key)) return write()
    const helper = async () => write()
    return form === 'helper' ? helper() : (async () => await helper())()
  }

  /** Every write must throw, so the twin makes none. `room.call` is allowed here, and a save is no write. */
  #writeLate(key: string, { operations }: Call, room: Room<Game>): void {
    if (this.#leftOut !== undefined) return void this.#leaveOut(key, room)
    const gains = noGains()
    const { count } = this.#ground.entropy
    const writes = operations.filter(([name]) => name !== 'Room.call' && name !== 'Room.save')
    this.#operate(writes, { catches: true }, this.#rulesScope(room, gains), gains)
    this.failures.set(key, { ofRoom: gains.draws, ofServer: this.#ground.entropy.count - count })
  }

  /** Returns whether the call has failed in the first run. It then only draws the same random numbers. */
  #leaveOut(key: string, room: Room<Game>): boolean {
    const draws = this.#leftOut?.get(key)
    if (draws === undefined) return false
    for (let drawn = 0; drawn < draws.ofRoom; drawn++) room.random()
    for (let drawn = 0; drawn < draws.ofServer; drawn++) this.#ground.entropy.draw()
    return true
  }

  #runOperations(index: number, key: string, call: Call, room: Room<Game>): void {
    if (this.#leaveOut(key, room)) {
      if (kindOf(call.kind).isNoticed) throw new Error(BUG)
      return
    }
    const returnsPromise = call.form === 'wrapped' || call.form === 'helper'
    this.#attempt(`${index}`, key, returnsPromise ? 'is undone' : call.ending, (gains) => {
      gains.room = room
      gains.results.push(this.seenBy(room))
      if (kindOf(call.kind).rule === 'commands') this.#ground.onUndo(() => gains.results.splice(0))
      // Without a write, such a call would be allowed.
      if (returnsPromise) room.attributes.round++
      this.#operate(call.operations, call, this.#rulesScope(room, gains), gains)
    })
  }

  step(place: StepPlace, ctx: StepContext<Game>, id?: number, pressed?: number): void {
    const index = pressed ?? this.#callOfStep(place, ctx.tick, id)
    const call = this.#calls[index ?? -1]
    if (index === undefined || call === undefined) return
    const isCommand = kindOf(call.kind).rule !== undefined
    const operate = (gains: Gains) =>
      this.#operate((isCommand ? call.before : call.operations) ?? [], call, this.#stepScope(ctx, gains), gains)
    if (this.isReplaying) return operate(noGains())
    const key = `${index}/step/${this.#countRun(`${index}/step`)}`
    if (this.#leftOut?.has(key)) throw new Error(BUG)
    if (!isCommand) this.begun.add(index)
    // A command that throws takes its step with it.
    const isDropped =
      isCommand && [...(this.#leftOut?.keys() ?? [])].some((failed) => failed.startsWith(`${index}/at once/`))
    if (!isDropped) this.#attempt(undefined, key, isCommand ? 'returns' : call.ending, operate)
    if (isCommand) ctx.command('run', { call: index })
  }

  #callOfStep(place: StepPlace, tick: number, id: number | undefined): number | undefined {
    const all = this.#due.filter(({ call }) => kindOf(this.#calls[call]?.kind ?? 'message').place === place)
    const running = all.find((due) => due.tick === tick && due.id === id)
    if (running !== undefined || this.isReplaying) return running?.call
    const next = all.find((due) => due.tick === undefined)
    return next && Object.assign(next, { tick, id }).call
  }

  #countRun(name: string): number {
    const run = this.#runs.get(name) ?? 0
    this.#runs.set(name, run + 1)
    return run
  }

  #attempt(
    name: string | undefined,
    key: string,
    ending: Call['ending'] | 'is undone',
    operate: (gains: Gains) => void,
  ): void {
    const gains = noGains()
    const { entropy } = this.#ground
    const { count } = entropy
    let hasFailed = true
    try {
      operate(gains)
      if (ending === 'throws') throw new Error(BUG)
      hasFailed = ending === 'is undone'
    } finally {
      if (hasFailed) {
        this.failures.set(key, { ofRoom: gains.draws, ofServer: entropy.count - count })
        this.undoneEntities.push(...gains.entities)
      }
      if (name !== undefined && hasFailed) this.#gains.delete(name)
      else if (name !== undefined) this.#gains.set(name, gains)
    }
  }

  #operate(operations: readonly Operation[], { catches }: Pick<Call, 'catches'>, scope: Scope, gains: Gains): void {
    for (const [name, n] of operations) {
      try {
        gains.results.push([name, OPERATIONS[name]?.(scope as RulesScope & StepScope, n)])
        this.succeeded.add(name)
        if (DRAWING.has(name)) gains.draws++
      } catch (error) {
        if (error instanceof TypeError) this.#ground.fault(`${name} has thrown ${error.stack}`)
        if (!catches) throw error
        gains.results.push([name, String(error)])
      }
    }
  }

  /** Notes the results of the calls that have committed since the last time. Call it between ticks. */
  noteResults(): void {
    for (const [name, { results }] of this.#gains)
      for (const result of results.splice(0)) this.#ground.note(`call ${name}`, result)
  }

  /** All that the rules can read. */
  seenBy(room: Room<Game>): unknown {
    const { attributes, seats, ranked, joining } = room
    const players = [...room.players.values(), ...joining].map((player) => {
      const { id, attributes, team, watching, hasLeft } = player
      return { id, attributes, team, watching, hasLeft, character: character.of(player) }
    })
    const kept = this.#kept('entities', room).map((entity) => [
      entity.id,
      entity.alive,
      entity.alive && toPlain(entity),
    ])
    // The other figures are diagnostics, which also count what a failed call has tried.
    const { entities } = room.stats
    const seen = { attributes, seats, ranked: ranked?.state, players, entities, kept, world: plainWorld(room.world) }
    return JSON.parse(JSON.stringify(seen))
  }

  #kept<Name extends 'entities' | 'timers'>(name: Name, room: Room<Game>): Gains[Name][number][] {
    return [...this.#gains.values()].flatMap((gains): Gains[Name][number][] => (gains.room === room ? gains[name] : []))
  }

  #stepScope(ctx: StepContext<Game>, gains: Gains): StepScope {
    return { ...worldScope(ctx.world, [], gains), ctx }
  }

  #rulesScope(room: Room<Game>, gains: Gains): RulesScope {
    return {
      ...worldScope(room.world, this.#kept('entities', room), gains),
      room,
      player: (n): Player<Game> => oneOf([...room.players.values(), ...room.joining], n),
      timer: (n) => oneOf([...this.#kept('timers', room), ...gains.timers], n),
      keepTimer: (timer) => void gains.timers.push(timer),
    }
  }
}

/** Each of these draws one number, because it chooses among a power of two. */
const DRAWING = new Set(['Room.random', 'Room.randomInt', 'Room.pick', 'Room.shuffle'])

const noGains = (): Gains => ({ results: [], entities: [], timers: [], draws: 0 })

/** An odd number picks an object of an earlier call, which may be despawned by now. */
function worldScope(world: WorldView<Game>, kept: readonly Entity[], gains: Gains): Scope {
  return {
    world,
    pick<Name extends Entity['type']>(type: Name, n: number) {
      const old = kept.filter((entity) => entity.type === type)
      return oneOf<unknown>(n % 2 === 1 && old.length > 0 ? old : [...world[type]], n >> 1) as ViewOf<Game, Name>
    },
    keep(entity) {
      gains.entities.push(entity)
      return entity.id
    },
  }
}

function oneOf<Item>(all: readonly Item[], n: number): Item {
  const item = all[n % all.length]
  if (item === undefined) throw new Error('the operation finds nothing to work on.')
  return item
}
