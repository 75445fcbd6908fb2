/** Chooses which players of a ranked queue play together, and splits them into even teams. */

export interface Candidate {
  /** The `mu` of the player's rating. A new player has 25. */
  readonly skill: number
  readonly sinceMs: number
}

/** How far the skills in a match may be apart at first, and how much each second of waiting adds. */
const FIRST_RANGE = 3
const RANGE_PER_SECOND = 0.5
const MAX_SWAP_ROUNDS = 8

/**
 * Yields full matches, each as a list of teams. The player who has waited longest decides the range, and is served first.
 * If all had to agree, a very good player would wait for ever, because the others find each other sooner.
 */
export function* fairMatches<Player extends Candidate>(
  waiting: readonly Player[],
  { teams, size }: { readonly teams: number; readonly size: number },
  nowMs: number,
): Generator<Player[][], void> {
  const count = teams * size
  const sorted = waiting.toSorted((a, b) => b.skill - a.skill || a.sinceMs - b.sinceMs)
  /** Runs of neighbours in `sorted` whose skills are close enough. */
  const groups: { readonly at: number; readonly sinceMs: number; readonly spread: number }[] = []
  for (let at = 0; at + count <= sorted.length; at++) {
    let sinceMs = Number.POSITIVE_INFINITY
    for (let n = at; n < at + count; n++) sinceMs = Math.min(sinceMs, sorted[n]?.sinceMs ?? sinceMs)
    const spread = (sorted[at]?.skill ?? 0) - (sorted[at + count - 1]?.skill ?? 0)
    if (spread <= FIRST_RANGE + (RANGE_PER_SECOND * (nowMs - sinceMs)) / 1000) groups.push({ at, sinceMs, spread })
  }
  const taken = new Uint8Array(sorted.length)
  for (const { at } of groups.sort((a, b) => a.sinceMs - b.sinceMs || a.spread - b.spread)) {
    // All runs are equally long, so one that overlaps this run covers one of its ends.
    if (taken[at] === 1 || taken[at + count - 1] === 1) continue
    taken.fill(1, at, at + count)
    yield evenTeams(sorted.slice(at, at + count), teams)
  }
}

/** Deals the players out, and then swaps them while that brings two teams closer. */
function evenTeams<Player extends Candidate>(players: readonly Player[], count: number): Player[][] {
  const teams = Array.from({ length: count }, (_, team) => players.filter((_player, at) => at % count === team))
  for (let round = 0; round < MAX_SWAP_ROUNDS; round++) {
    const swapped = teams.flatMap((one, at) => teams.slice(at + 1).map((other) => swapBest(one, other)))
    if (!swapped.includes(true)) break
  }
  return teams
}

function swapBest<Player extends Candidate>(one: Player[], other: Player[]): boolean {
  const lead = strengthOf(one) - strengthOf(other)
  let min = Math.abs(lead) - 1e-9
  let best: readonly [Player, Player] | undefined
  for (const a of one) {
    for (const b of other) {
      const gap = Math.abs(lead - 2 * (a.skill - b.skill))
      if (gap < min) [min, best] = [gap, [a, b]]
    }
  }
  if (best === undefined) return false
  one[one.indexOf(best[0])] = best[1]
  other[other.indexOf(best[1])] = best[0]
  return true
}

function strengthOf(team: readonly Candidate[]): number {
  return team.reduce((sum, { skill }) => sum + skill, 0)
}
