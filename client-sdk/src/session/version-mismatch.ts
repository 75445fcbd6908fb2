import type { NetErrorCode } from '@tickmesh/shared'

/** True if the server runs another version of the game, or of Tickmesh. A reload may bring the page that fits. */
export function isVersionMismatch(code: NetErrorCode): boolean {
  return code === 'SCHEMA_MISMATCH' || code === 'PROTOCOL_MISMATCH'
}
