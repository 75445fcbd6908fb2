/** The engine in 2D. It calls Rapier's raw bindings, for the reason that rapier3d.ts gives. */
import type * as Types from '@dimforge/rapier2d-deterministic-compat'
import { ANGLE, lengthAt, newState, POSITION, SPIN, VELOCITY } from './body-state.ts'
import type { AnyShape, Joint2, Joint3 } from './declarations.ts'
import {
  DISTANCE,
  DYNAMIC,
  type Engine,
  NORMAL,
  POINT,
  SCENERY,
  type Scene,
  type Settings,
  type Solid,
} from './engine.ts'
import { startRapier } from './rapier-package.ts'
import {
  BY_MASS,
  buffer,
  configure,
  copyVector,
  flat,
  HIGHER_COUNTS,
  LOWER_COUNTS,
  Members,
  readContact,
  readRayHit,
  WITH_DYNAMIC,
} from './rapier-parts.ts'

const Rapier = await startRapier(2, import('@dimforge/rapier2d-deterministic-compat'))

type Shape = ReturnType<Types.Shape['intoRaw']>
type Vector = ReturnType<typeof Rapier.VectorOps.intoRaw>
interface Joint {
  readonly raw: ReturnType<Types.JointData['intoRaw']>
  readonly declared: Joint2 | Joint3
}

const ORIGIN = { x: 0, y: 0 }
const HINGE_AXIS = 2
const SLIDER_AXIS = 0

const newVector = () => Rapier.VectorOps.intoRaw(ORIGIN)
const [zero, first, second, third] = [newVector(), newVector(), newVector(), newVector()]
const identity = Rapier.RotationOps.intoRaw(0)

function set(vector: Vector, values: Float64Array, at: number): Vector {
  vector.x = values[at] ?? 0
  vector.y = values[at + 1] ?? 0
  return vector
}

const positionOf = ([x = 0, y = 0]: Float64Array) => ({ x, y })
const angleOf = (state: Float64Array) => state[ANGLE] ?? 0
const rotationOf = (state: Float64Array) => Rapier.RotationOps.intoRaw(angleOf(state))

function shapeOf(shape: AnyShape): Types.Shape {
  if (shape.kind === 'box') return new Rapier.Cuboid(shape.width / 2, shape.height / 2)
  if (shape.kind === 'capsule') return new Rapier.Capsule(shape.height / 2 - shape.radius, shape.radius)
  if (shape.kind === 'line') return new Rapier.Polyline(flat(2, shape.points))
  return 'points' in shape ? new Rapier.ConvexPolygon(flat(2, shape.points), false) : new Rapier.Ball(shape.radius)
}

function jointOf(joint: Joint2 | Joint3): Types.JointData {
  // The other body is the first one of the joint, so angles and distances are those of this body.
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

class Scene2 implements Scene<Shape, Joint> {
  parts = newParts()
  readonly members = new Members<Types.RigidBodySet['raw']>(2)
  readonly #pipeline = new Rapier.PhysicsPipeline().raw
  readonly #parameters = new Rapier.IntegrationParameters().raw
  readonly #gravity: Vector
  readonly #dt: number

  constructor(settings: Settings) {
    configure(this.#parameters, settings)
    this.#gravity = Rapier.VectorOps.intoRaw(settings.gravity)
    this.#dt = settings.dt
  }

  add(solid: Solid<Shape>, groups: number, mode: number, state: Float64Array): void {
    const { bodies, colliders } = this.parts
    const isBody = mode !== SCENERY
    const body = isBody ? this.#addBody(solid, mode, state) : 0
    const at = isBody ? zero : set(first, state, POSITION)
    const rotation = isBody ? identity : rotationOf(state)
    const { shape, mass, friction, bounce } = solid
    const collider = colliders.createCollider(
      true,
      shape,
      at,
      rotation,
      BY_MASS,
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
      isBody,
      body,
      bodies,
    )
    if (!isBody) rotation.free()
    this.members.add(body, collider ?? 0)
  }

  #addBody({ gravity, turns, drag, spinDrag }: Solid<Shape>, mode: number, state: Float64Array): number {
    const { bodies } = this.parts
    // Rapier looks this far ahead for contacts, so that the body stops at a surface instead of entering it.
    const ahead = mode === DYNAMIC ? lengthAt(state, VELOCITY) * this.#dt : 0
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
      ahead,
      false,
      0,
      0,
    )
    if (state[ANGLE] !== 0) bodies.rbSetRotation(body, angleOf(state), false)
    return body
  }

  join({ raw, declared }: Joint, body: number, other: number): void {
    const { joints } = this.parts
    const joint = joints.createJoint(raw, this.members.bodies[other] ?? 0, this.members.bodies[body] ?? 0, false)
    joints.jointSetContactsEnabled(joint, 'length' in declared)
    const limits = 'limits' in declared ? declared.limits : undefined
    if (limits !== undefined)
      joints.jointSetLimits(joint, declared.kind === 'hinge' ? HINGE_AXIS : SLIDER_AXIS, limits[0], limits[1])
  }

  step(): void {
    const { islands, broadPhase, narrowPhase, bodies, colliders, joints, chains, sweeps } = this.parts
    this.#pipeline.step(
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
    )
  }

  read(body: number, state: Float64Array): void {
    const { bodies } = this.parts
    const handle = this.members.bodies[body] ?? 0
    bodies.rbTranslation(handle, buffer)
    copyVector(2, 0, state, POSITION)
    bodies.rbLinvel(handle, buffer)
    copyVector(2, 0, state, VELOCITY)
    state[SPIN + 2] = bodies.rbAngvel(handle)
    state[ANGLE] = bodies.rbRotation(handle)
  }

  findNeighbours(body: number): number {
    return this.members.findNeighbours(this.parts.narrowPhase, body)
  }

  pushOf(body: number, neighbour: number, touch: Float64Array): number {
    return this.members.pushOf(this.parts.narrowPhase, this.parts.bodies, body, neighbour, touch)
  }

  clear(): void {
    const { parts } = this
    this.parts = newParts()
    this.members.count = 0
    for (const part of Object.values(parts)) part.free()
  }
}

export const engine: Engine<Shape, Joint> = {
  dimensions: 2,
  version: Rapier.version(),
  shape: (shape) => shapeOf(shape).intoRaw(),
  compound: (shapes, states) =>
    new Rapier.Compound(shapes.map(shapeOf), states.map(positionOf), states.map(angleOf)).intoRaw(),
  joint: (declared) => ({ raw: jointOf(declared).intoRaw(), declared }),
  scene: (settings) => new Scene2(settings),

  inertia(solid) {
    const scene = new Scene2({ gravity: ORIGIN, unitsPerMetre: 1, substeps: 1, dt: 1 })
    scene.add({ ...solid, turns: true }, 0, DYNAMIC, newState())
    scene.step()
    const [body = 0] = scene.members.bodies
    const { bodies } = scene.parts
    bodies.rbLocalCom(body, buffer)
    return {
      centre: Float64Array.of(buffer[0] ?? 0, buffer[1] ?? 0, 0),
      inverse: Float64Array.of(0, 0, 0, 0, 0, bodies.rbEffectiveWorldInvInertia(body)),
    }
  },

  touches(a, stateA, b, stateB, margin, touch) {
    const turnA = rotationOf(stateA)
    const turnB = rotationOf(stateB)
    const contact = a.contactShape(set(first, stateA, POSITION), turnA, b, set(second, stateB, POSITION), turnB, margin)
    turnA.free()
    turnB.free()
    return readContact(2, contact, touch)
  },

  casts(shape, state, ray, hit) {
    const turn = rotationOf(state)
    const found = shape.castRayAndGetNormal(
      set(first, state, POSITION),
      turn,
      set(second, ray, POINT),
      set(third, ray, NORMAL),
      ray[DISTANCE] ?? 0,
      true,
    )
    turn.free()
    return readRayHit(2, found, ray, hit)
  },
}
