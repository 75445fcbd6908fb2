/** Lets the functions of `rules.interest` read the room in the middle of a step or a rule, and keeps that code from noticing. */
import { phase } from '@tickmesh/shared/internal'
import type { ReadOnlyScope } from '../../interest/read-only-scope-api.ts'
import type { Match } from './match.ts'
import type { RoomGuard } from './room-guard.ts'

export class ReadOnlyRoom implements ReadOnlyScope {
  readonly #match: Match
  readonly #guard: RoomGuard
  #wasInSteps = false
  #hadReadTimeLeft = false

  constructor(match: Match, guard: RoomGuard) {
    this.#match = match
    this.#guard = guard
  }

  enter(): void {
    const { sim } = this.#match
    this.#wasInSteps = phase.isInSteps
    this.#hadReadTimeLeft = sim.world.timerReads?.hasReadTimeLeft === true
    // Only writes outside of steps reach the transaction, which refuses them.
    phase.isInSteps = false
    phase.isInInterest = true
    if (sim.guard !== undefined) sim.guard.isSuspended = true
  }

  leave(): void {
    const { sim } = this.#match
    phase.isInSteps = this.#wasInSteps
    phase.isInInterest = false
    if (sim.guard !== undefined) sim.guard.isSuspended = false
    if (sim.world.timerReads !== undefined) sim.world.timerReads.hasReadTimeLeft = this.#hadReadTimeLeft
  }

  fail(error: unknown): void {
    this.#guard.failLater(error)
  }
}
