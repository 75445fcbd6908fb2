/**
 * Releases up to 0.8.0 computed a tick by one of five editions, and their files do not say by which. Edition 5 is the game
 * itself, except for the ends of timers (former-timer-ends.ts). This compiles its definition as the other four did, into
 * its *former variants*. They only replay files: no room runs one.
 */
import type { AttachmentSystem } from '../../attachments/attachment-system.ts'
import { compileGame } from '../../definition/compile.ts'
import type { AnyField } from '../../fields/field.ts'
import { isGroundedFlag } from '../../fields/grounded-flag.ts'
import type { CompiledGame, FormerRules } from '../../game/compiled-game.ts'
import type { ParentField } from '../../game/parent-field.ts'
import type { UntypedDefinition, UntypedEntity } from '../../game/untyped-definition.ts'
import { FORMER_STEP_RULES } from '../format.ts'
import { DriftingAttachments, LiveFamilyAttachments } from './former-attachments.ts'
import { isSchemaOf, withFormerSchema } from './former-schema.ts'

/** In all four, an event lacks its emitter, and neither a hitbox nor an index names a type's position. */
interface Edition extends FormerRules {
  readonly Attachments?: typeof AttachmentSystem
  /** Whether a rewind takes a child off the ground when it jumps: by any field `grounded`, or never. */
  readonly grounded?: 'by-name' | 'ignored'
}

const THIRD: Edition = {
  rollsByTick: true,
  rewindsToStamp: true,
  Attachments: LiveFamilyAttachments,
  grounded: 'by-name',
}
const SECOND: Edition = { ...THIRD, Attachments: DriftingAttachments, grounded: 'ignored' }
const NEWEST_FIRST: readonly Edition[] = [{}, THIRD, SECOND, { ...SECOND, jumpsFlat: true }]

const compiled = new WeakMap<CompiledGame, readonly CompiledGame[]>()

/** What a file says of the game that has written it. */
interface FileHead {
  readonly schema: number
  readonly stepRules?: number | undefined
}

/** Returns the variants of `game` that can have written the file, today's first. There is none if the schema is another. */
export function variantsOf(game: CompiledGame, { schema, stepRules = FORMER_STEP_RULES }: FileHead): CompiledGame[] {
  const variants =
    stepRules === FORMER_STEP_RULES && isSchemaOf(game, schema) ? [game, ...formerVariantsOf(game)] : [game]
  return variants.filter(({ schemaHash }) => schemaHash === schema)
}

/**
 * Returns the variant that has computed a file's ticks, each of which has a hash: the first that gets all right, or else the
 * one that gets furthest. `firstWrongTick` returns undefined if all are right.
 */
export function bestVariant(
  variants: readonly CompiledGame[],
  firstWrongTick: (variant: CompiledGame) => number | undefined,
): CompiledGame | undefined {
  let [best] = variants
  let furthest = -1
  for (const variant of variants.length > 1 ? variants : []) {
    const tick = firstWrongTick(variant)
    if (tick === undefined) return variant
    if (tick > furthest) [best, furthest] = [variant, tick]
  }
  return best
}

function formerVariantsOf(game: CompiledGame): readonly CompiledGame[] {
  const definition = game.definition as UntypedDefinition | undefined
  if (definition === undefined) return []
  const variants = compiled.get(game) ?? NEWEST_FIRST.flatMap((edition) => compileVariant(definition, edition) ?? [])
  compiled.set(game, variants)
  return variants
}

function compileVariant(definition: UntypedDefinition, edition: Edition): CompiledGame | undefined {
  const entities = mapValues(definition.entities, (entity) => formerEntity(entity, edition))
  try {
    return withFormerSchema(compileGame(changed(definition, { entities }), edition))
  } catch {
    // An edition that cannot compile the game has written none of its files.
    return undefined
  }
}

function formerEntity(entity: UntypedEntity, edition: Edition): UntypedEntity {
  const fields = mapValues(entity.fields, (field, name) => formerField(field, name, edition))
  const position = entity.position || (entity.body ? undefined : { x: 'x', y: 'y', z: 'z' })
  return changed(entity, { fields, position })
}

function formerField(field: AnyField, name: string, { Attachments, grounded }: Edition): AnyField {
  const { parent } = field as ParentField
  if (parent && Attachments) {
    const compile: typeof parent.compile = (entities, predict, up) => new Attachments(entities, predict, up)
    return changed(field, { parent: { ...parent, compile } })
  }
  if (grounded === 'by-name' && name === 'grounded') return changed(field, { isGroundedFlag: true })
  return grounded === 'ignored' && isGroundedFlag(field) ? changed(field, { isGroundedFlag: false }) : field
}

/** The copy inherits from the original, which may be an instance of a class. */
function changed<Original extends object>(original: Original, changes: object): Original {
  return Object.setPrototypeOf({ ...original, ...changes }, original)
}

function mapValues<Value>(values: Readonly<Record<string, Value>>, map: (value: Value, name: string) => Value) {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, map(value, name)]))
}
