/**
 * Checks the game's `interest` option, and converts it together with the game into a form that is fast to read. In this
 * form, all entities have indices in one common list, whatever their type.
 */
import { NetError } from '@tickmesh/shared'
import {
  type BlockType,
  type CollectionBlockStore,
  type CompiledField,
  type CompiledGame,
  type FieldPlan,
  fieldOrAxis,
  goesOnByItself,
  groundAxisOf,
  isAsyncFunction,
  maxSnapshots,
  predictsAll,
  type SnapshotLayout,
  type TypePlan,
} from '@tickmesh/shared/internal'
import { guarded, guardInterest, type InterestErrors, UNGUARDED } from './guard-interest.ts'
import type { ExtentBox, UntypedInterest } from './interest-api.ts'

/** The checked extent of an entity type: a function, or a width and a height, each a field or a number. */
type Extent =
  | ((entity: object, box: ExtentBox) => void)
  | { readonly width: CompiledField | number; readonly height: CompiledField | number }

interface Ground {
  readonly x: string
  readonly y: string
}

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
  /** The columns among `ownerColumns` that the owner's teammates get, too. */
  readonly teamColumns: Int32Array
  /** Position fields with their velocity fields. From such a pair, the codec predicts the entity's next positions. */
  readonly steady: readonly { readonly position: FieldPlan; readonly velocity: FieldPlan }[]
  readonly x: CompiledField | undefined
  readonly y: CompiledField | undefined
  /** Undefined if the entities are points. */
  readonly extent: Extent | undefined
  readonly always: boolean
  /** True if the entities give their owner vision, unless the rule has `center`. */
  readonly sees: boolean
  /** True if the rule has a `grid`, and nothing says that the type has a place, not even in other fields. */
  readonly isPlaceless: boolean
  /** True if the type `isPlaceless`, and has `max: 1`. */
  readonly isRoomState: boolean
  /**
   * True if clients keep moving entities of this type by themselves while they get no updates. If false, the entities
   * stand still on clients until the next update.
   */
  readonly goesOn: boolean
  /**
   * For each of `plan.fields`: 1 if its changes are movement, which the default budget does not hold back while clients
   * cannot extrapolate it. These are the position and the fields that clients interpolate. All 0 if the rule sets a budget.
   */
  readonly movement: Uint8Array
}

export interface CompiledInterest {
  readonly game: CompiledGame
  readonly layout: SnapshotLayout
  readonly rule: UntypedInterest
  readonly errors: InterestErrors
  /** True if `visible` or `center` decide what is seen. They can answer only for the live world. */
  readonly asksRules: boolean
  /** The two axes or fields that give a place on the ground. Undefined if the rule has no `grid`. */
  readonly ground: Ground | undefined
  /** Maps a type's name to the two fields of its position on the ground plane. */
  readonly grounds: ReadonlyMap<unknown, Ground>
  /** The room's lists, texts and grids. */
  readonly store: CollectionBlockStore | undefined
  readonly tables: readonly InterestTable[]
  readonly total: number
  /** For each entity: the index of its type in `tables`. */
  readonly typeOf: Uint16Array
  readonly radius: number
  readonly leaveRadius: number
  readonly cell: number
  readonly maxStaleTicks: number
  readonly budgetBitsPerMs: number
  /** The game's `predict` function, if the entities that it chooses never wait for the budget. */
  readonly neverWaits: Exclude<CompiledGame['predict'], string> | undefined
}

/** The most entities that a game with interest management can have, because an entity's index is stored in 16 bits. */
const MAX_ROWS = 65_535
const LEAVE_SHARE = 1.15
const MIN_CELL_SHARE = 1 / 16
const DEFAULT_BUDGET_BYTES = 4_000
/** No snapshot reaches this budget. With Infinity, a client's account would become NaN. */
const ENDLESS_BUDGET_BYTES = 1e12
export const DEFAULT_STALENESS_MS = 200
/** A room keeps fewer snapshots than this for other reasons than `maxStalenessMs`. */
const OTHER_SNAPSHOTS = 512

type Declared = Pick<CompiledInterest, 'game' | 'rule' | 'ground' | 'errors'>

function refuse(problem: string, remedy: string): NetError {
  return new NetError('BAD_ARGUMENT', `rules.interest${problem}`, remedy)
}

function fieldOf(plan: TypePlan, name: string | undefined): CompiledField | undefined {
  const found = plan.type.fields.find((field) => field.name === name)
  if (found?.field.timer) return undefined
  if (found === undefined || found.field.names.length > 0 || found.field.kind === 'bool' || found.field.block)
    return undefined
  return found
}

function coordinateOf(plan: TypePlan, name: string | undefined): CompiledField | undefined {
  return fieldOf(plan, fieldOrAxis(plan.type, name)?.name)
}

function sideOf(plan: TypePlan, side: string, given: string | number | undefined): CompiledField | number {
  const found = typeof given === 'number' ? given : fieldOf(plan, given)
  if (typeof found === 'object' || (found !== undefined && Number.isFinite(found) && found >= 0)) return found
  throw refuse(
    `.extents.${plan.type.name}.${side} is ${typeof given === 'string' ? `"${given}"` : given}.`,
    `Give the name of a numeric field of ${plan.type.name}, or a number from 0 on.`,
  )
}

function extentOf(plan: TypePlan, { game, rule, ground, errors }: Declared): Extent | undefined {
  const { extents = {} } = rule
  const { name } = plan.type
  const given = Object.hasOwn(extents, name) ? extents[name] : undefined
  if (given === undefined) return undefined
  if (plan.type.grid !== undefined)
    throw refuse(`.extents names the grid "${name}".`, 'Remove it. The `cellSize` of a grid says where its cells are.')
  if (ground === undefined) throw refuse('.extents needs a grid.', 'Set `grid`, whose radius says what is near.')
  if (isAsyncFunction(given)) throw refuse(`.extents.${name} is async.`, 'It must answer at once.')
  if (typeof given === 'function') return guarded(errors, 'extents', given, undefined)
  if (coordinateOf(plan, ground.x) === undefined || coordinateOf(plan, ground.y) === undefined) {
    throw refuse(
      `.extents.${name} is a size, but ${name} has no position in the fields "${ground.x}" and "${ground.y}".`,
      'Give a function instead: (entity, box) => { box.add(x, y) }.',
    )
  }
  if (game.up === 'y' && given?.height !== undefined)
    throw refuse(`.extents.${name} has a height, but with up: 'y', the ground is x and z.`, 'Give `width` and `depth`.')
  const side = game.up === 'y' || (given?.height === undefined && given?.depth !== undefined) ? 'depth' : 'height'
  return { width: sideOf(plan, 'width', given?.width), height: sideOf(plan, side, given?.[side]) }
}

function isPlaceless(plan: TypePlan, declared: Declared): boolean {
  const { ground } = declared
  const { grid, hitbox, placeIndex } = plan.type
  const signsOfPlace = [coordinateOf(plan, ground?.x), coordinateOf(plan, ground?.y), extentOf(plan, declared)]
  return ground !== undefined && [...signsOfPlace, grid, hitbox, placeIndex].every((sign) => !sign)
}

function tableOf(plan: TypePlan, first: number, declared: Declared): InterestTable {
  const { rule, ground } = declared
  const [x, y] = [coordinateOf(plan, ground?.x), coordinateOf(plan, ground?.y)]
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
    x,
    y,
    extent: extentOf(plan, declared),
    always: rule.always?.includes(plan.type.name) ?? false,
    sees: x !== undefined && y !== undefined && (rule.grid?.around?.includes(plan.type.name) ?? true),
    isPlaceless: isPlaceless(plan, declared),
    isRoomState: plan.type.max === 1 && isPlaceless(plan, declared),
    goesOn: goesOnByItself(plan),
    movement: Uint8Array.from(plan.fields, ({ offset }) => {
      const found = plan.type.fields.find((each) => each.offset === offset)
      const isMovement = found !== undefined && (found.field.smooth || found === x || found === y)
      return Number(isMovement && rule.budgetBytesPerSecond === undefined)
    }),
  }
}

function positive(value: number | undefined, name: string, min: number): void {
  if (value === undefined || (Number.isFinite(value) && value >= min && value > 0)) return
  throw refuse(`.${name} is ${value}.`, min > 0 ? `Set it to at least ${min}.` : 'Set it to a number above 0.')
}

/** The server keeps snapshots for as long as an entity on a client may be outdated. Refuses to keep too many. */
function checkStaleness({ worldInts, tickRate }: CompiledGame, maxStalenessMs: number | undefined): void {
  positive(maxStalenessMs, 'maxStalenessMs', 1)
  const maxMs = Math.floor(((maxSnapshots(worldInts) - OTHER_SNAPSHOTS) * 1000) / tickRate)
  if (maxStalenessMs !== undefined && maxStalenessMs > maxMs)
    throw refuse(`.maxStalenessMs is ${maxStalenessMs}, which needs too much memory.`, `Set it to at most ${maxMs}.`)
}

function checkAround({ grid, center }: UntypedInterest, tables: readonly InterestTable[]): void {
  const around = grid?.around
  const placed = tables.filter(({ x, y }) => x && y).map(({ plan }) => plan.type.name)
  const remedy = `List the types that see for their owner, such as around: ['${placed[0]}']. These have a place: ${placed.join(', ')}.`
  if (around === undefined) {
    // A soldier should give vision and a bullet should not, but nothing else tells them apart.
    if (center === undefined && placed.length > 1) throw refuse('.grid does not say which entities see.', remedy)
  } else if (center !== undefined) throw refuse(' has both `center` and `grid.around`.', 'Remove one of them.')
  else if (!Array.isArray(around) || around.length === 0 || around.some((name) => !placed.includes(name)))
    throw refuse(`.grid.around is ${JSON.stringify(around)}.`, remedy)
}

function checkRule({ game, rule, ground }: Declared, tables: readonly InterestTable[]): void {
  const { grid, visible, always = [], extents = {} } = rule
  if (grid === undefined && visible === undefined) {
    throw refuse(' does not say what a player can see.', 'Set `grid`, `visible`, or both.')
  }
  for (const name of ['center', 'visible', 'priority', 'hears'] as const)
    if (isAsyncFunction(rule[name]))
      throw refuse(`.${name} is async.`, 'It must answer at once. Load what it needs before, for example in `onJoin`.')
  for (const name of [...always, ...Object.keys(extents)]) {
    if (tables.some(({ plan }) => plan.type.name === name)) continue
    const names = tables.map(({ plan }) => plan.type.name).join(', ')
    throw refuse(
      `.${always.includes(name) ? 'always' : 'extents'} names "${name}", but there is no such entity type.`,
      `Use the names of declared types: ${names}.`,
    )
  }
  if (typeof (rule.hitsHidden ?? true) !== 'boolean')
    throw refuse('.hitsHidden is not a boolean.', 'Set it to true or false.')
  if (rule.budgetBytesPerSecond !== Infinity) positive(rule.budgetBytesPerSecond, 'budgetBytesPerSecond', 100)
  checkStaleness(game, rule.maxStalenessMs)
  if (grid === undefined || ground === undefined) return
  if (ground.x === game.up || ground.y === game.up)
    throw refuse(`.grid names the field "${game.up}", which is the game's height.`, 'Leave out `x` and `y`.')
  if (typeof (grid.limitsSpectators ?? true) !== 'boolean')
    throw refuse('.grid.limitsSpectators is not a boolean.', 'Set it to true or false.')
  positive(grid.radius, 'grid.radius', 0)
  positive(grid.leaveRadius, 'grid.leaveRadius', grid.radius)
  positive(grid.cell, 'grid.cell', grid.radius * MIN_CELL_SHARE)
  if (!tables.some(({ x, y, extent }) => (x !== undefined && y !== undefined) || extent !== undefined)) {
    throw refuse(
      `.grid names the fields "${ground.x}" and "${ground.y}", but no entity type has both as numbers.`,
      'Name two numeric fields that the same entity type has.',
    )
  }
  checkAround(rule, tables)
}

export function compileInterest(
  layout: SnapshotLayout,
  rule: UntypedInterest,
  store?: CollectionBlockStore,
  errors = UNGUARDED,
): CompiledInterest {
  const { game } = layout
  const ground = rule.grid && { x: rule.grid.x ?? 'x', y: rule.grid.y ?? groundAxisOf(game.up) }
  const declared = { game, rule, ground, errors }
  let total = 0
  const tables = layout.types.map((plan) => {
    const table = tableOf(plan, total, declared)
    total += plan.max
    return table
  })
  if (total > MAX_ROWS) {
    throw refuse(
      `: the entity types allow ${total} entities together, but at most ${MAX_ROWS} are possible.`,
      'Lower the `max` of some types.',
    )
  }
  checkRule(declared, tables)
  const typeOf = new Uint16Array(total)
  for (const { first, max, index } of tables) typeOf.fill(index, first, first + max)
  const radius = rule.grid?.radius ?? 0
  const leaveRadius = rule.grid?.leaveRadius ?? radius * LEAVE_SHARE
  const maxStalenessMs = rule.maxStalenessMs ?? DEFAULT_STALENESS_MS
  const budget = rule.budgetBytesPerSecond ?? (predictsAll(game) ? Infinity : DEFAULT_BUDGET_BYTES)
  return {
    game,
    layout,
    rule: guardInterest(rule, errors),
    errors,
    asksRules: rule.visible !== undefined || rule.center !== undefined,
    ground,
    grounds: new Map(tables.flatMap(({ plan, x, y }) => (x && y ? [[plan.type.name, { x: x.name, y: y.name }]] : []))),
    store,
    tables,
    total,
    typeOf,
    radius,
    leaveRadius,
    cell: rule.grid?.cell ?? leaveRadius / 2,
    maxStaleTicks: Math.max(game.ticksPerSnapshot, Math.floor((maxStalenessMs * game.tickRate) / 1000 + 1e-6)),
    budgetBitsPerMs: (Math.min(budget, ENDLESS_BUDGET_BYTES) * 8) / 1000,
    neverWaits:
      rule.budgetBytesPerSecond === undefined && typeof game.predict === 'function'
        ? guarded(errors, 'predict', game.predict, false)
        : undefined,
  }
}
