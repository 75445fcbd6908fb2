/**
 * Game code gets an object for a list, a record or flags. An assignment to such a field copies values into the world. But
 * plain data would leave the old object as it was, and `[a.hand, b.hand] = [b.hand, a.hand]` relies on that. So the
 * field gets another object, and the old one keeps a copy of the old value until the world settles. Then it shows the
 * field again, and is used again, so that a step that assigns in each tick allocates nothing.
 */
import type { AnyField } from '../fields/field.ts'
import { isRefused, type PartMaker, RowView } from '../fields/row-view.ts'

/** A field keeps this many objects for later use. More assignments in one tick make new ones. */
const MAX_SPARES = 8

/** Where the object of a field reads and writes. */
export interface FieldSource {
  readonly view: RowView
}

export interface ObjectField<Shown extends object> {
  /** The field's name in error messages, such as `hero.bag`. */
  readonly place: string
  /** Where the field's values start in a world's memory. */
  readonly offset: number
  readonly block?: AnyField['block']
  make(source: FieldSource): Shown
  assign(shown: Shown, value: never, view: RowView): void
}

class CompoundFieldView<Shown extends object> implements FieldSource {
  readonly shown: Shown
  /** False as long as game code cannot have the object. */
  isHandedOut = false
  /** The value of `world.settles` for which `#copy` counts. */
  #replacedAt = -1
  readonly #entity: RowView
  #copy: RowView | undefined
  /** All objects of one entity's field share this array. */
  #spares: CompoundFieldView<Shown>[] | undefined

  constructor(entity: RowView, field: ObjectField<Shown>) {
    this.#entity = entity
    this.shown = field.make(this)
  }

  get view(): RowView {
    const entity = this.#entity
    return this.#replacedAt === entity.world.settles ? (this.#copy as RowView) : entity
  }

  /** Assigns a value, and returns the object that the field has from now on. Nothing changes if that throws. */
  replace(field: ObjectField<Shown>, value: never): CompoundFieldView<Shown> {
    const entity = this.#entity
    const { world } = entity
    this.#copy ??= Object.assign(new RowView(world, -field.offset, []), { ints: new Int32Array(1) })
    const { ints } = this.#copy
    ints[0] = entity.ints[field.offset + entity.row] ?? 0
    if (field.block !== undefined) world.blocks?.write(ints, 0, field.block)
    field.assign(this.shown, value, entity)
    this.#replacedAt = world.settles
    this.#spares ??= [this]
    const spares = this.#spares
    for (let n = 0; n < spares.length; n++) {
      const spare = spares[n] as CompoundFieldView<Shown>
      if (spare.#replacedAt !== world.settles) return spare
    }
    const next = new CompoundFieldView(entity, field)
    next.#spares = spares
    if (spares.length < MAX_SPARES) spares.push(next)
    return next
  }
}

export function defineObjectField<Shown extends object>(
  proto: object,
  name: string,
  makers: PartMaker[],
  field: ObjectField<Shown>,
): void {
  const part = makers.push((view) => new CompoundFieldView(view, field)) - 1
  Object.defineProperty(proto, name, {
    enumerable: true,
    get(this: RowView) {
      const current = this._parts[part] as CompoundFieldView<Shown>
      current.isHandedOut = true
      return current.shown
    },
    set(this: RowView, value: never) {
      const current = this._parts[part] as CompoundFieldView<Shown>
      if (value === current.shown || isRefused(this, field.place)) return
      if (current.isHandedOut) this._parts[part] = current.replace(field, value)
      else field.assign(current.shown, value, this)
    },
  })
}
