/** The page's one AudioContext. A build that does not use `audio` makes it only for the first sound. */
import { NetError } from '@tickmesh/shared'

/** Where there is no sound, reading these throws. Tools read other names of each export, such as `then`. */
const NEEDS_SOUND = /^(create|decodeAudioData|destination|resume|suspend)/

let context: AudioContext | undefined

/** Undefined where there is no sound: in Node and in workers. */
export function audioContext(): AudioContext | undefined {
  if (context !== undefined || typeof AudioContext === 'undefined') return context
  const made = new AudioContext()
  for (const event of ['pointerup', 'keydown']) addEventListener(event, () => void made.resume())
  context = made
  return made
}

/** Stands for the context where there is none yet. A test may stub `AudioContext` after the import. */
function standIn(): AudioContext {
  return new Proxy({} as AudioContext, {
    get(empty, name) {
      const hasSound = typeof AudioContext !== 'undefined'
      if (!hasSound && typeof name === 'string' && NEEDS_SOUND.test(name))
        throw new NetError(
          'BAD_STATE',
          `audio.${name} needs an AudioContext, and only browsers have one.`,
          'Use audio in code that runs in the browser, such as an effect of React.',
        )
      const real = hasSound && name in AudioContext.prototype ? audioContext() : context
      const value: unknown = Reflect.get(real ?? empty, name)
      return typeof value === 'function' && name !== 'constructor' ? value.bind(real ?? empty) : value
    },
    set: (empty, name, value) => Reflect.set(audioContext() ?? empty, name, value),
    has: (empty, name) => name in (context ?? globalThis.AudioContext?.prototype ?? empty),
    getPrototypeOf: () => globalThis.AudioContext?.prototype ?? Object.prototype,
  })
}

/** For sounds of your own, such as music or an engine. Browsers keep it silent until the first touch or key. */
export const audio: AudioContext = /* @__PURE__ */ (() => audioContext() ?? standIn())()
