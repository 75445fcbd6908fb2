/** Simulates a slow device in a browser. */
import { SLOW_FRAME_MS } from '@tickmesh/shared/internal'

/** Blocks the main thread in every display frame, until the returned function is called. */
export function startSlowFrames(): () => void {
  let frame = requestAnimationFrame(function slowFrame() {
    frame = requestAnimationFrame(slowFrame)
    const endMs = performance.now() + SLOW_FRAME_MS
    while (performance.now() < endMs);
  })
  return () => cancelAnimationFrame(frame)
}
