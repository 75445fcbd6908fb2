/** Learns whether this process's code is new. Each copy, journal folder and handover records the code that has used it. */
import { hashText } from '@tickmesh/shared/internal'
import type { StandbyHead } from '../../room/backup/keyframe-header.ts'
import type { RecordedRelease } from '../../room/match/room-options.ts'
import { isOldBug, recordOf, withBugs } from './known-bugs.ts'
import { type Release, ROLLBACK_MS } from './recovery-states.ts'

export class DeployTracker {
  /** What this process's rooms record. `deployedMs` is wall time, because cluster time may jump when all shards crash. */
  readonly recorded: RecordedRelease
  #hasArrivals = false

  /** `code` is undefined unless the game is built. */
  constructor(code: string | undefined) {
    this.recorded = { code, deployedMs: undefined, bugs: [] }
  }

  arrived(
    head: Pick<StandbyHead, 'code' | 'isStopped' | 'deployedMs' | 'bugs'>,
    isUpgraded: boolean,
    wallMs: number,
  ): void {
    const { recorded } = this
    // Without a name for the code, each clean stop counts as a deploy.
    const isDeploy =
      isUpgraded || head.code !== recorded.code || (recorded.code === undefined && head.isStopped === true)
    this.#hasArrivals = true
    recorded.bugs = withBugs(recorded.bugs, head.bugs ?? [])
    this.deployed(isDeploy ? wallMs : head.deployedMs)
  }

  deployed(deployedMs: number | undefined): void {
    const { recorded } = this
    if (deployedMs !== undefined) recorded.deployedMs = Math.max(deployedMs, recorded.deployedMs ?? deployedMs)
  }

  /** Records a throw. Returns whether it may be this release's fault: false if the bug is known to be older. */
  threw(name: string, wallMs: number): boolean {
    const { recorded } = this
    const { code, bugs } = recorded
    if (code === undefined) return true
    const bug = hashText(name) >>> 0
    recorded.bugs = withBugs(bugs, [recordOf(bug, code, this.release(wallMs, 0) === 'new')])
    return !isOldBug(recorded.bugs, bug, code)
  }

  release(wallMs: number, uptimeMs: number): Release {
    const { code, deployedMs } = this.recorded
    // This clock may be behind the one that has recorded the deploy.
    if (deployedMs !== undefined && Math.abs(wallMs - deployedMs) < ROLLBACK_MS) return 'new'
    return code === undefined && this.#hasArrivals && uptimeMs < ROLLBACK_MS ? 'maybe-new' : 'old'
  }
}
