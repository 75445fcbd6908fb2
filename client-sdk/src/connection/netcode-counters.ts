/** Counters of a client's own play, shown in `room.stats`. */
import type { FrameHead } from '@tickmesh/shared/internal'

const LOSS_SECONDS = 10
/** Each snapshot says how many ticks after the previous one it was sent. This value means "this many or more". */
const UNKNOWN_GAP = 32

export type NetcodeCounters = ReturnType<typeof createCounters>

export function createCounters() {
  return {
    /** Bytes of snapshots received. `controlIn` has the bytes of all other messages. */
    bytesIn: 0,
    controlIn: 0,
    /** Bytes of inputs sent. `controlOut` has the bytes of all other messages. */
    bytesOut: 0,
    controlOut: 0,
    frames: 0,
    /** Snapshots of ticks that not all standby servers had received yet. If the server dies, such a tick may be lost. */
    provisionalFrames: 0,
    /** The newest tick for which a snapshot arrived, even if it could not be decoded. */
    newestHead: -1,
    framesLost: 0,
    /** Share of the snapshots that were lost recently, 0 to 1, as a decaying mean. */
    lostShare: 0,
    /** Above 0 if the server batches although this client loses datagrams. Inputs then leave this much earlier. */
    reserveMs: 0,
    lateInputs: 0,
    refusedPresses: 0,
    checkFailures: 0,
    starvedFrames: 0,
    drawnFrames: 0,
    stalls: 0,
    resyncs: 0,
    overload: 0,
    marginMs: 0,
    echoMs: 0,
    tickLateMs: 0,
    latenessMs: 0,
    /** The longest time that an input of the server's newest report has taken, from when it was due. */
    uplinkMs: 0,
  }
}

/** Adds the counters in a snapshot's header. Call it once for each tick, because a message may arrive twice. */
export function countSnapshotHeader(counts: NetcodeCounters, head: FrameHead, snapshotRate: number): void {
  counts.lateInputs += head.lateInputs
  counts.refusedPresses += head.refusedPresses
  counts.overload = head.overload
  counts.tickLateMs = head.sendOffsetMs
  const lost = lostBefore(counts, head)
  counts.framesLost += lost
  const remembered = snapshotRate * LOSS_SECONDS
  const share = Math.min(lost, remembered - 1)
  counts.lostShare = Math.max(0, counts.lostShare + (share - counts.lostShare * (share + 1)) / remembered)
}

/**
 * Returns how many snapshots were lost before this snapshot, or -1 if this snapshot was counted as lost, but was only
 * late.
 */
function lostBefore(counts: NetcodeCounters, { tick, usedCount }: FrameHead): number {
  const { newestHead } = counts
  if (tick < newestHead) return counts.framesLost > 0 ? -1 : 0
  counts.newestHead = tick
  return newestHead < 0 || usedCount === 0 || usedCount >= UNKNOWN_GAP
    ? 0
    : Math.ceil((tick - newestHead) / usedCount) - 1
}
