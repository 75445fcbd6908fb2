/**
 * Checks the game's `interest` option, and converts it together with the game into a form that is fast to read. In this
 * form, all entities have indices in one common list, whatever their type.
 */
import { NetError } from '@tickmesh/shared'
import {
  type BlockStore,
  type BlockType,
  type CompiledField,
  type CompiledGame,
  type FieldPlan,
  goesOnByItself,
  maxSnapshots,
  type SnapshotLayout,
  type TypePlan,
} from '@tickmesh/shared/internal'
import type { ExtentBox, UntypedInterest } from './interest-api.ts'

/** The checked extent of an entity type: a function, or a width and a height, each a field or a number. */
type Extent =
  | ((entity: object, box: ExtentBox) => void)
  | { readonly width: CompiledField | number; readonly height: CompiledField | number }

export interface InterestTable {
  readonly plan: TypePlan
  readonly index: number
  /** In the list of all entities, this type has the indices from `first` to `first + max - 1`. */
  readonly first: number
  readonly max: number
  /** For each field that all clients may get: where its values begin in the world's memory. */
  readonly columns: Int32Array
  /** The public lists, records and texts, or the cells of a chunk. They are the last of `columns`. */
  readonly blocks: readonly { readonly offset: number; readonly type: BlockType }[]
  /** For each hidden field that the entity's owner gets: where its values begin in the world's memory. */
  readonly ownerColumns: Int32Array
  /** Those of `ownerColumns` that the owner's teammates get, too. */
  readonly teamColumns: Int32Array
  /** Position fields with their velocity fields. From such a pair, the codec predicts the entity's next positions. */
  readonly steady: readonly { readonly position: FieldPlan; readonly velocity: FieldPlan }[]
  readonly x: CompiledField | undefined
  readonly y: CompiledField | undefined
  /** Undefined if the entities are points. */
  readonly extent: Extent | undefined
  readonly always: boolean
  /** True if the rule has a `grid`, the type has `max: 1`, and nothing says that it has a place, not even in other fields. */
  readonly isRoomState: boolean
  /**
   * True if clients keep moving entities of this type by themselves while they get no updates. If false, the entities
   * stand still on clients until the next update.
   */
  readonly goesOn: boolean
}

export interface InterestGame {
  readonly game: CompiledGame
  readonly layout: SnapshotLayout
  readonly rule: UntypedInterest
  /** The room's lists, texts and grids. */
  readonly store: BlockStore | undefined
  readonly tables: readonly InterestTable[]
  readonly total: number
  /** For each entity: the index of its type in `tables`. */
  readonly typeOf: Uint16Array
  readonly radius: number
  readonly leaveRadius: number
  readonly cell: number
  readonly maxStaleTicks: number
  readonly budgetBitsPerMs: number
}

/** The most entities that a game with interest management can have, because an entity's index is stored in 16 bits. */
const MOST_ROWS = 65_535
const LEAVE_SHARE = 1.15
const LEAST_CELL_SHARE = 1 / 16
const DEFAULT_BUDGET_BYTES = 4_000
export const DEFAULT_STALENESS_MS = 200
/** A room keeps fewer snapshots than this for other reasons than `maxStalenessMs`. */
const OTHER_SNAPSHOTS = 512

function refuse(problem: string, remedy: string): NetError {
  return new NetError('BAD_ARGUMENT', `rules.interest${problem}`, remedy)
}

function fieldOf(plan: TypePlan, name: string | undefined): CompiledField | undefined {
  const found = plan.type.fields.find((field) => field.name === name)
  if (found === undefined || found.field.names.length > 0 || found.field.kind === 'bool' || found.field.block)
    return undefined
  return found
}

function sideOf(plan: TypePlan, side: string, given: string | number | undefined): CompiledField | number {
  const found = typeof given === 'number' ? given : fieldOf(plan, given)
  if (typeof found === 'object' || (found !== undefined && Number.isFinite(found) && found >= 0)) return found
  throw refuse(
    `.extents.${plan.type.name}.${side} is ${typeof given === 'string' ? `"${given}"` : given}.`,
    `Give the name of a numeric field of ${plan.type.name}, or a number from 0 on.`,
  )
}

function extentOf(plan: TypePlan, { extents = {}, grid }: UntypedInterest): Extent | undefined {
  const { name } = plan.type
  const given = Object.hasOwn(extents, name) ? extents[name] : undefined
  if (given === undefined) return undefined
  if (grid === undefined) throw refuse('.extents needs a grid.', 'Set `grid`, whose radius says what is near.')
  if (given?.constructor.name === 'AsyncFunction') throw refuse(`.extents.${name} is async.`, 'It must answer at once.')
  if (typeof given === 'function') return given
  if (fieldOf(plan, grid.x) === undefined || fieldOf(plan, grid.y) === undefined) {
    throw refuse(
      `.extents.${name} is a size, but ${name} has no position in the fields "${grid.x}" and "${grid.y}".`,
      'Give a function instead: (entity, box) => { box.add(x, y) }.',
    )
  }
  return { width: sideOf(plan, 'width', given?.width), height: sideOf(plan, 'height', given?.height) }
}

function isRoomState(plan: TypePlan, rule: UntypedInterest): boolean {
  const { max, grid, hitbox, placeIndex } = plan.type
  const signsOfPlace = [fieldOf(plan, rule.grid?.x), fieldOf(plan, rule.grid?.y), extentOf(plan, rule)]
  return rule.grid !== undefined && max === 1 && [...signsOfPlace, grid, hitbox, placeIndex].every((sign) => !sign)
}

function tableOf(plan: TypePlan, first: number, rule: UntypedInterest): InterestTable {
  const blocks = plan.type.fields.flatMap(({ field: { block: type, visibility }, offset }) =>
    type !== undefined && visibility === 'public' ? [{ offset, type }] : [],
  )
  return {
    plan,
    index: plan.index,
    first,
    max: plan.max,
    columns: Int32Array.from([...plan.fields, ...blocks], ({ offset }) => offset),
    blocks,
    ownerColumns: Int32Array.from(plan.ownerFields, ({ offset }) => offset),
    teamColumns: Int32Array.from(
      plan.type.fields.filter(({ field }) => field.visibility === 'team'),
      ({ offset }) => offset,
    ),
    steady: plan.fields.flatMap((position) => {
      const velocity = plan.fields[position.velocity]
      return velocity === undefined ? [] : [{ position, velocity }]
    }),
    x: fieldOf(plan, rule.grid?.x),
    y: fieldOf(plan, rule.grid?.y),
    extent: extentOf(plan, rule),
    always: rule.always?.includes(plan.type.name) ?? false,
    isRoomState: isRoomState(plan, rule),
    goesOn: goesOnByItself(plan),
  }
}

function positive(value: number | undefined, name: string, least: number): void {
  if (value === undefined || (Number.isFinite(value) && value >= least && value > 0)) return
  throw refuse(`.${name} is ${value}.`, least > 0 ? `Set it to at least ${least}.` : 'Set it to a number above 0.')
}

/** The server keeps snapshots for as long as an entity on a client may be outdated. Refuses to keep too many. */
function checkStaleness({ worldInts, tickRate }: CompiledGame, maxStalenessMs: number | undefined): void {
  positive(maxStalenessMs, 'maxStalenessMs', 1)
  const mostMs = Math.floor(((maxSnapshots(worldInts) - OTHER_SNAPSHOTS) * 1000) / tickRate)
  if (maxStalenessMs !== undefined && maxStalenessMs > mostMs)
    throw refuse(`.maxStalenessMs is ${maxStalenessMs}, which needs too much memory.`, `Set it to at most ${mostMs}.`)
}

function checkRule(game: CompiledGame, rule: UntypedInterest, tables: readonly InterestTable[]): void {
  const { grid, visible, always = [], extents = {} } = rule
  if (grid === undefined && visible === undefined) {
    throw refuse(' does not say what a player can see.', 'Set `grid`, `visible`, or both.')
  }
  for (const name of ['center', 'visible', 'priority', 'hears'] as const)
    if (rule[name]?.constructor.name === 'AsyncFunction')
      throw refuse(`.${name} is async.`, 'It must answer at once. Load what it needs before, for example in `onJoin`.')
  for (const name of [...always, ...Object.keys(extents)]) {
    if (tables.some(({ plan }) => plan.type.name === name)) continue
    const names = tables.map(({ plan }) => plan.type.name).join(', ')
    throw refuse(
      `.${always.includes(name) ? 'always' : 'extents'} names "${name}", but there is no such entity type.`,
      `Use the names of declared types: ${names}.`,
    )
  }
  positive(rule.budgetBytesPerSecond, 'budgetBytesPerSecond', 100)
  checkStaleness(game, rule.maxStalenessMs)
  if (grid === undefined) return
  positive(grid.radius, 'grid.radius', 0)
  positive(grid.leaveRadius, 'grid.leaveRadius', grid.radius)
  positive(grid.cell, 'grid.cell', grid.radius * LEAST_CELL_SHARE)
  if (!tables.some(({ x, y, extent }) => (x !== undefined && y !== undefined) || extent !== undefined)) {
    throw refuse(
      `.grid names the fields "${grid.x}" and "${grid.y}", but no entity type has both as numbers.`,
      'Name two numeric fields that the same entity type has.',
    )
  }
}

export function makeInterestGame(layout: SnapshotLayout, rule: UntypedInterest, store?: BlockStore): InterestGame {
  const { game } = layout
  let total = 0
  const tables = layout.types.map((plan) => {
    const table = tableOf(plan, total, rule)
    total += plan.max
    return table
  })
  if (total > MOST_ROWS) {
    throw refuse(
      `: the entity types allow ${total} entities together, but at most ${MOST_ROWS} are possible.`,
      'Lower the `max` of some types.',
    )
  }
  checkRule(game, rule, tables)
  const typeOf = new Uint16Array(total)
  for (const { first, max, index } of tables) typeOf.fill(index, first, first + max)
  const radius = rule.grid?.radius ?? 0
  const leaveRadius = rule.grid?.leaveRadius ?? radius * LEAVE_SHARE
  const maxStalenessMs = rule.maxStalenessMs ?? DEFAULT_STALENESS_MS
  return {
    game,
    layout,
    rule,
    store,
    tables,
    total,
    typeOf,
    radius,
    leaveRadius,
    cell: rule.grid?.cell ?? leaveRadius / 2,
    maxStaleTicks: Math.max(game.ticksPerSnapshot, Math.floor((maxStalenessMs * game.tickRate) / 1000 + 1e-6)),
    budgetBitsPerMs: ((rule.budgetBytesPerSecond ?? DEFAULT_BUDGET_BYTES) * 8) / 1000,
  }
}
