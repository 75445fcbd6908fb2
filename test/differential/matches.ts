/** Chooses the matches of a round. */
import { SeededRandom } from 'tickmesh'
import { type Match, NETWORKS } from './play/match.ts'

/** Traits that come together, and then their variants. */
type Choice = readonly [traits: string, ...variants: string[]]

/** A generated game has one of these, and each of the others by chance. */
const MOVEMENTS: readonly Choice[] = [
  ['walks gully'],
  ['walks ramps'],
  ['body2d', 'joints'],
  ['walks platform'],
  ['glides', 'float-positions'],
  ['body3d', 'joints'],
  ['walks stairs'],
]
const OTHERS: readonly Choice[] = [
  ['rays', 'named-hitbox'],
  ['darts'],
  ['attachments'],
  ['fields'],
  ['dice', 'roll-each-tick'],
  ['saves', 'omitted-score', 'lasting', 'respawns'],
  ['interest', 'crowd'],
]
const CHANCE = 0.5
const NETWORK_NAMES = Object.keys(NETWORKS) as Match['network'][]

function conditions(seed: number, seconds: number) {
  const network = NETWORK_NAMES[seed % NETWORK_NAMES.length] ?? 'clean'
  return { seed, network, seconds, development: seed % 4 === 0 }
}

/** Consecutive seeds take the movements and the networks in turn. `lacking`: traits that the release does not have. */
export function generatedMatch(seed: number, lacking: readonly string[] = []): Match {
  const random = new SeededRandom(seed)
  const byChance = () => random.next() < CHANCE
  const chosen = [...MOVEMENTS.filter((_, at) => at === seed % MOVEMENTS.length), ...OTHERS.filter(byChance)]
  const traits = chosen.flatMap(([names, ...variants]) => [...names.split(' '), ...variants.filter(byChance)])
  return { game: 'generated', traits: traits.filter((name) => !lacking.includes(name)), ...conditions(seed, 6) }
}

/** Some starters begin with a countdown, so they play longer than recipes. */
export function releasedMatch(game: string, seed: number): Match {
  return { game, traits: [], ...conditions(seed, game.startsWith('starters/') ? 12 : 6) }
}

export function describeMatch({ game, traits, seed, network, development }: Match): string {
  const name = traits.length > 0 ? `${game} (${traits.join(', ')})` : game
  return `${name}, seed ${seed}, ${network} network${development ? ', in development' : ''}`
}
