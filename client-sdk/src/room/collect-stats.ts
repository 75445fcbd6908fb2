/** Collects `room.stats` from the parts of a client. */

import type { RoomStats } from '../api/stats.ts'
import type { ClockSync } from '../clock-sync/clock-sync.ts'
import type { RoomClient } from '../play/room-client.ts'
import type { Session } from '../session/session.ts'

export function statsOf(client: RoomClient, clock: ClockSync, session: Session): RoomStats {
  const { counts, prediction, lead } = client
  const { playback, smoothing } = client.display
  const { link, reconnects } = session
  return {
    link: link.kind,
    reconnects: reconnects.count,
    moves: reconnects.moves,
    failovers: reconnects.failovers,
    rttMs: clock.delayMs,
    lastRttMs: counts.echoMs,
    jitterMs: clock.jitterMs,
    clockErrorBoundMs: clock.errorBoundMs,
    serverTick: client.snapshots.newestTick,
    predictedTick: prediction.tick,
    leadMs: lead.leadMs,
    inputDelayTicks: prediction.inputDelayTicks,
    marginMs: counts.marginMs,
    lateInputs: counts.lateInputs,
    refusedPresses: counts.refusedPresses,
    droppedPresses: client.accumulator.dropped,
    rollbacks: prediction.counts.rollbacks,
    resimulatedTicks: prediction.counts.resimulatedTicks,
    corrections: prediction.counts.corrections,
    ownCorrections: prediction.counts.ownCorrections,
    lastCorrection: smoothing.lastCorrection,
    interpolationDelayMs: playback.delayMs,
    starvedFrames: counts.starvedFrames,
    drawnFrames: counts.drawnFrames,
    frames: counts.frames,
    provisional: counts.provisionalFrames / Math.max(1, counts.frames),
    framesLost: counts.framesLost,
    lossPct: counts.lostShare * 100,
    checkFailures: counts.checkFailures,
    stalls: counts.stalls,
    resyncs: counts.resyncs,
    bytesIn: counts.bytesIn + counts.controlIn,
    bytesOut: counts.bytesOut + counts.controlOut,
    bytesInByKind: { snapshots: counts.bytesIn, control: counts.controlIn },
    bytesOutByKind: { inputs: counts.bytesOut, control: counts.controlOut },
    eventsPredicted: client.events?.predictedCount ?? 0,
    eventsWithdrawn: client.events?.withdrawnCount ?? 0,
    eventsStale: client.events?.staleCount ?? 0,
    eventTicksUntold: client.events?.untoldTicks ?? 0,
    serverOverload: counts.overload,
    serverTickLateMs: counts.tickLateMs,
    snapshotLatenessMs: counts.latenessMs,
  }
}
