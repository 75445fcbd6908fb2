/** Copies the state of one simulation to another one of the same game, so that it continues in exactly the same way. */
import { copyBlocks } from '../blocks/copy-blocks.ts'
import type { CompiledGame } from '../game/compiled-game.ts'
import type { Simulation } from '../sim/simulation.ts'
import type { SimulationContext } from '../sim/step-context.ts'
import { EVENT_INDEX, EVENT_KEY, type EventLog } from '../world/event-log.ts'
import type { SnapshotRing } from '../world/snapshot-ring.ts'
import { markFormerEnds } from './former-rules/former-timer-ends.ts'
import { saveOpaque } from './opaque-state.ts'

export function progressWidth(game: CompiledGame): number {
  return 3 + game.events.length
}

/**
 * Stores how many random numbers, entities and events the game's server code has made in this tick. A copy of the
 * simulation that continues from here needs these counts.
 */
export function saveProgress(context: SimulationContext, into: Int32Array): void {
  const { game, seat } = context
  into[0] = context.draws
  into[1] = context.secretDraws
  into[2] = context.spawned[seat] ?? 0
  for (let kind = 0; kind < game.events.length; kind++)
    into[3 + kind] = context.emitted[kind * game.seatRows + seat] ?? 0
}

function loadProgress(context: SimulationContext, from: Int32Array): void {
  const { game, seat } = context
  context.draws = from[0] ?? 0
  context.secretDraws = from[1] ?? 0
  context.spawned[seat] = from[2] ?? 0
  for (let kind = 0; kind < game.events.length; kind++)
    context.emitted[kind * game.seatRows + seat] = from[3 + kind] ?? 0
}

/**
 * Prepares `sim` to continue after `tick`. `progress` must be what `saveProgress` stored at the end of that tick. The
 * caller must also set the world, the inputs and the events.
 */
export function resumeAfter(sim: Simulation, tick: number, progress: Int32Array): void {
  sim.context.begin(tick)
  sim.actAsRules()
  loadProgress(sim.context, progress)
}

/**
 * Makes `sim` a copy of another simulation, which must have the same game, and must be between
 * two ticks. It keeps its own step rules and revision of the physics. Past snapshots are not copied: see `copySnapshots`. With `takes`, `other` loses its lists, texts and grids,
 * which is much quicker than copying them.
 */
export function continueFrom(sim: Simulation, other: Simulation, takes = false): void {
  const { game, inputs } = sim
  const { tick } = other.world
  const [own, theirs] = [sim.world.blocks, other.world.blocks]
  if (own && theirs && takes) own.swap(theirs)
  else if (own && theirs) copyBlocks(own, theirs)
  sim.world.load(other.world.ints)
  markFormerEnds(sim.world, other.world)
  sim.world.level = other.world.level
  // From here on, a teleport counts as one.
  sim.settle()
  inputs.pressed.set(other.inputs.pressed)
  inputs.pressTotals.set(other.inputs.pressTotals)
  inputs.stamps.set(other.inputs.stamps)
  copyEvents(sim.events, other.events, tick)
  const progress = new Int32Array(progressWidth(game))
  saveProgress(other.context, progress)
  resumeAfter(sim, tick, progress)
  game.opaque?.load(sim.context.opaque, saveOpaque(other))
}

function copyEvents(to: EventLog, from: EventLog, newest: number): void {
  to.clear()
  for (let tick = Math.max(0, newest - Math.min(to.historyTicks, from.historyTicks) + 1); tick <= newest; tick++) {
    to.begin(tick)
    for (let n = 0; n < from.count(tick); n++) {
      const there = from.at(tick, n)
      const at = to.add(tick, from.ints[there + EVENT_INDEX] ?? 0, from.ints[there + EVENT_KEY] ?? 0)
      if (at >= 0) to.ints.set(from.ints.subarray(there, there + from.stride), at)
    }
  }
}

/** Replaces all snapshots in `to` by copies of those in `from`. If `to` is smaller, it gets the newest ones. */
export function copySnapshots(to: SnapshotRing, from: SnapshotRing): void {
  to.clear()
  const first = Math.max(0, from.newestTick - Math.min(to.capacity, from.capacity) + 1)
  for (let tick = first; tick <= from.newestTick; tick++) {
    const snapshot = from.peek?.(tick) ?? from.find(tick)
    if (snapshot !== undefined) to.put(tick, snapshot)
  }
}
