/** Tries a stored character against a build, as a join would load it. Runs only its migrations and `boards`. */
import { equalPlain, getOwn, isRecord } from '@tickmesh/shared/internal'
import { functionsOf } from '../../room/api/check-rules.ts'
import type { Content } from '../../store/store-api.ts'
import { CharacterRefusal, unpackCharacter } from './character-data.ts'
import { misfitOf } from './check-field-value.ts'
import { type SavingGame, savedFieldsOf } from './saved-fields.ts'
import { readStored } from './stored-character.ts'

export interface CharacterDryRun {
  /** `converted`: migrated, or filled from `initial`. `cut`: it loads, but see `cuts`. */
  readonly outcome: 'same' | 'converted' | 'cut' | 'refused'
  readonly cause?: string
  /** These texts have none of the player's values, so equal ones can be counted. */
  readonly cuts: readonly string[]
  /** What the build would store. Missing if it refuses the character. */
  readonly content?: Content
}

/** `previous` is the build that `build` replaces. Throws BAD_ARGUMENT if `rules.savedFields` is wrong. */
export function dryRunCharacter(build: SavingGame, { version, data }: Content, previous = build): CharacterDryRun {
  const fields = savedFieldsOf(build)
  const definition = build.rules.character?.definition
  if (definition === undefined) return { outcome: 'same', cuts: [], content: { version, data } }
  try {
    const { value, content, rounded, boardProblem } = unpackCharacter(definition, version, data, fields)
    const copies = build.game.entities
      .filter(({ grid }) => grid === undefined)
      .flatMap((type) =>
        type.fields
          .filter(({ name }) => !fields.some((saved) => saved.name === name))
          .filter(({ name, field }) => Object.hasOwn(value, name) && misfitOf(field, name, value[name], true))
          .map(({ name }) => `${type.name}.${name} cannot hold the character's ${name}, if the rules copy it there`),
      )
    const cuts = [...rounded.map((place) => `${place} is rounded`), ...copies, ...orphans(value, previous, build)]
    if (boardProblem !== undefined) cuts.push('a leaderboard is left out')
    if (cuts.length > 0) return { outcome: 'cut', cause: cuts.join('; '), cuts, content }
    const isSame = content.version === version && equalPlain(value, readStored(data)?.data)
    return { outcome: isSame ? 'same' : 'converted', cuts, content }
  } catch (error) {
    if (!(error instanceof CharacterRefusal)) throw error
    return { outcome: 'refused', cause: error.why, cuts: [] }
  }
}

/** Describes the values that stay in the save, but that the new build no longer gives to the player. */
function orphans(data: object, ...builds: [previous: SavingGame, next: SavingGame]): string[] {
  const [had = [], has = []] = builds.map(({ rules }) =>
    Object.values(rules.savedFields ?? {}).flatMap((names = []) => names),
  )
  const [old, next] = builds.map(({ rules }) => rules.character?.definition.initial)
  const unsaved = had.filter((name) => !has.includes(name) && Object.hasOwn(data, name))
  return [...new Set([...unsaved, ...undeclared(data, old, next)])]
    .map((path) => `character.${path}`)
    .filter((path) => !functionsOf(builds[1].rules).dropped?.includes(path))
    .map((path) => `${path} has left \`initial\` or \`savedFields\`. Migrate it, or list it in rules.upgrade.dropped`)
}

/** The paths in `data` that only the old `initial` has. */
function undeclared(data: unknown, old: unknown, next: unknown, prefix = ''): string[] {
  if (!isRecord(data) || !isRecord(old) || !isRecord(next)) return []
  // A nested object may be a dictionary with fewer starting entries. Only a new key there suggests a rename.
  const isLoss =
    prefix === '' || Object.keys(next).some((key) => !(Object.hasOwn(old, key) || Object.hasOwn(data, key)))
  return Object.keys(old).flatMap((key) =>
    isLoss && Object.hasOwn(data, key) && !Object.hasOwn(next, key)
      ? prefix + key
      : undeclared(getOwn(data, key), old[key], getOwn(next, key), `${prefix}${key}.`),
  )
}
