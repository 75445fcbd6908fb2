/** Lets the simulation's checks see a server's recovery from throws and crashes. Shards and single servers share this. */
import type { TickTimer } from '@tickmesh/server/advanced'
import type { RoomCopies } from '../../../../server/src/host/restart-persistence-api.ts'
import { CrashLoopGuard } from '../../../../server/src/journal/crash-loop-guard.ts'
import type { DiskFaults } from '../disk-faults.ts'
import { replacing } from '../seeded-bug.ts'
import type { KeptRoom, ServerHome } from './gameplay-api.ts'
import type { RoomFailures } from './room-failures.ts'

export const codeHashOf = ({ build, patch }: ServerHome): string => `${build ?? 'only'}+${patch}`

/** Calls `rewound` with each room that replaces one which has thrown. */
export function watchRewinds(copies: RoomCopies | undefined, rewound: (room: KeptRoom) => void): void {
  if (copies === undefined) return
  replacing(copies, 'continueWith', (real) => (room) => {
    real.call(copies, room)
    rewound(room)
  })()
}

interface GuardedProcess {
  readonly machine: ServerHome
  readonly timer: TickTimer
  isAlive(): boolean
}

export function openCrashGuard(disk: DiskFaults, process: GuardedProcess, failures: RoomFailures): CrashLoopGuard {
  const write = (note: DiskFaults['crashNote']): void => {
    if (process.isAlive()) disk.crashNote = note
  }
  const guard = new CrashLoopGuard(disk.crashNote, write, process.timer, undefined, codeHashOf(process.machine))
  replacing(guard, 'crashOf', (real) => (id) => {
    const crash = real.call(guard, id)
    if (crash !== undefined) failures.crashed(id, crash)
    return crash
  })()
  return guard
}
