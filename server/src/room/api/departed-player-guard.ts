/** What the rules do for a player who has left, because an `async` function or a timer did not notice it. */
import { NetError } from '@tickmesh/shared'
import type { Log } from '../../log/log-line.ts'
import { matchIdOf } from '../state/match-id.ts'

/** One player's time in a room. `async` functions of the rules may outlast it. */
export interface Stay {
  readonly seat: number
  /** The room's check of calls for players who have left. Undefined for spectators. */
  readonly lateCalls: DepartedPlayerGuard | undefined
  /** Wakes the player's room. Undefined for spectators. */
  readonly wakeRoom?: (() => void) | undefined
  /**
   * - here: the player is in the room, is joining, or may still come back.
   * - leaving: the player has left for good, but `onLeave` is not over yet.
   * - gone: the player is not in the room any more, or did not get in.
   */
  state: 'here' | 'leaving' | 'gone'
  /** True while an `async` `onJoin` runs for the player. It is not in the room yet, or has left already. */
  isJoining: boolean
  runningHooks: number
}

/** One call of the rules. */
export interface CallContext {
  readonly matchId: string
  /** The stay of the player that the hook or handler got as its argument. Undefined for a call without a player. */
  readonly stay: Stay | undefined
  /** Called when this call changes saved data or queues an effect. */
  readonly onLastingChange?: (() => void) | undefined
  /** True if no tick runs before the call has ended, so that no crash can split it. */
  readonly holdsTicks?: boolean | undefined
  /** True until the promise that the function has returned is settled. */
  isWaiting: boolean
}

export type PromiseState = 'pending' | 'fulfilled' | 'rejected'

/** Knows to which call the running code of the rules belongs, also after an `await`. */
export interface Caller {
  context: CallContext | undefined
  stateOf(promise: PromiseLike<unknown>): PromiseState
  /** Calls `run` when the promise may have been settled, before any other code goes on after an `await`. */
  watch(promise: PromiseLike<unknown>, run: () => void): void
  /** Call this with a match's id before its rules, and without one after them. A hang or a crash is blamed on that match. */
  running(match?: string): void
}

export class LateCallError extends NetError {
  /** `call` is what the function has called, such as `room.send`. */
  constructor(call: string) {
    super(
      'BAD_STATE',
      `${call} came too late: the player has left while the function was waiting.`,
      'After each `await`, return if `player.hasLeft` is true.',
    )
  }
}

interface LateRoom {
  readonly id: string
  readonly publicSeed: number
  readonly log: Log
  readonly development: boolean
  readonly caller?: Caller | undefined
}

/** Decides about late calls in one room. Sockets of databases may keep this object for long, so it is small. */
export class DepartedPlayerGuard {
  readonly room: string
  readonly matchId: string
  private readonly log: Log
  private readonly development: boolean
  private readonly caller: Caller | undefined
  /** The functions that the log has named. */
  private readonly warned = new Set<string>()

  constructor({ id, publicSeed, log, development, caller }: LateRoom) {
    this.matchId = matchIdOf(id, publicSeed)
    this.room = id
    this.log = log
    this.development = development
    this.caller = caller
  }

  /** Call this when the rules do something for a player. If it has left, ends its `onJoin`, or warns in development. */
  check(player: string, stay: Stay, call: string): void {
    if (stay.state !== 'gone') return
    if (stay.isJoining && this.caller?.context?.stay === stay) throw new LateCallError(call)
    if (!this.development || this.warned.has(call)) return
    this.warned.add(call)
    const message = `${call} did nothing, because the player has left. After an \`await\` and in timers, look at \`player.hasLeft\` first.`
    this.log({ level: 'warn', event: 'player-has-left', message, room: this.room, player })
  }

  /** Returns the stay of the player for whom the rules run now, if it is in this room. */
  get callingStay(): Stay | undefined {
    const stay = this.caller?.context?.stay
    return stay?.lateCalls === this ? stay : undefined
  }
}
