/**
 * When a tick begins on a busy server, the players' data is not in the processor's cache, and the tick would wait for
 * each piece in turn. These short loops read one value of each piece, so that the processor fetches many at once. They
 * change nothing: without them, a tick gives the same result, only later.
 */
import type { ServerPlayer } from './player.ts'

/** The sum of all values is stored here, so that the compiler does not remove the reads. */
const sink = new Float64Array(1)

export function prefetch(players: readonly ServerPlayer[]): void {
  let sum = 0
  for (let i = 0; i < players.length; i++) {
    const player = players[i]
    if (player === undefined) continue
    const { input, snapshots, connection, known } = player
    sum += input.receivedAtMs + snapshots.lastSentAtMs + connection.bytesSent + known.changes
    sum += input.buffer.usualMarginMs + input.timing.rttMs + input.stamps.older + input.suspicion.messages
    sum += snapshots.sent.newest + snapshots.rtt.meanMs + snapshots.quality.uplinkLoss
    sum += input.buffer.sinceSnapshot.minMarginMs + input.idle.ms + snapshots.idle.tick
  }
  for (let i = 0; i < players.length; i++) {
    const player = players[i]
    if (player === undefined) continue
    const { ring } = player.input.buffer
    const { sent } = player.snapshots
    const slot = ring.newestTick & (ring.capacity - 1)
    sum += (ring.ticks[slot] ?? 0) + (ring.rows[slot * ring.width] ?? 0) + (ring.stamps[slot * ring.stampWidth] ?? 0)
    sum += sent.atOrBefore(sent.newest)
  }
  sink[0] = sum
}
