/**
 * Calls `run` once in each display frame, before everything that draws, until `signal` aborts. A callback of
 * `requestAnimationFrame` would run after those that were requested earlier. But the events of animations come before
 * all of these callbacks, so an empty animation finishes in each frame.
 */
export function beforeEachFrame(run: (elapsedMs: number) => void, signal: AbortSignal): void {
  const animation = new Animation()
  // The first frame only starts the animation. A call in that frame would come after the drawing.
  let hasRun = true
  let lastMs = performance.now()
  const begin = () => {
    if (hasRun || signal.aborted) return
    hasRun = true
    // The timeline has the time of the frame, which is steadier than the clock.
    const nowMs = Number(document.timeline.currentTime ?? lastMs)
    const elapsedMs = Math.max(0, nowMs - lastMs)
    lastMs = nowMs
    run(elapsedMs)
  }
  const end = () => {
    if (signal.aborted) return
    requestAnimationFrame(end)
    try {
      // This does nothing, unless the event has not come.
      begin()
    } finally {
      hasRun = false
      animation.play()
    }
  }
  animation.onfinish = begin
  requestAnimationFrame(end)
}
