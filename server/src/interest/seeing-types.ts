/**
 * Knows which entity types give their owner vision in one room. `grid.around` lists them. Without it, once players own
 * entities of several types, the types that their steps spawn give none: a bullet must not show what it passes.
 */
import { FIRST_KEYED_ID, HEADER_COUNTS, type TypePlan } from '@tickmesh/shared/internal'
import type { UntypedInterest } from './interest-api.ts'

interface EntityType {
  readonly plan: TypePlan
  readonly index: number
  /** The fields of the position, if the type has one. */
  readonly x: object | undefined
  readonly y: object | undefined
}

const OWNED = 1
/** A player's step has spawned an entity of this type. The id records that, so it survives saves and migrations. */
const SPAWNED = 2

export class SeeingTypes {
  /** For each type: 1 if it gives vision, unless the rule has `center`. */
  readonly sees: Uint8Array
  /** Only in development. Called once if players own several types, and the rule does not say which of them see. */
  warn: ((message: string) => void) | undefined = undefined
  /** The types with a position. Empty if the rule says from where players see, or only one type can. */
  private readonly undeclared: readonly EntityType[]
  /** For each type: 0, OWNED or SPAWNED. It never falls, because ids mark only the spawns that clients can predict. */
  private readonly facts: Uint8Array
  private ownedTypes = 0

  constructor({ grid, center }: UntypedInterest, tables: readonly EntityType[]) {
    this.sees = Uint8Array.from(tables, ({ x, y, plan }) =>
      Number(x !== undefined && y !== undefined && (grid?.around?.includes(plan.type.name) ?? true)),
    )
    const placed = tables.filter(({ index }) => this.sees[index] === 1)
    this.undeclared = center === undefined && grid?.around === undefined && placed.length > 1 ? placed : []
    this.facts = new Uint8Array(tables.length)
  }

  /** Brings `sees` up to date with a world. */
  look(world: Int32Array): void {
    const { undeclared, facts } = this
    let hasChanged = false
    for (let n = 0; n < undeclared.length; n++) {
      const { index, plan } = undeclared[n] as EntityType
      const count = world[HEADER_COUNTS + index] ?? 0
      for (let row = 0; row < count && facts[index] !== SPAWNED; row++) {
        const fact = (world[plan.ids + row] ?? 0) >= FIRST_KEYED_ID ? SPAWNED : OWNED
        if (world[plan.owners + row] === 0 || fact === facts[index]) continue
        if (facts[index] === 0) this.ownedTypes++
        facts[index] = fact
        hasChanged = true
      }
    }
    if (hasChanged && this.ownedTypes > 1) this.narrow()
  }

  private narrow(): void {
    const owned = this.undeclared.filter(({ index }) => this.facts[index] !== 0)
    for (const { index } of owned) if (this.facts[index] === SPAWNED) this.sees[index] = 0
    const namesOf = (sees: number) =>
      owned.flatMap(({ index, plan }) => (this.sees[index] === sees ? [plan.type.name] : []))
    const [seeing, blind] = [namesOf(1), namesOf(0)]
    const except = blind.length > 0 ? `, but not around ${blind.join(' and ')}, which steps spawn` : ''
    this.warn?.(
      `rules.interest has neither grid.around nor center, so players see around ${seeing.join(' and ') || 'nothing'}${except}. List the types that see, such as around: ['${seeing[0] ?? blind[0]}'].`,
    )
    this.warn = undefined
  }
}
