/** Floors of many parts, and bodies that walk over them, for 2D and 3D. Lengths are given in metres. */
import { defineGame } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { benchTop } from '../bench-top.ts'

type Point = readonly [x: number, y: number]

/** The x of each tile's middle. */
export const COLUMNS = Array.from({ length: 16 }, (_, column) => column - 2)

export function shapesOf(dimensions: number, metre = 1) {
  const at = (x: number, y: number, z = 0) => ({
    x: x * metre,
    y: y * metre,
    ...(dimensions === 3 && { z: z * metre }),
  })
  const pointsOf = (points: readonly Point[], half: number) =>
    points.flatMap(([x, y]) => (dimensions === 2 ? [at(x, y)] : [at(x, y, -half), at(x, y, half)]))
  return {
    at,
    box: (width: number, height: number, place?: object, depth = width) => ({
      kind: 'box',
      width: width * metre,
      height: height * metre,
      ...(dimensions === 3 && { depth: depth * metre }),
      ...(place && { at: place }),
    }),
    ball: (radius: number) => ({ kind: dimensions === 2 ? 'circle' : 'sphere', radius: radius * metre }),
    upright: (kind: string) => ({ kind, radius: 0.25 * metre, height: 0.8 * metre }),
    hull: (half: number, ...points: Point[]) => ({ kind: 'hull', points: pointsOf(points, half) }),
    /** In 3D, a strip of triangles. */
    line: (points: readonly Point[]) => ({
      kind: dimensions === 2 ? 'line' : 'mesh',
      points: pointsOf(points, 2),
      ...(dimensions === 3 && {
        triangles: points.slice(1).flatMap((_, quad) => [0, 1, 2, 1, 3, 2].map((corner) => 2 * quad + corner)),
      }),
    }),
  }
}

/** `bodies` has the options of each type's body, and `more` the rest of a type. Bare shapes count as scenery. */
export function course(dimensions: number, pieces, bodies, { metre = 1, gravity = [0, -10], more = {} } = {}) {
  const physics = (dimensions === 2 ? physics2d : physics3d)({
    unitsPerMetre: metre,
    gravity: shapesOf(dimensions, metre).at(gravity[0], gravity[1]),
    scenery: pieces.map((piece) => ('shape' in piece ? piece : { shape: piece })),
  })
  const entities = Object.fromEntries(
    Object.entries(bodies).map(([name, body]) => [
      name,
      { max: 40, fields: physics.fields, body: physics.body(body), ...more[name] },
    ]),
  )
  const top = benchTop(defineGame({ id: 'course', input: {}, entities }))
  return {
    ...top,
    physics,
    /** Sets the speed along an axis in each tick. Counts the ticks that fall short, and finds the greatest move aside. */
    walk(body: () => Record<string, number>, speed: number, ticks: number, axis = 'x', aside = 'y') {
      const start = body()[aside]
      let [stops, hop] = [0, 0]
      for (let tick = 0; tick < ticks; tick++) {
        const before = body()[axis]
        body()[`v${axis}`] = speed * metre
        top.run(1)
        if ((body()[axis] - before) / ((speed * metre) / 60) < 0.9) stops++
        hop = Math.max(hop, Math.abs(body()[aside] - start) / metre)
      }
      return { stops, hop }
    },
  }
}
