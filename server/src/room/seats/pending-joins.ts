/**
 * Players whose `onJoin` is `async` and still runs. They have a seat, but are not in the room yet: they are in no list,
 * and get nothing. They are in as soon as `onJoin` is done.
 */
import { type CloseReason, NetError } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { NO_LINK } from '../connection/player-connection.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { AsyncCall } from '../rules/async-call.ts'
import type { HookRunner } from '../rules/hook-runner.ts'

interface Join {
  readonly player: ServerPlayer
  readonly call: AsyncCall
  readonly untilMs: number
  isDone: boolean
  /** True if `onJoin` has succeeded before the player left, so that it could not notice that. */
  hasSucceeded: boolean
  error: unknown
  /** Stands in for a lost connection, until the client is back. */
  standIn?: { readonly link: Link; readonly reason: CloseReason }
}

/** What becomes of a player whose `onJoin` is over. */
interface JoinOutcome {
  accept(player: ServerPlayer): void
  refuse(player: ServerPlayer, error: unknown, owesLeave: boolean): void
  /** The player's connection has ended. */
  leave(player: ServerPlayer, reason: CloseReason): void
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

  add(player: ServerPlayer, call: AsyncCall, nowMs: number): void {
    const untilMs = nowMs + MAX_JOIN_MS
    const join: Join = { player, call, untilMs, isDone: false, hasSucceeded: false, error: undefined }
    this.joins.push(join)
    player.stay.isJoining = true
    player.stay.runningHooks++
    const done = (error?: unknown): void => {
      join.isDone = true
      join.error = error
      join.hasSucceeded = error === undefined && player.stay.state === 'here'
      player.stay.isJoining = false
      player.stay.runningHooks--
    }
    this.hookRunner.count(call).then(
      () => done(),
      (error: unknown) => {
        done(error ?? new Error('rules.onJoin was rejected without a reason'))
        this.hookRunner.failed('onJoin', join.error, player, { hasCommitted: call.hasCommitted })
      },
    )
  }

  /** Whether the player's `onJoin` has succeeded, or has committed a change. */
  owesLeave(player: ServerPlayer): boolean {
    return this.joins.some((join) => join.player === player && (join.hasSucceeded || join.call.hasCommitted))
  }

  /**
   * Lets a join go on although its connection is lost, so that the client's retry finds it. The loss counts when the hook
   * is over. Returns false if the player's `onJoin` is not pending.
   */
  postponeLoss(player: ServerPlayer, reason: CloseReason): boolean {
    const join = this.joins.find((one) => one.player === player)
    if (join === undefined) return false
    const close = (ended: CloseReason): void => {
      if (player.connection.link === link) this.outcome.leave(player, ended)
    }
    const link: Link = { ...NO_LINK, close }
    join.standIn = { link, reason }
    player.connection.attach(link)
    return true
  }

  isLossPostponed(player: ServerPlayer): boolean {
    return this.joins.some(({ standIn }) => standIn?.link === player.connection.link)
  }

  /** Call this when a player leaves. Returns whether its `onJoin` was not over yet. */
  remove(player: ServerPlayer): boolean {
    const count = this.joins.length
    this.joins = this.joins.filter((join) => join.player !== player)
    return this.joins.length < count
  }

  /** Lets players in whose `onJoin` has succeeded, and refuses those for whom it failed or takes too long. */
  settle(nowMs: number): void {
    // `remove` makes a new list, so this loop still sees everybody, in the order in which they came.
    for (const join of this.joins) {
      // If the connection has ended, the player leaves as soon as that is reported.
      if (join.player.connection.isOpen && (join.isDone || nowMs >= join.untilMs)) this.end(join)
    }
  }

  private end({ player, call, isDone, error, standIn }: Join): void {
    const { outcome } = this
    this.remove(player)
    if (!isDone) {
      const timeout = tooSlow()
      this.hookRunner.failed('onJoin', timeout, player, { hasCommitted: call.hasCommitted })
      return outcome.refuse(player, timeout, call.hasCommitted)
    }
    if (error !== undefined) return outcome.refuse(player, error, call.hasCommitted)
    outcome.accept(player)
    if (standIn?.link === player.connection.link) outcome.leave(player, standIn.reason)
  }
}

function tooSlow(): NetError {
  const problem = `the server could not let you in within ${MAX_JOIN_MS / 1000} s.`
  return new NetError('TIMED_OUT', problem, 'Try again.')
}
