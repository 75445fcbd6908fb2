/** What a game's rules say about matches of other versions: `rules.upgrade`. */
import type { EntityId } from '../game/field.ts'
import type { EntityName, RecordOf, Seat, Shape } from '../game/shape.ts'

/** The version from which a match comes. It may be an older one, or a newer one that is rolled back. */
export interface UpgradeSource {
  /** Its build name, or '' if it has none. */
  readonly build: string
  /** The names of the fields or attributes that it declares with another type, range, step or names. */
  readonly changed: readonly string[]
}

type Values = Readonly<Record<string, unknown>>

/**
 * Sets in `next` what does not carry over by itself. `old` has the values of the other version, by their names there.
 * `next` already has all values that carry over, and the initial values of what was added.
 */
type Convert<Next> = (old: Values, next: Next, from: UpgradeSource) => void

/** Functions that convert a match of another version. They run for every entity or player, and must not be `async`. */
export interface UpgradeFunctions<S extends Shape = Shape> {
  readonly entities?: {
    readonly [Name in EntityName<S>]?: Convert<
      RecordOf<S['entities'][Name]> & { readonly id: EntityId; readonly owner: Seat }
    >
  }
  readonly roomAttributes?: Convert<S['roomAttributes']>
  readonly playerAttributes?: Convert<S['playerAttributes']>
}

export type UntypedConvert = Convert<Record<string, unknown>>

export interface UntypedUpgrade {
  readonly entities?: Readonly<Record<string, UntypedConvert | undefined>>
  readonly roomAttributes?: UntypedConvert
  readonly playerAttributes?: UntypedConvert
}

/** Says why a match cannot move on to this version. The message is part of a sentence. */
export class UpgradeRefusal extends Error {}

/** Calls one of the author's functions. `name` is its place in `rules.upgrade`. */
export function callConvert(name: string, call: () => void): void {
  try {
    call()
  } catch (error) {
    throw new UpgradeRefusal(`rules.upgrade.${name} threw ${String(error)}`)
  }
}
