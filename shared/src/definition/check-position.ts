/** Checks the option `position` of an entity type. */
import { definitionError } from '../fields/definition-assertions.ts'
import { AXES } from '../game/position.ts'
import type { UntypedEntity } from '../game/untyped-definition.ts'

const NUMBERS: readonly string[] = ['int', 'fixed', 'float32']

export function checkPosition(place: string, { position, fields, body }: UntypedEntity): void {
  if (body !== undefined)
    throw definitionError([
      `${place} has a body, whose position is always in x, y and z.`,
      'Remove the option `position`.',
    ])
  if (position === false) return
  const named = typeof position === 'object' && position !== null ? Object.entries(position) : []
  if (named.length === 0 || named.some(([axis]) => !AXES.includes(axis)))
    throw definitionError([
      `${place}.position is ${JSON.stringify(position)}.`,
      "Name a field for each axis, as in position: { x: 'left', y: 'top' }. Write position: false if the type has none.",
    ])
  const numbers = Object.keys(fields).filter((name) => NUMBERS.includes(fields[name]?.kind ?? ''))
  for (const [axis, name] of named) {
    if (!numbers.includes(name))
      throw definitionError([
        `${place}.position.${axis} is "${String(name)}", which is no int, fixed or float32 field of this type.`,
        numbers.length > 0 ? `Use one of: ${numbers.join(', ')}.` : 'Declare the field.',
      ])
    if (named.some(([other, field]) => other !== axis && field === name))
      throw definitionError([`${place}.position has "${name}" for two axes.`, 'Name each field once.'])
  }
}

export function missingAxisError(place: string, part: 'hitbox' | 'index', axis: string): Error {
  return definitionError([
    `${place}.${part} needs the axis ${axis}, but the type's \`position\` lacks it.`,
    `Name a field for it, as in position: { ${axis}: '…' }.`,
  ])
}
