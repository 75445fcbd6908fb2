/** Converts grids to another version of the game. Cells keep their coordinates. */

import type { GridView } from '../collections/grid-view.ts'
import { fromRaw, toRaw } from '../fields/quantize.ts'
import type { IncrementalWork } from '../time/incremental-work.ts'
import { equalPlain } from '../wire/messages/plain-data.ts'
import type { World } from '../world/world.ts'
import { convertValue, fieldText, isSameField } from './convert-value.ts'
import type { Cells } from './orphaned-data.ts'
import { incompatibilityOf } from './raw-field-value.ts'
import { type Incompatibility, NO_ROOM, REMOVED, type SchemaConversion } from './schema-conversion.ts'
import type { FieldDescription } from './schema-description.ts'
import { callConvert, checkSet, placeOf, remedyFor, UpgradeRefusal } from './upgrade-rules.ts'

type Visit = (x: number, y: number, raw: number) => void

/** A grid of the old world, or cells that were aside. */
interface Source extends Omit<Cells, 'runs'> {
  /** `cell` with the names of this version. `name` is renamed already. */
  readonly renamed: FieldDescription
  readonly wasAside: boolean
  visit(each: Visit, skipsBlank: boolean): IncrementalWork
}

/** Throws UpgradeRefusal. */
export function* upgradeGrids(old: World, next: World, conversion: SchemaConversion): IncrementalWork {
  const { from, renames, offered } = conversion
  const { build, schema } = from
  for (const [at, { name, cell: renamed }] of (renames.game(from).grids ?? []).entries()) {
    const { name: was = '', width = 0, cell = renamed } = from.grids?.[at] ?? {}
    const visit = (each: Visit, skipsBlank: boolean) => visitGrid(gridOf(old, was), each, skipsBlank)
    yield* upgradeCells({ name, build, schema, width, cell, renamed, wasAside: false, visit }, next, conversion)
  }
  for (const cells of offered.grids) {
    const name = renames.name(cells.name)
    const renamed = renames.field(cells.cell, cells.name, name)
    yield* upgradeCells(
      { ...cells, name, renamed, wasAside: true, visit: (each) => visitRuns(cells, each) },
      next,
      conversion,
    )
  }
}

function gridOf({ byName }: World, name: string): GridView {
  return byName[name] as unknown as GridView
}

function* upgradeCells(source: Source, next: World, conversion: SchemaConversion): IncrementalWork {
  const { name, build, schema, width, cell, renamed, wasAside } = source
  const to = conversion.described.grids?.find((grid) => grid.name === name)?.cell
  const put = to ? putterOf(source, to, gridOf(next, name), conversion) : undefined
  const runs: number[] = []
  let [end, cut, fitted] = [0, 0, 0]
  let first: Incompatibility | undefined
  const each: Visit = (x, y, raw) => {
    const misfit = put ? put(x, y, raw) : raw === cell.initial ? undefined : () => REMOVED
    if (misfit === undefined) return void fitted++
    first ??= misfit()
    cut++
    const index = y * width + x
    if (index === end && runs.at(-1) === raw) runs[runs.length - 2] = (runs.at(-2) ?? 0) + 1
    else runs.push(index - end, 1, raw)
    end = index + 1
  }
  const isBlankSame = to === undefined || convertValue(renamed, to, cell.initial) === to.initial
  yield* source.visit(each, isBlankSame && conversion.functions.grids?.[name] === undefined)
  if (wasAside) conversion.note(name, 'returned', fitted)
  if (first === undefined || !conversion.cut(name, first, wasAside, cut)) return
  const standIn = source.standIn ?? (to ? fromRaw(to, to.initial) : null)
  conversion.aside.grids.push({ name, build, schema, width, cell: renamed, standIn, runs })
}

/** The returned function puts a cell into `grid`. If it does not fit, it returns a function that says why. */
function putterOf(source: Source, to: FieldDescription, grid: GridView, conversion: SchemaConversion) {
  const { name, build, cell, renamed, wasAside, standIn } = source
  const functions = wasAside ? conversion.functionsFor(source) : conversion.functions
  const convert = functions.grids?.[name]
  const place = placeOf(functions, `grids.${name}`)
  const from = { build, changed: isSameField(renamed, to) ? [] : [name] }
  const isDropped = conversion.isDropped(name)
  const carried = Array.from({ length: cell.rawMax - cell.rawMin + 1 }, (_, at) =>
    convertValue(renamed, to, at + cell.rawMin),
  )
  const textOf = (x: number, y: number, raw: number) =>
    `the cell ${x}, ${y} of ${name} is ${JSON.stringify(fromRaw(cell, raw))}`
  const isFree = (value: unknown) => equalPlain(value, fromRaw(to, to.initial)) || equalPlain(value, standIn)

  const converted = (x: number, y: number, raw: number): number | undefined => {
    if (convert === undefined) return carried[raw - cell.rawMin]
    const value = fromRaw(cell, raw)
    const result = callConvert(place, () => convert(value, x, y, from))
    if (result === undefined || result === value) return carried[raw - cell.rawMin]
    conversion.hasChanged = true
    return checkSet(place, () => toRaw(to, result, true, name))
  }

  return (x: number, y: number, raw: number): (() => Incompatibility) | undefined => {
    const isBlank = raw === cell.initial
    if (!grid.has(x, y)) {
      const outside = `is outside of ${grid.width} × ${grid.height} cells. rules.upgrade.dropped can drop such cells`
      return isBlank ? undefined : () => ({ cause: `${textOf(x, y, raw)}, which ${outside}` })
    }
    if (wasAside && (isDropped || !isFree(grid.get(x, y)))) return () => NO_ROOM
    let failure: UpgradeRefusal | undefined
    try {
      const now = converted(x, y, raw)
      if (now !== undefined) return void grid.set(x, y, fromRaw(to, now))
    } catch (error) {
      if (!(error instanceof UpgradeRefusal)) throw error
      failure = error
    }
    const misfit = carried[raw - cell.rawMin] === undefined ? incompatibilityOf(renamed, to, raw) : undefined
    // A cell that was never set gets the new initial value.
    if (isBlank && !failure && !(conversion.lasts && misfit === 'narrowed')) return undefined
    const causeOf = () =>
      failure?.message ?? `${textOf(x, y, raw)}, which ${fieldText(to)} cannot hold. ${remedyFor(misfit, place, name)}`
    // A function that was written before a value existed may fail on it.
    if (wasAside || (misfit === 'narrowed' && !(failure && isDropped))) return () => ({ cause: causeOf() })
    throw new UpgradeRefusal(causeOf())
  }
}

function* visitGrid(grid: GridView, each: Visit, skipsBlank: boolean): IncrementalWork {
  const { chunk, definition } = grid
  const { cell, shift } = chunk
  for (let index = 0; index < grid.chunks; index++) {
    const block = grid.chunkAt(index) ?? chunk.blank
    if (block === chunk.blank && skipsBlank) continue
    for (let n = 0; n < chunk.cells; n++) {
      const x = ((index % definition.across) << shift) + (n & ((1 << shift) - 1))
      const y = (Math.floor(index / definition.across) << shift) + (n >> shift)
      if (grid.has(x, y)) each(x, y, chunk.read(block.words, n) + cell.rawMin)
    }
    yield chunk.cells
  }
}

function* visitRuns({ width, runs }: Cells, each: Visit): IncrementalWork {
  let index = 0
  for (let at = 0; at < runs.length; at += 3) {
    const [distance = 0, length = 0, raw = 0] = runs.slice(at, at + 3)
    index += distance
    for (const end = index + length; index < end; index++) each(index % width, Math.floor(index / width), raw)
    yield length
  }
}
