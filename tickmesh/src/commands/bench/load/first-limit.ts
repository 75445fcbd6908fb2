/** Says whether a server runs out of CPU time or of memory first, from how its memory grew between two steps. */
import { bytesForRooms, DEFAULT_LIMITS } from '@tickmesh/server/internal'

interface Measured {
  readonly playersPerCore: number | null
  readonly steps: readonly { players: number; serverMemoryMb: number | null; problem: string | null }[]
}

/** The smallest machine that `tickmesh deploy` rents. */
const SMALLEST_MB = 512

/** Returns no sentence if fewer than two steps were held, or the server's figures are unknown. */
export function firstLimitText({ playersPerCore, steps }: Measured): string[] {
  // Memory stays resident after a larger step, so only the steps before the first failure count.
  const failed = steps.findIndex(({ problem }) => problem !== null)
  const [first, ...others] = failed < 0 ? steps : steps.slice(0, failed)
  const last = others.at(-1)
  if (!playersPerCore || !first?.serverMemoryMb || !last?.serverMemoryMb || last.players <= first.players) return []
  const lastBytes = last.serverMemoryMb * 1e6
  const playerBytes = Math.max(1, (lastBytes - first.serverMemoryMb * 1e6) / (last.players - first.players))
  const playersIn = (mb: number) => Math.floor(last.players + (bytesForRooms(mb * 2 ** 20) - lastBytes) / playerBytes)
  const byCpu = Math.round(playersPerCore * DEFAULT_LIMITS.maxBusyShare)
  const machine = `On one core with ${SMALLEST_MB} MB`
  if (playersIn(SMALLEST_MB) >= byCpu)
    return [`${machine}, CPU time runs out before memory, and admission control stops at about ${byCpu} players.`]
  let enoughMb = 2 * SMALLEST_MB
  while (playersIn(enoughMb) < byCpu) enoughMb *= 2
  return [
    `${machine}, memory runs out first, at about ${Math.max(0, playersIn(SMALLEST_MB))} players.`,
    `With ${enoughMb / 1024} GB, CPU time does.`,
  ]
}
