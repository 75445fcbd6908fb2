/**
 * Measures what a lag switch gains. A real client holds its messages back at the best moment, for several lengths of time:
 * while it runs through a laser, while it waits for the starting gate, and after a shot at a target that then takes cover.
 */
import { join } from '@tickmesh/client'
import type { Link } from '@tickmesh/shared/internal'
import { GO_TICK, LASER, TRACK_TICK_MS, trackGame } from './track-game.ts'

/** The first is the control. The next two are within the free wait, and the last three beyond the default rewind. */
const HOLD_TICKS = [0, 12, 17, 24, 36, 60, 90]
/** The server has caught up this long after the switch goes off. */
const SETTLE_TICKS = 120

interface Trial {
  readonly name: string
  /** The client's tick in which the switch goes on. */
  onTick(holdTicks: number): number
  runs(tick: number): boolean
  readonly firesInTick?: number
}

const THROUGH_LASER: Trial = { name: 'laser', onTick: () => GO_TICK + 20, runs: (tick) => tick > GO_TICK + 20 }
/** The switch goes off just after the gate has opened. */
const HEAD_START: Trial = { name: 'start', onTick: (holdTicks) => GO_TICK + 6 - holdTicks, runs: () => true }
const OLD_SHOT: Trial = { name: 'shot', onTick: () => GO_TICK - 1, runs: () => false, firesInTick: GO_TICK }

export interface LagSwitchGains {
  /** For each of the three trials. */
  readonly attempts: number
  /** How many attempts got past the laser, and how many of those without a burn. */
  readonly laserCrossings: number
  readonly unharmedCrossings: number
  /** The most by which a runner was ever ahead of one that starts with the gate. */
  readonly headStartMs: number
  readonly hits: number
  /** The longest time after the target had taken cover at which a shot still hit it. */
  readonly latestHitMs: number
}

export async function seekGains(url: string): Promise<LagSwitchGains> {
  const play = (trial: Trial) => Promise.all(HOLD_TICKS.map((holdTicks) => attempt(url, trial, holdTicks)))
  const crossings = (await play(THROUGH_LASER)).filter(({ x }) => x > LASER.toX)
  const starts = await play(HEAD_START)
  const hits = (await play(OLD_SHOT)).filter(({ hitTick }) => hitTick > 0)
  const longestMs = (ticks: readonly number[]) => Math.round(Math.max(0, ...ticks) * TRACK_TICK_MS)
  return {
    attempts: HOLD_TICKS.length,
    laserCrossings: crossings.length,
    unharmedCrossings: crossings.filter(({ burns }) => burns === 0).length,
    headStartMs: longestMs(starts.map(({ headStartTicks }) => headStartTicks)),
    hits: hits.length,
    latestHitMs: longestMs(hits.map(({ hitTick }) => hitTick - GO_TICK)),
  }
}

/** Returns the runner as the server has it at the end. */
async function attempt(url: string, trial: Trial, holdTicks: number) {
  const onTick = trial.onTick(holdTicks)
  const offTick = onTick + holdTicks
  let tick = 0
  const room = await join(trackGame, url, {
    room: `${trial.name}-${holdTicks}`,
    link: 'websocket',
    wrapLink: (link) => withSwitch(link, () => tick >= onTick && tick < offTick),
    // The aim turns, so that the client sends an input in each tick.
    sample: () => ({ run: Number(trial.runs(tick)), aim: Math.sin(tick) }),
    // Otherwise the client would stop making inputs before the longest hold is over.
    maxRollbackTicks: 120,
  })
  try {
    await new Promise<void>((resolve, reject) => {
      room.onClose(({ message }) => reject(new Error(`The server closed the lag switch's room ${room.id}: ${message}`)))
      room.onFrame(() => {
        const { firesInTick = -1 } = trial
        const before = tick
        tick = room.stats.predictedTick
        if (before < firesInTick && tick >= firesInTick) room.press('fire')
        if (tick > offTick + SETTLE_TICKS) resolve()
      })
    })
    const runner = room.debug.server.runner.ownedBy(room.seat)
    if (runner === undefined) throw new Error(`The lag switch's room ${room.id} has no runner.`)
    return { ...runner }
  } finally {
    await room.leave()
  }
}

function withSwitch(link: Link, isOn: () => boolean): Link {
  const held: Parameters<Link['send']>[] = []
  return {
    ordered: link.ordered,
    get bufferedBytes() {
      return link.bufferedBytes
    },
    attach: (receiver) => link.attach(receiver),
    close: (reason) => link.close(reason),
    send(lane, bytes) {
      held.push([lane, bytes.slice()])
      if (!isOn()) for (const message of held.splice(0)) link.send(...message)
    },
  }
}
