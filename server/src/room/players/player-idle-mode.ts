/**
 * A player is *idle* while the world is still: it gets no snapshots, and sends no inputs. Server and client both treat the
 * still world as the snapshot of each later tick that would have had one. So the first packet after an idle period is like any other.
 */

import { isMessageOnly } from '@tickmesh/shared/internal'
import { packToClient } from '../connection/player-connection.ts'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from './player.ts'

/** A player may go idle once it has acknowledged a snapshot that is this much newer than the last change and its last idle period. */
const STILL_MS = 250
/** A new connection stays awake this long, so that both sides measure it. */
const MEASURED_MS = 2_000
/** A client needs a round trip and about this long to send inputs again. Until then, what it held stays held. */
const WAKING_MS = 250
/** Clients keep the snapshots of this many ticks. */
const KEPT_TICKS = 128
/** Later than any tick. */
const NEVER = 0x7fff_ffff

/** `stillTick` is the first tick with what the player sees now. */
export function mayIdle(
  { seated, connection, snapshots, input }: ServerPlayer,
  { game }: Match,
  stillTick: number,
): boolean {
  // Without inputs, nothing is about to change again, and no lead needs measuring. One acknowledged snapshot will do.
  const isBrief = isMessageOnly(game)
  const stillTicks = isBrief ? 1 : (STILL_MS * game.tickRate) / 1000
  const measuredTicks = isBrief ? 1 : (MEASURED_MS * game.tickRate) / 1000
  const { ackTick, idle, wantsFull, fragments, firstTick } = snapshots
  return (
    ackTick >= Math.max(stillTick, idle.wokenTick) + stillTicks &&
    // A player who has woken a persistent room connected at tick 0.
    ackTick >= Math.max(idle.linkTick, firstTick - 1) + measuredTicks &&
    ackTick >= idle.answerTick &&
    !connection.client.isDirectBot &&
    seated &&
    !connection.isEnding &&
    !wantsFull &&
    fragments?.isInUse !== true &&
    // A guess runs no steps, so it only seems to be still.
    input.wait?.open.hasGuess !== true &&
    // The server has released what the player holds, but the client does not know that.
    !input.buffer.neutral
  )
}

export function beginIdle({ connection, snapshots, input }: ServerPlayer): void {
  snapshots.idle.tick = snapshots.lastSentTick
  input.buffer.idleEndTick = NEVER
  connection.sendNow(packToClient({ t: 'rest', tick: snapshots.idle.tick }))
}

/** Counts the snapshots up to the match's tick as sent and acknowledged. */
export function assumeSnapshotsAcked({ snapshots }: ServerPlayer, { game, tick }: Match): void {
  const every = game.ticksPerSnapshot
  const after = Math.max(snapshots.lastSentTick, tick - KEPT_TICKS)
  for (let at = after - (after % every) + every; at <= tick; at += every) {
    snapshots.sent.push(at, Number.NaN, -1)
    snapshots.lastSentTick = at
    snapshots.ackTick = at
  }
}

/** The player gets snapshots again. The first one wakes its client. */
export function endIdle({ snapshots, input }: ServerPlayer, { game, tick }: Match): void {
  if (snapshots.idle.tick < 0) return
  snapshots.idle.tick = -1
  snapshots.idle.wokenTick = tick
  const waitMs = snapshots.rtt.p95Ms + Math.max(0, input.buffer.usualMarginMs) + WAKING_MS
  input.buffer.idleEndTick = tick + game.ticksPerSnapshot + Math.ceil((waitMs * game.tickRate) / 1000)
}
