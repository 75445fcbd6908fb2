/** A client holds its messages back at the best moment, for several lengths of time. The rules record what it gains. */
import type { Link } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { GO_TICK, LASER, TRACK_TICK_MS, trackGame, trackRules } from './track-game.ts'

/** The first is the control. The next two are within the free wait, and the last three beyond the default rewind. */
const HOLD_TICKS = [0, 12, 17, 24, 36, 60, 90]
/** The server has caught up this long after the switch goes off. */
const SETTLE_TICKS = 120
const MAX_REWIND_MS = 500

interface Trial {
  /** The client's tick in which the switch goes on. */
  readonly onTick: number
  readonly runsAfterTick?: number
  readonly firesInTick?: number
}

function withSwitch(link: Link, isOn: () => boolean): Link {
  const held: Parameters<Link['send']>[] = []
  return {
    ordered: link.ordered,
    bufferedBytes: 0,
    attach: (receiver) => link.attach(receiver),
    close: (reason) => link.close(reason),
    send(lane, bytes) {
      held.push([lane, bytes.slice()])
      if (!isOn()) for (const message of held.splice(0)) link.send(...message)
    },
  }
}

/** Returns the runner as the server has it at the end. */
async function attempt(holdTicks: number, { onTick, runsAfterTick = Infinity, firesInTick = -1 }: Trial) {
  const lab = new Lab({ game: trackGame, rules: trackRules, seed: 1, development: false })
  const offTick = onTick + holdTicks
  let tick = 0
  const room = await lab.join({
    path: { rttMs: 10 },
    tapClient: (link) => withSwitch(link, () => tick >= onTick && tick < offTick),
    // The aim turns, so that the client sends an input in each tick.
    sample: () => ({ run: Number(tick > runsAfterTick), aim: Math.sin(tick) }),
    // Otherwise the client would stop making inputs before the longest hold is over.
    maxRollbackTicks: 120,
  })
  room.onFrame(() => {
    const before = tick
    tick = room.stats.predictedTick
    if (before < firesInTick && tick >= firesInTick) room.press('fire')
  })
  await lab.run((offTick + SETTLE_TICKS) * TRACK_TICK_MS)
  const runner = room.debug.server.runner.ownedBy(room.seat)
  if (runner === undefined) throw new Error('The room has no runner.')
  return runner
}

describe('a player with a lag switch', () => {
  it.each(HOLD_TICKS)('of %i ticks is burnt by a laser that it runs through', async (holdTicks) => {
    const { x, burns } = await attempt(holdTicks, { onTick: GO_TICK + 20, runsAfterTick: GO_TICK + 20 })
    expect(x).toBeGreaterThan(LASER.toX)
    expect(burns).toBeGreaterThan(0)
  })

  it.each(HOLD_TICKS)('of %i ticks gets no head start at a gate', async (holdTicks) => {
    const { x, headStartTicks } = await attempt(holdTicks, { onTick: GO_TICK + 6 - holdTicks, runsAfterTick: -1 })
    expect(x).toBeGreaterThan(0)
    expect(headStartTicks).toBe(0)
  })

  it('hits no target that has been in cover for longer than the rewind', async () => {
    const lateMs: number[] = []
    for (const holdTicks of HOLD_TICKS) {
      const { hitTick } = await attempt(holdTicks, { onTick: GO_TICK - 1, firesInTick: GO_TICK })
      if (hitTick > 0) lateMs.push(Math.round((hitTick - GO_TICK) * TRACK_TICK_MS))
    }
    expect(lateMs).not.toEqual([])
    expect(Math.max(...lateMs)).toBeLessThanOrEqual(MAX_REWIND_MS)
  })
})
