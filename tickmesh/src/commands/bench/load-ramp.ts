/**
 * Searches for the largest number of rooms that a server can run without falling behind. It judges each measurement and
 * picks the number of rooms for the next one.
 */
import { MAX_BUSY_SHARE } from './client-load.ts'

export interface RampStep {
  readonly rooms: number
  readonly players: number
  /** CPU time of the server, as a share of one core. */
  readonly cpuShare: number
  readonly tickLatenessP99Ms: number
  /** The number of ticks that ran, divided by the number that should have run. */
  readonly ticksShare: number
  /** How often clients received the game's state, divided by how often the server should have sent it. */
  readonly statesShare: number
  /**
   * The number of inputs that were sent, divided by the number that should have been sent. Below 1, the process with
   * the simulated players is too slow.
   */
  readonly inputsShare: number
  /** The share of the time in which that process was busy. */
  readonly clientsBusyShare: number
}

/** If the server uses more than this share of a core, the core counts as full. */
const FULL_CORE = 0.97
const MIN_SHARE = 0.97
/** The next measurement aims at this share of a core. That is close to the limit, but not above it. */
const AIM = 0.93
const MAX_GROWTH = 2.5

/**
 * Returns why the server, or the process with the simulated players, could not keep up with this load. Undefined if
 * both could.
 */
export function refusal(step: RampStep, hz: number): string | undefined {
  // This comes first, because saturated clients also disturb the server, with which they share the machine.
  if (step.clientsBusyShare > MAX_BUSY_SHARE) return 'load process full'
  if (step.tickLatenessP99Ms > 500 / hz) return 'ticks late'
  if (step.cpuShare > FULL_CORE) return 'core full'
  if (step.ticksShare < MIN_SHARE) return 'ticks missing'
  if (step.statesShare < MIN_SHARE) return 'states missing'
  if (step.inputsShare < MIN_SHARE) return 'load process full'
  return undefined
}

/** Returns the number of rooms to try next, or undefined if the largest possible number is known precisely enough. */
export function nextRooms(steps: readonly RampStep[], hz: number, first: number): number | undefined {
  const held = maxHeld(steps, hz)
  const refused = Math.min(...steps.flatMap((step) => (refusal(step, hz) === undefined ? [] : step.rooms)))
  if (held === undefined)
    return refused === Number.POSITIVE_INFINITY ? first : refused > 1 ? Math.floor(refused / 2) : undefined
  const aimed = Math.floor((held.rooms * AIM) / held.cpuShare)
  const max = Math.min(Math.floor(held.rooms * MAX_GROWTH), refused - 1)
  const next = Math.min(max, Math.max(aimed, Math.ceil(held.rooms * 1.05)))
  const middle = refused < Number.POSITIVE_INFINITY ? Math.floor((held.rooms + refused) / 2) : next
  const tried = Math.min(next, Math.max(middle, held.rooms))
  return tried <= held.rooms * 1.04 ? undefined : tried
}

export function maxHeld<Step extends RampStep>(steps: readonly Step[], hz: number): Step | undefined {
  let max: Step | undefined
  for (const step of steps) if (refusal(step, hz) === undefined && step.rooms > (max?.rooms ?? 0)) max = step
  return max
}

/** The smallest step above the largest step that the server held. */
export function firstRefused<Step extends RampStep>(steps: readonly Step[], hz: number): Step | undefined {
  const heldRooms = maxHeld(steps, hz)?.rooms ?? 0
  return steps.filter(({ rooms }) => rooms > heldRooms).toSorted((one, other) => one.rooms - other.rooms)[0]
}

/** Says what keeps a server from holding more players. */
export function rampEnd(steps: readonly RampStep[], hz: number): string {
  const [held, refused] = [maxHeld(steps, hz), firstRefused(steps, hz)]
  if (refused !== undefined) return `${refusal(refused, hz)} at ${refused.players} players`
  return `no step was refused, and the last one used ${Math.round((held?.cpuShare ?? 0) * 100)} % of the core`
}
