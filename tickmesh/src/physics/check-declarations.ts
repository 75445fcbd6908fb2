/** Checks what authors declare for physics. A mistake throws BAD_DEFINITION, with its place and the remedy. */

import { NetError } from '@tickmesh/shared'
import { hasOwn, isRecord, type UntypedEntity } from '@tickmesh/shared/internal'
import type { AnyBodyOptions, AnyPhysicsOptions } from './body-declarations.ts'

type Check = (place: string, value: unknown) => void
/** The options of an object. A name that ends with `?` may be left out. */
type Form = Readonly<Record<string, Check>>

/** Rapier computes with 32-bit floats, and products of larger numbers would not fit. */
const HUGE = 1e9

export function wrong(problem: string, remedy: string): NetError {
  return new NetError('BAD_DEFINITION', problem, remedy)
}

const shown = (value: unknown) =>
  typeof value === 'object' || typeof value === 'string' ? JSON.stringify(value) : String(value)

function is(test: (value: unknown) => boolean, remedy: string): Check {
  return (place, value) => {
    if (!test(value)) throw wrong(`${place} is ${shown(value).slice(0, 80)}.`, remedy)
  }
}

const isIn = (value: unknown, min: number, max: number) => typeof value === 'number' && value >= min && value <= max
const between = (min: number, max: number) =>
  is((value) => isIn(value, min, max), `Give a number from ${min} to ${max}.`)
const whole = (min: number, max: number) =>
  is((value) => Number.isInteger(value) && isIn(value, min, max), `Give a whole number from ${min} to ${max}.`)
const oneOf = (...values: unknown[]) =>
  is((value) => values.includes(value), `Give one of: ${values.map(shown).join(', ')}.`)
const number = is((value) => isIn(value, -HUGE, HUGE), 'Give a finite number.')
const positive = is((value) => isIn(value, 1e-6, HUGE), 'Give a number above 0.')
const notNegative = is((value) => isIn(value, 0, HUGE), 'Give 0 or more.')
const name = is((value) => typeof value === 'string' && value !== '', 'Give a name.')
const yesOrNo = oneOf(true, false)

function listOf(check: Check, min = 0): Check {
  return (place, value) => {
    if (!Array.isArray(value) || value.length < min)
      throw wrong(
        `${place} is ${shown(value).slice(0, 80)}.`,
        min > 0 ? `Give a list of ${min} or more.` : 'Give a list.',
      )
    for (const [index, item] of value.entries()) check(`${place}[${index}]`, item)
  }
}

function objectOf(form: Form): Check {
  const names = Object.keys(form).map((key) => key.replace('?', ''))
  return (place, value) => {
    if (!isRecord(value)) throw wrong(`${place} is ${shown(value)}.`, `Give an object with: ${names.join(', ')}.`)
    const unknown = Object.keys(value).find((key) => !names.includes(key))
    if (unknown !== undefined)
      throw wrong(`${place} has "${unknown}", which is no option.`, `Use: ${names.join(', ')}.`)
    for (const [key, check] of Object.entries(form)) {
      const option = key.replace('?', '')
      if (option === key || value[option] !== undefined) check(`${place}.${option}`, value[option])
    }
  }
}

function byKind(common: Form, kinds: Readonly<Record<string, Form>>): Check {
  return (place, value) => {
    if (!isRecord(value)) throw wrong(`${place} is ${shown(value)}.`, 'Give an object with a `kind`.')
    oneOf(...Object.keys(kinds))(`${place}.kind`, value.kind)
    objectOf({ kind: name, ...kinds[String(value.kind)], ...common })(place, value)
  }
}

/** Like `check`, but at least one of the numbers is not 0. */
function notZero(check: Check): Check {
  return (place, value) => {
    check(place, value)
    is((parts) => Object.values(parts ?? {}).some((part) => Math.abs(part) > 1e-6), 'Give one whose length is not 0.')(
      place,
      value,
    )
  }
}

const vectorOf = (dimensions: 2 | 3) => objectOf({ x: number, y: number, ...(dimensions === 3 && { z: number }) })

function shapeOf(dimensions: 2 | 3, isScenery: boolean): Check {
  const vector = vectorOf(dimensions)
  const upright = { radius: positive, height: positive }
  const placed = { 'at?': vector, 'angle?': number }
  const both = { capsule: upright, hull: { points: listOf(vector, dimensions + 1) } }
  const check =
    dimensions === 2
      ? byKind(placed, {
          circle: { radius: positive },
          box: { width: positive, height: positive },
          ...both,
          ...(isScenery && { line: { points: listOf(vector, 2) } }),
        })
      : byKind(
          { ...placed, 'rotation?': notZero(objectOf({ x: number, y: number, z: number, w: number })) },
          {
            sphere: { radius: positive },
            box: { width: positive, height: positive, depth: positive },
            cylinder: upright,
            ...both,
            ...(isScenery && { mesh: { points: listOf(vector, 3), triangles: listOf(number, 3) } }),
          },
        )
  return (place, value) => {
    check(place, value)
    if (isRecord(value)) checkProportions(place, value)
  }
}

function checkProportions(place: string, { kind, radius, height, points, triangles }: Record<string, unknown>): void {
  if (kind === 'capsule' && Number(height) < 2 * Number(radius))
    throw wrong(`${place}.height is ${height}, which is less than its two caps.`, `Give ${2 * Number(radius)} or more.`)
  if (!Array.isArray(points) || !Array.isArray(triangles)) return
  if (triangles.length % 3 !== 0)
    throw wrong(`${place}.triangles has ${triangles.length} indexes.`, 'Give three for each triangle.')
  listOf(whole(0, points.length - 1))(`${place}.triangles`, triangles)
}

function jointOf(dimensions: 2 | 3): Check {
  const vector = vectorOf(dimensions)
  const axis = notZero(vector)
  const isRange = (value: unknown) =>
    Array.isArray(value) && value.length === 2 && isIn(value[0], -HUGE, HUGE) && isIn(value[1], value[0], HUGE)
  const limits = { 'limits?': is(isRange, 'Give [least, most].') }
  return byKind(
    { to: name, 'at?': vector, 'atOther?': vector },
    {
      fixed: {},
      hinge: dimensions === 2 ? limits : { axis, ...limits },
      slider: { axis, ...limits },
      rope: { length: positive },
      spring: { length: notNegative, stiffness: positive, 'damping?': notNegative },
      ...(dimensions === 3 && { ball: {} }),
    },
  )
}

const SURFACE: Form = {
  'friction?': notNegative,
  'bounce?': between(0, 1),
  'sensor?': yesOrNo,
  'group?': name,
  'ignores?': listOf(name),
}

export function checkScenery(dimensions: 2 | 3, place: string, scenery: unknown): void {
  listOf(objectOf({ shape: shapeOf(dimensions, true), 'name?': name, ...SURFACE }))(place, scenery)
}

export function checkOptions(dimensions: 2 | 3, options: AnyPhysicsOptions): void {
  objectOf({
    'gravity?': vectorOf(dimensions),
    'unitsPerMetre?': between(0.01, 10_000),
    'reach?': positive,
    'topSpeed?': positive,
    'substeps?': whole(1, 32),
    'scenery?': (place, value) => {
      if (typeof value !== 'function') checkScenery(dimensions, place, value)
    },
  })(`physics${dimensions}d(options)`, options)
}

/** `place` names the entity type, and `needed` has the fields of every body. */
export function checkBody(
  dimensions: 2 | 3,
  place: string,
  options: AnyBodyOptions,
  entity: UntypedEntity,
  needed: UntypedEntity['fields'],
): void {
  const shape = shapeOf(dimensions, false)
  objectOf({
    shape: (at, value) => (Array.isArray(value) ? listOf(shape, 1) : shape)(at, value),
    'kind?': oneOf('dynamic', 'kinematic', 'fixed'),
    'mass?': positive,
    ...SURFACE,
    'drag?': notNegative,
    'spinDrag?': notNegative,
    'gravity?': number,
    'turns?': dimensions === 2 ? yesOrNo : oneOf(true, false, 'y', 'z'),
    'sleeps?': yesOrNo,
    'ignoresWhile?': is(isRecord, "Give groups by the name of a field: { flying: ['player'] }."),
    'joints?': listOf(jointOf(dimensions)),
  })(`${place}.body`, options)
  for (const [field, declared] of Object.entries(needed)) {
    if (entity.fields[field] === declared) continue
    if (entity.fields[field] === undefined)
      throw wrong(`${place} has a body, but no field "${field}".`, 'Add ...physics.fields to its fields.')
    throw wrong(`${place}.fields.${field} is not the one of physics.fields.`, 'Give your own field another name.')
  }
  if (entity.motion !== undefined)
    throw wrong(`${place} has a body and a motion, but physics moves a body.`, 'Set its velocity in `step` instead.')
  for (const [index, { to }] of (options.joints ?? []).entries())
    checkUse(`${place}.body.joints[${index}].to`, entity, to, ['entityRef'])
  for (const [field, groups] of Object.entries(options.ignoresWhile ?? {})) {
    checkUse(`${place}.body.ignoresWhile`, entity, field, ['bool', 'int', 'entityRef'])
    listOf(name)(`${place}.body.ignoresWhile.${field}`, groups)
  }
}

function checkUse(place: string, { fields }: UntypedEntity, used: string, kinds: readonly string[]): void {
  const field = hasOwn(fields, used) ? fields[used] : undefined
  if (field === undefined || !kinds.includes(field.kind) || field.visibility !== 'public')
    throw wrong(`${place} uses the field "${used}".`, `Declare it as a public field of kind ${kinds.join(' or ')}.`)
}
