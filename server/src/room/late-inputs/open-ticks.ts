/**
 * The ticks that one seat's entities have run without its input, and that can still be taken back. They become final if
 * taking them back could lose or double anything: a step has had an effect, or other code has built on their result.
 */
import type { CompiledEntity, PlayerInputView, View, World } from '@tickmesh/shared/internal'
import { SavedEntity } from './saved-entity.ts'

/**
 * - `final`: the tick has its input, or the server waits no longer.
 * - `held`: the last input holds. The steps run as usual, but a change of the input may be on its way.
 * - `guessed`: the input is missing. Entities only move.
 * - `postponed`: the seat is catching up, and has not reached this tick. Entities stand still.
 */
export type TickKind = 'final' | 'held' | 'guessed' | 'postponed'

export class OpenTicks {
  readonly seat: number
  /** The kind of the running tick. */
  kind: TickKind = 'final'
  /** The first open tick; -1: none. */
  fromTick = -1
  hasGuess = false
  /** The first open tick that was guessed, or has changed an entity; -1: none. The ticks before it need not run again. */
  changeTick = -1
  /** True if the open ticks cannot be taken back any more. */
  mustClose = false
  /** True if an open tick's step has written to another entity of the seat. These then go back together, or not at all. */
  areLinked = false
  /** True while late ticks run. `entities` then also has those that only need to catch up. */
  isCatchingUp = false
  /** True while the newest ticks are postponed. */
  isBehind = false
  /** The first `count` are the entities that go back. */
  readonly entities: (SavedEntity | undefined)[] = []
  count = 0
  /** Inputs with presses that the steps of other seats have yet to see through `ctx.inputOf`, and the one that they see now. */
  readonly presses: { readonly unseen: PlayerInputView[]; shown: PlayerInputView | undefined } = {
    unseen: [],
    shown: undefined,
  }
  private shownHash = 0
  /** A record stays with its entity, so that opening ticks again allocates nothing. */
  private readonly records = new WeakMap<View, SavedEntity>()

  constructor(seat: number) {
    this.seat = seat
  }

  find(view: View): SavedEntity | undefined {
    return this.records.get(view)
  }

  /** Adds an entity that runs late ticks from `fromTick` on, unless it is listed already. */
  list(type: CompiledEntity, view: View, fromTick: number): SavedEntity {
    const entity = this.records.get(view) ?? this.addRecord(type, view)
    if (entity.isListed) return entity
    entity.isListed = true
    entity.fromTick = fromTick
    this.entities[this.count++] = entity
    return entity
  }

  private addRecord(type: CompiledEntity, view: View): SavedEntity {
    const entity = new SavedEntity(type, view)
    this.records.set(view, entity)
    return entity
  }

  /** Call this before an open tick changes the entity. */
  prepare(entity: SavedEntity, presentTick: number): void {
    if (!entity.isSaved) entity.row.save()
    else this.mergeWrites(entity, presentTick)
    entity.isSaved = entity.isMerged = true
  }

  private mergeWrites(entity: SavedEntity, tick: number): void {
    if (entity.isSaved && !entity.row.mergeWrites(tick, this.fromTick)) this.mustClose = true
  }

  /** Call this afterwards. Returns whether the entity has changed. */
  noteStep(entity: SavedEntity, tick: number): boolean {
    const hasChanged = entity.row.noteStep()
    if (hasChanged && this.changeTick < 0) this.changeTick = tick
    if (!entity.belongsTo(this.seat)) this.mustClose = true
    return hasChanged
  }

  /**
   * Call this after the steps of each present tick. An entity that has missed its step may be asleep, or have another
   * owner. If that ended before the inputs arrive, no trace of it would be left, and the entity would run those ticks.
   */
  endTick(world: World): void {
    let hasLost = false
    for (let i = 0; i < this.count; i++) {
      const entity = this.entities[i] as SavedEntity
      if (!entity.belongsTo(this.seat)) {
        this.mustClose ||= this.areLinked && entity.isSaved
        entity.isSaved = entity.isBehind = false
        hasLost = true
      } else if (!entity.isMerged) this.mergeWrites(entity, world.tick + 1)
      entity.isMerged = false
      if (entity.isSaved) entity.row.keepBlocks(world, this.fromTick)
    }
    if (hasLost) this.dropUnsaved()
  }

  /** Puts the entities back to before the first open tick. Returns false, and changes nothing, if it is too late for that. */
  takeBack(world: World, presentTick: number): boolean {
    for (let i = 0; i < this.count; i++) {
      const entity = this.entities[i] as SavedEntity
      if (entity.belongsTo(this.seat)) this.mergeWrites(entity, presentTick)
      else this.mustClose ||= this.areLinked && entity.isSaved
    }
    if (this.mustClose) return false
    this.shownHash = this.hashShown()
    for (let i = 0; i < this.count; i++) {
      const entity = this.entities[i] as SavedEntity
      if (entity.isSaved && entity.belongsTo(this.seat)) entity.row.restore(world)
    }
    this.isCatchingUp = true
    this.close()
    return true
  }

  /** Call this after the last late tick. Returns whether the public state differs from the one that was taken back. */
  caughtUp(): boolean {
    const hasJumped = this.hashShown() !== this.shownHash
    this.isCatchingUp = false
    this.dropUnsaved()
    for (let i = 0; i < this.count; i++) (this.entities[i] as SavedEntity).isMerged = false
    return hasJumped
  }

  /** Makes the open ticks final as they are. */
  close(): void {
    this.fromTick = this.changeTick = -1
    this.kind = 'final'
    this.hasGuess = this.mustClose = this.areLinked = this.isBehind = false
    for (let i = 0; i < this.count; i++) {
      const entity = this.entities[i] as SavedEntity
      entity.isSaved = entity.isBehind = false
    }
    if (!this.isCatchingUp) this.dropUnsaved()
  }

  /** The order of the entities does not matter. */
  private hashShown(): number {
    let hash = 0
    for (let i = 0; i < this.count; i++) hash ^= (this.entities[i] as SavedEntity).hashShown()
    return hash
  }

  private dropUnsaved(): void {
    const { entities, count } = this
    this.count = 0
    for (let i = 0; i < count; i++) {
      const entity = entities[i] as SavedEntity
      entities[i] = undefined
      entity.isListed = entity.isSaved || entity.isBehind
      if (entity.isListed) entities[this.count++] = entity
    }
  }
}

export function runsInTick({ entities, count }: OpenTicks, id: number, lateTick: number): boolean {
  return entities.slice(0, count).some((entity) => entity?.view.id === id && entity.fromTick <= lateTick)
}

/** Puts the entities in the order in which a tick steps them. They are nearly always in it already. */
export function sortForSteps({ entities, count }: OpenTicks): void {
  for (let i = 1; i < count; i++) {
    const entity = entities[i] as SavedEntity
    let to = i
    for (; to > 0 && stepsAfter(entities[to - 1] as SavedEntity, entity); to--) entities[to] = entities[to - 1]
    entities[to] = entity
  }
}

function stepsAfter(a: SavedEntity, b: SavedEntity): boolean {
  return a.type === b.type ? a.view.id > b.view.id : a.type.index > b.type.index
}
