/** Keeps one object for drawing, such as a sprite or a mesh, for each entity of a display frame. */
import type { EntityName, Game, ReadonlyViewOf } from '@tickmesh/shared'
import { checkOptions, type ShapeOf } from '@tickmesh/shared/internal'
import type { FrameInfo, Room, RoomFrame } from '../api/room.ts'

/** The type of a game's entity, for code that draws it: `type Ball = EntityOf<typeof game, 'ball'>`. */
export type EntityOf<G extends Game, Name extends EntityName<ShapeOf<G>>> = ReadonlyViewOf<ShapeOf<G>, Name>

/** The type of a game's room: `function showScores(room: RoomOf<typeof game>)`. */
export type RoomOf<G extends Game> = Room<ShapeOf<G>>

/** What identifies an item: an entity's `id`, or a player's `seat`. */
export type Identified = { readonly id: number | string } | { readonly seat: number }

export interface EntityObjectsOptions<Entity, Drawn> {
  /** Makes the object for an entity that was not in the last frame. */
  create(entity: Entity, frame: FrameInfo): Drawn
  /** Called in each frame for each entity, also right after `create`. */
  update?(object: Drawn, entity: Entity, frame: FrameInfo): void
  /**
   * Called when the entity is gone. Its parameter's type can widen that of the objects, so wrap a function that takes
   * any object: `remove: (sprite) => destroy(sprite)`.
   */
  remove?(object: Drawn): void
}

export interface EntityObjects<Entity, Drawn> {
  /** How many objects there are now. */
  readonly size: number
  /**
   * Creates, updates and removes objects, so that there is one object for each of `entities`. Call it in each display
   * frame.
   */
  show(entities: Iterable<Entity & Identified>, frame: FrameInfo): void
  /** The object of the entity with this id, or of the player with this seat. */
  get(id: number | string): Drawn | undefined
  /** Removes all objects, for example when you leave the room. */
  clear(): void
}

/**
 * Keeps one object per entity: a Phaser sprite, a three.js mesh or a DOM element. An object lives as long as its
 * entity. Use a separate `entityObjects` for each entity type. When the client changes rooms, all objects are
 * recreated.
 *
 *     // Phaser
 *     type Ball = EntityOf<typeof game, 'ball'>
 *     const balls = entityObjects({
 *       create: (_ball: Ball) => scene.add.image(0, 0, 'ball'),
 *       update: (image, ball) => image.setPosition(ball.x, ball.y),
 *       remove: (image) => image.destroy(),
 *     })
 *     playInScene(scene, room, (room) => room.onFrame((view, frame) => balls.show(view.ball, frame)))
 *
 *     // three.js
 *     const balls = entityObjects({
 *       create(_ball: Ball) {
 *         const mesh = model.clone()
 *         group.add(mesh)
 *         return mesh
 *       },
 *       update: (mesh, ball) => mesh.position.set(ball.x, 0, ball.y),
 *       remove: (mesh) => group.remove(mesh),
 *     })
 *
 *     // The DOM
 *     const balls = entityObjects({
 *       create: (_ball: Ball) => document.body.appendChild(document.createElement('i')),
 *       update: (element, ball) => void (element.style.translate = `${ball.x}px ${ball.y}px`),
 *       remove: (element) => element.remove(),
 *     })
 *
 * It also works for players: `names.show(room.players.values(), frame)`. `get(seat)` then returns a player's object.
 */
export function entityObjects<Entity, Drawn>(
  options: EntityObjectsOptions<Entity, Drawn>,
): EntityObjects<Entity, Drawn> {
  checkOptions('entityObjects', options)
  return new EntityObjectMap(options)
}

interface Shown<Drawn> {
  readonly object: Drawn
  readonly type: string | undefined
  /** The number of the last call of `show` that had this entity. */
  call: number
}

/** The part of an entity table that is read without an iterator, so that a frame allocates nothing. */
interface Table<Entity> {
  readonly count: number
  at(index: number): Entity
}

class EntityObjectMap<Entity, Drawn> implements EntityObjects<Entity, Drawn> {
  readonly #options: EntityObjectsOptions<Entity, Drawn>
  readonly #shown = new Map<number | string, Shown<Drawn>>()
  #table: Table<Entity & Identified> | undefined
  #seed: number | undefined
  #calls = 0
  #alive = 0

  constructor(options: EntityObjectsOptions<Entity, Drawn>) {
    this.#options = options
  }

  get size(): number {
    return this.#shown.size
  }

  show(entities: Iterable<Entity & Identified>, frame: RoomFrame): void {
    this.#calls++
    this.#alive = 0
    // In another room, the same ids mean other entities. Each room has its own seed and its own tables.
    if (this.#seed !== frame?.seed) this.clear()
    this.#seed = frame?.seed
    if (isTable(entities)) {
      if (this.#table !== entities) this.clear()
      this.#table = entities
      for (let index = 0; index < entities.count; index++) this.#showOne(entities.at(index), frame)
    } else for (const entity of entities) this.#showOne(entity, frame)
    if (this.#alive < this.#shown.size) this.#removeGone()
  }

  get(id: number | string): Drawn | undefined {
    return this.#shown.get(id)?.object
  }

  clear(): void {
    for (const [id, { object }] of this.#shown) {
      this.#shown.delete(id)
      this.#options.remove?.(object)
    }
  }

  #showOne(entity: Entity & Identified, frame: FrameInfo): void {
    const id = keyOf(entity)
    const type = typeOf(entity)
    let shown = this.#shown.get(id)
    if (shown !== undefined && shown.type !== type) {
      this.#shown.delete(id)
      this.#options.remove?.(shown.object)
      shown = undefined
    }
    if (shown === undefined) {
      shown = { object: this.#options.create(entity, frame), type, call: 0 }
      this.#shown.set(id, shown)
    }
    if (shown.call !== this.#calls) this.#alive++
    shown.call = this.#calls
    this.#options.update?.(shown.object, entity, frame)
  }

  #removeGone(): void {
    for (const [id, { object, call }] of this.#shown) {
      if (call === this.#calls) continue
      this.#shown.delete(id)
      this.#options.remove?.(object)
    }
  }
}

/** Players are found by their seat, because entities name it as their owner. Their `id` is a text. */
function keyOf(thing: Identified): number | string {
  if (!('seat' in thing)) return thing.id
  return 'id' in thing && typeof thing.id === 'number' ? thing.id : thing.seat
}

/** If this changes, the same id or seat means something else. */
function typeOf(thing: Identified): string | undefined {
  if ('type' in thing && typeof thing.type === 'string') return thing.type
  return 'id' in thing && typeof thing.id === 'string' ? thing.id : undefined
}

function isTable<Entity>(entities: Iterable<Entity>): entities is Iterable<Entity> & Table<Entity> {
  return 'count' in entities && 'at' in entities
}
