/** `visible` may hide a player in a bush, or one on another floor. Only the game knows whether shots should hit that player. */
import type { StepObserver, World } from '@tickmesh/shared/internal'
import type { HiddenTargets } from './hidden-targets.ts'

const WARNING =
  'a shot hit an entity that is hidden from the shooter. If `visible` separates floors or instances, set rules.interest.hitsHidden to false. To keep such hits without this warning, set it to true.'

/** Warns once, when a query finds a hidden entity, or a step names one in a command after `ctx.seenBy`. */
export function hiddenHitWarning(live: World, targets: HiddenTargets, warn: (message: string) => void): StepObserver {
  let isRewound = false
  let hasWarned = false
  const found = (id: unknown): void => {
    if (hasWarned || !isRewound || !targets.wasHidden(id)) return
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
      return seen
    },
    stepEnded() {
      isRewound = false
    },
  }
}
