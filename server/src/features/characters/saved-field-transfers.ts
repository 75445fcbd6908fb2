/**
 * Keeps each player's saved fields in the entity that `ownedBy(seat)` returns, by moving them at the moment of a spawn,
 * despawn or change of owner. A write that would miss the player's values throws. This never touches a character,
 * because steps must not run the game's `boards`.
 */
import { NetError } from '@tickmesh/shared'
import { OBSERVED, phase, UNLOCKED, type View, type WorldObserver } from '@tickmesh/shared/internal'
import type { Match } from '../../room/match/match.ts'
import { isPresent } from '../../room/match/seat-presence.ts'
import type { Values } from './character-data.ts'
import type { SavedFieldStorage } from './saved-field-storage.ts'
import type { SavedField } from './saved-fields.ts'

/** An entity that the running call, or the steps of this tick, could mistake for the holder of a player's values. */
type Observed =
  /** It has held the values, and still shows them. */
  | { readonly kind: 'former'; readonly holding: SavedFieldStorage }
  /** It was spawned beside the holder, and game code has set these fields. */
  | { readonly kind: 'new'; readonly holding: SavedFieldStorage; readonly written: readonly SavedField[] }

export class SavedFieldTransfers implements WorldObserver {
  /** Indexed by seat: the player's saved fields, with one `SavedFieldStorage` for each entity type that has any. */
  readonly holdings: (readonly SavedFieldStorage[] | undefined)[] = []
  /** Unlike `phase.isInSteps`, this also covers what the engine does around the game's steps. */
  isInSteps = false
  readonly #match: Match
  /** The saved field for each path that game code can write, such as `hero.gold` or the flag `hero.marks.brave`. */
  readonly #fields = new Map<string, SavedField>()
  readonly #observed = new Map<View, Observed>()
  #isUnsettled = false

  constructor(match: Match, fields: readonly SavedField[]) {
    this.#match = match
    for (const saved of fields) {
      const place = `${saved.type.name}.${saved.name}`
      this.#fields.set(place, saved)
      if (saved.field.kind === 'flags')
        for (const flag of saved.field.names) this.#fields.set(`${place}.${flag}`, saved)
    }
  }

  spawned(entity: View, given: Values): void {
    const holding = this.#holdingOf(entity, entity.owner)
    if (holding === undefined) return
    const written = holding.fields.filter(({ name }) => given[name] !== undefined)
    this.#observe(entity, { kind: 'new', holding, written })
    const field = this.follow(holding) ?? (takesOver(entity, holding) ? holding.differing(entity, written) : undefined)
    if (field !== undefined) this.#refuse(overwritten(field))
  }

  lost(entity: View, seat: number): void {
    const ofOldOwner = this.follow(this.#holdingOf(entity, seat))
    const field = this.follow(this.#holdingOf(entity, entity.owner)) ?? ofOldOwner
    if (field !== undefined) this.#refuse(overwritten(field))
  }

  saves(place: string): boolean {
    return this.#fields.has(place)
  }

  /** Game code is about to write a field. Returns whether that changes the character of the entity's owner. */
  writing(entity: View, place: string): boolean {
    const field = this.#fields.get(place)
    if (field === undefined) return false
    const observed = this.#observed.get(entity)
    // A motion only moves the entity, which may have lost its owner earlier in these steps.
    if (entity.world.clamping && observed !== undefined) return false
    if (observed?.kind === 'former' || !entity.alive) this.#refuse(missedPlayer(field, entity))
    if (observed === undefined) return entity === this.#holdingOf(entity, entity.owner)?.holder
    if (takesOver(entity, observed.holding)) this.#refuse(overwritten(field))
    if (!observed.written.includes(field)) this.#observe(entity, { ...observed, written: [...observed.written, field] })
    return false
  }

  #refuse(error: NetError): never {
    this.#match.sim.world.policy?.noteRefusal()
    throw error
  }

  settled(): void {
    this.#endChanges(false)
  }

  /** The steps of this tick are undone, and run again. */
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
        if (!isUndone) this.follow(holding)
        else if (holding.hasMoved) holding.rollBack(this.#holderFor(holding))
        holding.isUnsettled = holding.hasMoved = false
      }
    }
    this.#isUnsettled = false
    this.#endObserving(isUndone)
  }

  /** From now on, a former holder is an ordinary entity with initial values. */
  #endObserving(isUndone: boolean): void {
    if (this.#observed.size === 0) return
    for (const [entity, { kind, holding }] of this.#observed) {
      if (kind === 'former' && !isUndone) holding.empty(entity)
      this.#observe(entity, undefined)
    }
  }

  readonly #endCall = (): void => this.#endObserving(false)

  /** Moves the values to the entity that must have them now. Returns a field whose write is lost by that. */
  follow(holding: SavedFieldStorage | undefined): SavedField | undefined {
    if (holding === undefined) return undefined
    holding.isUnsettled = true
    this.#isUnsettled = true
    const { holder, detached } = holding
    const next = this.#holderFor(holding)
    if (next === holder) return undefined
    // Standbys and replays compute steps without characters, so they need the result of this tick.
    if ((this.isInSteps || phase.isInSteps) && (holder.alive || next !== detached))
      this.#match.sim.inputs.isRepeatable = false
    const observed = this.#observed.get(next)
    const isNew = observed?.kind === 'new' && observed.holding === holding
    const lostWrite = isNew ? holding.differing(next, observed.written) : undefined
    this.#observe(next, undefined)
    if (holder !== detached && holder.alive) this.#observe(holder, { kind: 'former', holding })
    holding.moveTo(next)
    return lostWrite
  }

  #observe(entity: View, observed: Observed | undefined): void {
    const before = this.#observed.get(entity)
    if (before === observed) return
    const { transaction } = this.#match
    this.#setObserved(entity, observed)
    if (transaction.depth === 0) return
    transaction.onUndo(() => this.#setObserved(entity, before))
    if (observed !== undefined && !this.isInSteps && !phase.isInSteps) transaction.onCommit(this.#endCall)
  }

  #setObserved(entity: View, observed: Observed | undefined): void {
    if (observed === undefined) this.#observed.delete(entity)
    else this.#observed.set(entity, observed)
    // A despawned entity stays locked.
    if (!entity.alive || entity.locked > UNLOCKED) return
    entity.locked = observed === undefined ? Math.min(UNLOCKED, entity.world.viewsLocked) : OBSERVED
  }

  #holderFor({ table, seat, detached }: SavedFieldStorage): View {
    return (isPresent(this.#match.sim, seat) && table.ownedBy(seat)) || detached
  }

  #holdingOf({ type }: View, seat: number): SavedFieldStorage | undefined {
    const all = this.holdings[seat]
    for (let n = 0; all !== undefined && n < all.length; n++) if (all[n]?.table.type.name === type) return all[n]
    return undefined
  }
}

/** True if a new entity becomes the holder when the world sorts it in by its id. No call could be undone then. */
function takesOver(entity: View, { seat, holder }: SavedFieldStorage): boolean {
  return entity.owner === seat && entity.id < holder.id
}

function missedPlayer({ type, name }: SavedField, { alive }: View): NetError {
  return new NetError(
    'READ_ONLY',
    `the saved field ${type.name}.${name} was written, but this entity ${alive ? "no longer holds its player's values" : 'is despawned'}.`,
    `Take the loot before the despawn or change of owner, or in \`onLeave\`. Later, write to world.${type.name}.ownedBy(seat), or call the character's \`change\`.`,
  )
}

function overwritten({ type, name }: SavedField): NetError {
  return new NetError(
    'READ_ONLY',
    `the saved field ${type.name}.${name} was set for a new entity, but its player's value would overwrite it.`,
    `Leave ${name} out of \`spawn\`: a new player's value comes from the character's \`initial\`. To change it, despawn the player's old entity, spawn the new one, and then set the field.`,
  )
}
