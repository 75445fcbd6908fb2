/**
 * Players whose `onJoin` is `async` and still runs. They have a seat, but are not in the room yet: they are in no list,
 * and get nothing. They are in as soon as `onJoin` is done.
 */
import { NetError } from '@tickmesh/shared'
import type { ServerPlayer } from '../players/player.ts'
import type { HookRunner } from '../rules/hook-runner.ts'

interface Join {
  readonly player: ServerPlayer
  readonly untilMs: number
  isDone: boolean
  /** True if `onJoin` has succeeded before the player left, so that it could not notice that. */
  owesLeave: boolean
  error: unknown
}

/** What becomes of a player whose `onJoin` is over. */
interface JoinOutcome {
  accept(player: ServerPlayer): void
  refuse(player: ServerPlayer, error: unknown): void
}

/** After this time, the player is refused. Clients wait for 15 s, so they still learn the reason. */
const MAX_JOIN_MS = 10_000

export class PendingJoins {
  private joins: Join[] = []
  private readonly hookRunner: HookRunner
  private readonly outcome: JoinOutcome

  constructor(hookRunner: HookRunner, outcome: JoinOutcome) {
    this.hookRunner = hookRunner
    this.outcome = outcome
  }

  get size(): number {
    return this.joins.length
  }

  get pending(): number {
    return this.joins.reduce((count, { isDone }) => (isDone ? count : count + 1), 0)
  }

  get players(): readonly ServerPlayer[] {
    return this.joins.map(({ player }) => player)
  }

  add(player: ServerPlayer, result: PromiseLike<unknown>, nowMs: number): void {
    const join: Join = { player, untilMs: nowMs + MAX_JOIN_MS, isDone: false, owesLeave: false, error: undefined }
    this.joins.push(join)
    player.stay.isJoining = true
    player.stay.runningHooks++
    const done = (error?: unknown): void => {
      join.isDone = true
      join.error = error
      join.owesLeave = error === undefined && player.stay.state === 'here'
      player.stay.isJoining = false
      player.stay.runningHooks--
    }
    this.hookRunner.count(result).then(
      () => done(),
      (error: unknown) => {
        done(error ?? new Error('rules.onJoin was rejected without a reason'))
        // The player has left, so there is no refusal that could log the error.
        if (!player.connection.isOpen) this.hookRunner.failed('onJoin', error, player)
      },
    )
  }

  /** Whether the player's `onJoin` has succeeded, although no tick has let the player in yet. */
  owesLeave(player: ServerPlayer): boolean {
    return this.joins.some((join) => join.player === player && join.owesLeave)
  }

  /** Call this when a player leaves. Returns whether its `onJoin` was not over yet. */
  remove(player: ServerPlayer): boolean {
    const count = this.joins.length
    this.joins = this.joins.filter((join) => join.player !== player)
    return this.joins.length < count
  }

  /** Lets players in whose `onJoin` has succeeded, and refuses those for whom it failed or takes too long. */
  settle(nowMs: number): void {
    const { outcome } = this
    // `remove` makes a new list, so this loop still sees everybody, in the order in which they came.
    for (const join of this.joins) {
      // If the connection has ended, the player leaves as soon as that is reported.
      if (!join.player.connection.isOpen || (!join.isDone && nowMs < join.untilMs)) continue
      const { player, isDone, error } = join
      this.remove(player)
      if (!isDone) outcome.refuse(player, tooSlow())
      else if (error === undefined) outcome.accept(player)
      else outcome.refuse(player, error)
    }
  }
}

function tooSlow(): NetError {
  const problem = `the server could not let you in within ${MAX_JOIN_MS / 1000} s.`
  return new NetError('TIMED_OUT', problem, 'Try again.')
}
