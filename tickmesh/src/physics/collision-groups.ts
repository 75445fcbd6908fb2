/**
 * Collision groups as Rapier takes them: one integer, whose upper 16 bits say to which group something belongs, and whose
 * lower 16 bits say which groups it meets.
 */
import { wrong } from './check-declarations.ts'

/** All groups that nothing ignores share bit 0. */
const MAX_IGNORED = 15

export class CollisionGroups {
  readonly #known: ReadonlySet<string> | undefined
  readonly #ignored: string[] = []

  /** Without `known`, any name may be ignored, because another level may have scenery of that group. */
  constructor(known: Iterable<string> | undefined) {
    this.#known = known && new Set(known)
  }

  /** Returns the lower bits of these groups. Call it for all lists before `of`. */
  bitsOf(place: string, names: readonly string[] = []): number {
    let bits = 0
    for (const name of names) {
      if (this.#known?.has(name) === false)
        throw wrong(
          `${place} has the group "${name}", to which nothing belongs.`,
          `Use one of: ${[...this.#known].join(', ')}.`,
        )
      if (!this.#ignored.includes(name)) this.#ignored.push(name)
      if (this.#ignored.length > MAX_IGNORED)
        throw wrong(
          `${place} ignores "${name}", but at most ${MAX_IGNORED} groups can be ignored.`,
          'Give several types the same `group`.',
        )
      bits |= 2 << this.#ignored.indexOf(name)
    }
    return bits
  }

  of(group: string, ignoredBits: number): number {
    return (0x10000 << (this.#ignored.indexOf(group) + 1)) | (0xffff & ~ignoredBits)
  }
}

export function groupsCollide(a: number, b: number): boolean {
  return ((a >>> 16) & b) !== 0 && ((b >>> 16) & a) !== 0
}
