/**
 * Gives the things of another version the names that they have in this version. A place is a path of names, such as `chest`,
 * `chest.bag.kind.sword`, `ground.dirt` or `timers.ring`. Raw values do not depend on names, so only descriptions change.
 */

import { partsOf } from './raw-field-value.ts'
import type { FieldDescription, GameDescription, NamedField } from './schema-description.ts'

/** `rules.upgrade.renamedFrom`: maps paths in this version, such as `box.coins`, to their earlier names. */
export type RenamedFrom = Readonly<Record<string, string | readonly string[] | undefined>>

type Functions = Readonly<Partial<Record<'timers' | 'effects', object>>>

export function placeIn(parent: string, name: string): string {
  return parent === '' || name === '' ? parent + name : `${parent}.${name}`
}

/** For each place of a version, the names in it. '' has the entity types and grids. */
export function namesOf(game: GameDescription, rules: Functions = {}): Map<string, string[]> {
  const names = new Map<string, string[]>()
  const add = (parent: string, name: string, field?: FieldDescription): void => {
    if (name !== '') names.set(parent, [...(names.get(parent) ?? []), name])
    for (const value of field?.names ?? []) add(placeIn(parent, name), value)
    for (const part of field?.parts ?? []) add(placeIn(parent, name), part.name, part.field)
  }
  for (const { name, fields } of game.entities) {
    add('', name)
    for (const one of fields) add(name, one.name, one.field)
  }
  for (const { name, cell } of game.grids ?? []) add('', name, cell)
  for (const list of ['roomAttributes', 'playerAttributes'] as const) for (const { name } of game[list]) add(list, name)
  for (const list of ['timers', 'effects'] as const) for (const name of Object.keys(rules[list] ?? {})) add(list, name)
  return names
}

function earlierNames(renames: RenamedFrom, place: string): readonly string[] {
  return [renames[place] ?? []].flat()
}

/** Returns why a version with these names cannot have these renames, or undefined. */
export function renamesProblem(
  names: ReadonlyMap<string, readonly string[]>,
  renames: RenamedFrom,
): string | undefined {
  for (const place of Object.keys(renames)) {
    const there = [...names].find(([parent, all]) => all.some((name) => placeIn(parent, name) === place))?.[1]
    if (there === undefined) return `"${place}" matches nothing that this version declares`
    const wrong = earlierNames(renames, place).findIndex((name) => typeof name !== 'string' || there.includes(name))
    if (wrong >= 0)
      return `"${place}" has ${JSON.stringify(earlierNames(renames, place)[wrong])}, which is no name, or still in use`
  }
  return undefined
}

export class SchemaRenames {
  readonly #names: ReadonlyMap<string, readonly string[]>
  readonly #own: RenamedFrom
  readonly #theirs: RenamedFrom

  /** `own` are the renames of this version. `theirs` are those of the other version, which a rollback undoes. */
  constructor(names: ReadonlyMap<string, readonly string[]>, own: RenamedFrom = {}, theirs: RenamedFrom = {}) {
    this.#names = names
    this.#own = own
    this.#theirs = theirs
  }

  /** `was` and `now` are the place of the name's parent in the other version, and in this version. */
  name(name: string, was = '', now = was): string {
    const names = this.#names.get(now) ?? []
    if (name === '' || names.includes(name)) return name
    return (
      names.find((next) => earlierNames(this.#own, placeIn(now, next)).includes(name)) ??
      earlierNames(this.#theirs, placeIn(was, name)).find((earlier) => names.includes(earlier)) ??
      name
    )
  }

  /** Renames things that cannot share a name. One keeps its old name if the new one is taken. */
  distinct(names: readonly string[], was = '', now = was): string[] {
    const taken = new Set(names)
    return names.map((name) => {
      const next = this.name(name, was, now)
      if (taken.has(next)) return name
      taken.add(next)
      return next
    })
  }

  fields(fields: readonly NamedField[], was: string, now: string): NamedField[] {
    const names = this.distinct(
      fields.map(({ name }) => name),
      was,
      now,
    )
    return fields.map(({ name: old, field }, at) => {
      const name = names[at] ?? old
      return { name, field: this.field(field, placeIn(was, old), placeIn(now, name)) }
    })
  }

  field(field: FieldDescription, was: string, now: string): FieldDescription {
    if (field.parts !== undefined) return { ...field, parts: this.fields(partsOf(field), was, now) }
    if (field.kind === 'flags') return { ...field, names: this.distinct(field.names, was, now) }
    return { ...field, names: field.names.map((name) => this.name(name, was, now)) }
  }

  /** The other version's description with the names of this version. Several entity types may get the same name. */
  game(game: GameDescription): GameDescription {
    const attributes = (list: 'roomAttributes' | 'playerAttributes') => {
      const names = this.distinct(
        game[list].map(({ name }) => name),
        list,
      )
      return game[list].map((one, at) => ({ ...one, name: names[at] ?? one.name }))
    }
    const gridNames = this.distinct((game.grids ?? []).map(({ name }) => name))
    return {
      ...game,
      entities: game.entities.map(({ name: was, max, fields }) => {
        const name = this.name(was)
        return { name, max, fields: this.fields(fields, was, name) }
      }),
      grids: game.grids?.map((grid, at) => {
        const name = gridNames[at] ?? grid.name
        return { ...grid, name, cell: this.field(grid.cell, grid.name, name) }
      }),
      roomAttributes: attributes('roomAttributes'),
      playerAttributes: attributes('playerAttributes'),
    }
  }
}
