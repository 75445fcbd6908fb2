/** Measures how many bytes the average tick of a `ServerRoom` allocates. */
import { bytesOfStretch } from '../new-object-bytes.ts'
import { type ServerRoom, STRETCH_TICKS } from './server-room.ts'

export function warmUp(room: ServerRoom, ticks: number): void {
  room.run(600)
  // The first full collection makes V8 drop optimized code, so it comes before the warm-up.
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
