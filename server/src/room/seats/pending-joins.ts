/**
 * Players whose `async` `onJoin` still waits. They have a seat, but are not in the room yet: they are in no list, and get
 * nothing. They enter in the tick that runs the rest of the hook.
 */
import { NetError } from '@tickmesh/shared'
import type { ServerPlayer } from '../players/player.ts'
import type { Continuation, HookRunner } from '../rules/hook-runner.ts'

interface Join {
  readonly untilMs: number
  /** `done`: the hook has found its player still there, and has returned no function. So it counts as having run. */
  state: 'waiting' | 'settled' | 'done'
}

interface JoinOutcome {
  resume(player: ServerPlayer, continuation: Continuation): void
  refuse(player: ServerPlayer, error: unknown): void
}

/** After this time, the player is refused. Clients wait for 15 s, so they still learn the reason. */
const MAX_JOIN_MS = 10_000

export class PendingJoins {
  private readonly joins = new Map<ServerPlayer, Join>()
  private readonly hookRunner: HookRunner
  private readonly outcome: JoinOutcome

  constructor(hookRunner: HookRunner, outcome: JoinOutcome) {
    this.hookRunner = hookRunner
    this.outcome = outcome
  }

  get size(): number {
    return this.joins.size
  }

  /** How many hooks still wait for their promise. */
  get pending(): number {
    return [...this.joins.values()].filter(({ state }) => state === 'waiting').length
  }

  get players(): readonly ServerPlayer[] {
    return [...this.joins.keys()]
  }

  add(player: ServerPlayer, promise: Promise<unknown>, nowMs: number): void {
    const join: Join = { untilMs: this.joins.get(player)?.untilMs ?? nowMs + MAX_JOIN_MS, state: 'waiting' }
    this.joins.set(player, join)
    player.presence.isJoining = true
    const settle = (isDone: boolean) => {
      join.state = isDone ? 'done' : 'settled'
    }
    promise.then(
      (value) => settle(typeof value !== 'function' && player.presence.state === 'here'),
      () => settle(false),
    )
    this.hookRunner.defer(promise, {
      name: 'onJoin',
      player,
      // If the connection has ended, the player leaves as soon as that is reported.
      isWanted: () => this.joins.has(player) && player.connection.isOpen,
      resume: (continuation) => this.outcome.resume(player, continuation),
    })
  }

  /** Whether the player's `onJoin` has run, although the player is not in the room yet. */
  owesLeave(player: ServerPlayer): boolean {
    return this.joins.get(player)?.state === 'done'
  }

  /** Returns whether the player was joining. */
  remove(player: ServerPlayer): boolean {
    player.presence.isJoining = false
    return this.joins.delete(player)
  }

  refuseLate(nowMs: number): void {
    for (const [player, { untilMs }] of this.joins)
      if (nowMs >= untilMs && player.connection.isOpen) this.outcome.refuse(player, tooSlow())
  }
}

function tooSlow(): NetError {
  const problem = `the server could not let you in within ${MAX_JOIN_MS / 1000} s.`
  return new NetError('TIMED_OUT', problem, 'Try again.')
}
