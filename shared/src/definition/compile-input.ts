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
    const isPublic = heldInput.isPublic === true && !heldInput.private
    const kind = { isPublic, private: heldInput.private, isSetting: heldInput.isSetting === true }
    for (const { name: part, field } of heldInput.parts)
      levels.push({ name, part, field, index: levels.length, shared: false, ...kind })
  }
  if (pressValues) return { levels, presses: pressValues.place(presses, seatRows), sticks, pressValues }
  return { levels, presses: presses as CompiledPress[], sticks }
}

/**
 * Makes the inputs public that the game's `motion` functions read, because all clients run these. Snapshots have a place
 * for them. With `all`, or if a motion may read more than it has shown, they have one for each input that is not private.
 */
export function markShared(
  levels: readonly CompiledLevel[],
  entities: readonly CompiledEntity[],
  dt: number,
  all: boolean,
  roomLevel: LevelDeclaration | undefined,
): CompiledLevel[] {
  const reads = entities
    .filter(({ motion, linear }) => motion !== undefined && linear.length === 0)
    .map((entity) => heldInputsReadBy(entity, levels, dt, roomLevel))
  const hasPlace = all || reads.some(({ readsLevel }) => readsLevel)
  return levels.map((heldInput) => {
    const isRead = reads.some(({ names }) => names.has(heldInput.name))
    return { ...heldInput, shared: !heldInput.private && (hasPlace || isRead), isPublic: heldInput.isPublic || isRead }
  })
}

/** True for a public input that snapshots lack. A client asks for it if the steps that it predicts read it. */
export function isRequestable(heldInput: CompiledLevel): boolean {
  return heldInput.isPublic && !heldInput.shared
}
