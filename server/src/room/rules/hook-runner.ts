/**
 * Calls the game's server code, its rules. Each call is a transaction: if it throws, it has changed nothing, and the match
 * goes on. A function may be `async`, for example to wait for a database. The tick does not wait for it.
 */
import { isAsyncFunction } from '@tickmesh/shared/internal'
import { isThenable } from '../../log/catch-game-errors.ts'
import type { UntypedRules } from '../api/check-rules.ts'
import { type CallContext, DepartedPlayerGuard, type Stay } from '../api/departed-player-guard.ts'
import type { Match, Occasion } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ServerPlayer } from '../players/player.ts'
import { AsyncCall } from './async-call.ts'
import { AsyncStretches } from './async-stretches.ts'
import { BackOff } from './back-off.ts'
import { FailedCalls, type FailureDetails } from './failed-calls.ts'
import { PendingAsyncHooks } from './pending-async-hooks.ts'
import type { RulesDiagnostics } from './rules-diagnostics.ts'

interface CallOptions {
  /** Pass the game's function if it runs in most ticks. Its calls are then followed past an `await` only if it is `async`. */
  readonly frequent?: object | undefined
  /** Gets the function's result, as a part of its transaction. */
  readonly finish?: (result: unknown) => void
  /** Called when the function changes saved data or queues an effect, also after an `await`. */
  readonly onLastingChange?: () => void
  /** See `CallContext`. */
  readonly holdsTicks?: boolean
}

/** The frequent functions that have returned a promise. */
const seenAsync = new WeakSet<object>()

export class HookRunner {
  readonly rules: UntypedRules
  room: object = {}
  readonly checks: RulesDiagnostics
  readonly lateCalls: DepartedPlayerGuard
  readonly failures: FailedCalls
  /** True once another `room` object runs the match, here or in another process. */
  isElsewhere = false
  /** True once this process has called `onCreate` or `onRestore` for the match. It then owes the last hooks. */
  hasBegun = false
  /** Set while `onLeave`, `onDispose` or a function of `answers` runs, up to its first `await`. Their effects are named after it. */
  occasion: Occasion | undefined = undefined
  /** The player of the call that is on the stack. */
  player: ServerPlayer | undefined = undefined
  readonly calls = new PendingAsyncHooks()
  /** Gets each message of the game while a console looks at the room. `who` is a seat, or else names several players. */
  tap: ((way: 'from' | 'to', who: number | string, name: string, values: unknown) => void) | undefined = undefined
  private readonly options: RoomOptions
  private readonly match: Match
  private readonly stretches: AsyncStretches
  private readonly backOff: BackOff<'onTick'>
  private readonly ofOnTick: CallOptions
  /** Those of the call that is on the stack. */
  private running: CallOptions | undefined
  private readonly runOnTick = (): unknown => this.rules.onTick?.(this.room)

  constructor(rules: UntypedRules, checks: RulesDiagnostics, options: RoomOptions, match: Match) {
    this.rules = rules
    this.checks = checks
    this.options = options
    this.lateCalls = new DepartedPlayerGuard(options)
    this.failures = new FailedCalls(options)
    this.match = match
    this.stretches = new AsyncStretches(match, options.caller)
    this.backOff = new BackOff(match.game.tickRate)
    match.transaction.listeners.onLastingChange = () => (this.running ?? options.caller?.context)?.onLastingChange?.()
    this.ofOnTick = { frequent: rules.onTick }
  }

  /**
   * Runs one call of the rules, about `player` if there is one. Returns its result, or undoes it and throws its error.
   * For a function that returns a promise, the result is an `AsyncCall`.
   */
  transact(player: ServerPlayer | undefined, run: () => unknown, options?: CallOptions): unknown {
    const { stretches, lateCalls } = this
    const { transaction } = this.match
    const { caller } = this.options
    const frequent = options?.frequent
    const isFollowed = caller !== undefined && (!frequent || seenAsync.has(frequent) || isAsyncFunction(frequent))
    const onLastingChange = options?.onLastingChange
    const context = isFollowed
      ? {
          matchId: lateCalls.matchId,
          stay: player?.stay,
          onLastingChange,
          holdsTicks: options?.holdsTicks,
          isWaiting: false,
        }
      : undefined
    const { running, player: outerPlayer } = this
    const outer = caller?.context
    if (stretches.running === 0) stretches.close()
    const { changes, hasUnsavedChange } = transaction
    transaction.begin()
    transaction.hasUnsavedChange = false
    caller?.running(lateCalls.matchId)
    this.setContext(context)
    stretches.running++
    this.running = options
    this.player = player
    try {
      const result = run()
      if (isThenable(result)) {
        if (frequent !== undefined) seenAsync.add(frequent)
        return stretches.endFirst(result, context, transaction.changes !== changes, options?.finish)
      }
      options?.finish?.(result)
      transaction.commit()
      return result
    } catch (error) {
      transaction.rollBack()
      throw error
    } finally {
      stretches.running--
      this.running = running
      this.player = outerPlayer
      transaction.hasUnsavedChange = hasUnsavedChange
      this.setContext(outer)
      caller?.running()
    }
  }

  /** The stay of the player whose call goes on after an `await` at this moment. */
  get awaitingStay(): Stay | undefined {
    const context = this.options.caller?.context
    return context?.isWaiting === true && context.matchId === this.lateCalls.matchId ? context.stay : undefined
  }

  /** Call this before the room is changed by anything but its rules, as by a tick or its end. */
  endStretches(): void {
    if (this.stretches.running > 0) return
    this.stretches.close()
    // A call may have woken this room, and Node would take what follows for a part of it.
    this.setContext(undefined)
  }

  private setContext(context: CallContext | undefined): void {
    const { caller } = this.options
    if (caller !== undefined && caller.context !== context) caller.context = context
  }

  onTick(): void {
    const { rules, backOff } = this
    const { tick } = this.match
    this.calls.hasEnded = false
    if (rules.onTick === undefined || backOff.waits('onTick', tick)) return
    try {
      const result = this.transact(undefined, this.runOnTick, this.ofOnTick)
      if (result instanceof AsyncCall) this.followOnTick(result)
      else backOff.forget('onTick')
    } catch (error) {
      backOff.threw('onTick', tick)
      this.failed('onTick', error, undefined)
    }
  }

  private followOnTick(call: AsyncCall): void {
    const { backOff, match } = this
    const done = this.ended(call, 'onTick')
    const { hasFailed } = call
    if (hasFailed) backOff.threw('onTick', match.tick)
    void done.then(() => {
      if (!call.hasFailed) backOff.forget('onTick')
      else if (!hasFailed) backOff.threw('onTick', match.tick)
    })
    this.checks.repeated(this.rules, done, () => 'rules.onTick')
  }

  /** Calls a function such as `onLeave`, whose occasion does not return. If it throws, it is undone and reported. */
  call(name: string, player: ServerPlayer | undefined, run: (rules: UntypedRules, room: object) => unknown): void {
    try {
      const result = this.transact(player, () => run(this.rules, this.room))
      if (isThenable(result)) this.watch(result, name, player)
    } catch (error) {
      this.failed(name, error, player)
    }
  }

  /** Call this with what an `async` function of the rules returned. `name` is its name, such as `onLeave`. */
  watch(result: PromiseLike<unknown>, name: string, player?: ServerPlayer): void {
    void this.ended(result, name, player)
  }

  /** Like `watch`. Resolves when the function is over, even if it has failed. */
  ended(
    result: PromiseLike<unknown>,
    name: string,
    player?: ServerPlayer,
    detailsOf?: () => FailureDetails,
  ): Promise<void> {
    if (player !== undefined) player.stay.runningHooks++
    const done = (): void => {
      if (player !== undefined) player.stay.runningHooks--
      if (this.isElsewhere) this.tooLate(name, player)
    }
    return this.count(result).then(done, (error: unknown) => {
      done()
      const hasCommitted = result instanceof AsyncCall && result.hasCommitted
      this.failed(name, error, player, { ...detailsOf?.(), hasCommitted })
    })
  }

  /** Counts a function as running until its promise is settled, which this returns. */
  count(result: PromiseLike<unknown>): Promise<unknown> {
    return this.calls.add(result, this.options.clock.nowMs())
  }

  /** Reports a call that was undone. Within a tick, its crash file takes the inputs as they are now. */
  failed(name: string, error: unknown, player: ServerPlayer | undefined, details?: FailureDetails): void {
    this.failures.add(name, error, player?.id, details)
  }

  private tooLate(name: string, player: ServerPlayer | undefined): void {
    const message = `the room was replaced while rules.${name} was waiting, because of an error, a stop or a migration. What the function did to the room after that is lost. Use room.effect for what must not get lost.`
    const { id: room, log } = this.options
    log({ level: 'warn', event: 'hook-outlived-room', message, room, ...(player && { player: player.id }) })
  }
}
