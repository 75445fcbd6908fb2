/** The field in which `walk` records the platform that an entity rides. It is replicated, so all sides agree on it. */

import { CHECKS_DEFINITIONS } from '#texts'
import { slidesOnSupport } from '../attachments/platform-rider-poses.ts'
import { definitionError } from '../fields/definition-assertions.ts'
import { type Field, int } from '../fields/field.ts'
import type { PlatformField, PlatformRefs, Riders } from '../game/attachments.ts'
import type { CompiledEntity, CompiledField } from '../game/compiled-game.ts'
import type { World } from '../world/world.ts'
import type { LevelMesh, Platform } from './level-mesh.ts'
import { PlatformRiders, type WalkerType } from './platform-riders.ts'
import { MAX_PLATFORMS } from './record-support.ts'

const NO_PLATFORMS: readonly Platform[] = []

interface MeshField extends PlatformField {
  meshOf(level: unknown): LevelMesh | undefined
}

/**
 * The moving platform that a character rides: its number in the mesh's `platforms`, from 1, or 0 for none. `walk` sets it.
 * With it, clients render the character on its platform, also during a jump, and lag compensation does the same.
 *
 *     hero: { fields: { ...place, ...velocity, grounded: groundedFlag(), tick, platform: platformRef() } },
 *
 * If the mesh is not the room's level, say where it is: `platformRef((level: Map) => level.mesh)`.
 */
export function platformRef<Level = LevelMesh>(meshOf?: (level: Level) => LevelMesh): Field<number, 'public'> {
  if (CHECKS_DEFINITIONS && meshOf !== undefined && typeof meshOf !== 'function')
    throw definitionError([
      `platformRef got a value of type ${typeof meshOf}.`,
      'Give nothing if the level is the mesh, or else a function that returns the mesh.',
    ])
  const field: Field<number, 'public'> & MeshField = {
    ...int(0, MAX_PLATFORMS),
    meshOf: meshOf ?? ((level) => level as LevelMesh | undefined),
    compileRefs: (entities: readonly CompiledEntity[]) => new DeclaredRiders(entities),
  }
  return field
}

interface DeclaredType extends Pick<WalkerType, 'type' | 'axes'> {
  readonly ref: CompiledField
  readonly meshOf: MeshField['meshOf']
}

class DeclaredRiders implements PlatformRefs {
  readonly fields: Readonly<Record<string, string>>
  /** Indexed by entity type. */
  readonly #types: readonly (DeclaredType | undefined)[]
  readonly #ofWorld = new WeakMap<World, { readonly level: object | undefined; readonly riders: Riders | undefined }>()

  constructor(entities: readonly CompiledEntity[]) {
    this.#types = entities.map(declaredTypeOf)
    this.fields = Object.fromEntries(this.#types.flatMap((one) => (one ? [[one.type.name, one.ref.name]] : [])))
  }

  platformsOf({ game, level }: World, type: number): readonly Platform[] | undefined {
    if (game.level !== undefined && level === undefined) return undefined
    return this.#types[type]?.meshOf(level)?.platforms ?? NO_PLATFORMS
  }

  ridersIn(world: World): Riders | undefined {
    const known = this.#ofWorld.get(world)
    return known !== undefined && known.level === world.level ? known.riders : this.#makeRiders(world)
  }

  #makeRiders(world: World): Riders | undefined {
    const types = this.#types.map((declared, index) => {
      const platforms = this.platformsOf(world, index) ?? NO_PLATFORMS
      return declared && platforms.length > 0 ? new RecordedWalkerType(declared, platforms) : undefined
    })
    const riders = types.some((type) => type !== undefined) ? new PlatformRiders(types) : undefined
    this.#ofWorld.set(world, { level: world.level, riders })
    return riders
  }
}

class RecordedWalkerType implements WalkerType {
  readonly type: CompiledEntity
  readonly axes: readonly CompiledField[]
  readonly sliding: readonly CompiledField[]
  readonly platforms: readonly Platform[]
  readonly easesIn = true
  readonly #offset: number

  constructor({ type, axes, ref }: DeclaredType, platforms: readonly Platform[]) {
    this.type = type
    this.axes = axes
    this.sliding = axes.filter((axis) => slidesOnSupport(type, axis))
    this.platforms = platforms
    this.#offset = ref.offset
  }

  /** After an upgrade to another level, the number may be that of a platform which is gone. */
  supportOf({ ints }: World, row: number): number {
    const support = ints[this.#offset + row] ?? 0
    return support <= this.platforms.length ? support : 0
  }
}

function declaredTypeOf(type: CompiledEntity): DeclaredType | undefined {
  const refs = type.fields.filter(({ field }) => 'compileRefs' in field)
  const [ref] = refs
  if (ref === undefined) return undefined
  const axes = type.position.filter((axis) => axis !== undefined)
  if (CHECKS_DEFINITIONS) checkRefs(`entities.${type.name}`, refs, axes)
  return { type, axes, ref, meshOf: (ref.field as CompiledField['field'] & MeshField).meshOf }
}

function checkRefs(place: string, refs: readonly CompiledField[], axes: readonly CompiledField[]): void {
  if (refs.length > 1)
    throw definitionError([
      `${place} has more than one platformRef: ${refs.map(({ name }) => name).join(', ')}.`,
      'Keep one.',
    ])
  for (const { name, field } of refs)
    if (field.visibility !== 'public')
      throw definitionError([
        `${place}.fields.${name} is a platformRef that is ${field.visibility}Only, but every client needs it.`,
        'Declare it as platformRef().',
      ])
  if (axes.length < 3)
    throw definitionError([
      `${place} has a platformRef, but no position in three dimensions.`,
      'Give it the fields x, y and z, or name three fields in `position`.',
    ])
}
