/** Finds the unknown options that fields, inputs and grids have kept. */
import type { Advice } from './usage-warning.ts'

/** A copy of a field has this property, too. A game may load its own copy of Tickmesh. */
export const UNKNOWN_OPTIONS = /* @__PURE__ */ Symbol.for('tickmesh.unknownOptions')

type Declared = { readonly [Part in 'input' | 'entities' | 'grids' | 'events' | 'commands' | 'messages']?: unknown }

export function unknownInFields({ input, entities, grids, events, commands, messages }: Declared): Advice[] {
  return keptUnknownOptions([input, entities, grids, events, commands, messages], new Set())
}

function keptUnknownOptions(value: unknown, seen: Set<object>): Advice[] {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || seen.has(value)) return []
  seen.add(value)
  const own: Advice[] = Reflect.get(value, UNKNOWN_OPTIONS) ?? []
  return own.concat(Object.values(value).flatMap((inner) => keptUnknownOptions(inner, seen)))
}
