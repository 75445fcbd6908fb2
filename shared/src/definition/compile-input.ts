/** Gives each input of a game definition an index. */

import type { CompiledEntity, CompiledLevel, CompiledPress, CompiledStick } from '../game/compiled-game.ts'
import { type InputDefinition, toHeldInput } from '../game/input.ts'
import type { LevelDeclaration } from '../level/level.ts'
import type { DeclaredPress, PressValuesCode } from '../presses/compiled-press.ts'
import { heldInputsReadBy } from './detect-motion-inputs.ts'

export interface CompiledInputs {
  readonly levels: CompiledLevel[]
  readonly presses: CompiledPress[]
  readonly sticks: CompiledStick[]
  readonly pressValues?: PressValuesCode
}

export function compileInputs(inputs: Readonly<Record<string, InputDefinition>>, seatRows: number): CompiledInputs {
  const levels: CompiledLevel[] = []
  const presses: DeclaredPress[] = []
  const sticks: CompiledStick[] = []
  let pressValues: PressValuesCode | undefined
  for (const [name, input] of Object.entries(inputs)) {
    if (input.kind === 'press') {
      presses.push({ name, index: presses.length, values: input.values, perTick: input.perTick })
      pressValues ??= input.code
      continue
    }
    if (input.kind === 'level' && input.isStick === true)
      sticks.push({ index: levels.length, tolerance: input.tolerance ?? 0 })
    const heldInput = toHeldInput(input)
    const kind = { private: heldInput.private, isSetting: heldInput.isSetting === true }
    for (const { name: part, field } of heldInput.parts)
      levels.push({ name, part, field, index: levels.length, shared: false, ...kind })
  }
  if (pressValues) return { levels, presses: pressValues.place(presses, seatRows), sticks, pressValues }
  return { levels, presses: presses as CompiledPress[], sticks }
}

/**
 * Marks the inputs that the game's `motion` functions read, or `all` that are not private. The server sends them to all
 * clients, which run these functions, too.
 */
export function markShared(
  levels: readonly CompiledLevel[],
  entities: readonly CompiledEntity[],
  dt: number,
  all: boolean,
  roomLevel: LevelDeclaration | undefined,
): CompiledLevel[] {
  const read = new Set<string>()
  for (const entity of entities) {
    if (entity.motion === undefined || entity.linear.length > 0) continue
    for (const name of heldInputsReadBy(entity, levels, dt, roomLevel)) read.add(name)
  }
  return levels.map((heldInput) => ({ ...heldInput, shared: !heldInput.private && (all || read.has(heldInput.name)) }))
}

/** True for an input that snapshots lack, but that a client may ask for, because the steps that it predicts read it. */
export function isRequestable(heldInput: CompiledLevel): boolean {
  return !heldInput.shared && !heldInput.private
}
