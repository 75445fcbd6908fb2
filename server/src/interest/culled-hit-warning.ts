/** `visible` may hide a player in a bush, or one on another floor. Only the game knows whether shots should hit that player. */
import { type Simulation, STAMP_WIDTH, type StepObserver } from '@tickmesh/shared/internal'
import type { CulledHitTargets } from './culled-hit-targets.ts'

const WARNING =
  'a shot hit an entity that is hidden from the shooter. If `visible` separates floors or instances, set rules.interest.hitsHidden to false. To keep such hits without this warning, set it to true.'

/** Warns once, when a query finds a hidden entity, or a step names one in a command after `ctx.seenBy`. */
export function hiddenHitWarning(
  { game, world: live, inputs }: Simulation,
  targets: CulledHitTargets,
  warn: (message: string) => void,
): StepObserver {
  let isRewound = false
  let seat = 0
  let hasWarned = false
  const found = (id: unknown): void => {
    if (hasWarned || !isRewound || typeof id !== 'number') return
    const at = seat * STAMP_WIDTH
    if (!targets.wasHidden(id, seat, inputs.stamps[at] ?? -1, inputs.stamps[at + 1] ?? -1)) return
    hasWarned = true
    warn(WARNING)
  }
  return {
    found,
    cast: (_from, _angle, _query, hit) => found(hit?.id),
    cast3: (_from, _dx, _dy, _dz, _query, hit) => found(hit?.id),
    commanded(fields, values) {
      for (const { name, field } of fields) if (field.kind === 'entityRef') found(values[name])
    },
    rewound(seen) {
      isRewound = seen.moment !== live
      seat = game.attachments?.seatOf(seen.viewer) ?? seen.viewer.owner
      return seen
    },
    stepEnded() {
      isRewound = false
    },
  }
}
