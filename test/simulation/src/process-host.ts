import type { ClusterNode, ClusterNodeOptions, PeerLane } from '@tickmesh/server/cluster'
import type { Endpoint } from '../../../shared/test/network/simulated-network.ts'
import type { DiskFaults } from './disk-faults.ts'
import type { ServerHome } from './play/gameplay-api.ts'

/** What a simulated machine offers to its own process and to other machines. */
export interface ProcessHost extends Endpoint, ServerHome {
  /** What the shard tells the cluster about itself. */
  readonly self: ClusterNodeOptions['self']
  readonly hung: boolean
  /** The folder with its journals. */
  readonly journals: DiskFaults
  /**
   * Runs `what` in the machine's process: now, or when the process is no longer frozen. A slow process reads only some
   * datagrams in each turn.
   */
  accept(what: (process: { readonly node: ClusterNode }, nowMs: number) => void, lane?: PeerLane): void
  /** `was slow` holds for a moment after `slow`. */
  readonly pace: 'usual' | 'slow' | 'was slow'
  /** Starts to call the ticks of the light rooms, until none is left. */
  startTicking(): void
}
