/** Learns whether this process's code is new. Each copy, journal folder and handover records the code that has used it. */
import type { StandbyHead } from '../../room/backup/keyframe-header.ts'
import { type Release, ROLLBACK_MS } from './recovery-states.ts'

export class DeployTracker {
  /** What this process's rooms record. `deployedMs` is wall time, because cluster time may jump when all shards crash. */
  readonly recorded: { readonly code: string | undefined; deployedMs: number | undefined }
  #hasArrivals = false

  /** `code` is undefined unless the game is built. */
  constructor(code: string | undefined) {
    this.recorded = { code, deployedMs: undefined }
  }

  arrived(head: Pick<StandbyHead, 'code' | 'isStopped' | 'deployedMs'>, isUpgraded: boolean, wallMs: number): void {
    const { recorded } = this
    // Without a name for the code, each clean stop counts as a deploy.
    const isDeploy =
      isUpgraded || head.code !== recorded.code || (recorded.code === undefined && head.isStopped === true)
    this.#hasArrivals = true
    this.deployed(isDeploy ? wallMs : head.deployedMs)
  }

  deployed(deployedMs: number | undefined): void {
    const { recorded } = this
    if (deployedMs !== undefined) recorded.deployedMs = Math.max(deployedMs, recorded.deployedMs ?? deployedMs)
  }

  release(wallMs: number, uptimeMs: number): Release {
    const { code, deployedMs } = this.recorded
    // This clock may be behind the one that has recorded the deploy.
    if (deployedMs !== undefined && Math.abs(wallMs - deployedMs) < ROLLBACK_MS) return 'new'
    if (code !== undefined) return 'old'
    return this.#hasArrivals && uptimeMs < ROLLBACK_MS ? 'maybe-new' : 'maybe-old'
  }
}
