/** The baseline of the bench: a client with constant buffers, as most netcode tutorials build it. */

import { DelayEstimator } from '../../../../client-sdk/src/clock-sync/delay-estimator.ts'
import { JoinedRoom } from '../../../../client-sdk/src/room/joined-room.ts'

/** Both come on top of the path's median one-way delay, which the baseline knows in advance. */
export const FIXED_LEAD_MS = 25
export const FIXED_DELAY_MS = 100

class ConstantDelay extends DelayEstimator {
  readonly #delayMs: number

  constructor(delayMs: number) {
    super()
    this.#delayMs = delayMs
  }

  override get targetMs(): number {
    return this.#delayMs
  }
}

/** Gives the client's controllers a model of the path that ignores all measurements. */
export function fixBuffers(room: object, oneWayMs: number): void {
  if (!(room instanceof JoinedRoom)) throw new Error('Only a joined room has buffers.')
  room.client.lead.uplink = new ConstantDelay(oneWayMs + FIXED_LEAD_MS)
  room.client.display.playback.downlink = new ConstantDelay(oneWayMs + FIXED_DELAY_MS)
}
