/**
 * The engine in 3D. It calls Rapier's raw bindings, because the usual ones make a dozen objects for each body. These
 * bindings differ between versions, and so do the results. That is why Tickmesh asks for one exact version.
 */
import type * as Types from '@dimforge/rapier3d-deterministic-compat'
import { lengthAt, newState, POSITION, ROTATION, SPIN, VELOCITY } from './body-state.ts'
import type { AnyShape, AnyVector, Joint2, Joint3 } from './declarations.ts'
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

const Rapier = await startRapier(3, import('@dimforge/rapier3d-deterministic-compat'))

type Shape = ReturnType<Types.Shape['intoRaw']>
type Vector = ReturnType<typeof Rapier.VectorOps.intoRaw>
interface Joint {
  readonly raw: ReturnType<Types.JointData['intoRaw']>
  readonly declared: Joint2 | Joint3
}

const ORIGIN = { x: 0, y: 0, z: 0 }
const NO_TURN = { ...ORIGIN, w: 1 }
const HINGE_AXIS = 3
const SLIDER_AXIS = 0

const newVector = () => Rapier.VectorOps.intoRaw(ORIGIN)
const [zero, first, second, third] = [newVector(), newVector(), newVector(), newVector()]
const identity = Rapier.RotationOps.intoRaw(NO_TURN)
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
  // The other body is the first one of the joint, so angles and distances are those of this body.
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

class Scene3 implements Scene<Shape, Joint> {
  parts = newParts()
  readonly members = new Members<Types.RigidBodySet['raw']>(3)
  readonly #pipeline = new Rapier.PhysicsPipeline().raw
  readonly #parameters = new Rapier.IntegrationParameters().raw
  readonly #gravity: Vector
  readonly #dt: number

  constructor(settings: Settings) {
    configure(this.#parameters, settings)
    this.#gravity = Rapier.VectorOps.intoRaw(full(settings.gravity))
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
      set(third, state, SPIN),
      zero,
      identity,
      true,
      true,
      true,
      turns === true,
      turns !== false,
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

  join({ raw, declared }: Joint, body: number, other: number): void {
    const { joints } = this.parts
    const joint = joints.createJoint(raw, this.members.bodies[other] ?? 0, this.members.bodies[body] ?? 0, false)
    joints.jointSetContactsEnabled(joint, 'length' in declared)
    const limits = 'limits' in declared ? declared.limits : undefined
    if (limits !== undefined)
      joints.jointSetLimits(joint, declared.kind === 'hinge' ? HINGE_AXIS : SLIDER_AXIS, limits[0], limits[1])
  }

  step(): void {
    const { islands, broadPhase, narrowPhase, bodies, colliders, softBodies, joints, chains, sweeps } = this.parts
    this.#pipeline.step(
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
    )
  }

  read(body: number, state: Float64Array): void {
    const { bodies } = this.parts
    const handle = this.members.bodies[body] ?? 0
    bodies.rbTranslation(handle, buffer)
    copyVector(3, 0, state, POSITION)
    bodies.rbLinvel(handle, buffer)
    copyVector(3, 0, state, VELOCITY)
    bodies.rbAngvel(handle, buffer)
    copyVector(3, 0, state, SPIN)
    bodies.rbRotation(handle, buffer)
    for (let part = 0; part < 4; part++) state[ROTATION + part] = buffer[part] ?? 0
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
  dimensions: 3,
  version: Rapier.version(),
  shape: (shape) => shapeOf(shape).intoRaw(),
  compound: (shapes, states) =>
    new Rapier.Compound(shapes.map(shapeOf), states.map(positionOf), states.map(quaternionOf)).intoRaw(),
  joint: (declared) => ({ raw: jointOf(declared).intoRaw(), declared }),
  scene: (settings) => new Scene3(settings),

  inertia(solid) {
    const scene = new Scene3({ gravity: ORIGIN, unitsPerMetre: 1, substeps: 1, dt: 1 })
    scene.add({ ...solid, turns: true }, 0, DYNAMIC, newState())
    scene.step()
    const [body = 0] = scene.members.bodies
    scene.parts.bodies.rbLocalCom(body, buffer)
    const centre = Float64Array.from(buffer.subarray(0, 3))
    scene.parts.bodies.rbEffectiveWorldInvInertia(body, buffer)
    return { centre, inverse: Float64Array.from(buffer.subarray(0, 6)) }
  },

  touches(a, stateA, b, stateB, margin, touch) {
    const turnA = rotationOf(stateA)
    const turnB = rotationOf(stateB)
    const contact = a.contactShape(set(first, stateA, POSITION), turnA, b, set(second, stateB, POSITION), turnB, margin)
    turnA.free()
    turnB.free()
    return readContact(3, contact, touch)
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
    return readRayHit(3, found, ray, hit)
  },
}
