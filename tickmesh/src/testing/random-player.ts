/**
 * Plays any game with random inputs, which it derives from the game's definition. The same seed gives the same inputs.
 */
import { type Field, SeededRandom } from '@tickmesh/shared'
import { type CompiledGame, fromRaw } from '@tickmesh/shared/internal'

type Sample = Record<string, unknown>

/** Buttons and directions stay the same for at least this many inputs. */
const HOLD_MIN = 5
/** After about this many inputs at the latest, new buttons and directions are drawn. */
const HOLD_MAX = 60
const PRESS_CHANCE = 0.04
/**
 * The chance that a button or direction gets the lowest, the highest or the initial value of its range. Bugs are more
 * likely at these values.
 */
const EXTREME_CHANCE = 0.5

export function randomPlayer(game: CompiledGame, seed: number): () => Sample {
  const random = new SeededRandom(seed)
  let held: Sample = {}
  let calls = 0
  return () => {
    if (calls-- <= 0) {
      calls = random.int(HOLD_MIN, HOLD_MAX)
      held = randomHeldInputs(game, random)
    }
    const sample: Sample = { ...held }
    for (const { name, values } of game.presses) {
      const isPressed = random.next() < PRESS_CHANCE
      sample[name] =
        isPressed && values ? Object.fromEntries(values.map((one) => [one.name, draw(one.field, random)])) : isPressed
    }
    return sample
  }
}

function randomHeldInputs(game: CompiledGame, random: SeededRandom): Sample {
  const levels: Sample = {}
  for (const { name, part, field } of game.levels) {
    const value = draw(field, random)
    if (part === '') levels[name] = value
    else levels[name] = { ...(levels[name] as Sample | undefined), [part]: value }
  }
  return levels
}

function draw(field: Field, random: SeededRandom): unknown {
  const extreme = random.next() < EXTREME_CHANCE
  const raw = extreme
    ? [field.rawMin, field.initial, field.rawMax][random.int(0, 2)]
    : random.int(field.rawMin, field.rawMax)
  return fromRaw(field, raw ?? field.rawMin)
}
