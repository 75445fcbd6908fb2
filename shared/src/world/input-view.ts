/**
 * The objects through which game code reads a player's inputs: `input` in steps, and `held` in motions. They are
 * read-only.
 */

import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'
import { addHidden } from '../fields/enumerable-fields.ts'
import { LOCKED_INPUT, type PartMaker, RowView, type ViewHost } from '../fields/row-view.ts'
import { type CompiledGame, type CompiledLevel, SEAT_LEVELS } from '../game/compiled-game.ts'
import { defineFieldAccessor } from './field-accessors.ts'

/** All seats share the array `_pressed`. The entries of this seat start at `row * game.presses.length`. */
export class PlayerInputView extends RowView {
  declare _pressed: Int32Array
  declare readonly world: ViewHost & { pressesRead: number }

  constructor(world: ViewHost, seat: number, makers: readonly PartMaker[]) {
    super(world, seat, makers, LOCKED_INPUT)
    addHidden(this, { _pressed: new Int32Array(0) })
  }
}

export type SeatInputViewClass = new (world: ViewHost, seat: number) => PlayerInputView

/** Returns where the values of a held input start in `World.ints`. There is one value for each seat. */
export function heldInputOffset(game: CompiledGame, level: number): number {
  return game.seatBase + (SEAT_LEVELS + level) * game.seatRows
}

/** Makes a seat's efforts neutral, such as buttons and sticks. Its settings stay, such as a weapon or an aim. */
export function releaseEfforts({ game, ints }: { game: CompiledGame; ints: Int32Array }, seat: number): void {
  for (let i = 0; i < game.levels.length; i++) {
    const heldInput = game.levels[i]
    if (heldInput?.isSetting === false) ints[heldInputOffset(game, i) + seat] = heldInput.field.initial
  }
}

/** Returns where the counters of one kind of press start in `World.ints`. There is one counter for each seat. */
export function pressOffset(game: CompiledGame, press: number): number {
  return game.seatBase + (SEAT_LEVELS + game.levels.length + press) * game.seatRows
}

function defineHeldInputs(
  proto: object,
  makers: PartMaker[],
  game: CompiledGame,
  levels: readonly CompiledLevel[],
): void {
  for (const name of new Set(levels.map((level) => level.name))) {
    const parts = levels.filter((level) => level.name === name)
    const first = parts[0]
    if (first?.part === '') {
      defineFieldAccessor(proto, makers, name, `input.${name}`, first.field, heldInputOffset(game, first.index))
    } else {
      const part = makers.push(partsMaker(game, parts)) - 1
      Object.defineProperty(proto, name, {
        enumerable: true,
        get(this: RowView) {
          return this._parts[part]
        },
      })
    }
  }
}

function partsMaker(game: CompiledGame, parts: readonly CompiledLevel[]): PartMaker {
  const makers: PartMaker[] = []
  class Parts extends RowView {}
  for (const { name, part, field, index } of parts) {
    defineFieldAccessor(Parts.prototype, makers, part, `input.${name}.${part}`, field, heldInputOffset(game, index))
  }
  return (view) => new Parts(view.world, view.row, makers, LOCKED_INPUT)
}

/** Makes the class of the `input` argument of steps. */
export function makeInputClass(game: CompiledGame): SeatInputViewClass {
  const makers: PartMaker[] = []
  class Input extends PlayerInputView {
    constructor(world: ViewHost, seat: number) {
      super(world, seat, makers)
    }
  }
  defineHeldInputs(Input.prototype, makers, game, game.levels)
  const count = game.presses.length
  for (const press of game.presses) {
    const { name, index } = press
    const part = press.values && makers.push(() => []) - 1
    Object.defineProperty(Input.prototype, name, {
      enumerable: true,
      get(this: PlayerInputView) {
        const { _pressed, row } = this
        const presses = _pressed[row * count + index] ?? 0
        if (presses > 0) this.world.pressesRead |= 1 << row
        return part === undefined ? presses : game.pressValues?.read(press, _pressed, row, presses, this._parts[part])
      },
    })
  }
  return Input
}

/**
 * Makes a `motion` function throw an error if it reads this input. `defineGame` found no motion that reads it, so it is
 * not sent to other clients.
 */
function defineUnseen(proto: object, name: string): void {
  Object.defineProperty(proto, name, {
    get() {
      throw usageError(
        'BAD_DEFINITION',
        `a motion that reads "${name}"`,
        FULL_TEXTS && [
          `a motion read the input "${name}" only under a condition that defineGame did not meet, so other clients do not get this input.`,
          'Read all inputs at the top of the motion, before any condition.',
        ],
      )
    },
  })
}

/** Makes the class of the `held` argument of `motion` functions. */
export function makeHeldClass(game: CompiledGame): SeatInputViewClass {
  const makers: PartMaker[] = []
  class Held extends PlayerInputView {
    constructor(world: ViewHost, seat: number) {
      super(world, seat, makers)
    }
  }
  const shared = game.levels.filter((level) => level.shared)
  defineHeldInputs(Held.prototype, makers, game, shared)
  for (const name of new Set(game.levels.map((level) => level.name))) {
    if (!shared.some((level) => level.name === name)) defineUnseen(Held.prototype, name)
  }
  return Held
}
