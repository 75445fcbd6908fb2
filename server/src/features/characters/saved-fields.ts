/** Reads and checks `rules.savedFields`. */
import { NetError } from '@tickmesh/shared'
import type { CompiledEntity, CompiledField, CompiledGame } from '@tickmesh/shared/internal'
import { functionsOf, type UntypedRules } from '../../room/api/check-rules.ts'
import { listTypeOf, maxBytesOf } from './check-field-value.ts'

export interface SavedField extends CompiledField {
  readonly type: CompiledEntity
  /** The field's names in `rules.upgrade.renamedFrom`. */
  readonly earlierNames: readonly string[]
}

export interface SavingGame {
  readonly game: CompiledGame
  readonly rules: Pick<
    UntypedRules,
    'character' | 'savedFields' | 'lasting' | 'homeRegion' | 'upgrade' | 'effects' | 'answers'
  >
}

export const MAX_BYTES = 65_536

/** Throws BAD_ARGUMENT. */
export function savedFieldsOf({ game, rules }: SavingGame): SavedField[] {
  const { character, savedFields = {} } = rules
  const { renamedFrom = {} } = functionsOf(rules)
  const fields = Object.entries(savedFields).flatMap(([typeName, names = []]) => {
    const type = game.entities.find(({ name, grid }) => name === typeName && grid === undefined)
    if (type === undefined || !Array.isArray(names))
      wrong(`has a wrong entry "${typeName}".`, "Give an entity type, and names of its fields: { hero: ['gold'] }.")
    const known = type.fields.map(({ name }) => name).join(', ')
    return names.map((name) => ({
      ...(type.fields.find((field) => field.name === name) ??
        wrong(`names ${typeName}.${name}, which is no field.`, `Use one of: ${known}.`)),
      type,
      earlierNames: [renamedFrom[`${typeName}.${name}`] ?? []].flat(),
    }))
  })
  for (const [at, { name, field, type }] of fields.entries()) {
    if (fields.findIndex((other) => other.name === name) < at)
      wrong(`names "${name}" twice.`, 'A character has one property of each name, so rename one field.')
    if (
      [field, ...(listTypeOf(field)?.items.parts.map((part) => part.field) ?? [])].some(
        ({ kind }) => kind === 'entityRef',
      )
    )
      wrong(
        `names ${type.name}.${name}, which has an entityRef.`,
        'Ids mean nothing in the next room, so leave it out.',
      )
    if (Object(character?.definition?.initial)[name] === undefined)
      wrong(
        `names ${type.name}.${name}, but the character has no "${name}".`,
        `Give the rules a \`character\`, and add a new player's ${name} to its \`initial\`.`,
      )
  }
  const bytes = fields.reduce((sum, { field, name }) => sum + maxBytesOf(field, name), 0)
  if (bytes > MAX_BYTES)
    wrong(`can take ${bytes} bytes as JSON.`, `Declare shorter lists or strings, of at most ${MAX_BYTES}.`)
  return fields
}

function wrong(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', `rules.savedFields ${problem}`, remedy)
}
