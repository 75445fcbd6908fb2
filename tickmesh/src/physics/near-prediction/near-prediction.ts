/** What a game with bodies brings along for `predict: 'near'`. */
import type { NearPrediction } from '@tickmesh/shared/internal'
import type { Model } from '../compiled-bodies.ts'
import type { NearType } from './body-trajectories.ts'
import { PerBodyInterpolation } from './per-body-interpolation.ts'
import { PerBodyLagCompensation } from './per-body-lag-compensation.ts'

const QUATERNION = ['qx', 'qy', 'qz', 'qw']

export function makeNear(model: Model): NearPrediction {
  const types = model.types.map((body): NearType => {
    const { entity: type, radius, kind, isSensor } = body
    const fieldsOf = (columns: readonly { readonly offset: number }[]) =>
      columns.flatMap(({ offset }) => type.fields.filter((field) => field.offset === offset))
    const [position, velocity] = [fieldsOf(body.position), fieldsOf(body.velocity)]
    const rotation = position.length === 3 ? type.fields.filter(({ name }) => QUATERNION.includes(name)) : []
    return { body, type, radius, position, velocity, rotation, pushes: kind !== 'fixed' && !isSensor }
  })
  return {
    screenFor: (game, seat) => new PerBodyInterpolation(game, types, seat),
    hitsFor: (game) => new PerBodyLagCompensation(game, types),
  }
}
