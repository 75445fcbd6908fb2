/**
 * Adds interest management to a room: the server sends each client only its part of the world, and judges a player's
 * shots by what that player was sent.
 */
import type { CompiledGame, Simulation, SnapshotEncoder } from '@tickmesh/shared/internal'
import type { MissCause } from './audience-finder.ts'
import { DEFAULT_STALENESS_MS } from './compiled-interest.ts'
import { CulledHitTargets } from './culled-hit-targets.ts'
import { hiddenHitWarning } from './culled-hit-warning.ts'
import { Interest, type InterestSources } from './interest.ts'
import type { UntypedInterest } from './interest-api.ts'
import { InterestErrorLog, type InterestErrorOptions } from './interest-error-log.ts'

/**
 * With interest management, some entities on a client may be older than its newest snapshot. Returns for how many more
 * ticks the server must therefore keep snapshots.
 */
export function staleTicksOf(game: CompiledGame, rule: UntypedInterest): number {
  const ticks = Math.ceil(((rule.maxStalenessMs ?? DEFAULT_STALENESS_MS) * game.tickRate) / 1000)
  return Math.max(game.ticksPerSnapshot, ticks) + 1
}

export function makeInterest(
  codecs: { readonly encoder: SnapshotEncoder },
  rule: UntypedInterest,
  sim: Simulation,
  options: InterestErrorOptions & { readonly development: boolean },
  sources: Omit<InterestSources, 'events' | 'world'>,
): Interest {
  const { id, log, development } = options
  const { events, world } = sim
  let hasWarned = false
  const warn = (problem: string): void => {
    if (!hasWarned)
      log({ level: 'warn', event: 'center-ignored', message: `rules.interest.center ${problem}`, room: id })
    hasWarned = true
  }
  const errors = new InterestErrorLog(world, options)
  const interest = new Interest(codecs.encoder.layout, rule, { ...sources, events, world, warn, errors })
  world.witness = interest.audiences.finder.witnesses
  sim.context.audiences = interest.audiences
  if (development && rule.hears === undefined)
    interest.audiences.finder.onMissed = missedEventWarning((message) =>
      log({ level: 'warn', event: 'hidden-event', message, room: id }),
    )
  const targets = new CulledHitTargets(interest.setup, interest, sources.history)
  sim.context.views = rule.hitsHidden === false ? interest : targets
  if (rule.hitsHidden === undefined && rule.visible !== undefined)
    sim.context.observers.push(
      hiddenHitWarning(sim, targets, (message) => log({ level: 'warn', event: 'hidden-hit', message, room: id })),
    )
  return interest
}

const MISSED: Readonly<Record<MissCause, string>> = {
  'hidden entity':
    'did not reach a player that it affects, because its entity was hidden when it was emitted. If the step reveals the entity, emit after that. If that player may know of it, decide in `interest.hears`, or let the rules emit it and name an entity that the player sees.',
  'no entity':
    'reached no player, because its entityRef() fields name no entity that can be seen. To announce it to all, return true for it in `interest.hears`.',
  'only a position':
    'reached no player, because it has a position but no entity, and `interest.visible` may hide what is there. Emit it in the step of an entity, name one in an entityRef() field, or decide in `interest.hears`.',
}

/** Warns once for each kind of event. */
function missedEventWarning(warn: (message: string) => void): (event: string, cause: MissCause) => void {
  const reported = new Set<string>()
  return (event, cause) => {
    if (reported.has(event)) return
    reported.add(event)
    warn(`events.${event} ${MISSED[cause]}`)
  }
}
