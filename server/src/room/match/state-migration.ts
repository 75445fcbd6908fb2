/** Converts a stored private state to the definition that this server's rules have. It drops nothing by itself. */
import type { StateDefinition } from '@tickmesh/shared'
import {
  type AttributeKind,
  attributeKindOf,
  callConvert,
  checkSet,
  copyPlain,
  isObject,
  isOtherKind,
  setOwn,
  UpgradeRefusal,
} from '@tickmesh/shared/internal'
import type { AttributeVersion } from './attribute-limits.ts'
import { firstState } from './state-limits.ts'

type Values = Readonly<Record<string, unknown>>

/** The definition under which a state was written. */
export interface StateSchema {
  /** How many `migrations` it had. */
  readonly migrations: number
  /** The properties of its `initial()`. */
  readonly kinds: Readonly<Record<string, AttributeKind>>
}

export function schemaOf({ migrations = [] }: StateDefinition, initial: object): StateSchema {
  const kinds = Object.entries(initial).map(([name, value]) => [name, attributeKindOf(value)] as const)
  return { migrations: migrations.length, kinds: Object.fromEntries(kinds) }
}

/** Throws UpgradeRefusal. */
export function migratedState(stored: Values, from: StateSchema, definition: StateDefinition): AttributeVersion {
  const { migrations = [] } = definition
  if (from.migrations > migrations.length)
    throw new UpgradeRefusal(
      `its state has passed ${from.migrations} migrations, but these rules have only ${migrations.length}`,
    )
  const isMigrated = from.migrations < migrations.length
  let state = isMigrated ? (copyPlain(stored) as Values) : stored
  for (const [at, migrate] of migrations.entries()) {
    if (at < from.migrations) continue
    const place = `state.migrations[${at}]`
    const result = callConvert(place, () => migrate(state as never))
    if (!isObject(result)) throw new UpgradeRefusal(`${place} returned no object`)
    state = result
  }
  const initial = callConvert('state.initial', () => definition.initial()) as Values
  const remedy = isMigrated ? 'Correct state.migrations' : 'Add a function to state.migrations that converts it'
  const next = { ...state }
  for (const name of Object.keys(from.kinds))
    if (!Object.hasOwn(initial, name) && Object.hasOwn(next, name) && next[name] !== undefined)
      throw new UpgradeRefusal(`its state has "${name}", which \`initial\` no longer has. ${remedy} or deletes it`)
  for (const [name, value] of Object.entries(initial)) {
    const was = Object.hasOwn(from.kinds, name) ? from.kinds[name] : undefined
    const has = Object.hasOwn(next, name) && next[name] !== undefined
    // A property that both definitions have is missing only if the rules or a migration have deleted it.
    if (!has && was === undefined) setOwn(next, name, value)
    const [now, wanted] = [attributeKindOf(next[name]), attributeKindOf(value)]
    if (has && was !== wanted && isOtherKind(now, wanted))
      throw new UpgradeRefusal(
        `"${name}" of its state is of type ${now}, but in \`initial\` of type ${wanted}. ${remedy}`,
      )
  }
  return checkSet('the conversion of its state', () => firstState(next))
}
