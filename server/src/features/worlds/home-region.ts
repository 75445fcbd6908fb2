/** A persistent room runs in one region, its home: the one that the rules name, or else the first one that woke it. */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { REGION_NAME, REGION_NAMES } from '@tickmesh/shared/internal'
import { ignoreRejection } from '../../log/catch-game-errors.ts'
import type { UntypedRules } from '../../room/api/check-rules.ts'

/** Throws BAD_ARGUMENT. */
export function namedHome({ homeRegion }: Pick<UntypedRules, 'homeRegion'>, room: string): string | undefined {
  const home: unknown = typeof homeRegion === 'function' ? ignoreRejection(homeRegion(room)) : homeRegion
  if (home === undefined || (typeof home === 'string' && REGION_NAME.test(home))) return home
  throw new NetError(
    'BAD_ARGUMENT',
    `rules.homeRegion is ${JSON.stringify(home)} for the room "${room}".`,
    `It must be undefined, or ${REGION_NAMES}.`,
  )
}

/** Clients that know no regions never retry after this code. */
export function livesElsewhere(room: string, region: string): CloseReason & { readonly region: string } {
  return { code: 'JOIN_REFUSED', message: `The room "${room}" runs in the region "${region}". Join it there.`, region }
}
