/** Questions about stacks of crates. Steps, rules, bots and the page all ask them. */
import { clamp, cos, sin } from 'tickmesh'
import { DEPTH, distance, isOnPad, type Spot, type Team, WIDTH } from './yard.ts'

interface Crate extends Spot {
  readonly y: number
  readonly vx: number
  readonly vy: number
  readonly vz: number
  readonly held: boolean
}

/** The highest crate that lies still, among those that `counts` accepts. */
function highest(crates: Iterable<Crate>, counts: (crate: Crate) => boolean): Crate | undefined {
  let top: Crate | undefined
  for (const crate of crates) {
    if (crate.held || crate.y <= (top?.y ?? 0) || !counts(crate)) continue
    if (Math.abs(crate.vx) + Math.abs(crate.vy) + Math.abs(crate.vz) < 2) top = crate
  }
  return top
}

/** The top crate of a team's tower. */
export function topOf(team: Team, crates: Iterable<Crate>): Crate | undefined {
  return highest(crates, (crate) => isOnPad(crate, team))
}

/** The height of a team's tower, in crates. */
export function heightOf(team: Team, crates: Iterable<Crate>): number {
  return Math.round((topOf(team, crates)?.y ?? -0.5) + 0.5)
}

/** The `y` that a crate has if it is put on all that lies at this spot. */
export function levelAt({ x, z }: Spot, crates: Iterable<Crate>): number {
  const below = highest(crates, (crate) => Math.abs(crate.x - x) < 0.95 && Math.abs(crate.z - z) < 0.95)
  return below ? below.y + 1 : 0.5
}

/** Where a player would put a crate: exactly on the highest stack in front, or else on the ground. */
export function spotBefore({ x, z, aim }: Spot & { readonly aim: number }, crates: Iterable<Crate>): Spot {
  const ahead = {
    x: clamp(x + 1.6 * cos(aim), 0.5 - WIDTH / 2, WIDTH / 2 - 0.5),
    z: clamp(z + 1.6 * sin(aim), 0.5 - DEPTH / 2, DEPTH / 2 - 0.5),
  }
  const spot = highest(crates, (crate) => distance(crate, ahead) < 1.4) ?? ahead
  return { x: spot.x, z: spot.z }
}
