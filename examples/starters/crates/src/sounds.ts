/** All sounds are made from numbers. Find new ones at https://killedbyapixel.github.io/ZzFX/. */
import { playSound } from 'tickmesh/sound'

let lastKnockMs = 0

export const sounds = {
  lift: (volume: number) => playSound(0.5 * volume, 0.05, 260, 0.01, 0.03, 0.08, 1, 1, 12),
  put: (volume: number) => playSound(0.5 * volume, 0.05, 440, 0.01, 0.04, 0.12, 1, 1, 0, 0, 220, 0.05),
  throw: (volume: number) => playSound(0.4 * volume, 0.1, 300, 0.04, 0.03, 0.15, 4, 1, -6, 0, 0, 0, 0, 3),
  shoot: (volume: number) => playSound(1.2 * volume, 0.1, 70, 0, 0.08, 0.4, 4, 1.8, -1, 0, 0, 0, 0, 1.5),
  end: () => playSound(0.9, 0, 390, 0.02, 0.4, 0.5, 1, 1, 0, 0, 130, 0.12, 0.12),
  knock(volume: number) {
    // A falling pile knocks many times at once, which would be too loud.
    if (performance.now() - lastKnockMs < 45) return
    lastKnockMs = performance.now()
    playSound(volume, 0.25, 130, 0, 0.015, 0.09, 1, 1.5, -4, 0, 0, 0, 0, 0.6)
  },
}
