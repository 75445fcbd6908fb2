/**
 * Calls the game's server code, its rules. Their functions may be `async`, for example to wait for a database. The tick
 * does not wait for them. If such a function fails later, the log says so, and the match goes on.
 */
import { isThenable } from '../../log/catch-game-errors.ts'
import { failureLine } from '../../log/game-error-log-line.ts'
import type { UntypedRules } from '../api/check-rules.ts'
import { DepartedPlayerGuard, LateCallError, type Stay } from '../api/departed-player-guard.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ServerPlayer } from '../players/player.ts'
import { HookChanges } from './hook-changes.ts'
import { PendingAsyncHooks } from './pending-async-hooks.ts'
import type { RulesDiagnostics } from './rules-diagnostics.ts'

export class HookRunner {
  readonly rules: UntypedRules
  room: object = {}
  readonly checks: RulesDiagnostics
  readonly lateCalls: DepartedPlayerGuard
  readonly changes: HookChanges
  /** True once another `room` object runs the match, here or in another process. */
  isElsewhere = false
  /** True once this process has called `onCreate` or `onRestore` for the match. It then owes the last hooks. */
  hasBegun = false
  readonly calls = new PendingAsyncHooks()
  /** Gets each message of the game while a console looks at the room. `who` is a seat, or else names several players. */
  tap: ((way: 'from' | 'to', who: number | string, name: string, values: unknown) => void) | undefined = undefined
  private readonly options: RoomOptions

  constructor(rules: UntypedRules, checks: RulesDiagnostics, options: RoomOptions, match: Match) {
    this.rules = rules
    this.checks = checks
    this.options = options
    this.lateCalls = new DepartedPlayerGuard(options)
    this.changes = new HookChanges(match, rules, options)
  }

  onTick(): void {
    const { rules, room, checks } = this
    this.calls.hasEnded = false
    try {
      const result = rules.onTick?.(room)
      if (isThenable(result)) checks.repeated(rules, this.ended(result, 'onTick'), () => 'rules.onTick')
    } catch (error) {
      checks.caught('onTick', error)
    }
  }

  /** Call this before a function about a player, to recognize its late calls. Pass the result to `exit` after it. */
  enter(player: ServerPlayer | undefined): Stay | undefined {
    const { caller } = this.options
    const before = caller?.stay
    caller?.running(this.lateCalls.matchId)
    this.callFor(player?.stay)
    return before
  }

  exit(before: Stay | undefined): void {
    this.callFor(before)
    this.options.caller?.running()
  }

  /** Sets the player who causes the following hook calls. */
  callFor(stay: Stay | undefined): void {
    const { caller } = this.options
    if (caller !== undefined && caller.stay !== stay) caller.stay = stay
  }

  /** Calls a function such as `onLeave`, without which the match can go on. If it throws, that is only logged. */
  call(name: string, player: ServerPlayer | undefined, run: (rules: UntypedRules, room: object) => unknown): void {
    const before = this.enter(player)
    this.changes.transactions.beginFinal()
    try {
      const result = run(this.rules, this.room)
      this.changes.transactions.returned(result, '', name, player?.stay)
      if (isThenable(result)) this.watch(result, name, player)
    } catch (error) {
      this.changes.transactions.threw('', name)
      this.failed(name, error, player)
    } finally {
      this.exit(before)
    }
  }

  /** Call this with what an `async` function of the rules returned. `name` is its name, such as `onLeave`. */
  watch(result: PromiseLike<unknown>, name: string, player?: ServerPlayer): void {
    void this.ended(result, name, player)
  }

  /** Like `watch`. Resolves when the function is over, even if it has failed. */
  ended(result: PromiseLike<unknown>, name: string, player?: ServerPlayer): Promise<void> {
    if (player !== undefined) player.stay.runningHooks++
    const done = (): void => {
      if (player !== undefined) player.stay.runningHooks--
      if (this.isElsewhere) this.tooLate(name, player)
    }
    return this.count(result).then(done, (error: unknown) => {
      done()
      this.failed(name, error, player)
    })
  }

  /** Counts a function as running until its promise is settled, which this returns. */
  count(result: PromiseLike<unknown>): Promise<unknown> {
    return this.calls.add(result, this.options.clock.nowMs())
  }

  failed(name: string, error: unknown, player: ServerPlayer | undefined): void {
    const { log } = this.options
    const where = this.where(player)
    if (error instanceof LateCallError)
      return log({
        level: 'info',
        event: 'hook-too-late',
        message: `rules.${name} ended early: ${error.text}`,
        ...where,
      })
    const event = name === 'onJoin' ? 'join-rule-failed' : isMessage(name) ? 'message-rule-failed' : 'hook-failed'
    log(failureLine(event, `rules.${name} failed. The match continues, but fix the function. The cause`, error, where))
  }

  private tooLate(name: string, player: ServerPlayer | undefined): void {
    const message = `the room was replaced while rules.${name} was waiting, because of a throw, a stop or a migration. What the function did to the room after that is lost. Use room.effect for what must not get lost.`
    this.options.log({ level: 'warn', event: 'hook-outlived-room', message, ...this.where(player) })
  }

  private where(player: ServerPlayer | undefined): { room: string; player?: string } {
    return { room: this.options.id, ...(player === undefined ? {} : { player: player.id }) }
  }
}

function isMessage(name: string): boolean {
  return name.startsWith('messages.')
}
