/**
 * The parts of a thing: each shape of a body, each segment of a line, each triangle of a mesh. A part has no dents, so its
 * corners and faces tell all that ghost-collision-filter.ts must know. Parts are numbered as in Rapier, and made when they are first needed.
 */
import { cos, sin } from '@tickmesh/shared'
import type { AnyShape } from './body-declarations.ts'
import { lengthAt, POSITION, rotate } from './body-state.ts'
import { placementOf } from './bounds.ts'
import type { Engine, Solid } from './engine-interface.ts'
import { type Vector, vectorOf } from './joint-geometry.ts'

/** The rim of a cylinder counts as this many corners. */
const RIM_CORNERS = 16

/** Vectors have three numbers. They count from the position of the body, or for scenery from the origin of the world. */
export interface ConvexPart {
  /** The part alone, without mass. */
  readonly solid: Solid<unknown>
  readonly placement: Float64Array
  readonly corners: Float64Array
  /** The surface of a round part is this far outside of its corners. */
  readonly radius: number
  /** One normal for each flat face. They point outwards. */
  readonly normals: Float64Array
}

interface Outline {
  readonly corners: readonly Vector[]
  /** Of any length. */
  readonly normals: readonly Vector[]
}

export class ConvexParts {
  readonly hasSeveral: boolean
  readonly #engine: Engine
  readonly #shapes: readonly AnyShape[]
  readonly #solid: Solid<unknown>
  readonly #made = new Map<number, ConvexPart>()

  constructor(engine: Engine, shapes: readonly AnyShape[], solid: Solid<unknown>) {
    this.hasSeveral = shapes.length > 1 || shapes.some(({ kind }) => kind === 'line' || kind === 'mesh')
    this.#engine = engine
    this.#shapes = shapes
    this.#solid = solid
  }

  at(number: number): ConvexPart {
    return this.#made.get(number) ?? this.#make(number)
  }

  #make(number: number): ConvexPart {
    const engine = this.#engine
    const shape = shapeAt(this.#shapes, number)
    const solid = { ...this.#solid, shape: engine.shape(shape), mass: 0 }
    const placement = placementOf(engine.dimensions, shape)
    const { corners, normals } = shape.kind === 'hull' ? outlineOfHull(engine, solid.shape) : outlineOf(shape)
    const turned = (vector: Vector) => {
      const values = Float64Array.from(vector)
      rotate(placement, values, 1)
      return values
    }
    const moved = (values: Float64Array) => [...values].map((value, axis) => value + (placement[POSITION + axis] ?? 0))
    const unit = (values: Float64Array) =>
      lengthAt(values, 0) === 0 ? [] : [...values].map((value) => value / lengthAt(values, 0))
    const part = {
      solid,
      placement,
      corners: Float64Array.from(corners.map(turned).flatMap(moved)),
      radius: 'radius' in shape && shape.kind !== 'cylinder' ? shape.radius : 0,
      normals: Float64Array.from(normals.map(turned).flatMap(unit)),
    }
    this.#made.set(number, part)
    return part
  }
}

function shapeAt(shapes: readonly AnyShape[], number: number): AnyShape {
  const shape = (shapes[number] ?? shapes[0]) as AnyShape
  if (shape.kind === 'line') return { ...shape, points: shape.points.slice(number, number + 2) }
  if (shape.kind !== 'mesh') return shape
  const points = shape.triangles.slice(3 * number, 3 * number + 3).flatMap((index) => shape.points[index] ?? [])
  return { ...shape, points, triangles: [0, 1, 2] }
}

const ZERO: Vector = [0, 0, 0]
const ALONG_Y: Vector = [0, 1, 0]
const ALONG_Z: Vector = [0, 0, 1]
const SIGNS = [-1, 1]

const minus = (a: Vector, b: Vector): Vector => [a[0] - b[0], a[1] - b[1], a[2] - b[2]]
const bothWays = (vector: Vector) => [vector, minus(ZERO, vector)]

/** The normal of a triangle, or in 2D of a segment. */
export function normalOf([a = ZERO, b = ZERO, c]: readonly Vector[]): Vector {
  const [u, v] = [minus(b, a), c === undefined ? ALONG_Z : minus(c, a)]
  return [u[1] * v[2] - u[2] * v[1], u[2] * v[0] - u[0] * v[2], u[0] * v[1] - u[1] * v[0]]
}

function outlineOf(shape: AnyShape): Outline {
  if ('points' in shape) {
    const corners = shape.points.map((point) => vectorOf(point))
    return { corners, normals: bothWays(normalOf(corners)) }
  }
  if (shape.kind === 'box') {
    const depths = 'depth' in shape ? [-shape.depth / 2, shape.depth / 2] : [0]
    const axes: Vector[] = [[1, 0, 0], ALONG_Y, ALONG_Z]
    return {
      corners: depths.flatMap((z) =>
        SIGNS.flatMap((y) => SIGNS.map((x): Vector => [(x * shape.width) / 2, (y * shape.height) / 2, z])),
      ),
      normals: axes.slice(0, depths.length + 1).flatMap(bothWays),
    }
  }
  if (shape.kind === 'capsule') return { corners: bothWays([0, shape.height / 2 - shape.radius, 0]), normals: [] }
  if (shape.kind !== 'cylinder') return { corners: [ZERO], normals: [] }
  const angles = Array.from({ length: RIM_CORNERS }, (_, corner) => (2 * Math.PI * corner) / RIM_CORNERS)
  return {
    corners: angles.flatMap((angle) =>
      bothWays([shape.radius * cos(angle), shape.height / 2, shape.radius * sin(angle)]),
    ),
    normals: bothWays(ALONG_Y),
  }
}

/** Rapier lists the corners of each face counterclockwise, so these normals point outwards. */
function outlineOfHull(engine: Engine, hull: unknown): Outline {
  const { dimensions } = engine
  const { points, triangles } = engine.surfaceOf(hull)
  const corners = Array.from({ length: points.length / dimensions }, (_, corner): Vector => {
    const [x = 0, y = 0, z = 0] = points.subarray(corner * dimensions, (corner + 1) * dimensions)
    return [x, y, z]
  })
  const faces =
    triangles === undefined
      ? corners.map((_, corner) => [corner, (corner + 1) % corners.length])
      : Array.from({ length: triangles.length / 3 }, (_, face) => [...triangles.subarray(3 * face, 3 * face + 3)])
  return { corners, normals: faces.map((face) => normalOf(face.map((corner) => corners[corner] ?? ZERO))) }
}
