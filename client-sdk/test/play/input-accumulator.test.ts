import { angle, axis2, button, defineGame, enumeration, int, press, privateInput, stick } from '@tickmesh/shared'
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

describe("a stick's tolerance", () => {
  const gameWith = (tolerance: number) =>
    defineGame({
      id: 'thumbs',
      input: { run: button(), move: privateInput(stick({ tolerance })), aim: stick() },
      entities: { thing: { fields: { x: int(0, 9) } } },
    })
  const tolerant = gameWith(0.05)

  /** Moves both sticks along the path, and returns the raw values of one of them after each move. */
  function heldAlong(path: readonly (readonly [number, number])[], name: 'move' | 'aim' = 'move') {
    const accumulator = new InputAccumulator(tolerant, true)
    const at = tolerant.levels.findIndex((level) => level.name === name)
    return path.map(([x, y]) => {
      const value = { x: x / 127, y: y / 127 }
      accumulator.take({ move: value, aim: value }, SHOWN, 0)
      return accumulator.held.slice(at, at + 2).join()
    })
  }

  const drift = [60, 62, 64, 66, 68, 70].map((x) => [x, 20] as const)

  it('keeps the value until small moves add up to it', () => {
    expect(heldAlong(drift)).toEqual(['60,20', '60,20', '60,20', '60,20', '68,20', '68,20'])
  })

  it('leaves a stick without one exact', () => {
    expect(heldAlong(drift, 'aim')).toEqual(drift.map(String))
  })

  it('measures a move over both axes', () => {
    expect(heldAlong([60, 64, 65].map((both) => [both, both]))).toEqual(['60,60', '60,60', '65,65'])
  })

  it('applies the centre and the full length at once', () => {
    const path = [2, 0, -2, 124, 127, 124].map((y) => [0, y] as const)
    expect(heldAlong(path)).toEqual(path.map(String))
  })

  it('follows a full stick around the circle in few steps, and never further behind than itself', () => {
    const path = Array.from({ length: 720 }, (_, step) => {
      const turn = (step * Math.PI) / 360
      return [Math.round(127 * Math.cos(turn)), Math.round(127 * Math.sin(turn))] as const
    })
    const held = heldAlong(path)
    expect(new Set(held).size).toBeLessThan((2 * Math.PI) / 0.05)
    path.forEach(([x, y], at) => {
      const [heldX = 0, heldY = 0] = String(held[at]).split(',').map(Number)
      expect(Math.hypot(x - heldX, y - heldY)).toBeLessThanOrEqual(0.05 * 127)
    })
  })

  it('is not part of the schema', () => {
    expect(tolerant.schemaHash).toBe(gameWith(0).schemaHash)
  })

  it.each([-0.1, 5, Number.NaN])('cannot be %s', (tolerance) => {
    expect(() => stick({ tolerance })).toThrow(/from 0 to 0\.5/)
  })
})

describe('a button', () => {
  /** Each argument has the samples of one tick. Returns what the ticks take. */
  function ticked(stepMs: number, ...ticks: number[][]) {
    const accumulator = new InputAccumulator(game, true)
    let nowMs = 0
    return ticks.map((samples) => {
      for (const down of samples) {
        nowMs += stepMs
        accumulator.take({ down: down === 1 }, SHOWN, nowMs)
        accumulator.holdTaps(nowMs)
      }
      const taken = accumulator.held[3]
      accumulator.clearPresses()
      return taken
    })
  }

  it('is released without delay, and tapped again at once', () => {
    expect(ticked(4, [1, 1], [1, 0], [1, 0], [1, 0], [0, 0])).toEqual([1, 0, 1, 1, 0])
  })

  it('forgets a tap that no tick has taken for a second', () => {
    expect(ticked(1_000, [1, 0])).toEqual([0])
  })
})
