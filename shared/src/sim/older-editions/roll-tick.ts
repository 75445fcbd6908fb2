/** Editions 1 to 3 have one sequence of random numbers for each tick and entity, with or without a press. */
import type { World } from '../../world/world.ts'
import type { TickInputs } from '../tick-inputs.ts'

/** On a server of edition 3: decides from which tick's numbers a step draws, given those that a client would use. */
export interface DrawnNumbers {
  take(seat: number, tick: number): number
}

/** Returns the tick whose numbers a step of `seat` gets while `tick` runs. */
export function rollTick(
  world: World,
  inputs: TickInputs,
  seat: number,
  tick: number,
  drawn: DrawnNumbers | undefined,
): number {
  const { pressRolls } = world.game.defaults
  if (pressRolls === 'currentTick') return tick
  if (pressRolls === 'pressTick') return inputs.hasPress(seat) ? tick - inputs.useLateTicks(seat) : tick
  const wanted = world.pressesRead & (1 << seat) ? tick - (inputs.lateTicks[seat] ?? 0) : tick
  return drawn?.take(seat, wanted) ?? wanted
}
