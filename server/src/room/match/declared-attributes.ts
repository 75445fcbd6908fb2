/** Refuses attributes with a wrong name or type, which TypeScript does not find in programs without types. */
import { NetError } from '@tickmesh/shared'
import type { AttributeOwner } from './attribute-limits.ts'

type Values = Readonly<Record<string, unknown>>

/** Checks only what has changed, because a match may have further attributes from an earlier version of its game. */
export function assertDeclared(owner: AttributeOwner, declared: Values, values: Values, before: Values): void {
  for (const name in values) {
    const value = values[name]
    if (value === before[name]) continue
    if (!Object.hasOwn(declared, name))
      throw new NetError(
        'BAD_ARGUMENT',
        `attributes.${owner}.${name} was set, but the game does not declare it.`,
        `Correct its name, or declare it in defineGame. An optional one is declared, too: \`${name}: undefined as string | undefined\`.`,
      )
    const initial = declared[name] ?? null
    if (initial === null || value === null || typeOf(initial) === typeOf(value)) continue
    throw new NetError(
      'BAD_ARGUMENT',
      `attributes.${owner}.${name} was set to a value of type ${typeOf(value)}, but its declared initial value is of type ${typeOf(initial)}.`,
      'Correct the write, or the declaration in defineGame. An attribute that begins as null or undefined takes any type.',
    )
  }
}

function typeOf(value: unknown): string {
  return Array.isArray(value) ? 'array' : typeof value
}
