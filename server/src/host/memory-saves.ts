/** `@tickmesh/server/memory-saves`: saving for tests and for a server in a page. A page loads it only if its game saves. */
import type { Authenticate } from '../connections/authentication.ts'

export { type DeliverOptions, type DeliverResult, deliver } from '../features/deliveries/deliver.ts'
export type { Roster } from '../features/ranked/roster.ts'
export { Saves } from '../features/saves/saves.ts'
export { ROSTER } from '../room/api/ranked-reserved-names.ts'
export { MemoryStore } from '../store/memory-store.ts'
export type { Store } from '../store/store-api.ts'

/** Believes each client: its `auth` is its account. */
export const accountFromAuth: Authenticate = ({ auth }) => ({ id: auth, isGuest: true })
