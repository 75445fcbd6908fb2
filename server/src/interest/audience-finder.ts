/**
 * Decides who gets an event, at the moment when it is emitted: the player whose step emits it, and those who see its emitter.
 * An event without an emitter goes to those who see an entity that it names. If it names none, it goes to those who see its
 * position, and without a position to all. If the game has a `hears` rule, that rule has the last word.
 */
import { EVENT_INDEX, readEvent, type Table } from '@tickmesh/shared/internal'
import { addBit, hasBit, removeBit } from './bit-set.ts'
import type { CompiledInterest } from './compiled-interest.ts'
import { type EntityViewers, SPECTATORS } from './entity-viewers.ts'
import { type EventLayout, eventLayoutsOf } from './event-layouts.ts'
import type { LifetimeWitnesses, WitnessSources } from './lifetime-witnesses.ts'

export type MissCause = 'hidden entity' | 'only a position' | 'no entity'

export class AudienceFinder {
  /** The result of `find`, as sets of viewers: who gets the event, and then who sees each entity of its `named`. */
  readonly audience: Int32Array
  readonly layouts: readonly EventLayout[]
  /** Set only in development. Gets the name of an event that a player does not get, although it may affect them. */
  onMissed: ((event: string, cause: MissCause) => void) | undefined = undefined
  private readonly setup: CompiledInterest
  private readonly sources: WitnessSources
  private readonly viewers: EntityViewers
  readonly witnesses: LifetimeWitnesses
  /** The parts of `audience`. */
  private readonly hearers: Int32Array
  private readonly named: readonly Int32Array[]
  private readonly all: Int32Array
  private readonly near: Int32Array
  /** The same memory, to read a `float32`. */
  private readonly float = new Float32Array(1)
  private readonly floatBits = new Int32Array(this.float.buffer)

  constructor(setup: CompiledInterest, sources: WitnessSources, viewers: EntityViewers, witnesses: LifetimeWitnesses) {
    const { words } = viewers
    this.setup = setup
    this.sources = sources
    this.viewers = viewers
    this.witnesses = witnesses
    this.layouts = eventLayoutsOf(setup)
    const length = Math.max(0, ...this.layouts.map(({ named }) => named.length))
    this.audience = new Int32Array((1 + length) * words)
    this.hearers = this.audience.subarray(0, words)
    this.named = Array.from({ length }, (_, n) => this.audience.subarray((n + 1) * words, (n + 2) * words))
    this.all = new Int32Array(words)
    this.near = new Int32Array(words)
  }

  /** Fills `audience` for the event that starts at `ints[at]`. `actor` is the seat for which the step runs, or 0. */
  find(ints: Int32Array, at: number, actor: number): void {
    const { audience } = this
    const { scope } = this.sources
    for (let word = 0; word < audience.length; word++) audience[word] = 0
    scope.enter()
    try {
      this.decide(this.layouts[ints[at + EVENT_INDEX] ?? 0] as EventLayout, ints, at, actor)
    } catch (error) {
      audience.fill(0)
      scope.fail(error)
    }
    scope.leave()
  }

  private decide(layout: EventLayout, ints: Int32Array, at: number, actor: number): void {
    const { hearers, all } = this
    const hasHears = this.setup.rule.hears !== undefined
    const refs = layout.named.length - 1
    const ofEmitter = this.named[refs] as Int32Array
    const emitter = ints[at + (layout.named[refs] ?? 0)] ?? 0
    this.viewers.fillWithAll(all)
    const hasEmitter = this.findViewers(ofEmitter, all, emitter)
    // The step may have given its entity away.
    if (actor !== 0 && hasBit(all, actor)) addBit(ofEmitter, actor)
    addAll(hearers, ofEmitter)
    let isPlaced = hasEmitter
    for (let n = 0; n < refs; n++) {
      const id = ints[at + (layout.named[n] ?? 0)] ?? 0
      const seats = this.named[n] as Int32Array
      if (id !== 0 && id === emitter) addAll(seats, ofEmitter)
      else if (this.findViewers(seats, hasEmitter && !hasHears ? hearers : all, id)) isPlaced = true
      if (!hasEmitter) addAll(hearers, seats)
      else if (id !== 0) this.addViewersWhoHaveId(seats, id, emitter, ofEmitter)
    }
    if (!isPlaced) this.addByPosition(layout, ints, at)
    else if (this.onMissed !== undefined) this.reportAffected(layout, ints, at)
    if (hasHears) this.ask(ints, at)
  }

  /** Fills the empty set `seats` with those of `among` who see an entity. Returns false if it has no place to be seen at. */
  private findViewers(seats: Int32Array, among: Int32Array, id: number): boolean {
    if (id === 0) return false
    const entity = this.sources.world.find(id)
    if (entity !== undefined && this.viewers.isPlaceless(entity)) return false
    addAll(seats, among)
    if (entity === undefined) return this.witnesses.keepWitnessesOfDespawn(seats, id)
    this.viewers.keepViewers(seats, entity)
    return true
  }

  /** An id is no secret to those who get it in a field of the emitter. Their clients may have predicted the event with it. */
  private addViewersWhoHaveId(seats: Int32Array, id: number, emitterId: number, ofEmitter: Int32Array): void {
    const { world } = this.sources
    for (let index = 0; index < world.tables.length; index++) {
      const table = world.tables[index] as Table
      const row = table.rowOf(emitterId)
      for (let n = 0; row >= 0 && n < table.type.fields.length; n++) {
        const found = table.type.fields[n]
        if (found?.field.kind !== 'entityRef' || world.ints[found.offset + row] !== id) continue
        const { owner } = table.viewAt(row)
        if (found.field.visibility === 'public') addAll(seats, ofEmitter)
        else if (found.field.visibility !== 'server' && owner !== 0) addBit(seats, owner)
      }
    }
  }

  private addByPosition(layout: EventLayout, ints: Int32Array, at: number): void {
    const { hearers, all, near } = this
    const hasPosition = layout.position.length > 0
    // `visible` judges only entities. The position may be that of a cloaked one, in the fog, or on another floor.
    const mayBeHidden = layout.isLocated && this.setup.rule.visible !== undefined
    if (mayBeHidden && this.onMissed === undefined) return
    // An entity that stands beyond `radius` may still be hidden, so `leaveRadius` does not count.
    if (hasPosition) this.findNear(layout, ints, at, 1)
    if (mayBeHidden) {
      removeBit(near, SPECTATORS.seat)
      if (!hasPosition || near.some(Boolean)) this.onMissed?.(layout.name, 'only a position')
    } else if (hasPosition) addAll(hearers, near)
    // An event whose `entityRef` names nothing that can be seen is no announcement to all.
    else if (layout.named.length === 1) addAll(hearers, all)
    else this.onMissed?.(layout.name, 'no entity')
  }

  /** Fills `near` with those who are within `radius` divided by `divisor`. */
  private findNear({ position }: EventLayout, ints: Int32Array, at: number, divisor: number): void {
    const { viewers, near } = this
    for (let axis = 0; axis < position.length; axis++) {
      const { offset, step } = position[axis] as EventLayout['position'][number]
      this.floatBits[0] = ints[at + offset] ?? 0
      viewers.point[axis] = step === 0 ? (this.float[0] ?? 0) : (ints[at + offset] ?? 0) * step
    }
    near.set(this.all)
    viewers.keepNearPoint(near, divisor)
  }

  /** Reports an event that a player misses, although it names the player's entity, or only distance hides it but it is close by. */
  private reportAffected(layout: EventLayout, ints: Int32Array, at: number): void {
    const { near, hearers, all } = this
    near.fill(0)
    if (this.setup.rule.visible === undefined && layout.position.length > 0) this.findNear(layout, ints, at, 2)
    removeBit(near, SPECTATORS.seat)
    for (const offset of layout.named) {
      const owner = this.sources.world.find(ints[at + offset] ?? 0)?.owner ?? 0
      if (owner !== 0 && hasBit(all, owner)) addBit(near, owner)
    }
    for (let word = 0; word < near.length; word++)
      if (((near[word] ?? 0) & ~(hearers[word] ?? 0)) !== 0) return this.onMissed?.(layout.name, 'hidden entity')
  }

  /** Asks the game's own `hears` rule. This allocates an object for each event. */
  private ask(ints: Int32Array, at: number): void {
    const { hearers, all } = this
    const { rule, game } = this.setup
    const { viewers } = this
    const { name, values } = readEvent(game, ints, at)
    const room = this.sources.room()
    for (let i = 0; i < viewers.count; i++) {
      const { seat, seated, forRules } = viewers.at(i)
      if (!seated || !hasBit(all, seat)) continue
      if (rule.hears?.(room, forRules, name, values, hasBit(hearers, seat)) === true) addBit(hearers, seat)
      else removeBit(hearers, seat)
    }
  }
}

function addAll(to: Int32Array, from: Int32Array): void {
  for (let word = 0; word < to.length; word++) to[word] = (to[word] ?? 0) | (from[word] ?? 0)
}
