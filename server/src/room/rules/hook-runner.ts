/**
 * Calls the game's server code, its rules. Each call is a synchronous transaction: if it throws, it has changed nothing,
 * and the match goes on. A rule that returns a promise must not have written. It may resolve with a function, which is
 * then a call of its own.
 */
import { isThenable } from '../../log/catch-game-errors.ts'
import type { UntypedRules } from '../api/check-rules.ts'
import { DepartedPlayerGuard, LateCallError } from '../api/departed-player-guard.ts'
import type { Match, Occasion } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ServerPlayer } from '../players/player.ts'
import { returnedFunctionError, roomEndedBeforeHookError, wroteBeforeAwaitError } from './call-errors.ts'
import { FailedCalls, type FailureDetails } from './failed-calls.ts'
import { OnTickCaller } from './on-tick-caller.ts'
import { PendingAsyncHooks } from './pending-async-hooks.ts'
import type { RulesDiagnostics } from './rules-diagnostics.ts'

interface CallOptions {
  /** Gets the function's result, unless that is a promise, as a part of its transaction. */
  readonly finish?: (result: unknown) => void
  /** Called when the function changes saved data or queues an effect. */
  readonly onDurableChange?: () => void
  /** Called at the commit, if the function has called `room.save()`. */
  readonly onSave?: (saved: Promise<void>) => void
}

/** The rest of an `async` rule. It throws the promise's error, or calls its function, or returns its value. */
export type Continuation = () => unknown

export interface DeferredCall {
  /** The rule's name, such as `onLeave`. */
  readonly name: string
  readonly player?: ServerPlayer | undefined
  /** Runs the rest as a call. */
  resume(continuation: Continuation): void
  /** If this returns false, the rest does not run. */
  isWanted?(): boolean
  /** For `onCreate` and `onRestore`: the ticks wait for them, so they cannot wait for a tick. */
  readonly resumesWithoutTick?: boolean
}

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
  /** Set while `onLeave`, `onDispose` or a function of `answers` runs. Their effects are named after it. */
  occasion: Occasion | undefined = undefined
  /** The player and the options of the call that is on the stack. */
  player: ServerPlayer | undefined = undefined
  callOptions: CallOptions | undefined = undefined
  readonly onTick: OnTickCaller
  readonly calls = new PendingAsyncHooks()
  /** Gets each message of the game while a console looks at the room. `who` is a seat, or else names several players. */
  tap: ((way: 'from' | 'to', who: number | string, name: string, values: unknown) => void) | undefined = undefined
  private readonly options: RoomOptions
  private readonly match: Match
  private readonly handle: { wake(): void }
  /** Continues each `async` rule whose promise has settled, in that order. */
  private readonly due: (() => void)[] = []
  private hasEnded = false
  /** In development: where the call on the stack has first written. */
  private firstWrite: Error | undefined

  constructor(
    rules: UntypedRules,
    checks: RulesDiagnostics,
    options: RoomOptions,
    match: Match,
    handle: HookRunner['handle'],
  ) {
    this.rules = rules
    this.checks = checks
    this.options = options
    this.lateCalls = new DepartedPlayerGuard(options)
    this.failures = new FailedCalls(options)
    this.match = match
    this.handle = handle
    this.onTick = new OnTickCaller(this, match)
    const { listeners } = match.transaction
    listeners.onDurableChange = () => this.callOptions?.onDurableChange?.()
    listeners.onEntityWrite = (owner) => this.checkSeat(owner, 'a write to an entity')
    if (!options.development) return
    listeners.onFirstWrite = () => {
      this.firstWrite = new Error('the first write')
    }
  }

  /**
   * Runs one call of the rules, about `player` if there is one. Returns its result, or undoes it and throws its error.
   * If the result is a `Promise`, the call has changed nothing. Pass it to `defer`.
   */
  transact(player: ServerPlayer | undefined, run: () => unknown, options?: CallOptions): unknown {
    const { transaction } = this.match
    const { callOptions: outerOptions, player: outerPlayer } = this
    const { hasWritten } = transaction
    transaction.begin()
    transaction.hasWritten = false
    this.options.crashes?.running(this.lateCalls.matchId)
    this.callOptions = options
    this.player = player
    try {
      const result = this.checked(run(), options)
      transaction.commitCall()
      transaction.hasWritten ||= hasWritten
      return result
    } catch (error) {
      transaction.rollBack()
      transaction.hasWritten = hasWritten
      throw error
    } finally {
      this.callOptions = outerOptions
      this.player = outerPlayer
      this.options.crashes?.running()
    }
  }

  /** Throws if the running call's player had this seat and has left, because a new player may have it now. */
  checkSeat(seat: number, what: string): void {
    if (this.player?.seat === seat && this.player.presence.state === 'gone') throw new LateCallError(what)
  }

  private checked(result: unknown, options: CallOptions | undefined): unknown {
    // To ignore the function would lose its writes. But it may also be meant for later, like one that unsubscribes.
    if (typeof result === 'function') throw returnedFunctionError()
    if (!isThenable(result)) {
      options?.finish?.(result)
      return result
    }
    const promise = Promise.resolve(result)
    // If the call is undone, nothing waits for its promise.
    promise.catch(ignore)
    if (this.match.transaction.hasWritten) throw wroteBeforeAwaitError(this.firstWrite)
    return promise
  }

  /** Continues an `async` rule in the first tick after its promise has settled. Until then, it counts as running. */
  defer(promise: Promise<unknown>, call: DeferredCall): void {
    const beganAfterEnd = this.hasEnded
    const end = this.calls.begin(this.options.clock.nowMs())
    void Promise.allSettled([promise]).then(([outcome]) => {
      const resume = (): void => {
        end()
        if (!this.hasEnded && call.isWanted?.() !== false) call.resume(() => runContinuation(outcome))
        else this.discard(outcome, call, beganAfterEnd)
      }
      if (this.hasEnded || call.resumesWithoutTick === true) return resume()
      this.due.push(resume)
      this.handle.wake()
    })
  }

  /** Call this in each tick, and before the room's last hooks. */
  resumeDue(): void {
    while (this.due.length > 0) this.due.shift()?.()
  }

  /** Continues no more `async` rules. After the end, their writes would be lost while their effects still ran. */
  end(): void {
    this.hasEnded = true
    this.resumeDue()
  }

  private discard(
    outcome: PromiseSettledResult<unknown>,
    { name, player }: DeferredCall,
    beganAfterEnd: boolean,
  ): void {
    if (outcome.status === 'rejected') return this.failed(name, outcome.reason, player)
    if (typeof outcome.value !== 'function' || !this.hasEnded) return
    if (beganAfterEnd) return this.failed(name, roomEndedBeforeHookError(), player)
    const message = `the room ended or moved while rules.${name} was waiting, so the function that it returned does not run. Use room.effect for what must not get lost.`
    const { id: room, log } = this.options
    log({ level: 'warn', event: 'hook-outlived-room', message, room, ...(player && { player: player.id }) })
  }

  /** Calls a function such as `onLeave`, whose occasion does not return. If it throws, it is undone and reported. */
  call(name: string, player: ServerPlayer | undefined, run: (rules: UntypedRules, room: object) => unknown): void {
    try {
      const result = this.transact(player, () => run(this.rules, this.room))
      if (result instanceof Promise)
        this.defer(result, { name, player, resume: (continuation) => this.call(name, player, continuation) })
    } catch (error) {
      this.failed(name, error, player)
    }
  }

  /** Reports a call that was undone. Within a tick, its crash file takes the inputs as they are now. */
  failed(name: string, error: unknown, player: ServerPlayer | undefined, details?: FailureDetails): void {
    this.failures.add(name, error, player?.id, details)
  }
}

function runContinuation(outcome: PromiseSettledResult<unknown>): unknown {
  if (outcome.status === 'rejected') throw outcome.reason
  const { value } = outcome
  return typeof value === 'function' ? value() : value
}

function ignore(): void {}
