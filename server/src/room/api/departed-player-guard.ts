/** What the rules do for a player who has left, because an `async` function or a timer did not notice it. */
import { NetError } from '@tickmesh/shared'
import type { Log } from '../../log/log-line.ts'
import { matchIdOf } from '../state/match-id.ts'

/** One player's time in a room. `async` functions of the rules may outlast it. */
export interface Presence {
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
  /** True while an `async` `onJoin` waits. The player is not in the room yet. */
  isJoining: boolean
}

export class LateCallError extends NetError {
  /** `call` is what the function has called, such as `room.send`. */
  constructor(call: string) {
    super(
      'BAD_STATE',
      `${call} came too late: the player has left while the function was waiting.`,
      'Check `player.hasLeft` in the function that writes. In `onLeave`, remove `async`, and write directly.',
    )
  }
}

interface LateRoom {
  readonly id: string
  readonly publicSeed: number
  readonly log: Log
  readonly development: boolean
}

/** Warns of late calls in one room. */
export class DepartedPlayerGuard {
  readonly room: string
  readonly matchId: string
  private readonly log: Log
  private readonly development: boolean
  /** The functions that the log has named. */
  private readonly warned = new Set<string>()

  constructor({ id, publicSeed, log, development }: LateRoom) {
    this.matchId = matchIdOf(id, publicSeed)
    this.room = id
    this.log = log
    this.development = development
  }

  /** Call this when the rules do something for a player. If it has left, warns in development. */
  check(player: string, presence: Presence, call: string): void {
    if (presence.state !== 'gone') return
    if (!this.development || this.warned.has(call)) return
    this.warned.add(call)
    const message = `${call} did nothing, because the player has left. In timers, and in the function that an async rule returns, look at \`player.hasLeft\` first.`
    this.log({ level: 'warn', event: 'player-has-left', message, room: this.room, player })
  }
}
