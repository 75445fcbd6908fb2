/** The preset sounds, as ZzFX parameters. `playSound` documents each parameter. */
export const SOUNDS = {
  /** A UI button. */
  click: [0.7, 0, 900, 0.002, 0.005, 0.03, 1],
  /** A pickup. */
  coin: [0.6, 0, 880, 0.003, 0.05, 0.2, 1, 1, 0, 0, 440, 0.05],
  jump: [0.8, 0.05, 260, 0.005, 0.05, 0.12, 1, 1, 9],
  /** A footstep. */
  step: [0.8, 0.2, 160, 0.004, 0.01, 0.06, 0, 1, -2],
  shoot: [0.6, 0.1, 900, 0.003, 0.03, 0.12, 2, 1, -9],
  hit: [1.2, 0.1, 140, 0.003, 0.04, 0.14, 0, 1.5, -1, 0, 0, 0, 0, 2],
  explosion: [1.2, 0.1, 70, 0.005, 0.12, 0.6, 4, 1, -1, 0, 0, 0, 0, 1.4],
  /** A better weapon, more speed, a new level. */
  powerUp: [0.7, 0, 330, 0.01, 0.28, 0.14, 1, 1, 0, 0, 110, 0.07, 0.07],
  /** A second of a countdown. */
  tick: [0.7, 0, 440, 0.005, 0.08, 0.1],
  /** The end of a countdown. */
  start: [0.8, 0, 880, 0.005, 0.25, 0.3],
  win: [0.8, 0, 392, 0.01, 0.5, 0.17, 1, 1, 0, 0, 131, 0.17, 0.17],
  lose: [0.8, 0, 392, 0.01, 0.6, 0.19, 1, 1, 0, 0, -22, 0.2, 0.2],
} as const satisfies Record<string, readonly number[]>

export type SoundName = keyof typeof SOUNDS
