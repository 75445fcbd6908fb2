/** Makes the classes of entity objects: the fields of an entity type, and the properties that every entity has. */
import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'
import { addHidden } from '../fields/enumerable-fields.ts'
import { isRefused, type PartMaker, RowView, type ViewHost } from '../fields/row-view.ts'
import type { Up } from '../fields/up-axis.ts'
import { refuses } from '../fields/write-policy.ts'
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  FLAG_ASLEEP,
  FLAG_DEAD,
  TELEPORT_MASK,
  TELEPORT_UNIT,
} from '../game/compiled-game.ts'
import { positionFieldsOf } from '../game/position.ts'
import { defineFieldAccessor } from './field-accessors.ts'

export type View = RowView & {
  readonly id: number
  readonly type: string
  owner: number
  readonly alive: boolean
  asleep: boolean
  teleported(): void
}

export interface ViewClass {
  new (world: ViewHost, row: number): View
  /** From now on, the setters of the position tell their table's spatial index, in all worlds of the game. */
  watchMoves(): void
}

/**
 * Returns a valid seat number as it is. An invalid one throws if the world refuses it, or else becomes 0 (no player).
 */
export function checkedSeat(world: ViewHost, seat: number, place: string): number {
  if (seat >= 0 && seat <= world.lastSeat && Number.isInteger(seat)) return seat
  if (!refuses(world, place)) return 0
  throw usageError(
    'OUT_OF_RANGE',
    place,
    FULL_TEXTS && [`${place} was set to ${seat}.`, `Use a seat from 1 to ${world.lastSeat}, or 0 for none.`],
  )
}

/** Writing the value that the property has is allowed, so that `Object.assign(hero, saved)` restores a copy. */
function unchanging(name: string, get: (this: RowView) => unknown): PropertyDescriptor {
  return {
    enumerable: true,
    get,
    set(this: RowView, value: unknown) {
      if (value === get.call(this)) return
      throw usageError(
        'READ_ONLY',
        name,
        FULL_TEXTS && [
          `the \`${name}\` of an entity was set to ${String(value)}, but it cannot be changed.`,
          'To copy the fields of another entity, leave out `id`, `type` and `alive`. To remove an entity, despawn it.',
        ],
      )
    },
  }
}

function defineIdentity(proto: object, entity: CompiledEntity): void {
  const idOffset = entity.base + COLUMN_ID * entity.rows
  const ownerOffset = entity.base + COLUMN_OWNER * entity.rows
  const ownerPlace = `${entity.name}.owner`
  Object.defineProperties(proto, {
    id: unchanging('id', function (this: RowView) {
      return this.ints[idOffset + this.row]
    }),
    type: unchanging('type', () => entity.name),
    owner: {
      enumerable: true,
      get(this: RowView) {
        return this.ints[ownerOffset + this.row]
      },
      set(this: View, seat: number) {
        if (isRefused(this, ownerPlace)) return
        const before = this.owner
        if (seat !== before) this.world.onEffect?.()
        this.ints[ownerOffset + this.row] = checkedSeat(this.world, seat, ownerPlace)
        if (seat === before) return
        this.world.observer?.lost(this, before)
        this.world.releases?.givenAway?.(this.id, before)
      },
    },
  })
}

function defineState(proto: object, entity: CompiledEntity): void {
  const flagsOffset = entity.base + COLUMN_FLAGS * entity.rows
  const [asleepPlace, teleportPlace] = [`${entity.name}.asleep`, `${entity.name}.teleported()`]
  Object.defineProperties(proto, {
    alive: unchanging('alive', function (this: RowView) {
      return ((this.ints[flagsOffset + this.row] ?? 0) & FLAG_DEAD) === 0
    }),
    asleep: {
      enumerable: true,
      get(this: RowView) {
        return ((this.ints[flagsOffset + this.row] ?? 0) & FLAG_ASLEEP) !== 0
      },
      set(this: RowView, value: boolean) {
        if (isRefused(this, asleepPlace)) return
        const flags = this.ints[flagsOffset + this.row] ?? 0
        this.ints[flagsOffset + this.row] = value ? flags | FLAG_ASLEEP : flags & ~FLAG_ASLEEP
      },
    },
    teleported: {
      value(this: RowView) {
        if (isRefused(this, teleportPlace, 'called')) return
        const flags = this.ints[flagsOffset + this.row] ?? 0
        this.ints[flagsOffset + this.row] = (flags & ~TELEPORT_MASK) | ((flags + TELEPORT_UNIT) & TELEPORT_MASK)
      },
    },
  })
}

export function makeViewClass(entity: CompiledEntity, up: Up): ViewClass {
  const makers: PartMaker[] = []
  const moveWatchers: (() => void)[] = []
  class EntityRow extends RowView {
    static watchMoves(): void {
      for (const watch of moveWatchers) watch()
    }

    constructor(world: ViewHost, row: number) {
      super(world, row, makers)
    }
  }
  addHidden(EntityRow.prototype, { _type: entity })
  defineIdentity(EntityRow.prototype, entity)
  defineState(EntityRow.prototype, entity)
  for (const { name, field, offset } of entity.fields) {
    const watchers = positionFieldsOf(entity, up).includes(name) ? moveWatchers : undefined
    defineFieldAccessor(EntityRow.prototype, makers, name, `${entity.name}.${name}`, field, offset, watchers)
  }
  return EntityRow as unknown as ViewClass
}
