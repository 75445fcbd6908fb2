/** The yard: its size, the pads of the teams, and the piles. Lengths are in metres, and `y` points up. */
import { physics3d } from 'tickmesh/physics3d'

export interface Spot {
  readonly x: number
  readonly z: number
}

export const WIDTH = 30
export const DEPTH = 20
export const TEAMS = ['blue', 'red'] as const
export type Team = (typeof TEAMS)[number]
/** A tower counts if it stands on its team's pad, which is a square of this size. */
export const PAD = 4
export const pads = { blue: { x: -9, z: 0 }, red: { x: 9, z: 0 } } as const

const box = (width: number, height: number, depth: number, x: number, y: number, z: number) =>
  ({ kind: 'box', width, height, depth, at: { x, y, z } }) as const

export const physics = physics3d({
  // More than on earth, so that jumps and falls are brisk.
  gravity: { x: 0, y: -15, z: 0 },
  reach: 60,
  topSpeed: 60,
  scenery: [
    { name: 'ground', friction: 1, shape: box(WIDTH + 4, 2, DEPTH + 4, 0, -1, 0) },
    // The walls are much higher than the fence that the page draws, so nothing leaves the yard.
    ...[-1, 1].flatMap((side) => [
      { name: 'wall', shape: box(2, 60, DEPTH + 4, side * (WIDTH / 2 + 1), 30, 0) },
      { name: 'wall', shape: box(WIDTH + 4, 60, 2, 0, 30, side * (DEPTH / 2 + 1)) },
    ]),
  ],
})

/** A pyramid of crates. Each level has one crate less in each direction. */
function pile(x: number, z: number, wide: number, deep: number) {
  const row = (count: number) => Array.from({ length: count }, (_, n) => 1.125 * (n - (count - 1) / 2))
  return row(wide).flatMap((_, level) =>
    row(wide - level).flatMap((dx) =>
      row(Math.max(1, deep - level)).map((dz) => ({ x: x + dx, y: level + 0.5, z: z + dz })),
    ),
  )
}

/** Where the crates are when a round begins. */
export const piles = [
  ...pile(0, 0, 3, 3),
  ...[-1, 1].flatMap((side) => [...pile(side * 4.5, -7, 5, 1), ...pile(side * 5, 7, 3, 1)]),
]

export function distance(a: Spot, b: Spot): number {
  return Math.sqrt((a.x - b.x) * (a.x - b.x) + (a.z - b.z) * (a.z - b.z))
}

export function isOnPad({ x, z }: Spot, team: Team): boolean {
  return Math.abs(x - pads[team].x) < PAD / 2 && Math.abs(z - pads[team].z) < PAD / 2
}
