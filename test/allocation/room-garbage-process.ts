/**
 * Measures how many bytes the server allocates per tick, and prints them as one line of JSON. It runs in its own
 * process, with so much memory for new objects that the engine rarely collects garbage during a measurement.
 */
import { round } from '../../tickmesh/src/testing/statistics.ts'
import { makeBodiesGame, PLAYERS } from './bodies-game.ts'
import { bytesOfStretch } from './new-object-bytes.ts'
import { ServerRoom, STRETCH_TICKS } from './server-room.ts'
import { warmUp } from './tick-garbage.ts'

const WARM_TICKS = 18_000
const MEASURED_TICKS = 3_000
const MAX_DISTURBED = 50

export type Allocated = ReturnType<typeof measure>

function measure() {
  const room = new ServerRoom(makeBodiesGame(128, true), PLAYERS, 6)
  warmUp(room, WARM_TICKS)
  const framesBefore = room.framesSent
  const clampedBefore = room.clampedStamps
  let ticks = 0
  let disturbed = 0
  let byTicks = 0
  let byInputs = 0
  while (ticks < MEASURED_TICKS) {
    const bytes = bytesOfStretch(room)
    if (bytes === undefined) {
      if (++disturbed > MAX_DISTURBED)
        throw new Error(
          `garbage was collected during more than ${MAX_DISTURBED} measurements. Enlarge the young generation with --min-semi-space-size.`,
        )
      continue
    }
    byInputs += bytes.inputs
    byTicks += bytes.ticks
    ticks += STRETCH_TICKS
  }
  return {
    /** Bytes allocated per tick, from applying the inputs to sending the snapshots. */
    bytesAllocatedPerTick: round(byTicks / ticks, 2),
    /** Bytes allocated per received input message. Includes what the players allocate to write the message. */
    bytesAllocatedPerInput: round(byInputs / ticks / PLAYERS, 2),
    framesSent: room.framesSent - framesBefore,
    /**
     * How often a simulated player claimed to see snapshots that it cannot have seen, so that the server corrected it.
     * Should be 0.
     */
    clampedStamps: room.clampedStamps - clampedBefore,
  }
}

process.stdout.write(`${JSON.stringify(measure())}\n`)
