/** In development, warns if players see around entities of several types, and the rule has not said so. */
import { HEADER_COUNTS } from '@tickmesh/shared/internal'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'

export class AmbiguousViewpointWarning {
  /** Empty if the rule says which entities see, and after the warning. */
  private tables: readonly InterestTable[]
  private readonly warn: (message: string) => void

  constructor({ rule, tables }: CompiledInterest, warn: (message: string) => void) {
    this.tables = rule.center === undefined && rule.grid?.around === undefined ? tables.filter(({ sees }) => sees) : []
    this.warn = warn
  }

  look(world: Int32Array): void {
    if (this.tables.length < 2) return
    const owned = this.tables.filter(({ plan: { owners }, index }) =>
      world.subarray(owners, owners + (world[HEADER_COUNTS + index] ?? 0)).some((seat) => seat !== 0),
    )
    if (owned.length < 2) return
    this.tables = []
    const names = owned.map(({ plan }) => plan.type.name)
    this.warn(
      `rules.interest has neither grid.around nor center, so each ${names.join(' and each ')} shows its owner all that is near it. List the types that see, such as around: ['${names[0]}'].`,
    )
  }
}
