import { describe, expect, it } from 'vitest'
import { addUp, setStick } from '../src/controls/combine-directions.ts'
import { GameButton } from '../src/controls/game-button.ts'

describe('directions', () => {
  it('of several devices add up to a length of at most 1', () => {
    const move = { x: 9, y: 9 }
    addUp(move, [
      { x: 1, y: 0 },
      { x: 0, y: -1 },
    ])
    expect(Math.hypot(move.x, move.y)).toBeCloseTo(1)
    expect(move.x).toBeCloseTo(-move.y)
    addUp(move, [
      { x: 0.25, y: 0 },
      { x: 0.25, y: 0 },
    ])
    expect(move).toEqual({ x: 0.5, y: 0 })
    addUp(move, [
      { x: 1, y: 0 },
      { x: -1, y: 0 },
    ])
    expect(move).toEqual({ x: 0, y: 0 })
  })

  it('of a stick are 0 in the dead zone, and grow evenly from its edge to 1', () => {
    const stick = { x: 9, y: 9 }
    setStick(stick, 0.1, 0.1, 0.2)
    expect(stick).toEqual({ x: 0, y: 0 })
    setStick(stick, 0, 0.6, 0.2)
    expect(stick.y).toBeCloseTo(0.5)
    setStick(stick, -5, 0, 0.2)
    expect(stick.x).toBe(-1)
  })
})

describe('a button', () => {
  it('is held until all that press it are released, and each of them is a press', () => {
    const button = new GameButton()
    let presses = 0
    const stop = button.onPress(() => presses++)
    button.press('Space')
    button.press('Space')
    button.press('mouse left')
    button.release('Space')
    expect([button.readHeld(), presses]).toEqual([true, 2])
    button.release('mouse left')
    stop()
    button.press('Space')
    expect([button.readHeld(), presses]).toEqual([true, 2])
  })
})

it('a tap between two reads is held once, unless the focus was lost', () => {
  const button = new GameButton()
  button.press('Space')
  button.release('Space')
  expect([button.readHeld(), button.readHeld()]).toEqual([true, false])
  button.press('Space')
  button.releaseAll()
  expect(button.readHeld()).toBe(false)
})
