import { SnapshotRing, World } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { InputAccumulator } from '../../src/input/input-accumulator.ts'
import { CorrectionSmoothing } from '../../src/interpolation/correction-smoothing.ts'
import { FramePresenter } from '../../src/play/frame-presenter.ts'
import type { RollbackPrediction } from '../../src/prediction/rollback-reconciliation.ts'
import { pond } from '../pond-game.ts'

const OWN = 1

function worldWithBoatAt(x: number): Int32Array {
  const world = new World(pond)
  world.assign(world.spawn(0, 1, OWN), { x })
  world.settle()
  return world.ints.slice()
}

/** A display whose prediction has the boat at 40 in tick 40, and at 41 in the next. */
function build(seat = OWN) {
  const ring = new SnapshotRing(64, pond.worldInts)
  const present = worldWithBoatAt(40)
  const next = worldWithBoatAt(41)
  const prediction = { seat, tick: 40, present, worlds: [], predicts: () => true, tentative: () => next }
  const display = new FramePresenter(
    pond,
    ring,
    prediction as unknown as RollbackPrediction,
    new CorrectionSmoothing(pond),
    false,
  )
  const receive = (tick: number, nowMs: number) => {
    ring.put(tick, worldWithBoatAt(tick))
    display.playback.onSnapshot(tick, 10, nowMs)
  }
  const accumulator = new InputAccumulator(pond, false)
  const shownX = () => (display.screen.world.find(1) as unknown as { x: number }).x
  return { display, receive, accumulator, shownX }
}

describe('the display', () => {
  it.each([
    { who: 'a player', seat: OWN, reserveMs: 21 },
    { who: 'a spectator', seat: 0, reserveMs: 121 },
  ])('without late inputs, delays $who by $reserveMs ms for stalls of 120 ms that recur', ({ seat, reserveMs }) => {
    const { display } = build(seat)
    const { downlink } = display.playback
    display.useLateInputs(false)
    for (let nowMs = 0; nowMs < 10_000; nowMs += 50) downlink.add(nowMs, nowMs % 1000 === 500 ? 190 : 70)
    expect(downlink.targetMs).toBe(70 + reserveMs)
  })

  it('has nothing to draw before the first snapshot', () => {
    const { display, receive } = build()
    expect(display.advance(30, 0)).toBe(false)
    receive(30, 10)
    expect(display.advance(31, 16)).toBe(true)
  })

  it('draws what is predicted between two ticks, and never goes back', () => {
    const { display, receive, accumulator, shownX } = build()
    receive(30, 0)
    display.advance(31, 0)
    const drawn = [40.25, 40.75, 40.5, 43].map((tick) => {
      display.draw(tick, accumulator)
      return [display.drawnTick, shownX()]
    })
    expect(drawn).toEqual([
      [40.25, 40.25],
      [40.75, 40.75],
      [40.75, 40.75],
      [41, 41],
    ])
  })

  it('shows a program without a display the newest tick as it is', () => {
    const { display, receive, shownX } = build()
    receive(30, 0)
    display.advance(31, 0)
    expect(display.drawNewestTick()).toBe(true)
    expect([display.drawnTick, shownX()]).toEqual([40, 40])
  })
})
