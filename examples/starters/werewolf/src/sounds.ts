import { playSound } from 'tickmesh/sound'

/** All phones play the same sound, whatever their role. Find new ones at https://killedbyapixel.github.io/ZzFX/. */
export const sounds = {
  night: () => playSound(0.5, 0, 262, 0.3, 0.5, 0.8, 0, 1, 0.3, -0.4),
  day: () => playSound(0.5, 0, 523, 0.01, 0.15, 0.7, 0, 1, 0, 0, 262, 0.15),
}
