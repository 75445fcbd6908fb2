/**
 * Finds out which inputs a game's `motion` functions read, by running them with sample values when the game is defined.
 * The server sends only these inputs to all clients. If a function later reads another input, it throws an error.
 */

import { CHECKS_DEFINITIONS, FULL_TEXTS } from '#texts'
import { describeThrown, NetError } from '../errors/error.ts'
import { definitionError } from '../fields/definition-assertions.ts'
import type { AnyField } from '../fields/field.ts'
import { fromRaw } from '../fields/quantize.ts'
import type { CompiledEntity, CompiledLevel } from '../game/compiled-game.ts'
import type { LevelDeclaration } from '../level/level.ts'
import { hash32 } from '../math/random.ts'

/**
 * The values to try in each field, as fractions of its range. With several values, both branches of most conditions run
 * at least once.
 */
const POINTS = [0.5, 0, 1, 0.25, 0.75, 0.6, 0.4]
const TRIES = 64

/** Returns a sample value for each trial. */
type Sampler<Value = unknown> = (trial: number) => Value

/** There is no room yet, so a motion stops where it reads the level. `names` then has the inputs that it has read before. */
export function heldInputsReadBy(
  entity: CompiledEntity,
  heldInputs: readonly CompiledLevel[],
  dt: number,
  roomLevel: LevelDeclaration | undefined,
): { readonly names: ReadonlySet<string>; readonly readsLevel: boolean } {
  const read = new Set<string>()
  const makeEntity = entityProbe(entity)
  const makeHeld = heldProbe(entity.name, heldInputs, read)
  for (let trial = 0; trial < TRIES; trial++) {
    try {
      const move = (level?: object) => entity.motion?.(makeEntity(trial), makeHeld(trial), dt, level)
      if (roomLevel === undefined) move()
      else if (roomLevel.isReadBy(move)) return { names: read, readsLevel: true }
    } catch (error) {
      if (error instanceof NetError) throw error
      throw definitionError(
        FULL_TEXTS && [
          `entities.${entity.name}.motion threw an error when defineGame tried it with sample values: ${describeThrown(error)}.`,
          'A motion must work for all values that its fields and inputs can have. It gets no ctx: read the world in a step.',
        ],
      )
    }
  }
  return { names: read, readsLevel: false }
}

/** Fields with different values of `place` get different mixes of the points. */
function samplerOf(field: AnyField, place: number): Sampler {
  return (trial) => {
    const point = POINTS[trial < POINTS.length ? trial : hash32(trial, place, 0, 0) % POINTS.length] ?? 0
    if (field.kind === 'float32') return point
    return fromRaw(field, Math.round(field.rawMin + (field.rawMax - field.rawMin) * point))
  }
}

function unknownName(place: string, name: string | symbol, known: readonly string[]): NetError {
  return definitionError([
    `${place} uses "${String(name)}", which does not exist or is not available to motions.`,
    name === 'teleported'
      ? 'Call it in the step, after ctx.move(entity), if the entity has jumped.'
      : `Use one of: ${known.join(', ')}. Only a step can read presses, lists, records and strings.`,
  ])
}

/**
 * Makes objects that have only the given properties. Those for inputs have `onRead`, and ignore writes. The objects of all
 * trials share one class. With a Proxy or several classes, V8 would run the motion slower during the whole match.
 */
function probeOf(
  place: string | false,
  samplers: readonly (readonly [name: string, sampler: Sampler])[],
  onRead?: (name: string) => void,
): Sampler<object> {
  class Probe {
    /** This name cannot clash with a game's field, because names of fields never contain an underscore. */
    readonly _values: unknown[]
    constructor(trial: number) {
      this._values = samplers.map(([, sampler]) => sampler(trial))
    }
  }
  samplers.forEach(([name], at) => {
    Object.defineProperty(Probe.prototype, name, {
      get(this: Probe) {
        onRead?.(name)
        return this._values[at]
      },
      set(this: Probe, value: unknown) {
        if (onRead === undefined) this._values[at] = value
      },
    })
  })
  if (CHECKS_DEFINITIONS) {
    const known = samplers.map(([name]) => name)
    const refuse = (_target: object, name: string | symbol): never => {
      throw unknownName(`${place}`, name, known)
    }
    // A build for older browsers assigns `_values` instead of defining it. The assignment must not reach the Proxy.
    Object.defineProperty(Probe.prototype, '_values', { writable: true })
    Object.setPrototypeOf(Probe.prototype, new Proxy(Object.create(null) as object, { get: refuse, set: refuse }))
  }
  return (trial) => new Probe(trial)
}

function entityProbe(entity: CompiledEntity): Sampler<object> {
  const fields = entity.fields.filter(({ field }) => field.visibility === 'public' && !field.block)
  const samplers = fields.map(({ name, field, column }) => [name, samplerOf(field, column)] as const)
  return probeOf(FULL_TEXTS && `entities.${entity.name}.motion`, samplers)
}

function heldProbe(type: string, heldInputs: readonly CompiledLevel[], read: Set<string>): Sampler<object> {
  const open = heldInputs.filter((level) => !level.private)
  const place = FULL_TEXTS && `entities.${type}.motion, in its second argument,`
  const samplers = [...new Set(open.map(({ name }) => name))].map((name) => {
    const parts = open
      .filter((level) => level.name === name)
      .map(({ part, field, index }) => [part, samplerOf(field, -1 - index)] as const)
    return [name, parts[0]?.[0] === '' ? parts[0][1] : probeOf(place, parts, () => {})] as const
  })
  return probeOf(place, samplers, (name) => read.add(name))
}
