/** Describes a release of a small game as plain data, and makes the next release from it by one edit. */

export type Kind =
  'type' | 'field' | 'value' | 'grid' | 'timer' | 'hero' | 'property' | 'purse' | 'bag' | 'item' | 'part'

/** Something that the game declares. A rename keeps its id only if the author says that it is one. */
export interface Thing {
  readonly kind: Kind
  id: string
  /** Its name, and then the earlier ones. */
  names: string[]
  /** The highest number, the most entities or items, or the width of a grid. */
  max: number
  /** `removed`: the game no longer declares it, and the author has written what becomes of it. */
  says?: 'removed' | 'narrowed'
  readonly parts: Thing[]
}

/** Of a character: a `property` is in no field, a `purse` is a number in a field, and a `bag` has records of `part`s. */
export type Data = Record<string, unknown>
export type Stack = Record<string, string | number>

export interface Design {
  readonly things: Thing[]
  readonly migrations: readonly ((old: Data) => Data)[]
}

export const EDITS = {
  add: ['type', 'field', 'value', 'grid', 'timer', 'property', 'purse', 'item', 'part'],
  rename: ['type', 'field', 'value', 'grid', 'timer', 'hero', 'property', 'purse', 'item', 'part'],
  remove: ['type', 'field', 'value', 'grid', 'timer', 'property', 'purse', 'item', 'part'],
  narrow: ['type', 'field', 'grid', 'purse', 'bag'],
  rescale: ['property', 'purse'],
} as const

export interface Edit {
  readonly change: keyof typeof EDITS
  readonly kind: Kind
  /** Picks one of the things of this kind. */
  readonly at: number
  /** Whether the author writes the migration or function that the change needs. */
  readonly isCareful: boolean
}

/** A new character has this in each number. The fields begin with 0, so a mix-up shows. */
export const INITIAL = 5
const MAX: Partial<Record<Kind, number>> = { type: 12, grid: 40, bag: 12 }
const PARENTS: Partial<Record<Kind, readonly Kind[]>> = {
  field: ['type'],
  value: ['type', 'grid'],
  property: ['hero'],
  purse: ['hero'],
  item: ['bag'],
  part: ['bag'],
}

function thing(kind: Kind, name: string, ...parts: Thing[]): Thing {
  return { kind, id: name, names: [name], max: MAX[kind] ?? 1_000, parts }
}

export const FIRST: Design = {
  things: [
    thing('type', 'chest', thing('field', 'coins'), thing('value', 'oak'), thing('value', 'iron')),
    thing('grid', 'ground', thing('value', 'dirt'), thing('value', 'sand')),
    thing('timer', 'ring'),
    thing(
      'hero',
      'hero',
      thing('property', 'fame'),
      thing('purse', 'gold'),
      thing('bag', 'bag', thing('item', 'sword'), thing('part', 'count')),
    ),
  ],
  migrations: [],
}

export const nameOf = ({ names }: Thing): string => names[0] ?? ''

/** The things of these kinds that the game declares, at any depth. */
export function declared(things: readonly Thing[], ...kinds: readonly Kind[]): Thing[] {
  return things
    .filter(({ says }) => says !== 'removed')
    .flatMap((one) => [...(kinds.includes(one.kind) ? [one] : []), ...declared(one.parts, ...kinds)])
}

/** `serial` makes new names. Returns undefined if the game has nothing that the edit could change. */
export function edited(design: Design, edit: Edit, serial: number): Design | undefined {
  const { change, kind, at, isCareful } = edit
  const things: Thing[] = JSON.parse(JSON.stringify(design.things))
  const pick = (kinds: readonly Kind[]) => declared(things, ...kinds).find((_, n, all) => n === at % all.length)
  const fresh = `${kind}${serial}`
  if (change === 'add') {
    const parents = PARENTS[kind]
    const parts = { type: [thing('field', 'size'), thing('value', 'red')], grid: [thing('value', 'red')] }
    const siblings = parents === undefined ? things : pick(parents)?.parts
    siblings?.push(thing(kind, fresh, ...(kind === 'type' || kind === 'grid' ? parts[kind] : [])))
    return siblings && { ...design, things }
  }
  const target = pick([kind])
  if (target === undefined) return undefined
  const name = nameOf(target)
  if (change === 'rename')
    Object.assign(target, isCareful ? { names: [fresh, ...target.names] } : { id: fresh, names: [fresh] })
  if (change === 'narrow') target.max = Math.ceil(target.max / 12)
  if (change === 'narrow' && isCareful && kind === 'field') target.says = 'narrowed'
  if (change === 'remove' && isCareful) target.says = 'removed'
  else if (change === 'remove') cut(things, target)
  const migration = isCareful || change === 'rescale' ? migrationOf(edit, name, fresh, target.max) : undefined
  return { things, migrations: [...design.migrations, ...(migration ? [migration] : [])] }
}

function cut(things: Thing[], target: Thing): void {
  if (things.includes(target)) things.splice(things.indexOf(target), 1)
  for (const { parts } of things) cut(parts, target)
}

function migrationOf({ change, kind }: Edit, name: string, fresh: string, max: number) {
  const moved = <Values extends Data>({ [name]: value, ...rest }: Values) =>
    change === 'rename' && value !== undefined ? { ...rest, [fresh]: value } : rest
  const inBag = (edit: (bag: Stack[]) => object[]) => (old: Data) => ({ ...old, bag: edit(old.bag as Stack[]) })
  if (kind === 'bag') return inBag((bag) => bag.slice(0, max))
  if (kind === 'part') return inBag((bag) => bag.map(moved))
  if (kind === 'item' && change === 'remove') return inBag((bag) => bag.filter(({ item }) => item !== name))
  if (kind === 'item') return inBag((bag) => bag.map((one) => (one.item === name ? { ...one, item: fresh } : one)))
  if (kind !== 'property' && kind !== 'purse') return undefined
  if (change === 'rename' || change === 'remove') return moved
  const lower = (value: number) => (change === 'narrow' ? Math.min(value, max) : Math.floor(value / 10))
  return (old: Data) => (name in old ? { ...old, [name]: lower(Number(old[name])) } : old)
}
