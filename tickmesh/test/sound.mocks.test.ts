import { afterAll, describe, expect, it, vi } from 'vitest'
import { SOUNDS } from '../src/sound/sound-presets.ts'

const SAMPLE_RATE = 44_100

const listeners: string[] = []
const contexts: FakeContext[] = []
/** There is no sound in Node. */
class FakeContext extends EventTarget {
  #state = 'suspended'
  constructor() {
    super()
    contexts.push(this)
  }
  get state() {
    return this.#state
  }
  resume() {
    this.#state = 'running'
    this.dispatchEvent(new Event('statechange'))
  }
  close() {
    this.#state = 'closed'
  }
}
vi.stubGlobal('AudioContext', FakeContext)
vi.stubGlobal('addEventListener', (event: string) => listeners.push(event))
vi.resetModules()
const { ZZFX } = await import('zzfx')
const { playSound, audio } = await import('../src/sound/index.ts')
afterAll(() => void vi.unstubAllGlobals())

describe('each sound with a name', () => {
  it.each(Object.entries(SOUNDS))(
    '%s is short, not too loud, and begins and ends without a click',
    (_name, numbers) => {
      const samples = ZZFX.buildSamples(...numbers)
      const loudness = Math.sqrt(samples.reduce((sum, sample) => sum + sample * sample, 0) / samples.length)
      expect(samples.length / SAMPLE_RATE).toBeLessThan(1)
      expect(Math.max(...samples.map(Math.abs))).toBeLessThan(0.4)
      expect(loudness).toBeGreaterThan(0.05)
      expect(loudness).toBeLessThan(0.2)
      for (const sample of [...samples.slice(0, 10), ...samples.slice(-10)]) expect(Math.abs(sample)).toBeLessThan(0.02)
    },
  )
})

describe('playSound', () => {
  const play = vi.spyOn(ZZFX, 'playSamples').mockReturnValue(undefined)

  it('is silent until the player has touched the page or pressed a key, and then plays only recent sounds', async () => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(0)
    playSound('coin', { volume: 0.5 })
    await vi.dynamicImportSettled()
    now.mockReturnValue(5000)
    playSound('click')
    expect(play).not.toHaveBeenCalled()
    expect(listeners).toEqual(['pointerup', 'keydown'])
    void audio.resume()
    expect(play.mock.calls).toEqual([[[expect.any(Array)], 1, 1]])
    now.mockRestore()
  })

  it('plays in the one open context, which is `audio`', () => {
    expect(contexts.map(({ state }) => state)).toEqual(['closed', 'running'])
    expect(audio).toBe(contexts[1])
    expect(ZZFX.audioContext).toBe(contexts[1])
  })

  it('takes a name with volume and pitch, or numbers', () => {
    playSound('jump', { volume: 0.3, pitch: 2 })
    expect(play).toHaveBeenLastCalledWith([expect.any(Array)], 0.3, 2)
    const build = vi.spyOn(ZZFX, 'buildSamples')
    playSound(0.5, undefined, 300)
    expect(build).toHaveBeenLastCalledWith(0.5, undefined, 300)
  })
})

it('after a failed download of ZzFX, the next sound asks for it again', async () => {
  vi.resetModules()
  const { withZzfx } = await import('../src/sound/load-zzfx.ts')
  void (await import('../src/sound/index.ts')).audio.resume()
  const heard: string[] = []
  vi.doMock('zzfx', () => Promise.reject(new TypeError('Failed to fetch')))
  withZzfx(() => {})
  await vi.dynamicImportSettled()
  vi.doMock('zzfx', () => ({ ZZFX: { audioContext: new FakeContext() } }))
  withZzfx(() => heard.push('second'))
  await expect.poll(() => heard).toEqual(['second'])
})
