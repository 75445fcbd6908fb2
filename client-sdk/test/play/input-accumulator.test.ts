import { angle, axis2, button, defineGame, enumeration, int, press } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { InputAccumulator } from '../../src/input/input-accumulator.ts'

const game = defineGame({
  id: 'latch',
  tickRate: 60,
  snapshotRate: 20,
  input: {
    move: axis2(),
    aim: angle(12),
    down: button(),
    tool: enumeration('saw', 'axe'),
    fire: press(),
    use: press(),
  },
  entities: { thing: { fields: { x: int(0, 9) } } },
})
const SHOWN = { older: 30, newer: 33, fraction: 77 }
const LATER = { older: 33, newer: 36, fraction: 1 }

describe('the input latch', () => {
  it('takes levels from a sample, rounded to their grid', () => {
    const accumulator = new InputAccumulator(game, true)
    accumulator.take({ move: { x: 1, y: -0.5 }, aim: Math.PI / 2, down: true, tool: 'axe' }, SHOWN, 0)
    expect([...accumulator.held]).toEqual([127, -64, 1024, 1, 1])
  })

  it('sets levels that a sample leaves out to neutral', () => {
    const accumulator = new InputAccumulator(game, true)
    accumulator.take({ move: { x: 1, y: 1 }, down: true }, SHOWN, 0)
    accumulator.take({ move: { x: 1, y: 1 } }, SHOWN, 0)
    expect([...accumulator.held]).toEqual([127, 127, 0, 0, 0])
    accumulator.take({}, SHOWN, 0)
    expect([...accumulator.held]).toEqual([0, 0, 0, 0, 0])
  })

  it('keeps presses until a tick takes them, with the view stamp of the frame on the screen', () => {
    const accumulator = new InputAccumulator(game, true)
    accumulator.press('fire', 1, SHOWN, 0)
    accumulator.take({ fire: 2 }, LATER, 0)
    expect([...accumulator.presses]).toEqual([3, 0])
    expect(accumulator.pressStamps[0]).toEqual(LATER)
    expect(accumulator.pressStamp()).toEqual(LATER)
    accumulator.clearPresses()
    expect([...accumulator.presses]).toEqual([0, 0])
    expect(accumulator.pressStamp()).toBeUndefined()
  })

  it('keeps the view stamp of a press if nothing more is pressed', () => {
    const accumulator = new InputAccumulator(game, true)
    accumulator.press('fire', 1, SHOWN, 0)
    for (const fire of [0, false, undefined, 0.5, -1, Number.NaN])
      accumulator.take({ ...(fire === undefined ? {} : { fire }) }, LATER, 0)
    accumulator.press('fire', 0, LATER, 0)
    expect([...accumulator.presses]).toEqual([1, 0])
    expect(accumulator.pressStamps[0]).toEqual(SHOWN)
  })

  it('limits the presses of one tick, and counts those that it drops', () => {
    const accumulator = new InputAccumulator(game, true)
    for (let n = 0; n < 100; n++) accumulator.press('use', 3, SHOWN, 0)
    accumulator.press('fire', Number.POSITIVE_INFINITY, SHOWN, 0)
    expect([...accumulator.presses]).toEqual([8, 8])
    expect(accumulator.dropped).toBe(300 - 8 + 1_000 - 8)
  })

  it('drops presses for which no tick has run within half a second, and counts them', () => {
    const accumulator = new InputAccumulator(game, true)
    for (let nowMs = 0; nowMs <= 3_000; nowMs += 200) accumulator.press('fire', 1, SHOWN, nowMs)
    accumulator.press('use', 2, SHOWN, 2_000)
    accumulator.expire(3_100)
    expect([...accumulator.presses]).toEqual([3, 0])
    expect(accumulator.dropped).toBe(13 + 2)
  })

  it('releases levels but keeps presses when the player is away', () => {
    const accumulator = new InputAccumulator(game, true)
    accumulator.take({ down: true, fire: true, move: { x: -1, y: 0 } }, SHOWN, 0)
    accumulator.release()
    expect([...accumulator.held]).toEqual([0, 0, 0, 0, 0])
    expect([...accumulator.presses]).toEqual([1, 0])
  })

  it('refuses an input that is not a press, and names those that are', () => {
    const accumulator = new InputAccumulator(game, true)
    expect(() => accumulator.press('move', 1, SHOWN, 0)).toThrow(/"move" is not a press.*fire, use/)
  })

  it('refuses a level out of range in development, and clamps it in production', () => {
    expect(() => new InputAccumulator(game, true).take({ move: { x: 2, y: 0 } }, SHOWN, 0)).toThrow(/input move/)
    const accumulator = new InputAccumulator(game, false)
    accumulator.take({ move: { x: 2, y: Number.NaN } }, SHOWN, 0)
    expect(accumulator.held[0]).toBe(127)
    expect(accumulator.held[1]).toBe(0)
  })
})
