/** `tickmesh cluster --regions`: several clusters on this machine, each at a simulated distance from the players. */
import { REGION_NAME, REGION_NAMES } from '@tickmesh/shared/internal'
import { ProjectError } from '../project/project-error.ts'

export interface SimulatedRegion {
  readonly name: string
  readonly rttMs: number
}

/** What a shard needs to know about the trial. */
export interface Trial {
  /** The simulated round trip between this shard and its players. */
  readonly rttMs: number
  /** The port of each region's first shard. */
  readonly ports: Readonly<Record<string, number>>
}

const MAX_REGIONS = 8
const MAX_RTT_MS = 1_000

/** Reads `eu=20,us=110`. Throws a `ProjectError`. */
export function readRegions(text: string | undefined): SimulatedRegion[] {
  const regions = text?.split(',').map(readRegion) ?? []
  if (regions.length > MAX_REGIONS)
    throw new ProjectError(`--regions names ${regions.length} regions. Try at most ${MAX_REGIONS} on one machine.`)
  const twice = regions.find(({ name }, at) => regions.findIndex((other) => other.name === name) < at)
  if (twice !== undefined) throw new ProjectError(`--regions names "${twice.name}" twice.`)
  return regions
}

function readRegion(item: string): SimulatedRegion {
  const [, name = '', rttMs = '0'] = /^([^=]*)(?:=(\d+)(?:ms)?)?$/.exec(item.trim()) ?? []
  if (REGION_NAME.test(name) && Number(rttMs) <= MAX_RTT_MS) return { name, rttMs: Number(rttMs) }
  throw new ProjectError(
    `--regions has "${item}". Write it as in eu=20,us=110: ${REGION_NAMES}, and a round trip of up to ${MAX_RTT_MS} ms.`,
  )
}
