/** Finds the types, fields and functions of a game that another edition treats differently, so that a text can name them. */
import { NetError } from '@tickmesh/shared'
import { AXES, type CompiledEntity, slideChanges } from '@tickmesh/shared/internal'
import type { ProjectGame } from '../../project/game-module.ts'
import { lacksPlatformRef } from '../../testing/check/lint-definition.ts'
import { untyped } from './compare-versions.ts'

export interface GameWithSource extends ProjectGame {
  /** The author's code that the server loads. Without it, the game counts as using whatever only its code can show. */
  readonly source?: string
}

export const mayUse = ({ source }: GameWithSource, pattern: RegExp) => source === undefined || pattern.test(source)

const namesOf = (named: readonly { readonly name: string }[]) => [...new Set(named.map(({ name }) => name))]

export const ridersWithoutRef = ({ game }: ProjectGame) =>
  game.platformRefs === undefined ? namesOf(game.entities.filter((type) => lacksPlatformRef(type, game))) : []

export const undeclaredInputs = ({ game }: ProjectGame) => namesOf(game.levels.filter((one) => one.followsEdition))

export const eventNames = ({ game }: ProjectGame) => namesOf(game.events)

export const answerFunctions = ({ rules }: ProjectGame) =>
  Object.entries(rules.answers ?? {}).flatMap(([name, value]) => (typeof value === 'function' ? [name] : []))

/** The fields, as `type.field`, that start or stop sliding in edition 5. A client corrects only what it predicts. */
export function fieldsThatSlide(change: 'start' | 'stop', { game }: ProjectGame): string[] {
  const mayChangeAny = game.predict !== 'own' || game.code[0] !== undefined
  return game.entities
    .filter((type) => type.grid === undefined && (mayChangeAny || (type.step ?? type.motion) !== undefined))
    .flatMap((type) => slideChanges(type)[change].map(({ name }) => `${type.name}.${name}`))
}

/** The types that have no field `x`, and get their position from a hitbox or an index in edition 5. */
export function newlyPlacedTypes({ game }: ProjectGame): string[] {
  const isPlaced = ({ namesPosition, fields, hitbox, placeIndex }: CompiledEntity) =>
    !namesPosition &&
    !fields.some(({ name }) => name === 'x') &&
    [hitbox?.x, placeIndex?.x].some((name) => name !== undefined && !AXES.includes(name))
  return namesOf(game.entities.filter(isPlaced))
}

/** The fields and attributes that have the name of a saved property, but are not in `savedFields`. */
export function suspectedCopies(project: ProjectGame): string[] {
  const { game, rules } = untyped(project)
  const isSaved = (name: string) => Object.hasOwn(Object(rules.character?.definition.initial), name)
  const fields = game.entities.flatMap((type) =>
    namesOf(type.fields)
      .filter((name) => isSaved(name) && !rules.savedFields?.[type.name]?.includes(name))
      .map((name) => `${type.name}.${name}`),
  )
  const attributes = Object.keys(game.playerAttributes ?? {}).filter(isSaved)
  return [...fields, ...attributes.map((name) => `player.attributes.${name}`)]
}

export function undeclaredGlobals({ rules: { interest } }: ProjectGame): string[] {
  return interest?.grid === undefined ? [] : unlessInvalid(() => [])
}

export function undeclaredTargets(project: GameWithSource): string[] {
  const { interest } = project.rules
  if (interest === undefined || interest.hitsHidden === false || !mayUse(project, /\bseenBy\b/)) return []
  return unlessInvalid(() => [])
}

/** The check reports an invalid `interest` itself. */
function unlessInvalid(find: () => string[]): string[] {
  try {
    return find()
  } catch (error) {
    if (error instanceof NetError) return []
    throw error
  }
}
