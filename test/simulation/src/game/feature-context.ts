/** What the features of the simulated game know of their run. */
import type { Room } from '@tickmesh/server'
import type { SeededRandom } from '@tickmesh/shared'
import type { ClientSession, PageGround, Visitor } from '../play/client-session.ts'
import type { Matches } from '../play/matches.ts'
import type { PlayedMachine } from '../play/played-machine.ts'
import type { RoomFailures } from '../play/room-failures.ts'
import type { SecretLeakCheck } from '../secret-leak-check.ts'
import type { SimDatabase } from '../sim-database.ts'
import type { FeatureName } from './feature-names.ts'
import type { Sim } from './schema.ts'

export interface FeatureContext extends PageGround {
  readonly machines: readonly PlayedMachine[]
  readonly matches: Matches
  readonly failures: RoomFailures
  readonly twin: SecretLeakCheck
  /** Only a run with saves, ranked matches or a handover through PostgreSQL has one. */
  readonly database: SimDatabase | undefined
  /** True if the run has only faults that no player may notice, such as planned moves. */
  readonly isGentle: boolean
  /** The spectator, if there is one, is the last. */
  readonly players: readonly Visitor[]
  /** The ids of all played rooms, also of those that do not run. */
  readonly rooms: string[]
  /** The ids of players who were kicked, or replaced by another tab. A fault can keep that reason from their page. */
  readonly dismissed: Set<string>
  /** The ids of players who have left by `room.travel`. */
  readonly sentOn: Set<string>
  has(feature: FeatureName): boolean
  fork(): SeededRandom
  /** The pages that the players steer, without that of the spectator. */
  pages(): ClientSession[]
  /** The `room` that the rules of its owner have. */
  roomOf(id: string): Room<Sim> | undefined
  running(): Room<Sim>[]
}

/** Whether the page's match has only moved by plan. The page must then have noticed nothing. */
export function isSmooth({ isGentle }: FeatureContext, { match }: ClientSession): boolean {
  return isGentle && match !== undefined && match.over === undefined && match.continued.failover === 0
}

/** Closes the room from outside its rules, if it runs. */
export function closeRoom(stage: FeatureContext, id: string): void {
  const room = stage.roomOf(id)
  room?.call(() => room.close())
}
