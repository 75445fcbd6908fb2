/** Makes the room of a `testMatch` a ranked one. */
import { ROSTER, type Roster, type Saves } from '@tickmesh/server/memory-saves'

export interface RankedTest {
  /** The name of the queue, and of its leaderboard. */
  readonly queue: string
  /** The accounts of each team. They are also the names in the leaderboard. */
  readonly teams: readonly (readonly string[])[]
}

/** Matches with one seed may share a database, which counts each id once. */
let matches = 0

export function rosterOf({ queue, teams }: RankedTest): Record<string, Roster> {
  const named = teams.map((team) => team.map((account) => ({ account, name: account })))
  return { [ROSTER]: { id: `test-${++matches}`, queue, teams: named } }
}

export async function loadRanking(saves: Saves | undefined): Promise<void> {
  const { Ranking } = await import('@tickmesh/server/ranking')
  if (saves !== undefined) saves.ranking ??= new Ranking(saves)
}
