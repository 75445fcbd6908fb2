/** Judges the measurements of one server, and looks for the load that nearly fills a core. */

export interface Load {
  readonly players: number
  /** The CPU time of all threads and processes, as a share of one core. */
  readonly cpuShare: number
  /** The same for each third of the measurement. */
  readonly cpuShares: readonly number[]
  readonly memoryMb: number
  readonly snapshotsPerSecond: number
  /** Lossy players get extra snapshots. The server would give them up for more players, so it is not full. */
  readonly hasExtras?: boolean
  /** Why the figures do not count. */
  readonly problem: string | undefined
}

/** How much of what was due has happened, from 0 to 1. */
export interface Shares {
  readonly ticks: number
  readonly snapshots: number
  readonly inputsSent: number
  readonly inputsInTime: number
}

/** Below this, a server has saved CPU time by doing less. */
const MIN_SHARE = 0.95
/** From this share of a core, admission control rejects new players. */
const AIMED_CORE = 0.8
const NEAR_FULL_CORE = 0.7
/** At this share, which includes WebRTC's threads, the main thread is busy enough to stop extra snapshots. */
const AIMED_WITH_EXTRAS = 1
const MAX_GROWTH = 5
const MAX_TRIES = 4

export function overloadOf({ ticks, snapshots, inputsSent, inputsInTime }: Shares): string | undefined {
  const checks = [
    [ticks, 'ticks ran'],
    [snapshots, 'snapshots arrived'],
    [inputsSent, 'inputs were sent'],
    [inputsInTime, 'snapshots had no late input'],
  ] as const
  const failed = checks.find(([share]) => !(share >= MIN_SHARE))
  return failed && `overload, only ${Math.floor(100 * failed[0])} % of ${failed[1]}`
}

/** Adds players in multiples of `step`. If the core does not fill, the result has a problem that says why. */
export async function nearFullCore(usual: Load, step: number, measure: (players: number) => Promise<Load>) {
  let held = usual
  let failed: Load | undefined
  let sharePerPlayer = usual.cpuShare / usual.players
  const isFull = () => held.cpuShare >= NEAR_FULL_CORE && !held.hasExtras
  const maxTries = MAX_TRIES + (usual.hasExtras ? 2 : 0)
  for (let tries = 0; tries < maxTries && !isFull(); tries++) {
    const aimed = held.players + ((held.hasExtras ? AIMED_WITH_EXTRAS : AIMED_CORE) - held.cpuShare) / sharePerPlayer
    const max = failed === undefined ? held.players * MAX_GROWTH : (held.players + failed.players) / 2
    const load = await measure(Math.max(held.players + step, step * Math.floor(Math.min(aimed, max) / step)))
    if (load.problem !== undefined) {
      failed = load
      continue
    }
    // Further players cost less than the first. The bound keeps noise from making them seem free.
    const slope = (load.cpuShare - held.cpuShare) / (load.players - held.players)
    sharePerPlayer = Math.max(slope, load.cpuShare / load.players / (load.hasExtras === held.hasExtras ? 2 : 1))
    held = load
  }
  if (isFull()) return held
  const why = failed === undefined ? `after ${maxTries} steps` : `at ${failed.players} players: ${failed.problem}`
  return { ...held, problem: `the core is not full; the search ended ${why}` }
}
