/**
 * In development, finds the secrets that a client would need to predict the entities of others: their hidden fields and
 * teams, and with `predict: 'own'` the inputs that motions read unannounced. It computes a tick as the client would, with and without each secret.
 */
import { type CompiledField, type CompiledGame, copyWorld, heldInputOffset } from '@tickmesh/shared/internal'
import { firstDifference } from './diff-predicted-state.ts'
import type { PredictionDryRun } from './prediction-dry-run.ts'
import { describe } from './unreplicated-read-warning.ts'
import { type HiddenPart, hide, type Sight } from './unreplicated-state.ts'

/** A prime, so that in most rooms every player gets a turn. */
const EVERY_TICKS = 7

interface Secret {
  readonly part?: HiddenPart
  /** Begins with the place in the game. `tickmesh check` relies on that. */
  readonly lack: string
  readonly remedy: string
  /** Returns false if the world has not changed. */
  remove(sight: Sight, ints: Int32Array): boolean
}

const isPublic = ({ field }: CompiledField) => field.visibility === 'public'

export class PrivateStateReadDetector {
  /** Those that were not reported yet. */
  secrets: readonly Secret[]
  readonly #game: CompiledGame
  readonly #outOfView: readonly HiddenPart[]
  readonly #warn: (message: string) => void
  #worlds: Readonly<Record<'seen' | 'right' | 'lacking', Int32Array>> | undefined
  #ticks = 0

  constructor(game: CompiledGame, parts: readonly HiddenPart[], warn: (message: string) => void) {
    this.#game = game
    this.#warn = warn
    this.#outOfView = parts.filter(({ kind }) => kind === 'entities')
    this.secrets = game.predict === 'own' ? motionInputsOf(game) : [...fieldsOf(game, parts), ...teamsOf(game)]
  }

  forget(part: HiddenPart): void {
    this.secrets = this.secrets.filter((secret) => secret.part !== part)
  }

  /** Call this once after the steps of each tick. */
  examine(sight: Sight, predictionDryRun: PredictionDryRun): void {
    if (this.secrets.length === 0 || ++this.#ticks % EVERY_TICKS !== 0) return
    const game = this.#game
    const world = () => new Int32Array(game.worldInts)
    this.#worlds ??= { seen: world(), right: world(), lacking: world() }
    const { seen, right, lacking } = this.#worlds
    copyWorld(game, predictionDryRun.before, seen)
    for (const part of this.#outOfView) hide(game, part, sight, seen)
    predictionDryRun.playAs(sight.seat)
    const isByMotions = game.predict === 'own'
    const run = (from: Int32Array) => (isByMotions ? predictionDryRun.move(from) : predictionDryRun.run(from))
    const result = run(seen)
    if (result === undefined) return
    copyWorld(game, result, right)
    // With 'near', the entities of others are drawn from snapshots, unless they are bodies.
    const isDrawn = ({ index }: { readonly index: number }, owner: number) =>
      game.predict !== 'near' || owner === sight.seat || game.physics?.bodies[index] !== undefined
    const effectOf = (from: Int32Array) => {
      const other = run(from)
      return other === undefined ? 'throws' : firstDifference(game, isDrawn, right, other, isPublic)
    }
    for (const secret of this.secrets) {
      copyWorld(game, seen, lacking)
      const effect = secret.remove(sight, lacking) ? effectOf(lacking) : undefined
      // If the same world gives two results, the step is not deterministic, which the sync test reports.
      if (effect === undefined || effectOf(seen) !== undefined) continue
      this.secrets = this.secrets.filter((other) => other !== secret)
      this.#warn(
        isByMotions
          ? `${secret.lack}, but a motion reads it after the level. So other clients move that entity without it, and need more updates. ${secret.remedy}`
          : `${secret.lack}, but other clients predict a step that needs it. So ${describe(effect)}. ${secret.remedy} Or set \`predict\` so that only the owner's client runs that step.`,
      )
    }
  }
}

function fieldsOf(game: CompiledGame, parts: readonly HiddenPart[]): Secret[] {
  return parts.flatMap((part) => {
    if (part.kind !== 'field') return []
    const wrapper = `${part.field.field.visibility}Only`
    return {
      part,
      lack: `entities.${part.type.name}.fields.${part.field.name} is ${wrapper}`,
      remedy: `If it is no secret, remove ${wrapper}.`,
      remove: (sight, ints) => hide(game, part, sight, ints),
    }
  })
}

/** The inputs that a motion can read, although `defineGame` has not seen it do so. */
function motionInputsOf(game: CompiledGame): Secret[] {
  const withheld = game.levels.filter((level) => level.shared && !level.isPublic)
  return [...new Set(withheld.map(({ name }) => name))].map((name) => ({
    lack: `input.${name} is no publicInput`,
    remedy: `If it is no secret, declare it as \`${name}: publicInput(…)\`, and otherwise with privateInput.`,
    remove: ({ seat }, ints) =>
      withheld
        .filter((level) => level.name === name)
        .map(({ index, field }) =>
          reset(game, ints, heldInputOffset(game, index), field.initial, (other) => other === seat),
        )
        .includes(true),
  }))
}

function teamsOf(game: CompiledGame): Secret[] {
  const { teams } = game
  if (teams === undefined) return []
  return [
    {
      lack: "ctx.areTeammates knows a team only on its members' clients",
      remedy: 'Keep the team in a public field, too, and compare that.',
      remove: ({ seat }, ints) => reset(game, ints, teams.base, 0, (other) => teams.together(ints, seat, other)),
    },
  ]
}

/** Resets a column of the players' table. Returns true if that has changed a value. */
function reset(
  { seatRows }: CompiledGame,
  ints: Int32Array,
  column: number,
  initial: number,
  isKnown: (seat: number) => boolean,
): boolean {
  let hasChanged = false
  for (let seat = 1; seat < seatRows; seat++) {
    if (isKnown(seat)) continue
    hasChanged ||= ints[column + seat] !== initial
    ints[column + seat] = initial
  }
  return hasChanged
}
