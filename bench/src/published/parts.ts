/** The bench commands behind the published figures. Together they must fit into an hour on two cores. */

interface Part {
  readonly command: string
  /** Further options of a real run, and of `--quick`. */
  readonly full: string
  readonly quick: string
  /** How often the command runs, if the bench has no rounds of its own. */
  readonly rounds?: number
}

export const STARTERS = ['dots', 'crates', 'land', 'party', 'racers', 'quest', 'strike', 'football'] as const
export type Starter = (typeof STARTERS)[number]

function cores(options: string): Part {
  return { command: `cores --starters ${options}`, full: '--seconds 6', quick: '--usual-only --warm-up 2 --seconds 1' }
}

const PARTS = {
  peers: {
    command:
      'peers --workload defaults --only hand-written-ws,tickmesh-ws,tickmesh-deployed,tickmesh-webrtc,colyseus,socket-io,nengi',
    full: '--rounds 2 --seconds 4',
    quick: '--warm-up 1 --seconds 2',
  },
  waiting: {
    command: 'peers --workload waiting --only colyseus,tickmesh-60',
    full: '--rounds 3 --seconds 6',
    quick: '--warm-up 1 --seconds 3',
  },
  cards: {
    command: 'cards --only waiting',
    full: '--rounds 3 --warm-up 15 --seconds 15',
    quick: '--rooms 5 --warm-up 1 --seconds 1',
  },
  duel: { command: 'latency --duel --rounds 1', full: '--seconds 50', quick: '--warm-up 3 --seconds 2' },
  dots: cores('dots'),
  crates: cores('crates'),
  land: cores('land'),
  party: cores('party'),
  racers: cores('racers'),
  quest: cores('quest'),
  strike: cores('strike'),
  football: cores('football'),
  // These are compared with the part before them, so they follow it directly.
  setups: cores('football --setups plain,shards,standbys --usual-only'),
  'shard-kills': { command: 'cores --starters football --only faults', full: '--kills 5', quick: '--kills 1' },
  failover: { command: 'failover', full: '--kills 6', quick: '--kills 2 --matches 3' },
  vanish: { command: 'failover --fault vanish', full: '--kills 3', quick: '--kills 1 --matches 3' },
  restart: { command: 'restart --only volume,overlap', full: '--restarts 3', quick: '--restarts 1' },
  resume: { command: 'restart --only resume', full: '--rooms 500', quick: '--rooms 3' },
  handover: { command: 'restart --only handover', full: '--rooms 2000', quick: '--rooms 5' },
  'load-ws': { command: 'load --hz 20', full: '--pairs 4', quick: '--quick --rooms 1 --pairs 1' },
  libraries: {
    command:
      'peers --only hand-written-ws,hand-written-links,hand-written-uws,tickmesh-ws,tickmesh-uws,colyseus,colyseus-uws',
    full: '--rounds 3',
    quick: '--quick --rooms 3 --seconds 1',
  },
  proxy: { command: 'proxy', full: '--rounds 3', quick: '--players 16 --warm-up 1 --seconds 1 --rounds 1' },
  corrections: { command: 'corrections', full: '--seconds 120', quick: '--seconds 2' },
  'large-room': { command: 'interest', full: '--seconds 5', quick: '--seconds 2', rounds: 3 },
} satisfies Record<string, Part>

export type PartName = keyof typeof PARTS
export const PART_NAMES = Object.keys(PARTS) as PartName[]

export function commandOf(name: PartName, isQuick: boolean): string {
  const { command, full, quick } = PARTS[name]
  return `${command} ${isQuick ? quick : full}`
}

export function roundsOf(name: PartName): number {
  const { rounds = 1 }: Part = PARTS[name]
  return rounds
}

export function needsUws(name: PartName): boolean {
  return PARTS[name].command.includes('-uws')
}
