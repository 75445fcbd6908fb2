/** Calls the rules' function for a request, and sends the player its answer, its refusal, or that it has failed. */

import { NetError } from '@tickmesh/shared'
import {
  ANSWER_INDEX,
  ANSWERED,
  cutText,
  FAILED,
  isMessageOnly,
  MAX_WAITING_REQUESTS,
  REFUSED,
  REQUEST_NUMBER,
  type RequestField,
  TOO_MANY,
} from '@tickmesh/shared/internal'
import { errorOf } from '../../log/game-error-log-line.ts'
import { packToClient } from '../connection/player-connection.ts'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from '../players/player.ts'
import { endIdle } from '../players/player-idle-mode.ts'
import type { Continuation, HookRunner } from '../rules/hook-runner.ts'

type Values = Readonly<Record<string, unknown>>

export interface Changes {
  /** Sends a player the attributes that have changed. */
  tell(player: ServerPlayer): void
}

interface Asked {
  readonly player: ServerPlayer
  readonly name: string
  readonly request: RequestField
  /** 0 if the client wants no answer. */
  readonly number: unknown
}

/** Longer texts of refusals are cut, in UTF-16 code units. */
const MAX_REFUSAL_LENGTH = 1_000

export class RpcResponder {
  private readonly match: Match
  private readonly hookRunner: HookRunner
  private readonly changes: Changes

  constructor(match: Match, hookRunner: HookRunner, changes: Changes) {
    this.match = match
    this.hookRunner = hookRunner
    this.changes = changes
  }

  handle(player: ServerPlayer, name: string, request: RequestField, received: Values): void {
    const { hookRunner } = this
    const { [REQUEST_NUMBER]: number, ...values } = received
    const asked = { player, name, request, number }
    // A client's own limit does not count the requests that have timed out, and other clients may have no limit.
    if (player.messages.unanswered >= MAX_WAITING_REQUESTS) return this.send(asked, TOO_MANY)
    this.call(asked, () => hookRunner.rules.messages?.[name]?.(hookRunner.room, player.forRules, values))
  }

  private call(asked: Asked, run: () => unknown): void {
    let send = (): void => {}
    let saved: Promise<void> | undefined
    const options = {
      finish: (result: unknown) => {
        send = this.answer(asked, result)
      },
      onSave: (promise: Promise<void>) => {
        saved = promise
      },
    }
    try {
      const result = this.hookRunner.transact(asked.player, run, options)
      if (result instanceof Promise) this.defer(asked, result, (continuation) => this.call(asked, continuation))
      else if (saved === undefined) send()
      // The call has counted, so it must not be reported as failed. If the save fails, the room has moved or is lost.
      else
        this.defer(
          asked,
          saved.then(send, () => {}),
          () => {},
        )
    } catch (error) {
      this.fail(asked, error)
    }
  }

  private defer({ name, player }: Asked, promise: Promise<unknown>, next: (continuation: Continuation) => void): void {
    player.messages.unanswered++
    const resume = (continuation: Continuation): void => {
      player.messages.unanswered--
      next(continuation)
    }
    this.hookRunner.defer(promise, { name: `messages.${name}`, player, resume })
  }

  /** Returns a function that sends the result. Throws if that does not match the declared answer. */
  private answer(asked: Asked, result: unknown): () => void {
    const { name, request, player } = asked
    // A function that has found its player gone may return anything.
    if (!this.canReach(player)) return () => {}
    const names = Object.keys(request.answer)
    if (names.length > 0 && result === undefined)
      throw new NetError(
        'BAD_ARGUMENT',
        `rules.messages.${name} returned no answer.`,
        `Return { ${names.join(', ')} }, or throw new NetError('REQUEST_REFUSED', why).`,
      )
    const content = names.length === 0 ? [] : request.answerCoding.encode(result, `${name}.answer`)
    return () => {
      this.send(asked, ANSWERED, content)
      this.hookRunner.tap?.('to', player.seat, `${name} (answer)`, names.length === 0 ? undefined : result)
    }
  }

  /** Only a refusal reaches the client with its text. Any other error may contain secrets, and goes to the log. */
  private fail(asked: Asked, error: unknown): void {
    const { player, name } = asked
    this.hookRunner.tap?.('to', player.seat, `${name} (error)`, errorOf(error).message)
    if (error instanceof NetError && error.code === 'REQUEST_REFUSED')
      return this.send(asked, REFUSED, cutText(String(error.text), MAX_REFUSAL_LENGTH))
    this.hookRunner.failed(`messages.${name}`, error, player)
    this.send(asked, FAILED)
  }

  private canReach({ presence }: ServerPlayer): boolean {
    return presence.state === 'here' && !this.hookRunner.isElsewhere
  }

  private send({ player, number }: Asked, outcome: number, content: unknown = null): void {
    if (number === 0 || !this.canReach(player)) return
    player.presence.wakeRoom?.()
    // The client waits for the snapshot of the answer's tick. If no snapshot can show an effect, any will do.
    const { game, openTick } = this.match
    const tick = isMessageOnly(game) && game.events.length === 0 ? 0 : openTick
    if (tick > 0) endIdle(player, this.match)
    player.snapshots.idle.answerTick = tick
    const bytes = packToClient({ t: 'msg', i: ANSWER_INDEX, v: [number, tick, outcome, content] })
    this.changes.tell(player)
    player.connection.sendMessage(bytes)
  }
}
