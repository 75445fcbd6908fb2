/** A variant of the playground whose step, motion and `onContact` put every bit of real libraries' results into fields. */
import 'tickmesh/deterministic-math'
import { hashStep } from '@tickmesh/shared/internal'
import { mat4, quat, vec3 } from 'gl-matrix'
import SAT from 'sat'
import { Euler, MathUtils, Quaternion, Vector3 } from 'three'
import { int } from 'tickmesh'
import PhaserMath from '../../../../node_modules/phaser/src/math/index.js'
import { DETERMINISTIC_MATH } from '../../../../shared/src/math/replace-math.ts'

const CAPTURED = Object.keys(DETERMINISTIC_MATH).map((name) => Math[name])
const TILT = new Quaternion().setFromEuler(new Euler(0.3, 1.1, -2.3))
const MAX_BITS = 0xffffff

const RESULTS = {
  three(x: number) {
    const turn = new Quaternion().setFromEuler(new Euler(x, 3 * x, -7 * x)).slerp(TILT, x)
    const ahead = new Vector3(1, 2, 3).applyQuaternion(turn)
    return [...turn, ...ahead, turn.angleTo(TILT), new Euler().setFromQuaternion(turn).x, MathUtils.damp(0, 1, 4, x)]
  },
  phaser(x: number) {
    const vector = new PhaserMath.Vector2(3, 4).rotate(9 * x)
    return [vector.x, vector.y, vector.angle(), vector.setAngle(x).x, PhaserMath.Easing.Elastic.Out(x)]
  },
  glMatrix(x: number) {
    const turn = quat.slerp([], quat.fromEuler([], 300 * x, 20, 90 * x), [...TILT], x)
    return [...quat.pow([], turn, x), ...mat4.fromRotation([], 9 * x, [1, x, 3]), vec3.angle([1, x, 2], [x, 1, 0])]
  },
  sat(x: number) {
    const box = (angle: number) => new SAT.Box(new SAT.Vector(), 4, 3).toPolygon().translate(-2, -1).setAngle(angle)
    const response = new SAT.Response()
    SAT.testPolygonPolygon(box(9 * x), box(-x), response)
    return [response.overlap, response.overlapV.x, response.overlapV.y]
  },
  captured: (x: number) => CAPTURED.flatMap((call) => [call(x, 1.7), call(1 + 40 * x, -x, x, 2)]),
  // `tickmesh check` accepts these uses of the operator.
  powers: (x: number) => [x ** 2, (1e5 / (x + 0.1)) ** 2, 2 ** Math.round(2_000 * x - 1_000)],
}

/** Engines may choose the bits of a NaN. */
function nextBits(bits: number, results: (x: number) => number[]): number {
  const values = Float64Array.from(results(bits / MAX_BITS), (value) => (Number.isNaN(value) ? 7 : value))
  return new Int32Array(values.buffer).reduce((hash, word) => hashStep(hash, word), bits) & MAX_BITS
}

/** A hash of 5,000 results for each library. */
export function libraryHashes(): Record<string, number> {
  const hashOf = (results) => Array.from({ length: 5_000 }).reduce((bits, _, n) => nextBits(bits ^ n, results), 1)
  return Object.fromEntries(Object.entries(RESULTS).map(([name, results]) => [name, hashOf(results)]))
}

function stir(entity): void {
  entity.bits = Object.values(RESULTS).reduce(nextBits, entity.bits)
}

function extend(definition) {
  const { lift, zone } = definition.entities
  const bits = int(0, MAX_BITS)
  const step = (entity, input, ctx) => {
    lift.step(entity, input, ctx)
    stir(entity)
    if (ctx.tick === 2) ctx.spawn('top', {})
  }
  const entities = {
    ...definition.entities,
    lift: { ...lift, fields: { ...lift.fields, bits }, step },
    zone: { ...zone, fields: { ...zone.fields, bits }, onContact: stir },
    top: { max: 1, fields: { bits }, motion: stir },
  }
  return { ...definition, entities }
}

export const WITH_LIBRARIES = { extend }
