/** The engine in 2D. It calls Rapier's raw bindings, for the reason that rapier3d.ts gives. */
import type * as Types from '@dimforge/rapier2d-deterministic-compat'
import type { AnyShape, Joint2, Joint3 } from './body-declarations.ts'
import { ANGLE, newState, POSITION, SPIN, VELOCITY } from './body-state.ts'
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

const ORIGIN = { x: 0, y: 0 }

// `startEngine` sets these variables, before any other function of this file runs.
let Rapier: typeof Types
let zero: Vector
let first: Vector
let second: Vector
let identity: ReturnType<typeof Types.RotationOps.intoRaw>

const newVector = () => Rapier.VectorOps.intoRaw(ORIGIN)

function set(vector: Vector, values: Float64Array, at: number): Vector {
  vector.x = values[at] ?? 0
  vector.y = values[at + 1] ?? 0
  return vector
}

const positionOf = ([x = 0, y = 0]: Float64Array) => ({ x, y })
const angleOf = (state: Float64Array) => state[ANGLE] ?? 0
const rotationOf = (state: Float64Array) => Rapier.RotationOps.intoRaw(angleOf(state))
const rotations = new RapierFinalizerBypass(rotationOf)

function shapeOf(shape: AnyShape): Types.Shape {
  if (shape.kind === 'box') return new Rapier.Cuboid(shape.width / 2, shape.height / 2)
  if (shape.kind === 'capsule') return new Rapier.Capsule(shape.height / 2 - shape.radius, shape.radius)
  if (shape.kind === 'line') return new Rapier.Polyline(flat(2, shape.points))
  return 'points' in shape ? new Rapier.ConvexPolygon(flat(2, shape.points), false) : new Rapier.Ball(shape.radius)
}

function jointOf(joint: Joint2 | Joint3): Types.JointData {
  // The other body comes first, as in `RapierScene.join`.
  const [a, b] = [joint.atOther ?? ORIGIN, joint.at ?? ORIGIN]
  if (joint.kind === 'hinge') return Rapier.JointData.revolute(a, b)
  if (joint.kind === 'slider') return Rapier.JointData.prismatic(a, b, joint.axis)
  if (joint.kind === 'rope') return Rapier.JointData.rope(joint.length, a, b)
  if (joint.kind === 'spring') return Rapier.JointData.spring(joint.length, joint.stiffness, joint.damping ?? 0, a, b)
  return Rapier.JointData.fixed(a, 0, b, 0)
}

function newParts() {
  return {
    islands: new Rapier.IslandManager().raw,
    broadPhase: new Rapier.BroadPhase().raw,
    narrowPhase: new Rapier.NarrowPhase().raw,
    bodies: new Rapier.RigidBodySet().raw,
    colliders: new Rapier.ColliderSet().raw,
    joints: new Rapier.ImpulseJointSet().raw,
    chains: new Rapier.MultibodyJointSet().raw,
    sweeps: new Rapier.CCDSolver().raw,
  }
}

class RapierScene2d extends RapierScene<ReturnType<typeof newParts>> implements Scene<Shape, Joint> {
  readonly #pipeline = new Rapier.PhysicsPipeline().raw
  readonly #parameters = new Rapier.IntegrationParameters().raw
  readonly #events = new Rapier.EventQueue(true).raw
  readonly #gravity: Vector

  constructor(settings: Settings) {
    super(2, settings.dt, newParts())
    configure(this.#parameters, settings)
    this.#gravity = Rapier.VectorOps.intoRaw(settings.gravity)
  }

  add(solid: Solid<Shape>, groups: number, mode: number, state: Float64Array, owner?: number): number {
    const { bodies, colliders } = this.parts
    const isBody = mode !== SCENERY && mode !== ATTACHED
    const body = isBody ? this.#addBody(solid, mode, state) : this.handleOf(owner)
    const at = isBody ? zero : set(first, state, POSITION)
    const rotation = isBody || Object.is(angleOf(state), 0) ? identity : rotations.make(state)
    const { shape, mass, friction, bounce } = solid
    const collider = colliders.createCollider(
      true,
      shape,
      at,
      rotation,
      solid.isPivoted === true ? BY_CENTRE : BY_MASS,
      mass,
      zero,
      0,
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
    if (rotation !== identity) rotations.free(rotation)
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
      state[SPIN + 2] ?? 0,
      0,
      true,
      true,
      turns === true,
      drag,
      spinDrag,
      mode,
      false,
      false,
      this.lookAhead(mode, state),
      false,
      0,
      0,
    )
    if (state[ANGLE] !== 0) bodies.rbSetRotation(body, angleOf(state), false)
    return body
  }

  configure(settings: Settings): void {
    configure(this.#parameters, settings)
  }

  step(): void {
    const { islands, broadPhase, narrowPhase, bodies, colliders, joints, chains, sweeps } = this.parts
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
    this.parts.bodies.rbSetTranslation(handle, state[POSITION] ?? 0, state[POSITION + 1] ?? 0, false)
    this.parts.bodies.rbSetLinvel(handle, zero, false)
  }

  read(body: number, state: Float64Array): void {
    const { bodies } = this.parts
    const handle = this.handles[body] ?? 0
    bodies.rbTranslation(handle, buffer)
    copyVector(2, 0, state, POSITION)
    bodies.rbLinvel(handle, buffer)
    copyVector(2, 0, state, VELOCITY)
    state[SPIN + 2] = bodies.rbAngvel(handle)
    state[ANGLE] = bodies.rbRotation(handle)
  }
}

const newEngine = (): Engine<Shape, Joint> => ({
  dimensions: 2,
  shape: (shape) => shapeOf(shape).intoRaw(),
  compound: (shapes, states) =>
    new Rapier.Compound(shapes.map(shapeOf), states.map(positionOf), states.map(angleOf)).intoRaw(),
  surfaceOf: (hull) => ({ points: hull.vertices() ?? new Float32Array() }),
  joint: (declared) => ({ raw: jointOf(declared).intoRaw(), declared }),
  scene: (settings) => new RapierScene2d(settings),
  ...shapeQueries(2, newVector, set, rotationOf),

  inertia(solid) {
    const scene = new RapierScene2d({ gravity: ORIGIN, unitsPerMetre: 1, substeps: 1, dt: 1 })
    scene.add({ ...solid, turns: true }, 0, DYNAMIC, newState())
    scene.step()
    const [body = 0] = scene.handles
    const { bodies } = scene.parts
    bodies.rbLocalCom(body, buffer)
    return {
      centre: Float64Array.of(buffer[0] ?? 0, buffer[1] ?? 0, 0),
      inverse: Float64Array.of(0, 0, 0, 0, 0, bodies.rbEffectiveWorldInvInertia(body)),
    }
  },
})

async function startEngine(): Promise<Engine> {
  Rapier = await startRapier(2, import('@dimforge/rapier2d-deterministic-compat'))
  zero = newVector()
  first = newVector()
  second = newVector()
  identity = Rapier.RotationOps.intoRaw(0)
  return newEngine()
}

export const loader = new EngineLoader(2, startEngine)
