import type { AuthorityLink, Membership } from '@tickmesh/server/cluster'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { SimulatedNetwork } from '../../../shared/test/network/simulated-network.ts'
import type { Invariants } from './invariants.ts'
import type { MemoryPressure } from './memory-pressure.ts'
import type { GameplayApi } from './play/gameplay-api.ts'
import type { ProcessHost } from './process-host.ts'
import type { DiskFiles } from './sim-disk.ts'
import type { SimRules } from './sim-rules.ts'
import type { StepFaults } from './step-faults.ts'
import type { Trace } from './trace.ts'

export interface SimEnvironment {
  readonly time: VirtualScheduler
  readonly network: SimulatedNetwork
  readonly invariants: Invariants
  readonly trace: Trace
  readonly rules: SimRules
  readonly cluster: string
  readonly bootstrapNames: readonly string[]
  readonly byAddress: Map<string, ProcessHost>
  readonly seeds: readonly string[]
  /** The cluster's authority, if it has one. */
  readonly store: { link(machine: ProcessHost): AuthorityLink } | undefined
  /** Causes faults right before or after certain messages between shards. */
  readonly steps: readonly StepFaults[]
  /** Each room in which real clients play has this many standbys: shards with a live copy of the room. */
  readonly standbys: number
  readonly keepMatches?: boolean
  /** Set if all shards have their journals on one disk. */
  readonly sharedDisk: DiskFiles | undefined
  /** Set if the shards' memory is limited. */
  readonly memory?: MemoryPressure | undefined
  /** True if shards are slow, but have no other fault. */
  readonly isOnlySlow: boolean
  /** Returns the matches that real clients play. Call it only when all machines exist. */
  play(): GameplayApi
  onView(membership: Membership): void
  /** True once all faults have ended. Until then, light rooms end after a random time. */
  isCalm(): boolean
}
