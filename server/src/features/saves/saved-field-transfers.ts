/**
 * Keeps each player's saved fields in the entity that `ownedBy(seat)` returns, by moving them at the moment of a spawn,
 * despawn or change of owner. This never touches a character, because steps must not run the game's `boards`.
 */
import { LOCKED_GONE, OBSERVED, UNLOCKED, type View, type WorldObserver } from '@tickmesh/shared/internal'
import type { Match } from '../../room/match/match.ts'
import { isPresent } from '../../room/match/seat-presence.ts'
import type { Values } from './character-data.ts'
import { rawOf, type SavedFieldStorage } from './saved-field-storage.ts'
import type { SavedField } from './saved-fields.ts'

export type Warn = (event: keyof typeof PROBLEMS, message: string) => void

/** A previous holder with a copy of the values, or a new entity. Observed until the world settles. */
interface Observed {
  readonly holding: SavedFieldStorage
  /** Only for a new entity: the saved fields that game code has set. */
  readonly set?: Set<SavedField>
}

const PROBLEMS = {
  'saved-field-given':
    "was set on a new entity, but a saved field gets the character's value. Despawn the player's old entity first, and set the field after the spawn, or in `initial`.",
  'saved-field-moved':
    "was written on an entity that no longer holds its player's value, so that player keeps the value, and loot taken from it is duplicated. Write it before the despawn or change of owner, in `onLeave`, or on the entity that ownedBy(seat) returns now.",
}

export class SavedFieldTransfers implements WorldObserver {
  /** Indexed by seat: the player's saved fields, with one `SavedFieldStorage` for each entity type that has any. */
  readonly holdings: (readonly SavedFieldStorage[] | undefined)[] = []
  readonly #match: Match
  readonly #warn: Warn
  readonly #observed = new Map<View, Observed>()
  readonly #despawned = new WeakMap<View, SavedFieldStorage>()
  #isUnsettled = false
  #isInSteps = false
  #warning: Parameters<Warn> | undefined

  constructor(match: Match, warn: Warn) {
    this.#match = match
    this.#warn = warn
  }

  setInSteps(isInSteps: boolean): void {
    this.#isInSteps = isInSteps
    if (this.#warning !== undefined) this.#warn(...this.#warning)
    this.#warning = undefined
  }

  spawned(entity: View, given: Values): void {
    const holding = this.#holdingOf(entity, entity.owner)
    if (holding === undefined) return
    const fields = holding.fields.filter(({ name }) => given[name] !== undefined)
    this.#observe(entity, { holding, set: new Set(fields) })
    this.follow(holding)
  }

  lost(entity: View, seat: number): void {
    this.follow(this.#holdingOf(entity, seat))
    this.follow(this.#holdingOf(entity, entity.owner))
  }

  acceptsLateWrite(entity: View, place: string): boolean {
    const holding = this.#despawned.get(entity)
    const field = holding?.fieldAt(place)
    if (holding === undefined || field === undefined) return false
    const { offset } = field
    if (this.#isCurrent(entity, holding) && rawOf(entity, offset) === rawOf(holding.holder, offset)) {
      if (entity.world.viewsLocked) entity.world.wake?.()
      if (this.#isInSteps) this.#match.sim.inputs.isRepeatable = false
      return true
    }
    // Otherwise the outdated value could be looted again and again.
    entity.ints[offset + entity.row] = field.field.initial
    this.#report('saved-field-moved', field)
    return false
  }

  /** A write to a previous holder also goes to the present holder, unless it would undo a newer write. */
  writing(entity: View, offset: number): View | undefined {
    const observed = this.#observed.get(entity)
    const holding = observed?.holding ?? this.#despawned.get(entity)
    const field = holding?.fields.find((one) => one.offset === offset)
    if (holding === undefined || field === undefined) return undefined
    if (observed?.set !== undefined) return void observed.set.add(field)
    if (!this.#isCurrent(entity, holding)) return void this.#report('saved-field-moved', field)
    const isStale = rawOf(entity, offset) !== rawOf(holding.holder, offset)
    // Rules may move a value by hand, as in `fresh.gold = old.gold; old.gold = 0`.
    if (isStale || this.#observed.get(holding.holder)?.set?.has(field))
      return void this.#report('saved-field-moved', field)
    holding.table.places?.moved(holding.holder.row)
    holding.isNewInVault = holding.holder === holding.vault
    return holding.holder
  }

  /** False once the player has left, or the match is over here. */
  #isCurrent(entity: View, savedFieldStorage: SavedFieldStorage): boolean {
    const hasEnded = this.#match.isOver && entity.locked === LOCKED_GONE
    return !hasEnded && this.#holdingOf(entity, savedFieldStorage.seat) === savedFieldStorage
  }

  settled(): void {
    this.#endChanges(false)
  }

  /** The sync test undoes the steps of each tick, and runs them again. */
  loaded(): void {
    this.#endChanges(true)
  }

  #endChanges(isUndone: boolean): void {
    if (!this.#isUnsettled) return
    for (let seat = 1; seat < this.holdings.length; seat++) {
      const all = this.holdings[seat]
      for (let n = 0; all !== undefined && n < all.length; n++) {
        const holding = all[n] as SavedFieldStorage
        if (!holding.isUnsettled) continue
        if (isUndone) holding.rollBack(this.#holderFor(holding))
        else this.follow(holding)
        holding.isUnsettled = false
      }
    }
    this.#isUnsettled = false
    if (this.#observed.size === 0) return
    this.#match.sim.world.seal()
    for (const [entity, { holding, set }] of this.#observed) {
      if (set === undefined && !isUndone) holding.empty(entity)
      entity.locked = entity.alive ? UNLOCKED : LOCKED_GONE
    }
    this.#observed.clear()
  }

  follow(holding: SavedFieldStorage | undefined): void {
    if (holding === undefined) return
    holding.isUnsettled = true
    this.#isUnsettled = true
    const { holder, vault } = holding
    const next = this.#holderFor(holding)
    if (next === holder) return
    // Standbys and replays compute steps without characters, so they need the result of this tick.
    if (this.#isInSteps && (holder.alive || next !== vault)) this.#match.sim.inputs.isRepeatable = false
    if (!holder.alive) this.#despawned.set(holder, holding)
    const isLost = holder !== vault && (!holder.alive || holder.owner !== holding.seat)
    if (isLost) this.#observe(holder, { holding })
    const observed = this.#observed.get(next)
    const set = observed?.holding === holding ? observed.set : undefined
    if (set === undefined && this.#observed.delete(next)) next.locked = Math.min(UNLOCKED, next.world.viewsLocked)
    this.#match.sim.world.seal()
    for (const field of set ?? [])
      if (rawOf(next, field.offset) !== rawOf(holder, field.offset) && set?.delete(field))
        this.#report('saved-field-given', field)
    holding.moveTo(next, isLost)
  }

  #report(event: keyof typeof PROBLEMS, { type, name }: SavedField): void {
    const message = `${type.name}.${name} ${PROBLEMS[event]}`
    // A log reads the clock, which steps must not do.
    if (this.#isInSteps) this.#warning = [event, message]
    else this.#warn(event, message)
  }

  #observe(entity: View, observed: Observed): void {
    entity.locked = OBSERVED
    this.#observed.set(entity, observed)
  }

  #holderFor({ table, seat, vault }: SavedFieldStorage): View {
    return (isPresent(this.#match.sim, seat) && table.ownedBy(seat)) || vault
  }

  #holdingOf({ type }: View, seat: number): SavedFieldStorage | undefined {
    const all = this.holdings[seat]
    for (let n = 0; all !== undefined && n < all.length; n++) if (all[n]?.table.type.name === type) return all[n]
    return undefined
  }
}
