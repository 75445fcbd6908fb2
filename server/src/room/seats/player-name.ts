/** The name by which operators know a player. */
import { cutText, isRecord } from '@tickmesh/shared/internal'
import type { SavesService } from '../extension/room-feature.ts'
import type { ServerPlayer } from '../players/player.ts'

export interface PlayerName {
  readonly name: string | undefined
  /** Only the client vouches for the name, so it may be another player's. */
  readonly isNameUnverified: boolean
}

const MAX_NAME_LENGTH = 200

export function playerNameOf(
  { saves }: { readonly saves?: SavesService | undefined },
  { who, attributes, forRules }: ServerPlayer,
): PlayerName {
  // Operators search for the name under which a character is saved.
  const saved = saves?.characters?.slotOf(forRules)?.data.content.boards?.name
  const assigned = saved || nameIn(attributes.now) || nameIn(who.identity)
  const name = assigned ?? nameIn(who.options)
  return { name: name && cutText(name, MAX_NAME_LENGTH), isNameUnverified: assigned === undefined && !forRules.isBot }
}

function nameIn(holder: unknown): string | undefined {
  return isRecord(holder) && typeof holder.name === 'string' && holder.name !== '' ? holder.name : undefined
}
