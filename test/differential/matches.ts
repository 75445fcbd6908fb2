/** Chooses the matches of a round. */
import { SeededRandom } from 'tickmesh'
import { type Match, NETWORKS, RESUMES } from './play/match.ts'

/** Traits that come together, and then their variants. */
type Choice = readonly [traits: string, ...variants: string[]]

/** A generated game has one of these, and each of the others by chance. */
const MOVEMENTS: readonly Choice[] = [
  ['walks gully'],
  ['walks ramps'],
  ['body2d', 'joints'],
  ['walks platform', 'platform-ref'],
  ['glides', 'float-positions'],
  ['body3d', 'joints'],
  ['walks stairs'],
]
const OTHERS: readonly Choice[] = [
  ['rays', 'named-hitbox'],
  ['darts'],
  ['attachments'],
  ['fields'],
  ['dice', 'roll-each-tick', 'roll-before-press'],
  ['saves', 'omitted-score', 'lasting', 'respawns'],
  ['interest', 'crowd'],
]
/** What a resume must carry over. These are drawn more often, because faults need several of them at once. */
const CARRIED: readonly Choice[] = [
  ['timers'],
  ['watches', 'ends-by-forMs', 'ends-by-schedule'],
  ['saves trades', 'narrow-field'],
  ['late-presses'],
  ['secrets'],
  ['fuses'],
]
const CARRIED_CHANCE = 0.7
/** After the calm, one player reconnects, and another leaves and comes back. Each resume makes the match longer, too. */
const UNREST_SECONDS = 2
const CHANCE = 0.5
const NETWORK_NAMES = Object.keys(NETWORKS) as Match['network'][]

/** A few games that together have every trait, network and kind of resume, as matches.test.ts checks. One has a crowd. */
export const SEEDS = [20, 25, 44, 47, 52, 56, 57]

/** The first resume comes at any moment of the unrest, so it may find a player away. */
function conditions(seed: number, calmSeconds: number, resumeCount: number) {
  const network = NETWORK_NAMES[seed % NETWORK_NAMES.length] ?? 'clean'
  const calmMs = calmSeconds * 1000
  const firstMs = calmMs + 5 * new SeededRandom(seed).int(120, 360)
  const resumes = Array.from({ length: resumeCount }, (_, at) => ({
    how: RESUMES[(seed + at) % RESUMES.length] ?? 'restart',
    atMs: firstMs + at * UNREST_SECONDS * 1000,
  }))
  const seconds = calmSeconds + UNREST_SECONDS * (1 + resumeCount)
  return { seed, network, calmMs, resumes, seconds, development: seed % 4 === 0 }
}

/** Consecutive seeds take the movements, networks and resumes in turn. */
export function generatedMatch(seed: number): Match {
  const random = new SeededRandom(seed)
  const byChance = () => random.next() < CHANCE
  const chosen = [
    ...MOVEMENTS.filter((_, at) => at === seed % MOVEMENTS.length),
    ...OTHERS.filter(byChance),
    ...CARRIED.filter(() => random.next() < CARRIED_CHANCE),
  ]
  const traits = chosen.flatMap(([names, ...variants]) => [...names.split(' '), ...variants.filter(byChance)])
  // Some matches stay on a plain server. A crowd takes long to play.
  const resumeCount = seed % 8 === 7 ? 0 : traits.includes('crowd') ? 1 : 2
  return {
    game: 'generated',
    traits: [...new Set(traits)],
    ...conditions(seed, 4, resumeCount),
  }
}

/** Some starters begin with a countdown, so they play longer than recipes. */
export function releasedMatch(game: string, seed: number): Match {
  return { game, traits: [], ...conditions(seed, game.startsWith('starters/') ? 10 : 4, seed % 2) }
}

export function describeMatch({ game, traits, seed, network, resumes, development }: Match): string {
  const name = traits.length > 0 ? `${game} (${traits.join(', ')})` : game
  return `${name}, seed ${seed}, ${network} network${resumes.map(({ how }) => `, ${how}`).join('')}${development ? ', in development' : ''}`
}
