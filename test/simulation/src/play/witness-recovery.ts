/** Lets the simulation's checks see a server's recovery from throws and crashes. Shards and single servers share this. */
import type { TickTimer } from '@tickmesh/server/host'
import type { RoomCopies } from '../../../../server/src/host/restart-persistence-api.ts'
import { CrashLoopGuard, type CrashReporter } from '../../../../server/src/journal/crash-loop-guard.ts'
import { roomOf } from '../../../../server/src/journal/culprits.ts'
import { unpackHead } from '../../../../server/src/room/backup/keyframe-header.ts'
import { hasEnded } from '../../../../server/src/room/lifecycle/closing-state.ts'
import type { DiskFaults } from '../disk-faults.ts'
import type { FeatureContext } from '../game/feature-context.ts'
import { replacing } from '../seeded-bug.ts'
import { matchKey } from './excuses.ts'
import type { KeptRoom, PlayedHost, ServerHome } from './gameplay-api.ts'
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

/** Notes each match that the host finishes without a room. */
export function watchUnreadEnds({ runner: { recovery } }: PlayedHost, { matches, failures }: FeatureContext): void {
  if (recovery === undefined) return
  replacing(recovery, 'finishEnded', (real) => (id, copy) => {
    if (!('source' in copy)) {
      const key = matchKey(id, copy.head.publicSeed)
      if (!hasEnded(copy.stateTables)) failures.displaced.push(key)
      if (!hasEnded(copy.stateTables)) matches.withKey(key)?.finishedAt(copy.tick)
      return real.call(recovery, id, copy)
    }
    const { source, stateTables } = copy
    const head = 'head' in source ? source.head : unpackHead(source.keyframe.about)
    const key = head === undefined ? '' : matchKey(id, head.publicSeed)
    if (matches.of(id)?.key === key && hasEnded(stateTables)) matches.ended(id, 'ended')
    matches.withKey(key)?.finishedAt('head' in source ? source.tick : (source.records.at(-1) ?? source.keyframe).tick)
    failures.finishedUnread.push(key)
    return real.call(recovery, id, copy)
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
  const running: string[] = []
  const reporter: CrashReporter = {
    running: (id) => void (id === undefined ? running.pop() : running.push(id)),
    watch(blame) {
      failures.exits.set(process.machine.index, () => blame(running.at(-1)))
      return () => {}
    },
    trace() {},
  }
  const guard = new CrashLoopGuard(disk.crashNote, write, process.timer, reporter, codeHashOf(process.machine))
  replacing(guard, 'crashOf', (real) => (id) => {
    const crash = real.call(guard, id)
    if (crash !== undefined) failures.crashed(roomOf(id), crash)
    return crash
  })()
  return guard
}
