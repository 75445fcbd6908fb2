import { SeededRandom } from '@tickmesh/shared'
import { formerSecretSource, loggedSource, MAX_LOGGED_DRAWS } from '@tickmesh/shared/internal'
import type { FailedTick } from '../host/recovery/crash-report.ts'
import type { RoomReplica } from '../room/backup/room-replica.ts'
import type { RepeatedDraws } from '../room/match/room-random.ts'
import { RANDOM } from '../room/state/retired-states.ts'

/** The secret random numbers of a crash file's failed tick, if the file knows them. */
export function drawsToRepeat(failedTick: FailedTick | undefined, replica: RoomReplica): RepeatedDraws | undefined {
  const draws = failedTick?.draws
  if (draws !== undefined) return { rules: draws.rules, steps: (own) => loggedSource(draws.steps, own) }
  // A file of 0.9.0 or earlier has the state of its generators instead.
  const { secretSeed } = replica.head
  if (secretSeed === undefined) return undefined
  const former = new SeededRandom(secretSeed)
  for (const { a, b, c, d } of replica.stateTables.rowsOf(RANDOM)) former.restore([a, b, c, d])
  const rules = Array.from({ length: MAX_LOGGED_DRAWS }, () => former.uint32() | 0)
  return { rules, steps: () => formerSecretSource(secretSeed) }
}
