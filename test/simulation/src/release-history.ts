/** Chooses the builds that a run releases, and remembers them. */
import type { SeededRandom } from '@tickmesh/shared'
import { BUILDS, type BuildName, buildOf, FIRST_BUILD, locksOut } from './game/builds.ts'

const BACK_SHARE = 0.3

export class ReleaseHistory {
  readonly counts = { releases: 0, rollbacks: 0, rollbacksMidway: 0 }
  build: BuildName = FIRST_BUILD
  #before: BuildName | undefined
  readonly #released = new Set<BuildName>()
  readonly #hasSaves: boolean

  constructor(hasSaves: boolean) {
    this.#hasSaves = hasSaves
  }

  /** Whether the newest build refuses characters that an earlier one may have saved. */
  get locksOut(): boolean {
    return this.#hasSaves && [...this.#released].some((other) => locksOut(this.build, other))
  }

  /** Whether the newest build must continue every match. */
  get takesAll(): boolean {
    return buildOf(this.build).takes === 'all' && !this.locksOut
  }

  /** Returns another build, often the one before. */
  draw(random: SeededRandom): BuildName {
    const others = BUILDS.filter((build) => build !== this.build)
    const back = random.next() < BACK_SHARE ? this.#before : undefined
    return back ?? others[random.int(0, others.length - 1)] ?? this.build
  }

  add(build: BuildName): void {
    this.counts.releases++
    if (build === this.#before) this.counts.rollbacks++
    this.#before = this.build
    this.build = build
    this.#released.add(build)
  }
}
