/** Which fields of an entity type are its position, and which slide after a correction. */

import { groundAxisOf, type Up } from '../fields/up-axis.ts'
import type { CompiledEntity, CompiledField } from './compiled-game.ts'
import type { UntypedEntity } from './untyped-definition.ts'

export const AXES: readonly string[] = ['x', 'y', 'z']

type Names = Readonly<Record<string, string | undefined>>

/** Turns `x`, `y` or `z` into the name of the field that has this axis, or '' if none does. Other names stay. */
export type AxisResolver = (name: string) => string

/** Without the option `position`, a type that lacks a field `x` takes the one that its hitbox or index names, and likewise `y` and `z`. */
export function axisResolver({ fields, position, hitbox, index }: UntypedEntity, up: Up): AxisResolver {
  const others = [hitbox, { x: index?.x, [groundAxisOf(up)]: index?.y }] as (Names | undefined)[]
  return (name) => {
    if (!AXES.includes(name)) return name
    if (position !== undefined) return (position as Names)[name] ?? ''
    if (fields[name]) return name
    return others.map((names) => names?.[name]).find((other) => other && !AXES.includes(other)) ?? name
  }
}

/** The names of the two fields that `within` measures. */
export function positionFieldsOf({ placeIndex, position }: CompiledEntity, up: Up): readonly [x: string, y: string] {
  return [
    placeIndex?.x ?? position[0]?.name ?? 'x',
    placeIndex?.y ?? position[up === 'y' ? 2 : 1]?.name ?? groundAxisOf(up),
  ]
}

type Placed = Pick<CompiledEntity, 'position' | 'hitbox'>

/** True for a field of the position, and for one that has the centre of the hitbox. */
export function isPlacement({ position, hitbox }: Placed, field: CompiledField): boolean {
  const { name } = field
  return (
    position.includes(field) ||
    name === hitbox?.x ||
    name === hitbox?.y ||
    (hitbox?.dimensions === 3 && name === hitbox.z)
  )
}

/** The fields with the x, y and z of the hitbox's centre. An axis that the hitbox lacks is that of the position. */
export function centreOf({ fields, position, hitbox }: Placed & Pick<CompiledEntity, 'fields'>): Placed['position'] {
  const names = [hitbox?.x, hitbox?.y, hitbox?.dimensions === 3 && hitbox.z]
  return names.map((name, axis) => (name ? fields.find((field) => field.name === name) : position[axis]))
}

/** The names `x`, `y` and `z` stand for the axes of the position. */
export function fieldOrAxis({ fields, position }: CompiledEntity, name: string | undefined): CompiledField | undefined {
  const axis = AXES.indexOf(name ?? '')
  return axis < 0 ? fields.find((field) => field.name === name) : position[axis]
}

export function slidingFields(type: Omit<CompiledEntity, 'sliding'>): CompiledField[] {
  const { fields, hitbox, placeIndex } = type
  const hasQuaternion = fields.some(({ name }) => name === 'qw')
  return fields.filter((compiled) => {
    const { name, field } = compiled
    if (field.slide !== undefined) return field.slide
    if (!field.smooth && field.kind !== 'int') return false
    const isTurn = field.kind === 'angle' || name === hitbox?.angle || (hasQuaternion && /^q[xyzw]$/.test(name))
    return isTurn || isPlacement(type, compiled) || name === placeIndex?.x || name === placeIndex?.y
  })
}
