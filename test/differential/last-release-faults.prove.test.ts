/** Shows that the differential test works: between two releases, it finds the changes that broke games. */
import { describe, expect, it } from 'vitest'
import { hasLastRelease, RELEASE_0_4 } from '../cluster/last-release/peers.ts'
import { OF_OLDER_RELEASE } from './corrections.ts'
import { judge } from './judge.ts'
import { generatedMatch } from './matches.ts'
import { startSides } from './sides.ts'

const BREAKING_RELEASE = 'be14f7d30274598b3f38e19d747232a168438e34'
const SEEDS = [1, 2, 3, 4, 5, 6, 7]

/** Each is a trait, and the field in which its change shows. */
const BREAKS: Record<string, [trait: string, field: RegExp]> = {
  'a jump on a ramp is higher': ['ramps', /^hero\.vy$/],
  'a rider is drawn elsewhere': ['platform', /^drawn hero, other/],
  "a ray starts at the hitbox's fields": ['named-hitbox', /^hero\.range$/],
  'an omitted score stays': ['omitted-score', /^board gold/],
  'a late press repeats an unrelated roll': ['roll-each-tick', /^hero\.tickRoll$/],
  'interest exceeds its default budget': ['crowd', /^bytes to clients$/],
}

describe('between 22f92827 and be14f7d3', async () => {
  if (!hasLastRelease) return void it.skip('needs the history of the repository')
  const sides = await startSides(RELEASE_0_4, { commit: BREAKING_RELEASE })

  it('the first generated games show each break', async () => {
    const found = new Set<string>()
    for (const match of SEEDS.map((seed) => generatedMatch(seed, ['attachments']))) {
      const unlisted = judge(match, await sides.play(match), OF_OLDER_RELEASE)
      // Once a hero moves differently, other fields may differ only for that reason.
      const movedTick = unlisted.find(({ field }) => /^hero\.[xyz]$/.test(field))?.tick ?? Number.POSITIVE_INFINITY
      const causes = unlisted.filter(({ tick }) => tick <= movedTick)
      for (const [name, [trait, shows]] of Object.entries(BREAKS))
        if (match.traits.includes(trait) && causes.some(({ field }) => shows.test(field))) found.add(name)
    }
    expect(found).toEqual(new Set(Object.keys(BREAKS)))
  })
})
