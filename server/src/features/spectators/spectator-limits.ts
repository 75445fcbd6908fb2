/**
 * Checks the option `spectators` of `serve`. It sets how many clients can watch a room without playing, and with which
 * delay. Without this option, nobody can watch.
 */
import { NetError } from '@tickmesh/shared'
import { MAX_SPECTATOR_DELAY_MS } from '@tickmesh/shared/internal'

export interface SpectatorLimits {
  /**
   * The longest delay that a spectator can choose, in ms. Default: 30,000, at most 120,000. Each room needs memory for
   * this time: about `maxDelayMs / 1000 * snapshotRate` snapshots, and the events and inputs of each tick. The memory
   * for snapshots is allocated as the room gets older.
   */
  readonly maxDelayMs: number
  /**
   * The shortest delay that a spectator can choose, in ms. Default: 0. Spectators can tell players what they see, so
   * choose a delay after which this no longer helps.
   */
  readonly minDelayMs: number
  /**
   * How many spectators one room can have at the same time. Default: 64. Spectators with the same delay share their
   * encoded snapshots.
   */
  readonly max: number
}

/** @internal */
export const DEFAULT_SPECTATORS: SpectatorLimits = { maxDelayMs: 30_000, minDelayMs: 0, max: 64 }

const MAX_SPECTATORS = 1000

/** Throws BAD_ARGUMENT if a limit is out of range. */
export function spectatorLimits(given: Partial<SpectatorLimits> | undefined): SpectatorLimits | undefined {
  if (given === undefined) return undefined
  const limits = { ...DEFAULT_SPECTATORS, ...given }
  const { maxDelayMs, minDelayMs, max } = limits
  if (!(maxDelayMs >= 0 && maxDelayMs <= MAX_SPECTATOR_DELAY_MS)) {
    const problem = `spectators.maxDelayMs is ${maxDelayMs}.`
    throw new NetError('BAD_ARGUMENT', problem, `Set it to 0 to ${MAX_SPECTATOR_DELAY_MS} ms.`)
  }
  if (!(minDelayMs >= 0 && minDelayMs <= maxDelayMs)) {
    throw new NetError(
      'BAD_ARGUMENT',
      `spectators.minDelayMs is ${minDelayMs}.`,
      `Set it to 0 to ${maxDelayMs} ms, which is your maxDelayMs.`,
    )
  }
  if (!(Number.isInteger(max) && max >= 1 && max <= MAX_SPECTATORS)) {
    const remedy = `Set it to a whole number from 1 to ${MAX_SPECTATORS}, or leave \`spectators\` out to allow no spectators.`
    throw new NetError('BAD_ARGUMENT', `spectators.max is ${max}.`, remedy)
  }
  return limits
}

/** Throws JOIN_REFUSED if the server allows no spectators, or not with this delay. */
export function checkDelay(limits: SpectatorLimits | undefined, delayMs: number): asserts limits is SpectatorLimits {
  if (limits === undefined) {
    throw new NetError('JOIN_REFUSED', 'this server does not allow spectators.', 'Join as a player.')
  }
  const { minDelayMs, maxDelayMs } = limits
  if (delayMs >= minDelayMs && delayMs <= maxDelayMs) return
  const problem = `a delay of ${delayMs} ms cannot be chosen here.`
  throw new NetError('JOIN_REFUSED', problem, `Choose one from ${minDelayMs} to ${maxDelayMs} ms.`)
}
