/**
 * `tickmesh/sound`: synthesized sound effects that need no audio files. Use a preset, or design a sound at
 * https://killedbyapixel.github.io/ZzFX and paste its parameters. Without audio support, as in Node, `playSound` does
 * nothing.
 */
import { checkOptions } from '@tickmesh/shared/internal'
import { withZzfx } from './load-zzfx.ts'
import { SOUNDS, type SoundName } from './sound-presets.ts'

export { audio } from './audio-context.ts'
export type { SoundName }

export interface SoundOptions {
  /** 1 by default. */
  readonly volume?: number
  /** The playback rate: 2 is an octave higher and half as long. 1 by default. */
  readonly pitch?: number
}

/**
 * Plays a preset sound: `click`, `coin`, `explosion`, `hit`, `jump`, `lose`, `powerUp`, `shoot`, `start`, `step`,
 * `tick` or `win`.
 *
 *     room.onEvent('eaten', () => playSound('coin'))
 *     room.onEvent('shot', ({ by }) => playSound('shoot', { volume: by === room.seat ? 1 : 0.3, pitch: 1.2 }))
 */
export function playSound(name: SoundName, options?: SoundOptions): void
/**
 * Synthesizes and plays a sound from ZzFX parameters, in the order below. Omitted or undefined ones use their defaults.
 *
 *     playSound(0.7, 0, 300, 0.3, 0.8, 1.2)
 *
 * | parameter | default | meaning |
 * |---|---|---|
 * | volume | 1 | |
 * | randomness | 0.05 | random frequency variation: 0.05 is up to 5 % |
 * | frequency | 220 | in Hz |
 * | attack | 0 | seconds to reach peak volume |
 * | sustain | 0 | seconds to hold the sustain volume |
 * | release | 0.1 | seconds to fade out |
 * | shape | 0 | waveform: 0 sine, 1 triangle, 2 saw, 3 tangent, 4 noise, 5 square |
 * | shape curve | 1 | below 1 the wave is squarer, above 1 more pointed |
 * | slide | 0 | frequency sweep: 1 rises by 500 Hz per second, and negative values fall |
 * | delta slide | 0 | how quickly the slide itself changes |
 * | pitch jump | 0 | Hz by which the frequency jumps once |
 * | pitch jump time | 0 | seconds until that jump |
 * | repeat time | 0 | seconds after which slide and jump begin again |
 * | noise | 0 | how much noise is added |
 * | modulation | 0 | frequency modulation rate, in Hz |
 * | bit crush | 0 | 0 to 1: lowers the sample rate for a retro sound |
 * | delay | 0 | seconds until an echo |
 * | sustain volume | 1 | the volume after the decay |
 * | decay | 0 | seconds from the loudest moment to the sustain volume |
 * | tremolo | 0 | 0 to 1: depth of the volume modulation, with one cycle per repeat time |
 * | filter | 0 | in Hz: high-pass if positive, low-pass if negative. The cutoff is twice this frequency |
 */
export function playSound(...numbers: readonly (number | undefined)[]): void
export function playSound(first?: SoundName | number, ...rest: readonly (SoundOptions | number | undefined)[]): void {
  if (typeof first === 'string') {
    const [options] = rest
    checkOptions('playSound', options)
    const { volume = 1, pitch = 1 } = typeof options === 'object' ? options : {}
    withZzfx((zzfx) => zzfx.playSamples([zzfx.buildSamples(...SOUNDS[first])], volume, pitch))
  } else withZzfx((zzfx) => zzfx.play(first, ...rest.filter((number) => typeof number !== 'object')))
}
