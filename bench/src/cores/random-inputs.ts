/** Makes the inputs of a `WirePlayer` for any starter: its stick turns in each tick, and all other inputs are random. */
import { type CompiledGame, TICK_STAMP } from '@tickmesh/shared/internal'
import { InputAccumulator } from '../../../client-sdk/src/input/input-accumulator.ts'
import { randomPlayer } from '../../../tickmesh/src/testing/random-player.ts'
import type { Wire } from '../players/wire-player.ts'

export function randomHands(game: CompiledGame, seed: number): Wire['steer'] {
  const random = randomPlayer(game, seed)
  const latch = new InputAccumulator(game, false)
  const row = new Int32Array(game.inputWidth)
  return ({ aim }, ring, tick, ackTick) => {
    const angle = (aim * Math.PI) / 512 + seed
    const move = { x: Math.cos(angle), y: Math.sin(angle) }
    // Lag compensation gets a moment between the two newest snapshots, as from a screen.
    const shown = { older: Math.max(0, ackTick - game.ticksPerSnapshot), newer: ackTick, fraction: 128 }
    latch.take(Object.assign(random(), { move, steer: move.x }), shown, 0)
    row.set(latch.held)
    for (const [press, count] of latch.presses.entries()) row[ring.levels + press] = ring.newestCounter(press) + count
    latch.queues?.offer(ring, row)
    const slot = ring.slotFor(tick)
    ring.rows.set(row, ring.rowOffset(slot))
    for (let stamp = TICK_STAMP; stamp <= ring.presses; stamp++)
      if (stamp === TICK_STAMP || latch.presses[stamp - 1] !== 0)
        ring.setStamp(slot, stamp, shown.older, shown.newer, shown.fraction)
    latch.clearPresses(shown)
  }
}
