/** Describes a room at the beginning of its complete copy. */
import { describeGame, revisionNote } from '@tickmesh/shared/internal'
import type { Match } from '../match.ts'
import type { RoomOptions } from '../room-options.ts'
import { type UntypedRules, wayBackOf } from '../rules/rules.ts'
import type { StandbyHead } from './session-notes.ts'
import type { KeyframeUse } from './standby-stream.ts'

export function headOf(
  { game, history, seeds, sim }: Match,
  rules: Pick<UntypedRules, 'upgrade'>,
  options: RoomOptions,
  use: KeyframeUse,
): StandbyHead {
  const back = wayBackOf(rules)
  return {
    game: game.id,
    schema: game.schemaHash,
    build: options.build ?? '',
    ...(game.build !== undefined && { buildName: game.build }),
    tickRate: game.tickRate,
    worldInts: game.worldInts,
    historyTicks: use === 'for-upgrade' ? 1 : history.capacity,
    ...seeds,
    ...revisionNote(sim.world),
    created: (options.created ?? {}) as StandbyHead['created'],
    ...(use === 'for-standby' ? {} : { definition: describeGame(game), ...(back && { backTo: back.to }) }),
  }
}
