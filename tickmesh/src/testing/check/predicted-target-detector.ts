/** Up to edition 3, `ctx.seenBy` leaves a predicted entity in the past, so shots at its picture miss. */
import {
  FIRST_KEYED_ID,
  PREDICTED,
  type Simulation,
  type StepObserver,
  timelineOf,
  type View,
} from '@tickmesh/shared/internal'
import type { ProblemCollector } from './problem.ts'

type Seen = Parameters<NonNullable<StepObserver['rewound']>>[0]

/** Warns if a query of this room's steps could hit such an entity while that moves. */
export function watchPredictedTargets({ game, world, context }: Simulation, problems: ProblemCollector): void {
  if (game.defaults.rewindsPredicted) return
  let seen: Seen | undefined

  /** Parents, children and near bodies are corrected in every edition, and no player aims at its own avatar. */
  function isLeftBehind(entity: View, viewer: View): boolean {
    const seat = game.attachments?.seatOf(viewer) ?? viewer.owner
    const links = game.attachments?.linksOf(world)
    if (links?.isLinked[links.indexOf(entity)] === 1 || timelineOf(entity, seat, world) !== PREDICTED) return false
    const isOwn = entity.owner === seat
    const isFromProjectile = viewer.id >= FIRST_KEYED_ID || viewer.id > entity.id
    return entity.id !== viewer.id && !(isOwn && isFromProjectile)
  }

  function look(types?: readonly string[]): void {
    if (seen === undefined || seen.moment === world) return
    const { viewer, world: past } = seen
    for (const table of world.tables) {
      const { name, hitbox, index } = table.type
      const isNear = game.predict === 'near' && game.physics?.bodies[index] !== undefined
      if (hitbox === undefined || isNear || types?.includes(name) === false) continue
      const axes = hitbox.dimensions === 3 ? [hitbox.x, hitbox.y, hitbox.z] : [hitbox.x, hitbox.y]
      const hasMoved = (entity: View) => {
        const then = (past[name] as typeof table).get(entity.id)
        return then !== undefined && axes.some((axis) => Reflect.get(then, axis) !== Reflect.get(entity, axis))
      }
      if (![...table].some((entity) => isLeftBehind(entity, viewer) && hasMoved(entity))) continue
      problems.warn(
        'PREDICTED_TARGET',
        `entities.${name}.hitbox`,
        `A shooter's client predicts a moving ${name}, but \`ctx.seenBy\` has it in the past, so shots at it miss.`,
        "Set `edition: 5`. If it is no target, leave it out of the ray's `types`.",
      )
    }
  }

  context.observers.push({
    rewound(result) {
      seen = result
      return result
    },
    cast: (_from, _angle, { types }) => look(types),
    cast3: (_from, _dx, _dy, _dz, { types }) => look(types),
    searched: () => look(),
  })
}
