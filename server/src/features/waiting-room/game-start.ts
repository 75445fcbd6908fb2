/**
 * Calls the `start` of a waiting room when all humans are ready, or when the host asks for it. Each attempt uses up the
 * ready buttons, so one that fails is repeated only when the players press them again.
 */
import { NetError } from '@tickmesh/shared'
import type { Room, Timer } from '../../room/api/rules-api.ts'
import type { WaitingRoomRules } from '../../room/api/waiting-room-api.ts'
import type { RoomClosePolicy } from '../../room/lifecycle/room-close-policy.ts'
import type { Match } from '../../room/match/match.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { Continuation, HookRunner } from '../../room/rules/hook-runner.ts'
import type { TickTimers } from '../../room/rules/tick-timers.ts'

export interface GameStartParts {
  readonly match: Match
  readonly players: readonly ServerPlayer[]
  readonly hooks: HookRunner
  readonly timers: Pick<TickTimers, 'setAlarm'>
  readonly inbox: { readonly isHeld: boolean }
  readonly closePolicy: Pick<RoomClosePolicy, 'reason'>
  readonly options: { readonly isServerStopping?: (() => boolean) | undefined }
}

/** An `async` `start`. Its players stay ready meanwhile, so a room that resumes elsewhere calls `start` again. */
interface PendingStart {
  readonly players: readonly ServerPlayer[]
  readonly sinceTick: number
  readonly timeout: Timer
  /** Set once the promise has settled, or the time is over. */
  rest: Continuation | undefined
  hasFailed: boolean
}

const NAME = 'waitingRoom.start'
const MAX_START_MS = 10_000
const FAILED_TEXT = 'The game could not start. Try again.'

export class GameStart {
  /** True while a start is put off for a moment. The room must not go idle then. */
  isHeld = false
  readonly #rules: WaitingRoomRules
  readonly #parts: GameStartParts
  /** The host who wants to start without those who are not ready. */
  #requester: ServerPlayer | undefined
  #pending: PendingStart | undefined

  constructor(rules: WaitingRoomRules, parts: GameStartParts) {
    this.#rules = rules
    this.#parts = parts
  }

  request(host: ServerPlayer): void {
    this.#requester = host
  }

  update(): void {
    const { players, closePolicy, options } = this.#parts
    const pending = this.#pending
    this.isHeld = false
    if (pending === undefined ? !this.#isWanted() : pending.rest === undefined) return
    if (closePolicy.reason !== undefined || options.isServerStopping?.() === true) return
    // `room.players` has a player who is kicked or has left until its `onLeave`.
    this.isHeld = players.some(isLeaving)
    if (this.isHeld) return
    this.#pending = undefined
    if (pending === undefined || !this.#continue(pending)) this.#begin()
  }

  /** Runs in every tick, so it allocates nothing. */
  #isWanted(): boolean {
    const requester = this.#requester
    if (requester !== undefined && !(requester.seated && isReady(requester))) this.#requester = undefined
    const { players } = this.#parts
    let count = 0
    let isAnyConnected = false
    for (let i = 0; i < players.length; i++) {
      const player = players[i] as ServerPlayer
      if (!player.seated) continue
      if (takesPart(player)) count++
      else if (this.#requester === undefined) return false
      isAnyConnected ||= isReady(player) && !player.connection.isEnding
    }
    if (count >= this.#rules.minPlayers && isAnyConnected) return true
    this.#requester = undefined
    return false
  }

  #begin(): void {
    const { players, hooks, inbox, match } = this.#parts
    if (!this.#isWanted()) return
    // The room is about to move or to be stored, and its next server will start the game. A request would not get there.
    this.isHeld = this.#requester === undefined && (inbox.isHeld || hooks.calls.areAwaited)
    if (this.isHeld) return
    const playing = players.filter(takesPart)
    const forRules = playing.map((player) => player.forRules)
    this.#attempt(playing, match.tick, () => this.#ifWaiting(() => this.#rules.start(hooks.room, forRules)))
  }

  /** Returns false if the players have changed. What `start` has loaded for the former ones is then dropped. */
  #continue({ players, sinceTick, timeout, rest, hasFailed }: PendingStart): boolean {
    timeout.cancel()
    if (rest === undefined) return false
    const playing = this.#parts.players.filter(takesPart)
    const areSame = playing.length === players.length && playing.every((player, at) => player === players[at])
    if (hasFailed) this.#attempt(playing, sinceTick, rest)
    else if (areSame && this.#isWanted()) this.#attempt(playing, sinceTick, () => this.#ifWaiting(rest))
    else return false
    return true
  }

  /** The rules may have begun a game in another way. */
  #ifWaiting(run: () => unknown): unknown {
    return this.#rules.isWaiting(this.#parts.hooks.room) ? run() : undefined
  }

  #attempt(players: readonly ServerPlayer[], sinceTick: number, run: () => unknown): void {
    const humans = players.filter(isReady)
    this.#setReady(humans, false)
    try {
      const result = this.#parts.hooks.transact(undefined, run)
      if (result instanceof Promise) {
        this.#setReady(humans, true)
        return this.#await(result, players, sinceTick)
      }
    } catch (error) {
      this.#refuse(error)
    }
    this.#requester = undefined
  }

  #await(promise: Promise<unknown>, players: readonly ServerPlayer[], sinceTick: number): void {
    const { hooks, timers } = this.#parts
    const timeout = timers.setAlarm(sinceTick, MAX_START_MS, () => {
      if (pending.rest !== undefined) return
      pending.hasFailed = true
      pending.rest = throwTooSlow
    })
    const pending: PendingStart = { players, sinceTick, timeout, rest: undefined, hasFailed: false }
    this.#pending = pending
    promise.catch(() => {
      pending.hasFailed = true
    })
    hooks.defer(promise, {
      name: NAME,
      isWanted: () => pending.rest === undefined,
      // The rest waits for this tick's joins and leaves.
      resume(rest) {
        pending.rest = rest
      },
    })
  }

  #refuse(error: unknown): void {
    const { hooks, players } = this.#parts
    hooks.failed(NAME, error, undefined, { outcome: 'The players have to get ready again.' })
    const text = error instanceof NetError && error.code === 'REQUEST_REFUSED' ? String(error.text) : FAILED_TEXT
    hooks.call('waitingRoom.warn', undefined, (_rules, room) => {
      for (const { seated, forRules } of players) if (seated) (room as Room).warn(forRules, text)
    })
  }

  #setReady(humans: readonly ServerPlayer[], isReady: boolean): void {
    this.#parts.hooks.call('waitingRoom.ready', undefined, () => {
      for (const { attributes } of humans) attributes.merge({ isReady })
    })
  }
}

/** A bot needs no ready button. */
function takesPart(player: ServerPlayer): boolean {
  return player.seated && (player.who.isBot === true || isReady(player))
}

function isReady({ who, attributes }: ServerPlayer): boolean {
  return who.isBot !== true && attributes.now.isReady === true
}

function isLeaving({ seated, leaveReason, connection }: ServerPlayer): boolean {
  return seated && (leaveReason !== undefined || connection.endReason !== undefined)
}

function throwTooSlow(): never {
  throw new NetError('TIMED_OUT', `start did not finish within ${MAX_START_MS / 1000} s.`, 'Load less there.')
}
