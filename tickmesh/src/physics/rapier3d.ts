/**
 * The engine in 3D. It calls Rapier's raw bindings, because the usual ones make a dozen objects for each body. These
 * bindings differ between versions, and so do the results. That is why Tickmesh asks for one exact version.
 */
import type * as Types from '@dimforge/rapier3d-deterministic-compat'
import type { AnyShape, AnyVector, Joint2, Joint3 } from './body-declarations.ts'
import { newState, POSITION, ROTATION, SPIN, VELOCITY } from './body-state.ts'
import { ATTACHED, DYNAMIC, type Engine, SCENERY, type Scene, type Settings, type Solid } from './engine-interface.ts'
import { EngineLoader } from './engine-loader.ts'
import {
  BY_CENTRE,
  BY_MASS,
  buffer,
  configure,
  copyVector,
  flat,
  HIGHER_COUNTS,
  LOWER_COUNTS,
  WITH_DYNAMIC,
} from './rapier-conversions.ts'
import { RapierFinalizerBypass } from './rapier-finalizer-bypass.ts'
import { startRapier } from './rapier-package.ts'
import { shapeQueries } from './rapier-queries.ts'
import { type Joint, RapierScene } from './rapier-scene.ts'

type Shape = ReturnType<Types.Shape['intoRaw']>
type Vector = ReturnType<typeof Types.VectorOps.intoRaw>

const ORIGIN = { x: 0, y: 0, z: 0 }
const NO_TURN = { ...ORIGIN, w: 1 }

// `startEngine` sets these variables, before any other function of this file runs.
let Rapier: typeof Types
let zero: Vector
let first: Vector
let second: Vector
let third: Vector
let identity: ReturnType<typeof Types.RotationOps.intoRaw>

const newVector = () => Rapier.VectorOps.intoRaw(ORIGIN)
const full = ({ x, y, z = 0 }: AnyVector = ORIGIN) => ({ x, y, z })

function set(vector: Vector, values: Float64Array, at: number): Vector {
  vector.x = values[at] ?? 0
  vector.y = values[at + 1] ?? 0
  vector.z = values[at + 2] ?? 0
  return vector
}

const positionOf = ([x = 0, y = 0, z = 0]: Float64Array) => ({ x, y, z })
const quaternionOf = (state: Float64Array) => ({
  x: state[ROTATION] ?? 0,
  y: state[ROTATION + 1] ?? 0,
  z: state[ROTATION + 2] ?? 0,
  w: state[ROTATION + 3] ?? 0,
})
const rotationOf = (state: Float64Array) => Rapier.RotationOps.intoRaw(quaternionOf(state))
const rotations = new RapierFinalizerBypass(rotationOf)

function shapeOf(shape: AnyShape): Types.Shape {
  if (shape.kind === 'box')
    return new Rapier.Cuboid(shape.width / 2, shape.height / 2, 'depth' in shape ? shape.depth / 2 : 0)
  if (shape.kind === 'capsule') return new Rapier.Capsule(shape.height / 2 - shape.radius, shape.radius)
  if (shape.kind === 'cylinder') return new Rapier.Cylinder(shape.height / 2, shape.radius)
  if (shape.kind === 'mesh')
    return new Rapier.TriMesh(
      flat(3, shape.points),
      Uint32Array.from(shape.triangles),
      Rapier.TriMeshFlags.FIX_INTERNAL_EDGES,
    )
  return 'points' in shape ? new Rapier.ConvexPolyhedron(flat(3, shape.points)) : new Rapier.Ball(shape.radius)
}

function jointOf(joint: Joint2 | Joint3): Types.JointData {
  // The other body comes first, as in `RapierScene.join`.
  const [a, b] = [full(joint.atOther), full(joint.at)]
  const axis = full('axis' in joint ? joint.axis : undefined)
  if (joint.kind === 'hinge') return Rapier.JointData.revolute(a, b, axis)
  if (joint.kind === 'slider') return Rapier.JointData.prismatic(a, b, axis)
  if (joint.kind === 'ball') return Rapier.JointData.spherical(a, b)
  if (joint.kind === 'rope') return Rapier.JointData.rope(joint.length, a, b)
  if (joint.kind === 'spring') return Rapier.JointData.spring(joint.length, joint.stiffness, joint.damping ?? 0, a, b)
  return Rapier.JointData.fixed(a, NO_TURN, b, NO_TURN)
}

function newParts() {
  return {
    islands: new Rapier.IslandManager().raw,
    broadPhase: new Rapier.BroadPhase().raw,
    narrowPhase: new Rapier.NarrowPhase().raw,
    bodies: new Rapier.RigidBodySet().raw,
    colliders: new Rapier.ColliderSet().raw,
    softBodies: new Rapier.SoftBodySet().raw,
    joints: new Rapier.ImpulseJointSet().raw,
    chains: new Rapier.MultibodyJointSet().raw,
    sweeps: new Rapier.CCDSolver().raw,
  }
}

class RapierScene3d extends RapierScene<ReturnType<typeof newParts>> implements Scene<Shape, Joint> {
  readonly #pipeline = new Rapier.PhysicsPipeline().raw
  readonly #parameters = new Rapier.IntegrationParameters().raw
  readonly #events = new Rapier.EventQueue(true).raw
  readonly #gravity: Vector

  constructor(settings: Settings) {
    super(3, settings.dt, newParts())
    configure(this.#parameters, settings)
    this.#gravity = Rapier.VectorOps.intoRaw(full(settings.gravity))
  }

  add(solid: Solid<Shape>, groups: number, mode: number, state: Float64Array, owner?: number): number {
    const { bodies, colliders } = this.parts
    const isBody = mode !== SCENERY && mode !== ATTACHED
    const body = isBody ? this.#addBody(solid, mode, state) : this.handleOf(owner)
    const at = isBody ? zero : set(first, state, POSITION)
    const rotation = isBody ? identity : rotations.make(state)
    const { shape, mass, friction, bounce } = solid
    const collider = colliders.createCollider(
      true,
      shape,
      at,
      rotation,
      solid.isPivoted === true ? BY_CENTRE : BY_MASS,
      mass,
      zero,
      zero,
      identity,
      0,
      friction,
      bounce,
      LOWER_COUNTS,
      HIGHER_COUNTS,
      false,
      groups >>> 0,
      groups >>> 0,
      WITH_DYNAMIC,
      0,
      0,
      0,
      0,
      mode !== SCENERY,
      body,
      bodies,
    )
    if (!isBody) rotations.free(rotation)
    return this.addHandles(body, collider ?? 0, owner)
  }

  #addBody({ gravity, turns, drag, spinDrag }: Solid<Shape>, mode: number, state: Float64Array): number {
    const { bodies } = this.parts
    const body = bodies.createRigidBody(
      true,
      set(first, state, POSITION),
      identity,
      gravity,
      0,
      true,
      zero,
      set(second, state, VELOCITY),
      set(third, state, SPIN),
      zero,
      identity,
      true,
      true,
      true,
      turns === true,
      turns === true || turns === 'y',
      turns === true || turns === 'z',
      drag,
      spinDrag,
      mode,
      false,
      false,
      this.lookAhead(mode, state),
      false,
      0,
      0,
      0,
    )
    bodies.rbSetRotation(
      body,
      state[ROTATION] ?? 0,
      state[ROTATION + 1] ?? 0,
      state[ROTATION + 2] ?? 0,
      state[ROTATION + 3] ?? 0,
      false,
    )
    return body
  }

  configure(settings: Settings): void {
    configure(this.#parameters, settings)
  }

  step(): void {
    const { islands, broadPhase, narrowPhase, bodies, colliders, softBodies, joints, chains, sweeps } = this.parts
    const { filter } = this
    // `step` takes no filter, and ignores the last four arguments.
    this.#pipeline[filter.isUsed ? 'stepWithEvents' : 'step'](
      this.#gravity,
      this.#parameters,
      islands,
      broadPhase,
      narrowPhase,
      bodies,
      colliders,
      softBodies,
      joints,
      chains,
      sweeps,
      this.#events,
      filter,
      filter.contacts,
      filter.contacts,
    )
  }

  stopAt(body: number, state: Float64Array): void {
    const handle = this.handles[body] ?? 0
    this.parts.bodies.rbSetTranslation(
      handle,
      state[POSITION] ?? 0,
      state[POSITION + 1] ?? 0,
      state[POSITION + 2] ?? 0,
      false,
    )
    this.parts.bodies.rbSetLinvel(handle, zero, false)
  }

  read(body: number, state: Float64Array): void {
    const { bodies } = this.parts
    const handle = this.handles[body] ?? 0
    bodies.rbTranslation(handle, buffer)
    copyVector(3, 0, state, POSITION)
    bodies.rbLinvel(handle, buffer)
    copyVector(3, 0, state, VELOCITY)
    bodies.rbAngvel(handle, buffer)
    copyVector(3, 0, state, SPIN)
    bodies.rbRotation(handle, buffer)
    for (let part = 0; part < 4; part++) state[ROTATION + part] = buffer[part] ?? 0
  }
}

const newEngine = (): Engine<Shape, Joint> => ({
  dimensions: 3,
  shape: (shape) => shapeOf(shape).intoRaw(),
  compound: (shapes, states) =>
    new Rapier.Compound(shapes.map(shapeOf), states.map(positionOf), states.map(quaternionOf)).intoRaw(),
  surfaceOf(hull) {
    const mesh = hull.convexMeshData()
    const surface = { points: mesh?.vertices ?? new Float32Array(), triangles: mesh?.indices ?? new Uint32Array() }
    mesh?.free()
    return surface
  },
  joint: (declared) => ({ raw: jointOf(declared).intoRaw(), declared }),
  scene: (settings) => new RapierScene3d(settings),
  ...shapeQueries(3, newVector, set, rotationOf),

  inertia(solid) {
    const scene = new RapierScene3d({ gravity: ORIGIN, unitsPerMetre: 1, substeps: 1, dt: 1 })
    scene.add({ ...solid, turns: true }, 0, DYNAMIC, newState())
    scene.step()
    const [body = 0] = scene.handles
    scene.parts.bodies.rbLocalCom(body, buffer)
    const centre = Float64Array.from(buffer.subarray(0, 3))
    scene.parts.bodies.rbEffectiveWorldInvInertia(body, buffer)
    return { centre, inverse: Float64Array.from(buffer.subarray(0, 6)) }
  },
})

async function startEngine(): Promise<Engine> {
  Rapier = await startRapier(3, import('@dimforge/rapier3d-deterministic-compat'))
  zero = newVector()
  first = newVector()
  second = newVector()
  third = newVector()
  identity = Rapier.RotationOps.intoRaw(NO_TURN)
  return newEngine()
}

export const loader = new EngineLoader(3, startEngine)
