/**
 * Moves a walker through one tick, in short moves. A move counts only if the walker ends up clear of all triangles, and
 * so near to where it was that no triangle fits between. So it cannot pass through a triangle, however fast it is.
 * Only a walker that does not fit where it is may cross one, to get out (depenetration.ts).
 */

import { CharacterCollider } from './character-collider.ts'
import type { CollisionMesh } from './collision-mesh.ts'
import { Depenetration } from './depenetration.ts'
import { onPath } from './level-mesh.ts'
import type { SubMeshCollider } from './sub-mesh-collider.ts'
import { TriangleBroadphase } from './triangle-broadphase.ts'
import { WedgeCollisionSolver } from './wedge-collision-solver.ts'

/** The longest move, and the furthest that a move and the pushes of walls may lead together. In radii. */
const LONGEST_MOVE = 0.5
const FURTHEST = 0.75
/** A walker that would need more moves in a tick goes less far. */
const MAX_MOVES = 64
/** A corner needs two pushes. In a sharp corner, the walker stops instead. */
const MAX_PUSHES = 4
/** In radii per second. */
const CROUCH_SPEED = 12
/** A jump looks this many moves ahead for higher ground, but only if the ground rises within the first few. */
const JUMP_MOVES = 16
const JUMP_LEVEL_MOVES = 4

/** The `support` of a walker that has begun the tick without ground. */
export const IN_AIR = -1

export class CharacterController {
  readonly shape = new CharacterCollider()
  x = 0
  y = 0
  z = 0
  vx = 0
  vy = 0
  vz = 0
  grounded = false
  wantedHeight = 0
  gravity = 0
  /** False before `WALK_REVISION`. Each result must then keep its bits, because recordings depend on them. */
  isRevised = true
  jumpsUphill = true
  dt = 0
  /** The time at the end of this tick, in ticks. */
  tick = 0
  /** A result: the number of the platform that has carried the walker, from 1; 0 for fixed ground; or `IN_AIR`. */
  support = 0

  readonly #near = new TriangleBroadphase()
  readonly #crease = new WedgeCollisionSolver()
  readonly #depenetration = new Depenetration()
  /** The first `#platformCount` are within reach in this tick. */
  readonly #platforms: SubMeshCollider[] = []
  #platformCount = 0
  /** The longest way of those platforms in this tick. */
  #platformWay = 0
  /** How far a floor or a ceiling may have entered the shape since the last move, by rounding or on a platform. */
  #give = 0
  /** The longest move up or down. */
  #longestRise = 0
  /** True if the last move that fitted has ended in a walkable crease. */
  #isInCrease = false
  #moveX = 0
  #moveY = 0
  #moveZ = 0

  run({ fixed, platforms }: CollisionMesh): void {
    const { shape, dt } = this
    this.#findPlatforms(platforms)
    this.#changeHeight(fixed)
    const carrier = this.#findCarrier(fixed)
    this.support = this.grounded ? platforms.indexOf(carrier) + 1 : IN_AIR
    // Falling pushes a walker sideways off a steep triangle. That push, too, must be short.
    const longestFall = Math.min(shape.radius * Math.min(Math.max(shape.steepest, 0.25), 1), shape.height - shape.step)
    this.#longestRise = LONGEST_MOVE * longestFall
    if (this.jumpsUphill && this.grounded && this.vy > 0 && this.gravity > 0) this.#jumpUphill(fixed)
    const across = (Math.sqrt(this.vx * this.vx + this.vz * this.vz) * dt + this.#platformWay) / shape.radius
    const upright = (Math.abs(this.vy) * dt + this.#platformWay) / longestFall
    const needed = Math.floor(Math.max(across, upright) / LONGEST_MOVE) + 1
    const moves = Math.min(needed, MAX_MOVES)
    this.#give = shape.radius - shape.innerRadius + this.#platformWay / needed
    for (let move = 0; move < moves; move++) {
      for (let index = 0; index < this.#platformCount; index++) {
        const platform = this.#platforms[index] as SubMeshCollider
        platform.x += platform.wayX / moves
        platform.y += platform.wayY / moves
        platform.z += platform.wayZ / moves
      }
      this.#moveX = (this.vx * dt + carrier.wayX) / needed
      this.#moveY = (this.vy * dt + carrier.wayY) / needed
      this.#moveZ = (this.vz * dt + carrier.wayZ) / needed
      if (this.#move(fixed)) continue
      // Platforms pass through a walker that they would crush.
      const isCrushed = this.#platformCount > 0
      this.#platformCount = 0
      if (isCrushed && this.#move(fixed)) continue
      if (this.isRevised) {
        this.#getOut(fixed)
        break
      }
      this.#workFree(fixed)
    }
    if (this.grounded) return
    this.vx += carrier.wayX / dt
    this.vy += carrier.wayY / dt
    this.vz += carrier.wayZ / dt
  }

  /** Puts the platforms that may come near where they are when the tick begins. */
  #findPlatforms(all: readonly SubMeshCollider[]): void {
    const { x, y, z, shape } = this
    const speed = Math.abs(this.vx) + Math.abs(this.vy) + Math.abs(this.vz)
    const reach = 2 * (speed * this.dt + shape.radius) + Math.max(shape.height, this.wantedHeight)
    this.#platformCount = 0
    this.#platformWay = 0
    for (let index = 0; index < all.length; index++) {
      const platform = all[index] as SubMeshCollider
      const { range } = platform
      if (Math.max((range[0] as number) - x, x - (range[3] as number)) > reach) continue
      if (Math.max((range[1] as number) - y, y - (range[4] as number)) > reach) continue
      if (Math.max((range[2] as number) - z, z - (range[5] as number)) > reach) continue
      onPath[3] = this.tick * this.dt
      platform.place()
      const { x: endX, y: endY, z: endZ } = platform
      onPath[3] = (this.tick - 1) * this.dt
      platform.place()
      platform.wayX = endX - platform.x
      platform.wayY = endY - platform.y
      platform.wayZ = endZ - platform.z
      const { wayX, wayY, wayZ } = platform
      this.#platformWay = Math.max(this.#platformWay, Math.sqrt(wayX * wayX + wayY * wayY + wayZ * wayZ))
      this.#platforms[this.#platformCount++] = platform
    }
  }

  /** The walker grows only if there is room for all of the height that it wants. */
  #changeHeight(fixed: SubMeshCollider): void {
    const { shape, wantedHeight } = this
    const { height } = shape
    shape.height = wantedHeight
    if (wantedHeight > height + shape.slack) {
      this.#lookAround(fixed)
      shape.findDeepestWall(this.#near)
      if (shape.contact.depth > (shape.radius - shape.innerRadius) / 2) shape.height = height
    }
    const max = CROUCH_SPEED * shape.radius * this.dt
    shape.height = Math.min(Math.max(shape.height, height - max), height + max)
  }

  /** Returns the part on which the walker stands. In the air, that is the fixed part. */
  #findCarrier(fixed: SubMeshCollider): SubMeshCollider {
    if (!this.grounded || this.#platformCount === 0) return fixed
    const { shape } = this
    this.#lookAround(fixed)
    shape.floor = this.#near.bottom
    shape.highestFloor = this.y + shape.step + shape.radius - shape.innerRadius
    shape.lowestCeiling = Number.MAX_VALUE
    shape.way = 0
    shape.findFloorAndCeiling(this.#near)
    return shape.ground ?? fixed
  }

  /**
   * Rising ground would catch up with a jump. So the walker runs ahead on trial, for as long as the jump would rise,
   * and the jump gains the height that it has gained. It then gets no higher than a jump from there would.
   */
  #jumpUphill(fixed: SubMeshCollider): void {
    const { x, y, z, vx, vy, vz, shape, gravity } = this
    const longest = (LONGEST_MOVE * shape.radius) / Math.sqrt(vx * vx + vz * vz)
    let top = y
    this.#give = shape.radius - shape.innerRadius
    this.vy = 0
    for (let move = 0, left = vy / gravity; move < JUMP_MOVES && left > 0 && (vx !== 0 || vz !== 0); move++) {
      const seconds = Math.min(left, longest)
      left -= seconds
      this.#moveX = this.vx * seconds
      this.#moveY = 0
      this.#moveZ = this.vz * seconds
      if (!(this.#move(fixed) && this.grounded)) break
      // Smaller gains come from the rounding of the position.
      if (this.y > y + this.#give) top = Math.max(top, this.y)
      if (top === y && move + 1 === JUMP_LEVEL_MOVES) break
    }
    this.x = x
    this.y = y
    this.z = z
    this.vx = vx
    this.vy = vy
    this.vz = vz
    this.grounded = true
    if (top > y) this.vy = Math.sqrt(vy * vy + 2 * gravity * (top - y))
  }

  /** Collects the triangles near the place where the walker is. */
  #lookAround(fixed: SubMeshCollider): void {
    const { shape } = this
    const near = this.#near
    shape.y = this.y
    near.x = this.x
    near.z = this.z
    near.bottom = this.y - (shape.radius - shape.innerRadius)
    near.top = this.y + shape.height
    this.#collect(fixed)
  }

  #collect(fixed: SubMeshCollider): void {
    const { shape } = this
    const near = this.#near
    near.count = 0
    near.radius = shape.radius
    near.middle = this.y + (shape.step + shape.height) / 2
    near.addAll(fixed)
    for (let index = 0; index < this.#platformCount; index++) near.addAll(this.#platforms[index] as SubMeshCollider)
  }

  /** Makes as much of the move as fits. False if the walker does not even fit where it is. */
  #move(fixed: SubMeshCollider): boolean {
    const { y } = this
    const keepsToGround = this.grounded && this.vy <= 0
    if (!this.#moveWhatFits(fixed)) return false
    if (!(this.isRevised && keepsToGround) || this.grounded) return true
    // The walker has no floor. But if it does not fit further down, it is at the bottom of a pit, and sinks no deeper.
    if (this.#dropIntoCrease(fixed)) return true
    this.y = Math.max(this.y, Math.min(y, this.y + this.#give))
    this.grounded = true
    this.vy = 0
    return true
  }

  /** Keeps a walker on the bottom of a crease, as on a floor that slopes down. False if it does not fit further down. */
  #dropIntoCrease(fixed: SubMeshCollider): boolean {
    const { x, y, z, vx, vy, vz } = this
    const way = Math.sqrt(this.#moveX * this.#moveX + this.#moveZ * this.#moveZ)
    this.#moveY = -Math.min(way * this.shape.steepest + this.#give, this.#longestRise)
    if (!this.#tryMove(fixed, 0, 1, true)) return false
    if (this.#isInCrease) return true
    this.x = x
    this.y = y
    this.z = z
    this.vx = vx
    this.vy = vy
    this.vz = vz
    this.grounded = false
    return true
  }

  #moveWhatFits(fixed: SubMeshCollider): boolean {
    if (this.#tryMove(fixed, 1, 1)) return true
    if (this.#tryMove(fixed, 0, 1)) {
      this.vx = this.vz = 0
      return true
    }
    if (!this.#tryMove(fixed, 1, 0)) {
      if (!this.#tryMove(fixed, 0, 0)) return false
      this.vx = this.vz = 0
    }
    // The walker sits on a ridge, or between steep triangles. That counts as ground, so that it can jump out.
    this.grounded = this.vy <= 0
    this.vy = 0
    return true
  }

  /**
   * Tries the move along the ground, up or down, or both. Changes the walker only if it then fits. With `feelsWalls`,
   * even the least overlap pushes a walker that stands.
   */
  #tryMove(fixed: SubMeshCollider, across: 0 | 1, upright: 0 | 1, feelsWalls = false): boolean {
    const crease = this.#crease
    const { shape } = this
    const near = this.#near
    let wantedY = this.y + upright * this.#moveY
    const keepsToGround = upright === 1 && this.grounded && this.vy <= 0
    const steepest = Math.max(shape.steepest, shape.step / shape.innerRadius)
    let wayX = across * this.#moveX
    let wayZ = across * this.#moveZ
    let { vx, vz } = this
    let isInCrease = false
    shape.highestFloor = Math.max(this.y, wantedY) + shape.step + this.#give
    shape.lowestCeiling = Math.min(this.y, wantedY) + shape.height - this.#give
    for (let pushes = 0; pushes <= MAX_PUSHES; pushes++) {
      shape.way = Math.sqrt(wayX * wayX + wayZ * wayZ)
      if (shape.way > FURTHEST * shape.radius) return false
      near.x = this.x + wayX
      near.z = this.z + wayZ
      near.bottom = shape.floor = Math.min(this.y, wantedY) - shape.way * steepest - this.#give
      near.top = shape.highestFloor + shape.way * steepest + shape.height
      this.#collect(fixed)
      shape.findFloorAndCeiling(near)
      shape.y = Math.min(wantedY, shape.ceiling - shape.height)
      const isOnFloor = shape.ground !== undefined && ((keepsToGround && !isInCrease) || shape.floor >= shape.y)
      if (isOnFloor) shape.y = shape.floor
      if (shape.ceiling <= shape.y + shape.step + shape.slack) return false
      shape.findDeepestWall(near)
      const isPushed = this.isRevised && shape.contact.depth > 0 && !(isInCrease && shape.contact.depth <= shape.slack)
      if (isPushed) shape.findLean()
      const kind = isPushed && pushes > 0 ? crease.meet(shape) : 'none'
      if (isPushed) crease.begin(shape)
      if (kind === 'walkable' && pushes < MAX_PUSHES) {
        // The first wall has pushed the walker along the crease. That is undone, or a walker at rest would creep downhill.
        const { alongX, alongZ } = crease
        const back = (across * this.#moveX - wayX) * alongX + (across * this.#moveZ - wayZ) * alongZ
        const restY = shape.y + crease.y + back * crease.rise
        if (Math.abs(restY - this.y) <= this.#give + this.#longestRise) {
          wantedY = restY
          wayX += crease.x + back * alongX
          wayZ += crease.z + back * alongZ
          const speed = this.vx * alongX + this.vz * alongZ
          vx = speed * alongX
          vz = speed * alongZ
          isInCrease = true
          continue
        }
      }
      // A walker that runs against a wall gets no slack, or it would shake. A walker that stands is left in peace.
      if (
        shape.contact.depth <= shape.slack &&
        (shape.contact.depth === 0 || pushes > 0 || (shape.way === 0 && !feelsWalls))
      ) {
        this.x = near.x
        this.y = shape.y
        this.z = near.z
        this.vx = vx
        this.vz = vz
        this.#isInCrease = isInCrease
        if (upright === 0) return true
        this.grounded = (isOnFloor || isInCrease) && this.vy <= 0
        if (this.grounded || (this.vy > 0 && shape.ceiling - shape.height < wantedY)) this.vy = 0
        return true
      }
      if (kind === 'steep') {
        wayX += crease.x
        wayZ += crease.z
      } else {
        wayX += shape.contact.outX * shape.contact.depth
        wayZ += shape.contact.outZ * shape.contact.depth
      }
      const against = Math.min(0, vx * shape.contact.outX + vz * shape.contact.outZ)
      vx -= against * shape.contact.outX
      vz -= against * shape.contact.outZ
    }
    return false
  }

  /** Puts a walker that does not fit where it is at the best place where it does. If there is none, it stays. */
  #getOut(fixed: SubMeshCollider): void {
    const { x, y, z, shape } = this
    const exits = this.#depenetration
    this.vx = this.vy = this.vz = 0
    // Rounding can wedge a walker into the bottom of a pit. It stays there, and a jump frees it.
    this.#lookAround(fixed)
    shape.findDeepestWall(this.#near)
    shape.findLean()
    this.grounded = shape.contact.depth > 0 && shape.contact.depth <= this.#give * Math.min(1, 2 * shape.contact.lean)
    if (this.grounded) return
    exits.fromX = x
    exits.fromY = this.#near.middle
    exits.fromZ = z
    exits.reach = Math.max(shape.height, 4 * shape.radius)
    exits.begin(fixed)
    while (exits.next(fixed)) {
      this.x = x + exits.x
      this.y = y + exits.y
      this.z = z + exits.z
      if (this.#tryMove(fixed, 0, 0)) return
    }
    this.x = x
    this.y = y
    this.z = z
  }

  /**
   * Before `WALK_REVISION`: moves a walker that was put into a triangle a little way out, less far than the nearest
   * triangle is, but more than rounding.
   */
  #workFree(fixed: SubMeshCollider): void {
    const { shape } = this
    this.#lookAround(fixed)
    shape.findDeepestWall(this.#near)
    this.vx = this.vy = this.vz = 0
    const { wall, distance } = shape.contact
    if (wall === undefined) return
    if (distance > 0 || wall.steepness > shape.steepest) {
      const push = Math.min(shape.contact.depth, distance / 2 + (shape.radius - shape.innerRadius) / 2)
      this.x += shape.contact.outX * push
      this.z += shape.contact.outZ * push
    } else if (wall.low < this.#near.middle) this.y += this.#give
  }
}
