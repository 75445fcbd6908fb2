/**
 * One tick of a world as JSON for the console: a map of all entities, and a page of them with their values. It reads only
 * the world's memory, because the objects of entities can wake a room.
 */
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  describeField,
  type FieldDescription,
  FLAG_ASLEEP,
  FLAG_DEAD,
  type GridChunkType,
  HEADER_COUNTS,
  HEADER_TICK,
  type NamedField,
  plainOf,
  readRaw,
  type World,
} from '@tickmesh/shared/internal'
import { type Ground, type Outline, outlinesOf, rounded, standsOnXZ } from './minimap-entity-outlines.ts'

type Source = Pick<World, 'game' | 'ints' | 'blocks'>

export interface InspectionQuery {
  /** The table has entities of this type, from the id `from` on. By default it is the first type. */
  readonly type?: string | undefined
  readonly from?: number | undefined
  /** The id of the entity that is shown whole. */
  readonly entity?: number | undefined
  /** Marks what the player in this seat gets. `ids` are its entities and chunks, by default all. */
  readonly seat?: number | undefined
  readonly ids?: ReadonlySet<number> | undefined
  readonly ground?: Ground | undefined
}

type Figure = [id: number, owner: number, isGot: number, ...Outline]
export type TickInspection = ReturnType<typeof inspectTick>

export interface Column extends FieldDescription {
  readonly name: string
}

/** The map leaves out further figures and grids. Each type gets an equal share of what the smaller ones have left. */
const MAX_FIGURES = 2_000
const MAX_GRIDS = 4
/** The map shows at most this many cells of a grid. For a larger grid, it skips rows and columns evenly. */
const MAX_CELLS = 16_384
/** A page of the table ends after this many entities, or once it has this many numbers. */
const PAGE_ROWS = 25
const PAGE_NUMBERS = 8_000
/** The ids of a grid's chunks begin at a multiple of this. */
const IDS_PER_GRID = 1_024

export function readInspectionQuery({ type, from, entity, seat }: Readonly<Record<string, unknown>>): InspectionQuery {
  const whole = (value: unknown) => (Number.isInteger(value) && Number(value) > 0 ? Number(value) : undefined)
  return {
    type: typeof type === 'string' ? type : undefined,
    from: whole(from),
    entity: whole(entity),
    seat: whole(seat),
  }
}

export function inspectTick(world: Source, query: InspectionQuery = {}) {
  const { game, ints } = world
  const tables = game.entities.filter(({ grid }) => !grid).map((type) => ({ type, rows: liveRows(type, ints) }))
  const drawings = new Map<CompiledEntity, ReturnType<typeof figuresOf>>()
  let left = MAX_FIGURES
  for (const { type, rows } of tables.toSorted((a, b) => a.rows.length - b.rows.length)) {
    const drawn = figuresOf(world, type, rows, query, left / (tables.length - drawings.size))
    drawings.set(type, drawn)
    left -= drawn.figures.length
  }
  const listed = tables.find(({ type }) => type.name === query.type) ?? tables[0]
  const pageFrom = ({ type, rows }: (typeof tables)[number], test: (id: number) => boolean) => {
    const found = rows.filter((row) => test(cell(type, ints, COLUMN_ID, row)))
    return pageOf(world, type, found, query)
  }
  const holder = tables.find(({ type, rows }) => rows.some((row) => cell(type, ints, COLUMN_ID, row) === query.entity))
  const grids = game.entities.filter(({ grid }) => grid).slice(0, MAX_GRIDS)
  return {
    tick: ints[HEADER_TICK] ?? 0,
    /** The names of the map's axes. Seen from above, the second one points down, unless z is the height. */
    axes: standsOnXZ(game) ? 'x, z' : 'x, y',
    isYUp: game.up === 'z',
    types: tables.map(({ type, rows }) => ({
      name: type.name,
      count: rows.length,
      max: type.max,
      got: rows.filter((row) => query.ids?.has(cell(type, ints, COLUMN_ID, row)) ?? true).length,
      figures: drawings.get(type)?.figures ?? [],
      isCut: drawings.get(type)?.isCut === true,
    })),
    grids: grids.flatMap((type) => gridPicture(world, type, query, MAX_CELLS / grids.length) ?? []),
    omittedGrids: game.entities.length - tables.length - grids.length,
    table: listed && pageFrom(listed, (id) => id >= (query.from ?? 0)),
    picked: holder && pageFrom(holder, (id) => id === query.entity),
  }
}

function cell({ base, rows }: CompiledEntity, ints: Int32Array, column: number, row: number): number {
  return ints[base + column * rows + row] ?? 0
}

/** Between two ticks, `room.call` may have despawned entities that still have their rows. */
function liveRows(type: CompiledEntity, ints: Int32Array): number[] {
  const rows: number[] = []
  for (let row = 0; row < (ints[HEADER_COUNTS + type.index] ?? 0); row++)
    if ((cell(type, ints, COLUMN_FLAGS, row) & FLAG_DEAD) === 0) rows.push(row)
  return rows
}

function figuresOf({ game, ints }: Source, type: CompiledEntity, rows: number[], query: InspectionQuery, max: number) {
  const figures: Figure[] = []
  const outlinesAt = outlinesOf(game, type, ints, query.ground)
  for (const row of rows) {
    if (outlinesAt === undefined) break
    if (figures.length >= max) return { figures, isCut: true }
    const [id, owner] = [cell(type, ints, COLUMN_ID, row), cell(type, ints, COLUMN_OWNER, row)]
    for (const outline of outlinesAt(row))
      figures.push([id, owner, query.ids?.has(id) === false ? 0 : 1, ...rounded(outline)])
  }
  return { figures, isCut: false }
}

function pageOf(world: Source, type: CompiledEntity, found: readonly number[], { seat, ids }: InspectionQuery) {
  const { game, ints } = world
  const fields: NamedField[] = type.fields.map(({ name, field }) => describeField(name, field))
  const rows = []
  let numbers = 0
  for (const row of found.slice(0, PAGE_ROWS)) {
    if (numbers >= PAGE_NUMBERS) break
    const [id, owner] = [cell(type, ints, COLUMN_ID, row), cell(type, ints, COLUMN_OWNER, row)]
    const raws = type.fields.map(({ field, offset }) => readRaw(world, field, offset + row))
    for (const raw of raws) numbers += typeof raw === 'number' ? 1 : raw.length
    const isGot = ids?.has(id) ?? true
    const isMate = seat !== undefined && game.teams?.together(ints, seat, owner) === true
    const mayKnow = { public: true, owner: owner === seat, team: owner === seat || isMate, server: false }
    rows.push({
      id,
      owner,
      isGot,
      asleep: (cell(type, ints, COLUMN_FLAGS, row) & FLAG_ASLEEP) !== 0,
      values: fields.map(({ field }, at) => plainOf(field, raws[at] ?? 0)),
      gets: fields.map(({ field }) => seat === undefined || (isGot && mayKnow[field.visibility])),
    })
  }
  const next = found[rows.length]
  return {
    type: type.name,
    fields: fields.map(({ name, field }): Column => ({ name, ...field })),
    rows,
    /** The id with which the next page begins. */
    next: next === undefined ? undefined : cell(type, ints, COLUMN_ID, next),
  }
}

function gridPicture({ ints, blocks }: Source, type: CompiledEntity, { seat, ids }: InspectionQuery, max: number) {
  const [{ grid }, [column]] = [type, type.fields]
  if (grid === undefined || column === undefined || blocks === undefined) return undefined
  const chunk = column.field.block as GridChunkType
  const [side, { cellSize, cell: field }] = [1 << grid.shift, grid]
  let stride = 1
  while (stride < side && (grid.width * grid.height) / stride ** 2 > max) stride *= 2
  const [columns, rows] = [Math.ceil(grid.width / stride), Math.ceil(grid.height / stride)]
  const cells = new Array<number>(columns * rows).fill(field.initial)
  const hidden: Outline[] = []
  for (const row of liveRows(type, ints)) {
    const id = cell(type, ints, COLUMN_ID, row)
    const [left, top] = [
      ((id % IDS_PER_GRID) % grid.across) * side,
      Math.floor((id % IDS_PER_GRID) / grid.across) * side,
    ]
    const [width, height] = [Math.min(side, grid.width - left), Math.min(side, grid.height - top)]
    const { words } = blocks.read(ints[column.offset + row] ?? 0, chunk)
    for (let y = 0; y < height; y += stride)
      for (let x = 0; x < width; x += stride)
        cells[((top + y) / stride) * columns + (left + x) / stride] = chunk.read(words, y * side + x) + field.rawMin
    if (seat !== undefined && (field.visibility === 'server' || ids?.has(id) === false))
      hidden.push([
        (left + width / 2) * cellSize,
        (top + height / 2) * cellSize,
        width * cellSize,
        height * cellSize,
        0,
        0,
      ])
  }
  // `cells` are raw values, row by row. `hidden` are the chunks that the chosen player does not get.
  const { initial, step, names } = field
  return { name: type.name, columns, rows, stride, size: stride * cellSize, initial, step, names, cells, hidden }
}
