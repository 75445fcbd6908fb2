/**
 * Rotates a quantized position so that the opposite rotation restores it exactly. A child can thus be turned back to its
 * parent's axes and forth again in each tick, and no rounding error adds up. Each rotation in a plane is three shears
 * (Paeth's method), and a shear adds whole steps to one axis, by an amount that depends only on the other.
 */

/** The two axes of each of the three planes. */
const PLANES = [0, 1, 0, 2, 1, 2]
/** The cosine and sine of the rotation in each plane. */
const turns = /* @__PURE__ */ new Float64Array(6)
/** Where the whole rotation takes the x axis and the y axis. */
const axes = /* @__PURE__ */ new Float64Array(6)

/**
 * Turns `point` by the quaternion at `pose[at]`, or back with a `sign` of -1. Each coordinate counts `steps` of its axis.
 * An axis with a step of 0 is not quantized, and counts units.
 */
export function rotateOnGrid(point: Float64Array, steps: Float64Array, pose: Float64Array, at: number, sign: 1 | -1) {
  splitIntoPlanes(pose, at)
  for (let n = 0; n < 3; n++) {
    const plane = 2 * (sign > 0 ? 2 - n : n)
    turnInPlane(point, steps, PLANES[plane] as number, PLANES[plane + 1] as number, plane, sign)
  }
}

/**
 * The same for a quaternion in `point`; the result may have either sign. A rotation turns it by half the angle in two
 * planes: the rotation's own, and that of w and the third axis.
 */
export function rotateQuaternionOnGrid(
  point: Float64Array,
  steps: Float64Array,
  pose: Float64Array,
  at: number,
  sign: 1 | -1,
) {
  splitIntoPlanes(pose, at)
  for (let n = 0; n < 3; n++) {
    const plane = 2 * (sign > 0 ? 2 - n : n)
    const a = PLANES[plane] as number
    const b = PLANES[plane + 1] as number
    const cosine = turns[plane] as number
    turns[plane] = Math.sqrt(Math.max(0, 1 + cosine) / 2)
    turns[plane + 1] = ((turns[plane + 1] as number) < 0 ? -1 : 1) * Math.sqrt(Math.max(0, 1 - cosine) / 2)
    turnInPlane(point, steps, a, b, plane, sign)
    // A turn from x towards z is a negative one about y.
    turnInPlane(point, steps, 3, 3 - a - b, plane, b - a === 2 ? -sign : sign)
  }
}

/** Turns `point` from axis `a` towards `b`, by the angle at `turns[plane]`. */
function turnInPlane(point: Float64Array, steps: Float64Array, a: number, b: number, plane: number, sign: number) {
  // Shears grow without bound towards a half turn, which is exact by itself.
  const flip = (turns[plane] as number) < 0 ? -1 : 1
  const sine = sign * flip * (turns[plane + 1] as number)
  const slope = -sine / (1 + flip * (turns[plane] as number))
  point[a] = flip * (point[a] as number)
  point[b] = flip * (point[b] as number)
  for (let shear = 0; shear < 3; shear++) {
    const to = shear === 1 ? b : a
    const from = shear === 1 ? a : b
    const by = ((shear === 1 ? sine : slope) * (point[from] as number) * (steps[from] || 1)) / (steps[to] || 1)
    point[to] = (point[to] as number) + (steps[to] === 0 ? by : Math.sign(by) * Math.round(Math.abs(by)))
  }
}

/** Sets `turns` by Givens rotations, which have no gimbal lock. */
function splitIntoPlanes(pose: Float64Array, at: number): void {
  const x = pose[at] as number
  const y = pose[at + 1] as number
  const z = pose[at + 2] as number
  const w = pose[at + 3] as number
  axes[0] = w * w + x * x - y * y - z * z
  axes[1] = 2 * (x * y + w * z)
  axes[2] = 2 * (x * z - w * y)
  axes[3] = 2 * (x * y - w * z)
  axes[4] = w * w - x * x + y * y - z * z
  axes[5] = 2 * (y * z + w * x)
  for (let plane = 0; plane < 6; plane += 2) {
    const a = PLANES[plane] as number
    const b = PLANES[plane + 1] as number
    const along = axes[3 * a + a] as number
    const across = axes[3 * a + b] as number
    const length = Math.sqrt(along * along + across * across)
    const cosine = length === 0 ? 1 : along / length
    const sine = length === 0 ? 0 : across / length
    turns[plane] = cosine
    turns[plane + 1] = sine
    for (let axis = 0; axis < 6; axis += 3) {
      const first = axes[axis + a] as number
      axes[axis + a] = cosine * first + sine * (axes[axis + b] as number)
      axes[axis + b] = cosine * (axes[axis + b] as number) - sine * first
    }
  }
}
