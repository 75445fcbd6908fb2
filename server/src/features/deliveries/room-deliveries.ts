/**
 * Applies the deliveries of a room's players, each as one call. An edit is a delivery whose handler is built in: it
 * changes the character, and calls `onCharacterEdit`. A call that throws leaves its delivery pending, and runs again later.
 */
import { parseJson } from '@tickmesh/shared/internal'
import { deliveryNamesOf } from '../../room/api/check-rules.ts'
import { packDelivery } from '../../room/effects/packed-answer.ts'
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import type { Match } from '../../room/match/match.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import { BackOff } from '../../room/rules/back-off.ts'
import { mustNotWaitError } from '../../room/rules/call-errors.ts'
import type { EffectAnswers } from '../../room/rules/effect-answers.ts'
import type { HookRunner } from '../../room/rules/hook-runner.ts'
import type { SettledDelivery } from '../../store/delivery-api.ts'
import { packChange, type Values } from '../characters/character-data.ts'
import type { LoadedCharacter } from '../characters/loaded-character.ts'
import type { RoomCharacters } from '../characters/room-characters.ts'
import type { SavedField } from '../characters/saved-fields.ts'
import { differences, withChanges } from './admin-character-edits.ts'
import { idempotencyKeyOf } from './delivery-ids.ts'
import { type ArrivedDelivery, DeliveryReader, type DeliveryReaderParts } from './delivery-reader.ts'
import { appliedEdit, changesOf, refusedEdit, unpackEdit } from './pending-edit.ts'
import type { TriedDeliveries, TriedDelivery } from './tried-deliveries.ts'

export interface RoomDeliveriesParts extends Omit<DeliveryReaderParts, 'handlers' | 'onArrival'> {
  readonly match: Match
  readonly characters: RoomCharacters
  readonly hooks: HookRunner
  readonly players: readonly ServerPlayer[]
  readonly triedDeliveries: TriedDeliveries
  readonly answers?: EffectAnswers | undefined
  readonly handle: { wake(): void }
  /** The saved fields of all games that share the character. */
  allFields(): readonly SavedField[]
}

export class RoomDeliveries implements RoomFeature {
  readonly reader: DeliveryReader
  readonly #parts: RoomDeliveriesParts
  /** The deliveries whose call has thrown, by id. */
  readonly #backOff: BackOff<string>
  /** The players who have joined in this tick. Their deliveries wait for the next, whose crash file has their characters. */
  readonly #newcomers = new Set<ServerPlayer>()

  constructor(parts: RoomDeliveriesParts) {
    const handlers = deliveryNamesOf(parts.hooks.rules)
    this.reader = new DeliveryReader({ ...parts, handlers, onArrival: () => parts.handle.wake() })
    this.#parts = parts
    this.#backOff = new BackOff(parts.match.game.tickRate)
  }

  get busyBecause(): string | undefined {
    return this.reader.inbox.size > 0 ? 'a delivery has arrived' : undefined
  }

  joined(player: ServerPlayer): void {
    this.#newcomers.add(player)
  }

  afterRules(): void {
    if (this.#parts.triedDeliveries.repeated.length > 0) this.#repeat()
    // While the save session is in doubt, the database may have given the characters to another room.
    if (this.reader.inbox.size > 0 && this.#parts.run.state === 'open') this.#settleAll()
    if (this.#newcomers.size > 0) this.#newcomers.clear()
  }

  #repeat(): void {
    const { players, characters, triedDeliveries } = this.#parts
    for (const delivery of triedDeliveries.repeated.splice(0)) {
      const player = players.find(({ seat }) => seat === delivery.seat)
      const slot = player && characters.slotOf(player.forRules)
      if (slot !== undefined) this.#apply(delivery, slot)
    }
  }

  #settleAll(): void {
    for (const delivery of this.reader.inbox.values()) {
      const { id, owner, slot } = delivery
      const settled = slot.isLeft ? undefined : this.#settle(delivery)
      if (settled === undefined && !slot.isLeft) continue
      this.reader.inbox.delete(id)
      this.#backOff.forget(id)
      if (settled === undefined) continue
      this.#parts.settled.set({ ...settled, owner })
      slot.saveNow()
    }
  }

  /** Returns undefined if the delivery is still pending. */
  #settle({ id, handler, data, slot, isDropping }: ArrivedDelivery): SettledDelivery | undefined {
    const { player } = slot
    const { tick } = this.#parts.match
    if (isDropping === true) return { id, state: 'dropped' }
    if (!player.seated || this.#newcomers.has(player) || this.#backOff.waits(id, tick)) return undefined
    const settled = this.#apply({ seat: player.seat, id, ...(handler !== null && { handler }), data }, slot)
    if (settled === undefined) this.#backOff.threw(id, tick)
    return settled
  }

  #apply(delivery: TriedDelivery, slot: LoadedCharacter): SettledDelivery | undefined {
    const { id, handler, data } = delivery
    this.#parts.triedDeliveries.add(this.#parts.match.tick, delivery)
    if (handler === undefined) return this.#applyEdit(delivery, slot)
    const given = { id, name: handler, data: parseJson(data), answer: packDelivery(idempotencyKeyOf(id)) }
    return this.#parts.answers?.call(given, slot.player) === true ? { id, state: 'applied' } : undefined
  }

  #applyEdit({ id, data }: TriedDelivery, slot: LoadedCharacter): SettledDelivery | undefined {
    const { characters, hooks, allFields, log } = this.#parts
    const { player } = slot
    const edit = unpackEdit(data)
    // A newer build has sent the edit, and will apply it.
    if (edit.version > slot.data.content.version) return undefined
    characters.fieldSync?.refresh(player.seat)
    const before = slot.data
    /** Set once the edit fits. A later error is that of the rules. */
    let applied: SettledDelivery | undefined
    try {
      const result = hooks.transact(player, () => {
        const changed = withChanges(before.value, changesOf(edit, before.content.version))
        this.#replace(slot, packChange(characters.definition, allFields(), before, changed).value)
        const told = { id: edit.id, differences: differences(before.value, slot.value) }
        applied = appliedEdit(id, told.differences)
        return hooks.rules.onCharacterEdit?.(hooks.room, player.forRules, JSON.parse(JSON.stringify(told)))
      })
      if (result instanceof Promise)
        throw mustNotWaitError('rules.onCharacterEdit', 'Call your backend with room.effect.')
      return applied
    } catch (error) {
      if (applied !== undefined) {
        const outcome = `The edit ${JSON.stringify(edit.id)} is undone, too, and runs again later.`
        return void hooks.failed('onCharacterEdit', error, player, { outcome })
      }
      // The cause may contain the player's data, and the log outlasts an erasure.
      const message = `the edit ${JSON.stringify(edit.id)} does not fit the character any more, so nothing has changed. If its caller has not got the cause, "npx tickmesh account deliveries" lists it.`
      log({ level: 'warn', event: 'edit-refused', message, player: player.id })
      return refusedEdit(id, error)
    }
  }

  /** This also writes the saved fields. */
  #replace({ player, value: before }: LoadedCharacter, after: Values): void {
    this.#parts.characters.change([player.forRules], (draft: Record<string, unknown>) => {
      for (const name of Object.keys(before)) if (!Object.hasOwn(after, name)) delete draft[name]
      for (const [name, next] of Object.entries(after)) if (next !== before[name]) draft[name] = next
    })
  }
}
