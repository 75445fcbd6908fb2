/**
 * Computes one number from the exact bits of all functions in shared/src/math, at about 150,000 seeded arguments.
 * Engines with the same fingerprint compute the same games. This file must not import from Node, because a browser test
 * bundles it.
 */

import { raySegment } from '../../src/collision/rays2d.ts'
import { keepOut } from '../../src/collision/wall-collision.ts'
import { box, box3, capsule, capsule3, circle, sphere } from '../../src/definition/hitbox-shapes.ts'
import { exp, log } from '../../src/math/exponential.ts'
import { acos, asin, atan, atan2 } from '../../src/math/inverse-trig.ts'
import { pow } from '../../src/math/pow.ts'
import { hash32, SeededRandom } from '../../src/math/random.ts'
import { angleDelta, hypot, lerp, roundHalfEven, wrapAngle } from '../../src/math/scalar.ts'
import { cos, sin, tan } from '../../src/math/trig.ts'
import { solidMesh } from '../../src/mesh/collision-mesh.ts'
import { walk } from '../../src/mesh/walk.ts'
import { CROUCHING, playground, STANDING, walkerAt } from '../mesh/shapes.ts'

const ROUNDS = 3_000

/** Hashes the bits of numbers into 32 bits. All NaNs count as the same, because engines may choose their bits. */
class BitHash {
  value = 0
  private readonly view = new DataView(new ArrayBuffer(8))
  private count = 0

  add(x: number): void {
    this.view.setFloat64(0, Number.isNaN(x) ? 0 : x)
    const kind = Number.isNaN(x) ? 1 : 0
    this.count += 1
    this.value = hash32(this.value, this.view.getUint32(0) ^ kind, this.view.getUint32(4), this.count)
  }
}

/** Any double, also a subnormal, huge or infinite one, or NaN. */
function anyDouble(random: SeededRandom, view: DataView): number {
  view.setUint32(0, random.uint32())
  view.setUint32(4, random.uint32())
  return view.getFloat64(0)
}

function between(random: SeededRandom, low: number, high: number): number {
  return lerp(low, high, random.next())
}

function addFunctions(bits: BitHash, x: number, y: number): void {
  bits.add(sin(x))
  bits.add(cos(x))
  bits.add(tan(x))
  bits.add(atan(x))
  bits.add(atan2(y, x))
  bits.add(exp(x))
  bits.add(log(x))
  bits.add(pow(x, y))
  bits.add(hypot(x, y))
  bits.add(wrapAngle(x))
  bits.add(angleDelta(x, y))
  bits.add(roundHalfEven(x))
}

function addRays(bits: BitHash, random: SeededRandom): void {
  const flat = [circle(8), box(12, 7), capsule(20, 5)]
  const solid = [sphere(8), box3(12, 7, 9), capsule3(20, 5)]
  const ox = between(random, -40, 40)
  const oy = between(random, -40, 40)
  const oz = between(random, -40, 40)
  const angle = atan2(between(random, -9, 9) - oy, between(random, -9, 9) - ox)
  const turn = between(random, -4, 4)
  const dx = cos(angle)
  const dy = sin(angle)
  for (const hitbox of flat) {
    bits.add(hitbox.ray(1, 2, turn, ox, oy, dx, dy, 60))
    bits.add(hitbox.touches(1, 2, turn, ox, oy, 9) ? 1 : 0)
  }
  bits.add(raySegment(ox, oy, dx, dy, 60, -5, 3, oz, turn))
  const length = hypot(ox, oy, oz)
  for (const hitbox of solid) {
    bits.add(hitbox.ray(1, 2, 0, turn, ox, oy, oz, -ox / length, -oy / length, -oz / length, 90))
    bits.add(hitbox.touches(1, 2, 0, turn, ox, oy, oz, 9) ? 1 : 0)
  }
}

function addWalls(bits: BitHash, random: SeededRandom): void {
  const next = () => between(random, -40, 40)
  const walls = [
    { x: 1, y: 2, radius: 8 },
    { x: 1, y: 2, width: 30, height: 20 },
    { ax: next(), ay: next(), bx: next(), by: next() },
  ]
  const place = { x: next(), y: next() }
  for (const wall of walls) bits.add(keepOut(place, 9, wall) ? 1 : 0)
  bits.add(place.x)
  bits.add(place.y)
}

export function mathFingerprint(): number {
  const bits = new BitHash()
  const random = new SeededRandom(2_026)
  const view = new DataView(new ArrayBuffer(8))
  for (let i = 0; i < ROUNDS; i++) {
    addFunctions(bits, between(random, -10, 10), between(random, -10, 10))
    addFunctions(bits, between(random, 0, 1_000_000), between(random, -50, 50))
    addFunctions(bits, anyDouble(random, view), anyDouble(random, view))
    const unit = between(random, -1, 1)
    bits.add(asin(unit))
    bits.add(acos(unit))
    addRays(bits, random)
    addWalls(bits, random)
  }
  return bits.value
}

/** The same for shared/src/mesh. The walkers' numbers are not rounded, so that every bit counts. */
export function meshFingerprint(): number {
  const bits = new BitHash()
  const random = new SeededRandom(2_026)
  const solid = solidMesh(playground(random))
  for (let round = 0; round < 50; round++) {
    const walker = { ...walkerAt(between(random, -9, 9), 6, between(random, -9, 9)), height: 1.8, tick: 37 * round }
    for (let tick = 0; tick < 120; tick++) {
      if (tick % 20 === 0) Object.assign(walker, { vx: between(random, -15, 15), vz: between(random, -15, 15) })
      if (tick % 50 === 0) walker.vy = between(random, -20, 8)
      walk(walker, 1 / 60, solid, tick % 60 < 40 ? STANDING : CROUCHING)
      for (const value of Object.values(walker)) bits.add(Number(value))
      bits.add(solid.ray(walker.x, walker.y + 1, walker.z, 0.8 * cos(tick), -0.6, 0.8 * sin(tick), 30, tick / 60))
    }
  }
  return bits.value
}
