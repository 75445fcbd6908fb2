/** Shows that the differential test works: with a release in place of today's code, it finds what that release broke. */
import { describe, expect, it } from 'vitest'
import { hasLastRelease, RELEASE_0_5, RELEASE_0_6 } from '../cluster/last-release/peers.ts'
import { EDITION_1, EDITION_2, type Edition } from './editions.ts'
import { judge } from './judge.ts'
import { generatedMatch } from './matches.ts'
import { startSides } from './sides.ts'

/** Each is a trait, and the field in which its change shows. */
type Breaks = Record<string, [trait: string, field: RegExp]>

/** `seeds` are some of those that the differential test plays. */
async function findsBreaks(edition: Edition, commit: string, seeds: readonly number[], breaks: Breaks): Promise<void> {
  if (!hasLastRelease) return void it.skip('needs the history of the repository')
  const sides = await startSides(edition.release, { commit })

  it('generated games show each break', async () => {
    const found = new Set<string>()
    for (const match of seeds.map((seed) => generatedMatch(seed, edition))) {
      const unlisted = judge(match, await sides.play(match), edition.corrections)
      // Once a hero moves differently, other fields may differ only for that reason. Rolls cannot.
      const movedTick = unlisted.find(({ field }) => /^hero\.[xyz]$/.test(field))?.tick ?? Number.POSITIVE_INFINITY
      const causes = unlisted.filter(({ tick, field }) => tick <= movedTick || field.endsWith('Roll'))
      for (const [name, [trait, shows]] of Object.entries(breaks))
        if (match.traits.includes(trait) && causes.some(({ field }) => shows.test(field))) found.add(name)
    }
    expect(found).toEqual(new Set(Object.keys(breaks)))
  })
}

describe('between 0.4.0 and 0.5.0', () =>
  findsBreaks(EDITION_1, RELEASE_0_5, [1, 3, 11, 13, 18], {
    'a jump on a ramp is higher': ['ramps', /^hero\.vy$/],
    'a rider is drawn elsewhere': ['platform', /^drawn hero, other/],
    "a ray starts at the hitbox's fields": ['named-hitbox', /^hero\.range$/],
    'an omitted score stays': ['omitted-score', /^board gold/],
    'a late press repeats an unrelated roll': ['roll-each-tick', /^hero\.tickRoll$/],
    'interest exceeds its default budget': ['crowd', /^bytes to clients$/],
    'a watch outlasts a resume': ['watches', /^watch of/],
  }))

describe('between 0.5.0 and 0.6.0', () =>
  findsBreaks(EDITION_2, RELEASE_0_6, [4, 11], {
    'after a resume, a trade duplicates items': ['narrow-field', /^attribute minted$/],
    // No callback ends a watch in these games.
    'after a resume, an unrelated callback ends a watch': ['timers', /^watch of/],
    'a late press loses the roll that its step made before reading it': ['roll-before-press', /^hero\.earlyRoll$/],
  }))
