/** Where entities are on the ground, and how they look from above: by their hitbox, their body, or their position alone. */
import {
  type CompiledEntity,
  type CompiledGame,
  fieldOrAxis,
  fromRaw,
  groundAxisOf,
  type Measure,
  type Part,
} from '@tickmesh/shared/internal'

/** A rectangle around x and y, whose corners have the radius `corner`. It can be a circle, a capsule, a line or a point. */
export type Outline = [x: number, y: number, width: number, height: number, corner: number, angle: number]
/** The names of two fields that give a position. */
export interface Ground {
  readonly x: string
  readonly y: string
}

type Reader<Value = number> = (row: number) => Value
type Sizes = Partial<Record<'radius' | 'width' | 'height' | 'depth' | 'length', Measure>>

/** True if the ground is x and z. Without `up`, 3D hitboxes and bodies have y upwards. */
export function standsOnXZ({ up, entities, physics }: CompiledGame): boolean {
  const is3D = entities.some(({ hitbox, index }) => hitbox?.dimensions === 3 || physics?.bodies[index]?.position[2])
  return up === 'y' || (up === undefined && is3D)
}

/** Undefined if the type has no position. `named` are the fields that the rules' interest takes for the position. */
export function outlinesOf(
  game: CompiledGame,
  type: CompiledEntity,
  ints: Int32Array,
  named?: Ground,
): Reader<Outline[]> | undefined {
  const { hitbox, placeIndex } = type
  const body = game.physics?.bodies[type.index]
  const isXZ = standsOnXZ(game)
  const second = groundAxisOf(isXZ ? 'y' : 'z')
  const column = (name: string | undefined): Reader | undefined => {
    const found = type.fields.find((one) => one.name === name && !one.field.block && one.field.names.length === 0)
    return found && ((row) => Number(fromRaw(found.field, ints[found.offset + row] ?? 0)))
  }
  const measure = (given: Measure = 0): Reader => {
    if (typeof given === 'number') return () => given
    const { field, times = 1, plus = 0 } = typeof given === 'string' ? { field: given } : given
    const read = column(field)
    return (row) => (read?.(row) ?? 0) * times + plus
  }
  const ofHitbox = hitbox && { x: hitbox.x, y: hitbox.dimensions === 3 ? hitbox[second] : hitbox.y }
  const ofPosition = [named, { x: 'x', y: second }, { x: 'x', y: 'y' }].map(
    (axes) => axes && { x: fieldOrAxis(type, axes.x)?.name, y: fieldOrAxis(type, axes.y)?.name },
  )
  const grounds = [ofHitbox, placeIndex, ...ofPosition]
  const ground = grounds.find((one) => column(one?.x) && column(one?.y))
  if (ground === undefined) return undefined
  const [x, y] = [measure(ground.x), measure(ground.y)]
  // A turn about y goes from z towards x, which is the other way round on the map.
  const turn = (name: string) => measure({ field: name, times: isXZ && hitbox?.dimensions !== 2 ? -1 : 1 })

  if (hitbox === undefined) {
    if (body === undefined) return (row) => [[x(row), y(row), 0, 0, 0, 0]]
    const { half } = body.extent
    const [width, height] = [2 * (half[0] ?? 0), 2 * (half[isXZ ? 2 : 1] ?? 0)]
    const [sine, cosine] = [turn(isXZ ? 'qy' : 'qz'), measure('qw')]
    const angle: Reader = body.position[2] ? (row) => 2 * Math.atan2(sine(row), cosine(row)) : measure('angle')
    return (row) => [[x(row), y(row), width, height, body.isRound ? body.radius : 0, angle(row)]]
  }

  const angle = turn(hitbox.angle ?? '')
  const parts = (hitbox.kind === 'parts' ? Object.values(hitbox.parts) : [hitbox]).map((part: Part & Sizes) => {
    const { kind, at, radius, length } = part
    const corner = measure(radius)
    const diameter: Reader = (row) => 2 * corner(row)
    const width = radius === undefined || kind === 'capsule' ? measure(length ?? part.width) : diameter
    const height = radius === undefined ? measure(kind === 'box3' && isXZ ? part.depth : part.height) : diameter
    const [dx, dy] = [measure(at?.x), measure(at?.[part.dimensions === 3 ? second : 'y'])]
    const own = part.angle === undefined ? angle : turn(part.angle)
    return (row: number): Outline => {
      const [cos, sin] = [Math.cos(angle(row)), Math.sin(angle(row))]
      const [left, top] = [dx(row) * cos - dy(row) * sin, dx(row) * sin + dy(row) * cos]
      return [x(row) + left, y(row) + top, width(row), height(row), corner(row), own(row)]
    }
  })
  return (row) => parts.map((part) => part(row)).filter((outline) => outline[2] > 0 && outline[3] > 0)
}

/** Shorter numbers make JSON quicker. */
export function rounded(outline: Outline): Outline {
  return outline.map((value) => Math.round(value * 10_000) / 10_000) as Outline
}
