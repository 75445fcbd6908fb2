/** Computes the same ticks with and without inputs, to see what the inputs do. No rules run in these ticks. */
import {
  type CompiledEntity,
  type CompiledGame,
  describeEffects,
  heldInputOffset,
  type Simulation,
} from '@tickmesh/shared/internal'
import { playOn, type WorldCheckpoint } from './world-checkpoint.ts'

/** What steps and motions wrote into one number field of the entities that players own. */
export interface Writes {
  count: number
  /** How many of these writes changed the field. */
  kept: number
  /** The sum of the changes that the writes asked for, and the greatest change. */
  sum: number
  max: number
  outOfRange: boolean
}

export function inputNames({ levels, presses }: CompiledGame): string[] {
  return [...new Set([...levels, ...presses].map(({ name }) => name))]
}

/** The inputs without which all fields, events and commands are the same, from each of the moments. */
export function idleInputs(game: CompiledGame, moments: readonly WorldCheckpoint[]): string[] {
  return moments.reduce((idle, moment) => {
    if (idle.length === 0) return idle
    const all = trial(game, moment, [])
    // Without the rules, a step may throw. Then nothing is known.
    if (all.effects.length < game.tickRate / 2) return []
    return idle.filter((name) => {
      const { end, effects } = trial(game, moment, [name])
      return effects.join() === all.effects.join() && end.differenceFrom(all.end) === undefined
    })
  }, inputNames(game))
}

/** Plays with random inputs, but leaves the `muted` ones untouched. */
function trial(
  game: CompiledGame,
  worldCheckpoint: WorldCheckpoint,
  muted: readonly string[],
): { end: WorldCheckpoint; effects: string[] } {
  const effects: string[] = []
  const end = playOn(worldCheckpoint.resume(game, 'server'), (sim: Simulation, tick) => {
    const { world, inputs } = sim
    for (let seat = 1; seat <= game.maxPlayers; seat++) {
      for (const { name, index, field } of game.levels)
        if (muted.includes(name)) world.ints[heldInputOffset(game, index) + seat] = field.initial
      for (const { name, index, values = [], perTick = 1 } of game.presses) {
        const at = seat * game.presses.length + index
        if (muted.includes(name)) inputs.pressed[at] = 0
        else if (values.length > 0) inputs.pressed[at] = (tick + seat + index) % 5 === 0 ? 1 : 0
        for (const { field, offset } of values)
          inputs.pressed[offset + seat * perTick] = field.rawMin + ((tick * offset) % (field.rawMax - field.rawMin + 1))
      }
    }
    sim.step(tick)
    effects.push(describeEffects(sim, tick))
  })
  return { end, effects }
}

/** The writes by `<type>.<field>`, and the steps and motions that return something and never write. */
export function trackWrites(game: CompiledGame, moments: readonly WorldCheckpoint[], muted: readonly string[]) {
  const writes = new Map<string, Writes>()
  const onlyReturns = new Map<string, boolean>()
  let count = 0
  const watch = <Rest extends unknown[]>(
    type: CompiledEntity,
    part: string,
    run: (it: object, ...rest: Rest) => unknown,
  ) => {
    const set = (entity: object, name: string, value: unknown): boolean => {
      const field = type.fields.find((known) => known.name === name)?.field
      const before: unknown = Reflect.get(entity, name)
      const isSet = Reflect.set(entity, name, value)
      if (field !== undefined) count++
      if (field === undefined || typeof before !== 'number' || typeof value !== 'number') return isSet
      const all = writes.getOrInsert(`${type.name}.${name}`, { count: 0, kept: 0, sum: 0, max: 0, outOfRange: false })
      all.count++
      if (Reflect.get(entity, name) !== before) all.kept++
      all.sum += Math.abs(value - before)
      all.max = Math.max(all.max, Math.abs(value - before))
      all.outOfRange ||= value < field.rawMin * field.step || value > field.rawMax * field.step
      return isSet
    }
    return (entity: object, ...rest: Rest) => {
      if (Reflect.get(entity, 'owner') === 0) return void run(entity, ...rest)
      const [where, before] = [`entities.${type.name}.${part}`, count]
      // A step passes its proxy on to the motion.
      const result = run(part === 'motion' && type.step ? entity : new Proxy(entity, { set }), ...rest)
      if (count > before) onlyReturns.set(where, false)
      else if (result && !onlyReturns.has(where)) onlyReturns.set(where, true)
    }
  }
  const entities = game.entities.map((type) => ({
    ...type,
    step: type.step && watch(type, 'step', type.step),
    motion: type.motion && watch(type, 'motion', type.motion),
  }))
  for (const moment of moments) trial({ ...game, entities }, moment, muted)
  return { writes, onlyReturns }
}
