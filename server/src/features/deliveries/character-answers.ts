/**
 * Makes the calls of the effects that answer to a room's characters, and runs their handlers. The outbox has such an effect
 * before its first call, and until the save after its handler. So whatever becomes of this room, the next one that loads the
 * character finds either the effect or what the handler has done.
 */
import { NetError } from '@tickmesh/shared'
import { deliveryNamesOf, handlesAnswer, renamedEffect, type UntypedRules } from '../../room/api/check-rules.ts'
import { packedBytes } from '../../room/api/check-timer-and-effect-data.ts'
import { LateCallError } from '../../room/api/departed-player-guard.ts'
import type { HeldEffect } from '../../room/effects/answering-calls.ts'
import { PackedAnswer } from '../../room/effects/packed-answer.ts'
import type { PendingEffect } from '../../room/effects/replicated-side-effects.ts'
import type { SideEffectQueue } from '../../room/effects/side-effect-queue.ts'
import type { OwnedAnswers } from '../../room/extension/room-feature.ts'
import type { Match } from '../../room/match/match.ts'
import type { RoomOptions } from '../../room/match/room-options.ts'
import type { EffectAnswers } from '../../room/rules/effect-answers.ts'
import type { CharacterEffect } from '../../room/state/owned-effects-state.ts'
import type { Store } from '../../store/store-api.ts'
import type { LoadedCharacter } from '../characters/loaded-character.ts'
import type { RoomCharacters } from '../characters/room-characters.ts'
import type { SaveSession } from '../saves/save-session.ts'
import type { OwnedEffects } from './owned-effects.ts'

export interface CharacterAnswersParts {
  readonly match: Match
  readonly rules: UntypedRules
  readonly effects: SideEffectQueue
  readonly answers: EffectAnswers
  readonly handle: { wake(): void }
  readonly options: RoomOptions
  readonly characters: RoomCharacters
  readonly owned: OwnedEffects
  readonly run: SaveSession
  readonly database: Store
}

const MAX_OF_CHARACTER = 32
/** For the effects of a room that wait for a save. Those that are stored count among the room's unfinished effects. */
const MAX_UNSAVED = 4_000
const MAX_UNSAVED_BYTES = 16_777_216

export class CharacterAnswers implements OwnedAnswers {
  readonly #parts: CharacterAnswersParts
  /** The effects whose calls the room makes. */
  readonly #called = new Set<string>()
  /** The effects that the rules have no handler for. Each is logged once until its player leaves. */
  readonly #skipped = new Set<string>()
  readonly #deliveryNames: readonly string[]
  /** Whether the next tick must look at the effects. */
  #isDue = true
  /** The effect whose handler runs. That may queue another in its place, even if the player has as many as allowed. */
  #handling: string | undefined

  constructor(parts: CharacterAnswersParts) {
    this.#parts = parts
    this.#deliveryNames = deliveryNamesOf(parts.rules)
    parts.owned.listeners.add(() => this.#lookNextTick())
  }

  get busyBecause(): string | undefined {
    return this.#isDue ? 'an answer has arrived' : undefined
  }

  of(player: object, name: string, held: readonly HeldEffect[]): { add(effect: PendingEffect): void } | undefined {
    const { characters, run, match, options } = this.#parts
    const slot = characters.slotOf(player)
    const owner = slot?.key
    if (slot === undefined || owner === undefined) return undefined
    if (slot.isLeft || run.state === 'ending' || run.state === 'over') throw new LateCallError('room.effect')
    this.#refuseIfFull(owner, name, player, held)
    const place = { owner, game: match.game.id, room: options.id }
    return { add: ({ id, data }) => this.#save(slot, { ...place, id, name, data, stage: 'new' }) }
  }

  #refuseIfFull(owner: string, name: string, player: object, held: readonly HeldEffect[]): void {
    const { owned } = this.#parts
    const { all } = owned
    const isAwaited = ({ id, stage }: CharacterEffect) => stage !== 'handled' && id !== this.#handling
    const own = owned.of(owner).filter(isAwaited)
    if (own.length + held.filter(({ asker }) => asker === player).length >= MAX_OF_CHARACTER)
      throw cannotQueue(name, `its player already waits for ${MAX_OF_CHARACTER} answers`)
    const unsaved = [
      ...all.filter(({ stage }) => stage === 'new').map(({ data }) => packedBytes(data)),
      ...held.filter(({ asker }) => asker !== undefined).map(({ bytes }) => bytes),
    ]
    const bytes = unsaved.reduce((sum, one) => sum + one, 0)
    if (unsaved.length >= MAX_UNSAVED || bytes >= MAX_UNSAVED_BYTES)
      throw cannotQueue(name, `${unsaved.length} effects of this room, with ${bytes} bytes, wait for the database`)
  }

  #save(slot: LoadedCharacter, effect: CharacterEffect): void {
    this.#parts.owned.set(effect)
    slot.saveNow()
  }

  run(): void {
    if (!this.#isDue) return
    const { owned, characters, run, rules } = this.#parts
    this.#isDue = false
    // The database may have given the characters to another room. The save that settles this makes the effects due again.
    if (run.state !== 'open') return
    for (const effect of owned.all) {
      const slot = characters.holderOf(effect.owner)
      if (effect.stage !== 'stored' || slot?.player.seated !== true || this.#skipped.has(effect.id)) continue
      if (effect.isParked === true) continue
      const { answer } = effect
      const name = this.#hasAnsweringEffect(effect.name) ? effect.name : renamedEffect(rules, effect.name)
      if (!this.#hasAnsweringEffect(name)) this.#skipUnknown(effect)
      else if (answer !== undefined) this.#handle(slot, { ...effect, name, answer })
      else if (!this.#called.has(effect.id)) this.#call({ ...effect, name })
    }
  }

  /** Whether the rules have an effect with this name, and its handler. */
  #hasAnsweringEffect(name: string): boolean {
    return handlesAnswer(this.#parts.rules, name) && !this.#deliveryNames.includes(name)
  }

  #skipUnknown({ id, name }: CharacterEffect): void {
    const { log, id: room } = this.#parts.options
    this.#skipped.add(id)
    const message = `a character waits for the answer of the effect ${name} (${id}), but there is no rules.answers.${name}. It stays in the database until the rules have that function.`
    log({ level: 'warn', event: 'answer-without-handler', message, room })
  }

  #call(effect: CharacterEffect): void {
    const { effects, owned } = this.#parts
    const { id, name, data, room } = effect
    const onResult = (result: unknown): void => {
      // The effect was parked, or `tickmesh dev` skips it.
      if (!(result instanceof PackedAnswer)) return
      this.#called.delete(id)
      this.#lookNextTick()
      owned.set({ ...effect, answer: result.json })
    }
    this.#called.add(id)
    // The tick that has queued it is saved, so it is final.
    effects.answering.start({ id, tick: 0, name, data }, { room, onResult })
  }

  #handle(slot: LoadedCharacter, effect: CharacterEffect & { readonly answer: string }): void {
    this.#handling = effect.id
    const isHandled = this.#parts.answers.handle(effect, slot.player)
    this.#handling = undefined
    if (isHandled) this.#save(slot, { ...effect, stage: 'handled', data: null, answer: undefined })
    else this.#isDue = true
  }

  #lookNextTick(): void {
    this.#parts.handle.wake()
    this.#isDue = true
  }

  joined(): void {
    this.#isDue = true
  }

  /** The effects of a player who has left belong to the outbox. */
  left(): void {
    const { owned, characters, effects, database } = this.#parts
    for (const effect of owned.all) {
      if (characters.holderOf(effect.owner) !== undefined) continue
      if (this.#called.delete(effect.id)) effects.answering.withdraw(effect.id, storingResult(database, effect.id))
      this.#skipped.delete(effect.id)
      if (effect.stage !== 'stored') continue
      if (effect.answer !== undefined) storeAnswer(database, effect.id, effect.answer)
      owned.delete(effect.id)
    }
  }
}

/** Spares the backend another call, perhaps days later. If this request is lost, that call is made. */
function storeAnswer(database: Store, id: string, answer: string): void {
  const settlement = { claimer: '', leaseMs: 0, done: [{ id, answer }], failed: [], running: [] }
  database.ask('settleEffects', settlement, () => {})
}

/** A running call keeps the returned function, which must not keep the room in memory. */
function storingResult(database: Store, id: string): (result: unknown) => void {
  return (result) => {
    if (result instanceof PackedAnswer) storeAnswer(database, id, result.json)
  }
}

function cannotQueue(name: string, why: string): NetError {
  const remedy = 'The player can try again later.'
  return new NetError('BAD_STATE', `the effect "${name}" cannot be queued, because ${why}.`, remedy)
}
