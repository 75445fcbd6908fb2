/** What a player must own, by the promise alone: only gifts and the author's migrations change it. */
import { type Data, type Design, declared, nameOf, type Stack } from './design.ts'
import { initialOf } from './version.ts'

export interface Save {
  readonly version: number
  readonly data: Data
}

/** Returns the save in this release. Undefined if it is newer, or if the release cannot hold all of it. */
export function loaded(design: Design, save: Save | undefined): Save | undefined {
  const { things, migrations } = design
  if (save === undefined) return { version: migrations.length, data: initialOf(design) }
  if (save.version > migrations.length) return undefined
  const migrated = migrations.slice(save.version).reduce((old, migrate) => migrate(old), save.data)
  const data = { ...initialOf(design), ...migrated }
  const bag = data.bag as Stack[]
  const [items, parts] = [declared(things, 'item').map(nameOf), declared(things, 'part').map(nameOf)]
  const purseFits = declared(things, 'purse').every((purse) => Number(data[nameOf(purse)]) <= purse.max)
  const bagFits =
    declared(things, 'bag').every(({ max }) => bag.length <= max) &&
    bag.every(
      ({ item, ...rest }) => items.includes(String(item)) && Object.keys(rest).every((one) => parts.includes(one)),
    )
  const blank = Object.fromEntries(parts.map((name) => [name, 0]))
  if (!purseFits || !bagFits) return undefined
  return { version: migrations.length, data: { ...data, bag: bag.map((one) => ({ ...blank, ...one })) } }
}

/** What changes in a character that gets the most of each number, and the newest item. */
export function giftsFor({ things }: Design, data: Data, serial: number): Data {
  const numbers = declared(things, 'property', 'purse').map((one) => [nameOf(one), Math.max(1, one.max - serial)])
  const parts = Object.fromEntries(declared(things, 'part').map((one) => [nameOf(one), serial]))
  const stacks = declared(things, 'item')
    .slice(-1)
    .map((one) => ({ item: nameOf(one), ...parts }))
  const bag = [...(data.bag as Stack[]), ...stacks, ...stacks].slice(0, declared(things, 'bag')[0]?.max)
  return { ...Object.fromEntries(numbers), bag }
}
