/** Turns the checked declarations of a game's bodies and scenery into its model. */
import { type CompiledEntity, type CompiledField, hashText, type UntypedEntity } from '@tickmesh/shared/internal'
import type { AnyBodyOptions, AnyShape, Scenery } from './body-declarations.ts'
import type { BodyStateCodec } from './body-state.ts'
import { BOX_LENGTH, extentOf, extentOfAll, placementOf, putBox } from './bounds.ts'
import { wrong } from './check-declarations.ts'
import { CollisionGroups } from './collision-groups.ts'
import type { BodyType, Model, StaticCollider } from './compiled-bodies.ts'
import { ConvexParts } from './convex-parts.ts'
import { DYNAMIC, type Engine, FIXED, KINEMATIC, type Settings, type Solid } from './engine-interface.ts'
import { SceneryTree } from './scenery-tree.ts'

export interface DeclaredBody {
  /** The entity type as errors name it. */
  readonly place: string
  readonly entity: CompiledEntity
  readonly options: AnyBodyOptions
  readonly onContact: UntypedEntity['onContact']
}

type Base = Pick<Model, 'engine' | 'codec' | 'settings'> & { readonly groups: CollisionGroups }

const MODES = { dynamic: DYNAMIC, kinematic: KINEMATIC, fixed: FIXED }

export function compileModel(
  engine: Engine,
  settings: Settings,
  codec: BodyStateCodec,
  declared: readonly DeclaredBody[],
  scenery: readonly Scenery<AnyShape>[],
  isOfLevel: boolean,
): Model {
  const known = [...declared.map(({ options, entity }) => options.group ?? entity.name), ...scenery.map(groupOfPiece)]
  const groups = new CollisionGroups(isOfLevel ? undefined : known)
  for (const { place, options } of declared) {
    groups.bitsOf(`${place}.body.ignores`, options.ignores)
    groups.bitsOf(`${place}.body.ignoresWhile`, Object.values(options.ignoresWhile ?? {}).flat())
  }
  for (const [index, { ignores }] of scenery.entries()) groups.bitsOf(`scenery[${index}].ignores`, ignores)
  const base = { engine, codec, settings, groups }
  const types = declared.map((body) => compileBody(base, body))
  const bodies: (BodyType | undefined)[] = []
  for (const type of types) bodies[type.entity.index] = type
  const pieces = scenery.map((piece, index) => compilePiece(base, `scenery[${index}]`, piece))
  return {
    engine,
    settings,
    codec,
    bodies: Array.from(bodies),
    types,
    scenery: pieces,
    sceneryTree: new SceneryTree(pieces),
    max: types.reduce((sum, { entity }) => sum + entity.max, 0),
    hash: hashText(JSON.stringify([settings, scenery, declared.map(({ options }) => options)], asRapierHasIt)),
  }
}

/** Pages must get the server's hash, also if their `Math.sin` has placed a piece differently in the last bit. */
const asRapierHasIt = (_key: string, value: unknown) => (typeof value === 'number' ? Math.fround(value) : value)

const groupOfPiece = ({ group, name }: Scenery<AnyShape>) => group ?? name ?? 'scenery'

function solidOf(shape: unknown, options: Omit<AnyBodyOptions, 'shape'>): Solid<unknown> {
  const { mass = 1, friction = 0.5, bounce = 0, drag = 0, spinDrag = 0, gravity = 1, turns = true } = options
  return { shape, mass, friction, bounce, drag, spinDrag, gravity, turns }
}

function shapeOf(engine: Engine, place: string, shape: AnyShape): unknown {
  const made = isFlat(engine.dimensions, shape) ? undefined : engine.shape(shape)
  if (made !== undefined) return made
  throw wrong(
    `the points of ${place}.shape enclose nothing.`,
    `Give points that do not all lie ${engine.dimensions === 2 ? 'on one line' : 'in one plane'}.`,
  )
}

/** Rapier may crash on such a hull, and then it is of no use for any other room of the process. */
function isFlat(dimensions: number, shape: AnyShape): boolean {
  if (shape.kind !== 'hull') return false
  const min = extentOf(shape).radius / 10_000
  const [origin = [], ...others] = shape.points.map((point) => [point.x, point.y, 'z' in point ? point.z : 0])
  const dot = (a: number[], b: number[]) => a.reduce((sum, value, axis) => sum + value * (b[axis] ?? 0), 0)
  const minus = (a: number[], b: number[], times: number) => a.map((value, axis) => value - times * (b[axis] ?? 0))
  let left = others.map((point) => minus(point, origin, 1))
  // Take away the longest direction, once for each dimension. There must be one left each time.
  for (let round = 0; round < dimensions; round++) {
    const longest = left.reduce((a, b) => (dot(b, b) > dot(a, a) ? b : a))
    if (dot(longest, longest) <= min * min) return true
    left = left.map((point) => minus(point, longest, dot(point, longest) / dot(longest, longest)))
  }
  return false
}

function compilePiece({ engine, groups }: Base, place: string, piece: Scenery<AnyShape>): StaticCollider {
  const [extent, state] = [extentOf(piece.shape), placementOf(engine.dimensions, piece.shape)]
  const box = new Float64Array(BOX_LENGTH)
  putBox(extent, state, box, 0)
  const solid = solidOf(shapeOf(engine, place, piece.shape), piece)
  return {
    name: piece.name ?? 'scenery',
    solid,
    parts: new ConvexParts(engine, [piece.shape], solid),
    extent,
    isSensor: piece.sensor ?? false,
    groups: groups.of(groupOfPiece(piece), groups.bitsOf(place, piece.ignores)),
    shape: piece.shape,
    state,
    box,
  }
}

function compileBody(
  { engine, codec, settings, groups }: Base,
  { place, entity, options, onContact }: DeclaredBody,
): BodyType {
  const { dimensions } = engine
  const { kind = 'dynamic', joints = [], ignoresWhile = {} } = options
  const parts = [options.shape].flat()
  const [only] = parts.map((part) => shapeOf(engine, `${place}.body`, part))
  const isPlain = parts.length === 1 && parts.every((part) => !('at' in part || 'angle' in part || 'rotation' in part))
  const placements = parts.map((part) => placementOf(dimensions, part))
  const solid = solidOf(isPlain ? only : engine.compound(parts, placements), options)
  const extent = extentOfAll(dimensions, parts)
  const field = (name: string) => entity.fields.find((each) => each.name === name) as CompiledField
  const { x, y, z = 0 } = settings.gravity
  const axes = ['x', 'y', 'z'].slice(0, dimensions)
  return {
    name: entity.name,
    entity,
    kind,
    mode: MODES[kind],
    solid,
    pivoted: { ...solid, isPivoted: true },
    parts: new ConvexParts(engine, parts, solid),
    extent,
    radius: extent.radius,
    isRound: isPlain && parts.every((part) => part.kind === 'circle' || part.kind === 'sphere'),
    isCentred: isPlain && parts.every((part) => part.kind !== 'hull'),
    isSensor: options.sensor ?? false,
    groups: groups.of(options.group ?? entity.name, groups.bitsOf(place, options.ignores)),
    sleeps: options.sleeps ?? true,
    gravity: kind === 'dynamic' ? Math.abs(solid.gravity) * Math.sqrt(x * x + y * y + z * z) : 0,
    inertia: engine.inertia(solid),
    position: axes.map(field),
    velocity: axes.map((axis) => field(`v${axis}`)),
    offsets: Int32Array.from(codec.names, (name) => field(name).offset),
    calm: field('calm'),
    ignoresWhile: Object.entries(ignoresWhile).map(([name, names]) => ({
      field: field(name),
      bits: groups.bitsOf(place, names),
    })),
    joints: joints.map((joint) => ({ to: field(joint.to), joint: engine.joint(joint), declared: joint })),
    onContact,
  }
}
