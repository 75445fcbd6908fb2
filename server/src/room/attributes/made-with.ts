/**
 * The attributes with which the lobby made a room. Its players remember them, and give them back when they return after
 * a restart of the server, so that the new room is like the old one.
 */
import type { LobbyAttributes } from '@tickmesh/shared'
import { isLobbyAttributes } from '@tickmesh/shared/internal'

/** Returns the attributes, or undefined if there are none, or if a client of the lobby could not have given them. */
export function madeWith(created: Readonly<Record<string, unknown>> = {}): LobbyAttributes | undefined {
  // The lobby itself adds `private` to a room with a code.
  const { private: isPrivate, ...given } = created
  if (Object.keys(created).length === 0 || !isLobbyAttributes(given)) return undefined
  if (isPrivate === undefined) return given
  return typeof isPrivate === 'boolean' ? { ...given, private: isPrivate } : undefined
}
