/** Measures how many bytes the average tick of a `ServerRoom` allocates. */
import { bytesOfStretch } from './new-object-bytes.ts'
import { type ServerRoom, STRETCH_TICKS } from './server-room.ts'

const FIRST_STRETCHES = 200

/** Runs the room until V8 has optimized it. Code that runs once a tick leaves Maglev, which boxes more, only after about 15,000 ticks. */
export function warmUp(room: ServerRoom, ticks: number): void {
  // V8 drops optimized code at the first measurements, which change the shapes of objects, and at the first full collection.
  for (let n = 0; n < FIRST_STRETCHES; n++) bytesOfStretch(room)
  globalThis.gc?.()
  room.run(ticks)
}

/** A stretch in which V8 collects garbage does not count. */
export function tickGarbage(room: ServerRoom, stretches: number): { bytesPerTick: number; frames: number } {
  const framesBefore = room.framesSent
  let [bytes, ticks] = [0, 0]
  for (let n = 0; n < stretches; n++) {
    const stretch = bytesOfStretch(room)
    if (stretch === undefined) continue
    bytes += stretch.ticks
    ticks += STRETCH_TICKS
  }
  return { bytesPerTick: bytes / ticks, frames: room.framesSent - framesBefore }
}
