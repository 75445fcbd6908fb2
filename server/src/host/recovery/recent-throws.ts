/**
 * Tells a room that keeps throwing from one with a single broken timer, entity or player. It looks only at what the room
 * runs by itself. Any client can make a message handler or `onJoin` throw, so those say nothing about a release.
 */
import { kindOf, type ThrownCall } from '../../log/thrown-call.ts'

const OF_TICKS = new Set(['onTick', 'step', 'entities', 'commands', 'timers'])
/** Code that throws in each run gets there within 20 ticks, despite its back-off. */
const CONSTANT = { throws: 5, ticks: 64 }
/** One function has thrown for so many timers, entities or players, or `onTick` or the game's step so often. */
const WIDE = { culprits: 10, seconds: 60 }

export function isOfTick(call: ThrownCall): boolean {
  return OF_TICKS.has(kindOf(call)) || isViewOfPlayer(call)
}

/** Without `player`, it is the view of spectators or of a joining client. */
function isViewOfPlayer(call: ThrownCall): boolean {
  return kindOf(call) === 'state' && call.player !== undefined
}

interface Moment {
  readonly tick: number
  readonly tickRate: number
  /** The number of players who are no bots. */
  readonly people: number
}

/** Maps each of the latest culprits to the ticks of its latest throws. The culprit that has thrown last comes last. */
type Culprits = Map<string, readonly number[]>

export class RecentThrows {
  readonly #ofFunction = new Map<string, Culprits>()

  /** Returns whether the room keeps throwing in this function. */
  add(call: ThrownCall, { tick, tickRate, people }: Moment): boolean {
    // A view runs again only after a change, and its player is locked out until then.
    if (isViewOfPlayer(call)) return true
    const { name, player } = call
    const isOfRoom = name === 'onTick' || name === 'step'
    const culprits: Culprits = this.#ofFunction.get(name) ?? new Map()
    this.#ofFunction.set(name, culprits)
    const culprit = isOfRoom ? name : player === undefined ? `id ${call.culprit}` : `player ${player}`
    // Several entities of one player may throw in one tick.
    const ticks = [...new Set([...(culprits.get(culprit) ?? []), tick])].slice(-WIDE.culprits)
    culprits.delete(culprit)
    const wideFromTick = tick - WIDE.seconds * tickRate
    for (const [other, itsTicks] of culprits) {
      if (countAfter(itsTicks, wideFromTick) > 0 && culprits.size < WIDE.culprits) break
      culprits.delete(other)
    }
    culprits.set(culprit, ticks)

    const isConstant = countAfter(ticks, tick - CONSTANT.ticks) >= CONSTANT.throws
    if (isOfRoom) return isConstant || countAfter(ticks, wideFromTick) >= WIDE.culprits
    if (culprits.size >= WIDE.culprits) return true
    return isConstant && player !== undefined && 2 * culprits.size > people
  }
}

function countAfter(ticks: readonly number[], fromTick: number): number {
  return ticks.filter((tick) => tick > fromTick).length
}
