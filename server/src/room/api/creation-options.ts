/**
 * What the lobby made a room with. Its players remember the attributes, and give them back when they return after a
 * restart of the server, so that the new room is like the old one. The options are only for the rules.
 */
import type { LobbyAttributes } from '@tickmesh/shared'
import { isLobbyAttributes, isRecord } from '@tickmesh/shared/internal'
import { ROSTER } from './ranked-reserved-names.ts'

type Created = Readonly<Record<string, unknown>>

/** The `options` of the lobby's `create` stand under this name among the attributes. The lobby lists no object. */
export const UNLISTED = 'tickmesh:options'

/** Marks a room that a timer wakes, and that then loads its saved options. No client can forge it, because it has an object. */
export const FOR_TIMER: Created = { 'tickmesh:wake': {} }

export function isForTimer(created: Created | undefined): boolean {
  return isRecord(created?.['tickmesh:wake'])
}

/** Returns what the rules get as `room.options`. An attribute wins over an option of the same name. */
export function optionsForRules({ [UNLISTED]: options, ...attributes }: Created = {}): Created {
  // Rules may show their `room.options` to players, and the roster has accounts.
  const { [ROSTER]: _roster, ...all }: Created = { ...(isRecord(options) && options), ...attributes }
  return all
}

/** Returns the attributes, or undefined if there are none, or if a client of the lobby could not have given them. */
export function creationOptions({ [UNLISTED]: _options, ...created }: Created = {}): LobbyAttributes | undefined {
  // The lobby itself adds `private` to a room with a code.
  const { private: isPrivate, ...given } = created
  if (Object.keys(created).length === 0 || !isLobbyAttributes(given)) return undefined
  if (isPrivate === undefined) return given
  return typeof isPrivate === 'boolean' ? { ...given, private: isPrivate } : undefined
}
