import type { Scheduler } from '@tickmesh/shared/internal'

/** What bots need from outside. Tests pass virtual time and seeded random numbers. */
export interface BotEnvironment {
  readonly scheduler: Scheduler
  /** Returns a random number from 0 to below 1. */
  readonly random: () => number
  /** Called when the game's code has thrown an error while a bot ran it, and when a bot sends too much. */
  readonly report: (error: unknown) => void
}
