/** Says whether a game runs late inputs in their own ticks, and what prevents that. */
import { type CompiledGame, lateInputObstacle } from '@tickmesh/shared/internal'
import { placedTypes } from '../../testing/check/trajectories.ts'

type Obstacle = NonNullable<ReturnType<typeof lateInputObstacle>> | 'maxInputWaitMs'

export interface LateInputPath {
  readonly game: string
  readonly runInOwnTicks: boolean
  readonly obstacle?: Obstacle
  /** The types whose step moved a player's entity in the check's match, and which have no `motion`. */
  readonly withoutMotion: readonly string[]
}

const REASONS: Readonly<Record<Obstacle, string>> = {
  physics: 'it has `physics`, which moves all bodies together',
  opaque: 'it has `opaque` state, which cannot go back for one player',
  parentRef: 'it has a `parentRef`, which moves a child with its parent',
  predict: "its `predict` is not 'own', so the steps of different players share a tick",
  maxInputWaitMs: 'its server has `maxInputWaitMs: 0`',
}

/** `changed` has fields of players' entities, as `type.field`. */
export function lateInputPath(
  game: CompiledGame,
  maxInputWaitMs: number | undefined,
  changed: ReadonlySet<string>,
): LateInputPath {
  const obstacle = lateInputObstacle(game) ?? (maxInputWaitMs === 0 ? 'maxInputWaitMs' : undefined)
  if (obstacle !== undefined) return { game: game.id, runInOwnTicks: false, obstacle, withoutMotion: [] }
  const withoutMotion = placedTypes(game)
    .filter(({ type }) => type.step !== undefined && type.motion === undefined)
    // Movement from cell to cell is not extrapolated anyway.
    .filter(({ type, axes }) => axes.some(({ name, field }) => field.smooth && changed.has(`${type.name}.${name}`)))
    .map(({ type }) => type.name)
  return { game: game.id, runInOwnTicks: true, withoutMotion }
}

export function lateInputText({ game, obstacle, withoutMotion }: LateInputPath): string {
  if (obstacle !== undefined)
    return [
      `"${game}" guesses a late input for good, because ${REASONS[obstacle]}.`,
      'So its buffers cover short stalls, which adds latency on a bad network, and a longer stall corrects the player.',
    ].join('\n  ')
  return [
    `"${game}" runs late inputs in their own ticks, so its buffers cover only jitter.`,
    ...withoutMotion.map(
      (type) => `"${type}" moves without a \`motion\`, so clients cannot extrapolate it while snapshots are late.`,
    ),
  ].join('\n  ')
}
