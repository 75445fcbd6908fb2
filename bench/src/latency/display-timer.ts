/** Stands in for `requestAnimationFrame`: `run` gets the time at which the frame was due. Returns a function to cancel. */
export function requestFrame(displayHz: number, run: (frameMs: number) => void): () => void {
  const frameMs = 1000 / displayHz
  const nowMs = performance.now()
  // A timer may fire slightly too early. Without the 0.25, the same frame could then be drawn twice.
  const nextMs = (Math.floor(nowMs / frameMs + 0.25) + 1) * frameMs
  const timer = setTimeout(run, Math.ceil(nextMs - nowMs), nextMs)
  return () => clearTimeout(timer)
}
