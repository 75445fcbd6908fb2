/**
 * Runs `rules.answers`. An effect that answers stays in the room's state until its handler has run. The handler runs in a
 * tick, so one record has both its changes and the removal of the effect. A copy therefore has either both or neither,
 * and with neither it calls the effect's function again, under the same id.
 *
 * The effects of players with a character are kept by features/deliveries instead, and only their handlers run here.
 */
import { NetError } from '@tickmesh/shared'
import { copyPlain, cutText } from '@tickmesh/shared/internal'
import type { CheckedData } from '../api/check-timer-and-effect-data.ts'
import type { HeldEffect } from '../effects/answering-calls.ts'
import { PackedAnswer, unpackAnswer } from '../effects/packed-answer.ts'
import { EFFECTS, type PendingEffect } from '../effects/replicated-side-effects.ts'
import type { SideEffectQueue } from '../effects/side-effect-queue.ts'
import type { OwnedAnswers } from '../extension/room-feature.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ServerPlayer } from '../players/player.ts'
import { PlayerFacade } from '../players/player-facade.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable } from '../state/replicated-table.ts'
import { BackOff } from './back-off.ts'
import { mustNotWaitError } from './call-errors.ts'
import type { HookRunner } from './hook-runner.ts'

export interface AnswersParts {
  readonly match: Match
  readonly hooks: HookRunner
  readonly effects: SideEffectQueue
  readonly players: readonly ServerPlayer[]
  readonly handle: { wake(): void }
}

/** An effect with the JSON of its `PackedAnswer`. */
export type AnsweredEffect = Pick<PendingEffect, 'id' | 'name' | 'data'> & { readonly answer: string }

/** A call of a handler, for crash files. It has no id, with which a reader could repeat the effect. Seat 0 is no player. */
export type HandledAnswer = Omit<AnsweredEffect, 'id'> & { readonly seat: number }

type AnswerOptions = { readonly key?: unknown; readonly player?: unknown }

/** How much of an answer, and how many effects, a log line has. */
const MAX_LOGGED = 1_000
const MAX_NAMED = 10

export class EffectAnswers implements StateOwner {
  readonly state = EFFECTS
  /** Set if the rules have a `character`. */
  owned: OwnedAnswers | undefined
  /** What the newest tick has given to the rules, in case it fails. */
  readonly ofTick: HandledAnswer[] = []
  /** The answers of a crash file. The next tick gives them to the rules. */
  repeated: HandledAnswer[] = []
  readonly #parts: AnswersParts
  readonly #options: Pick<RoomOptions, 'id' | 'log'>
  readonly #awaited = new ReplicatedTable(EFFECTS)
  /** The effects whose handlers are due, in the order of their answers. */
  readonly #arrived = new Set<AnsweredEffect>()
  /** By the effect's id. */
  readonly #backOff: BackOff<string>
  #hasEnded = false

  constructor(parts: AnswersParts, options: RoomOptions) {
    this.#parts = parts
    this.#options = options
    this.#backOff = new BackOff(parts.match.game.tickRate)
  }

  get revision(): number {
    return this.#awaited.revision
  }

  get busyBecause(): string | undefined {
    return this.#arrived.size > 0 ? 'an answer has arrived' : undefined
  }

  /** Checks an effect that answers. Returns its player, and the function that queues it. */
  prepare(name: string, checked: CheckedData, { key, player }: AnswerOptions, held: readonly HeldEffect[]) {
    const { match, effects, hooks } = this.#parts
    const { occasion } = hooks
    if (key !== undefined) throw hasKey(name)
    const asker = this.#askerOf(name, player)
    const owned = asker && this.owned?.of(asker, name, held)
    const queue = (): void => {
      if (this.#hasEnded || hooks.isElsewhere) return void effects.add(match.openTick, name, checked)
      const effect = effects.answering.draw(match.openTick, name, checked.data, occasion)
      if (owned !== undefined) owned.add(effect)
      else this.#await({ ...effect, answerTo: asker?.id ?? '' })
    }
    return { asker, queue }
  }

  #askerOf(name: string, player: unknown): PlayerFacade | undefined {
    if (player === undefined) return undefined
    if (player instanceof PlayerFacade && PlayerFacade.guardOf(player) === this.#parts.hooks.lateCalls) return player
    throw new NetError(
      'BAD_ARGUMENT',
      `the \`player\` of the effect "${name}" is no player of this room.`,
      'Pass the `player` that your function has got, or one of `room.players`.',
    )
  }

  #await(effect: PendingEffect): void {
    const { effects, handle } = this.#parts
    const { answer } = effect
    this.#awaited.set(effect)
    if (answer !== undefined) return void this.#arrived.add({ ...effect, answer })
    const onResult = (result: unknown): void => {
      handle.wake()
      if (result instanceof PackedAnswer) return this.#await({ ...effect, answer: result.json })
      this.#awaited.delete(effect.id)
      this.#logUnhandled([effect], 'it was parked or skipped')
    }
    effects.answering.start(effect, { onResult })
  }

  /** Runs the handlers of all answers that have arrived. Call this in each tick, and before the room's last hooks. */
  run(): void {
    if (this.ofTick.length > 0) this.ofTick.length = 0
    if (this.repeated.length > 0) this.#repeat()
    if (this.#arrived.size > 0) for (const effect of this.#arrived) this.#deliver(effect)
    this.owned?.run()
  }

  #repeat(): void {
    for (const { seat, ...effect } of this.repeated.splice(0)) {
      const player = this.#parts.players.find((other) => other.seat === seat)
      this.handle({ ...effect, id: 'crash-file' }, player)
    }
  }

  #deliver(effect: AnsweredEffect): void {
    const answerTo = this.#awaited.get(effect.id)?.answerTo
    const player = this.#parts.players.find(({ id }) => id === answerTo)
    // The player's `async` `onJoin` still runs.
    if (player?.seated === false || !this.handle(effect, player)) return
    this.#arrived.delete(effect)
    this.#awaited.delete(effect.id)
  }

  /** Calls a handler, unless it has thrown lately. Returns false if the answer is not handled, so that it stays due. */
  handle(effect: AnsweredEffect, player: ServerPlayer | undefined): boolean {
    const { match } = this.#parts
    const { id, name, data, answer } = effect
    if (this.#backOff.waits(id, match.tick) && !match.isOver) return false
    this.ofTick.push({ name, data, answer, seat: player?.seat ?? 0 })
    const isHandled = this.call(effect, player)
    if (isHandled) this.#backOff.forget(id)
    else this.#backOff.threw(id, match.tick)
    return isHandled
  }

  /** Returns false if the handler has thrown. */
  call({ id, name, data, answer }: AnsweredEffect, player: ServerPlayer | undefined): boolean {
    const { hooks } = this.#parts
    hooks.occasion = { answer: id }
    try {
      const given = { id, data: copyPlain(data), player: player?.forRules, ...unpackAnswer(answer) }
      const result = hooks.transact(player, () => hooks.rules.answers?.[name]?.(hooks.room, given))
      if (result instanceof Promise)
        throw mustNotWaitError(`rules.answers.${name}`, 'Wait in an effect, whose answer then reaches a handler.')
      return true
    } catch (error) {
      const outcome = `It runs again later for the effect ${id}, whose answer is ${cutText(answer, MAX_LOGGED)}.`
      hooks.failed(`answers.${name}`, error, player, { outcome })
      return false
    } finally {
      hooks.occasion = undefined
    }
  }

  /**
   * Call this after the room's last hooks. A room that only `sleeps`, in the database or in a journal, keeps its
   * effects, and runs them again when it wakes. Otherwise they go on as ordinary effects.
   */
  end(sleeps: boolean): void {
    const { answering } = this.#parts.effects
    const unanswered = [...this.#awaited.values()]
    this.#hasEnded = true
    for (const { id } of unanswered) {
      if (sleeps) answering.withdraw(id)
      // The queue notes the same row from now on.
      else if (answering.makeOrdinary(id)) this.#awaited.forget(id)
      else this.#awaited.delete(id)
    }
    if (!sleeps && unanswered.length > 0) this.#logUnhandled(unanswered, 'the match has ended')
  }

  #logUnhandled(effects: readonly PendingEffect[], why: string): void {
    const which = effects.slice(0, MAX_NAMED).map(({ name, id }) => `${name} (${id})`)
    const more = effects.length > MAX_NAMED ? ` and ${effects.length - MAX_NAMED} more` : ''
    const message = `rules.answers does not run for ${which.join(', ')}${more}, because ${why}. An answer outlasts its match only if room.effect gets a player with a character.`
    this.#options.log({ level: 'warn', event: 'answers-unhandled', message, room: this.#options.id })
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.#awaited.note(notes, which)
  }

  /** The queue has adopted the same rows, as ordinary effects. */
  adopt({ stateTables }: ResumeContext): void {
    for (const effect of stateTables.rowsOf(EFFECTS)) {
      if (effect.answerTo === undefined) continue
      this.#parts.effects.answering.withdraw(effect.id)
      this.#await(effect)
    }
  }
}

function hasKey(name: string): NetError {
  return new NetError(
    'BAD_ARGUMENT',
    `the effect "${name}" answers, so it cannot have a key. A newer effect would replace it, and its answer would be lost.`,
    'Leave out `key`.',
  )
}
