/** Follows inputs from the moment of the key until screens show their tick. */
import type { Game } from '@tickmesh/shared'
import { percentile, round } from '../../../testing/statistics.ts'
import type { GameCell } from './game-result.ts'
import type { Frame, PlayerRecorder, Probe } from './player-recorder.ts'

type Delays = Pick<GameCell, 'pressToScreenMs' | 'othersAgeMs' | 'othersAgeP99Ms'>

/** A client leaves out unchanged inputs. If it has sent at least this many of the probed ones, only those count. */
const ENOUGH_SENT = 10

/** `tickAt` has the server's tick for each moment at which a message reached it. */
export function delaysOf(game: Game, watches: readonly PlayerRecorder[], tickAt: ReadonlyMap<number, number>): Delays {
  if (game.levels.length + game.presses.length === 0)
    return { pressToScreenMs: null, othersAgeMs: null, othersAgeP99Ms: null }
  const own: number[] = []
  const others: number[] = []
  watches.forEach(({ probes, inputs, frames }, index) => {
    const other = watches.length > 1 ? watches[(index + 1) % watches.length] : undefined
    const sent = probes.filter(({ tick }) => inputs.madeMs[tick] !== undefined)
    for (const probe of sent.length >= ENOUGH_SENT ? sent : probes) {
      // A late input takes effect in the first tick after its arrival.
      const arrivedTick = tickAt.get(inputs.arrivedMs[probe.tick] ?? Number.NaN) ?? 0
      const tick = Math.max(probe.tick, arrivedTick + 1)
      const isConfirmed = ({ othersTick }: Frame) => othersTick >= tick
      // Predicted entities are drawn between the last tick and the next.
      const isPredicted = ({ ownTick }: Frame) => ownTick > probe.tick - 1
      own.push(...untilShown(probe, frames, probe.isPredicted === true ? isPredicted : isConfirmed))
      others.push(...untilShown(probe, other?.frames ?? [], isConfirmed))
    }
  })
  return {
    pressToScreenMs: at(own, 0.99),
    othersAgeMs: at(others, 0.5),
    othersAgeP99Ms: at(others, 0.99),
  }
}

/** The delay, or nothing if no frame showed the input, or a kill cam came first. */
function untilShown({ atMs }: Probe, frames: readonly Frame[], shows: (frame: Frame) => boolean): number[] {
  const frame = frames.find((one) => one.atMs >= atMs && (one.isKillCam || shows(one)))
  return frame === undefined || frame.isKillCam ? [] : [frame.atMs - atMs]
}

function at(values: readonly number[], share: number): number | null {
  return values.length === 0 ? null : round(percentile(values, share), 1)
}
