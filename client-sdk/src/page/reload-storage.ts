/** What a page that reloads for a new version leaves in the tab's storage for the next page. */
import type { LobbyPlace } from '@tickmesh/shared'
import { realHost } from '../browser/system-host.ts'
import type { ClientHost, ClientPage } from '../platform/client-host.ts'

const RELOADS_KEY = 'tickmesh reloads'
const PLACE_KEY = 'tickmesh place'
/** Reloads that are further apart than this are no loop. */
const RELOADS_MS = 600_000
/** After this time, the server has given the player's seat to someone else. */
const PLACE_MS = 60_000

/** How often the tab has reloaded without getting a page that the server accepts. */
export function failedReloads(page: ClientPage | undefined): number {
  return Number(recall(page, RELOADS_KEY)) || 0
}

/** False if the page has no storage. It then cannot notice a loop. */
export function canCountReloads(page: ClientPage | undefined): boolean {
  remember(page, RELOADS_KEY, `${failedReloads(page)}`, RELOADS_MS)
  return recall(page, RELOADS_KEY) !== undefined
}

export function countReload(page: ClientPage | undefined): void {
  remember(page, RELOADS_KEY, `${failedReloads(page) + 1}`, RELOADS_MS)
}

export function forgetReloads(page: ClientPage | undefined): void {
  page?.write(RELOADS_KEY, undefined)
}

/** Undefined forgets the place. */
export function saveReservation(page: ClientPage | undefined, place: LobbyPlace | undefined): void {
  if (place === undefined) page?.write(PLACE_KEY, undefined)
  else remember(page, PLACE_KEY, JSON.stringify(place), PLACE_MS)
}

/**
 * Returns the room that rejected this tab before it reloaded for a new version, or undefined. Join that room to give
 * the player its seat back. You do not need this if your client always joins the same room, or keeps the room id in the
 * URL.
 *
 *     const place = placeBeforeReload() ?? (await visit.quickMatch())
 */
export function placeBeforeReload({ page }: Pick<ClientHost, 'page'> = realHost()): LobbyPlace | undefined {
  const place = recall(page, PLACE_KEY)
  return place === undefined ? undefined : JSON.parse(place)
}

function remember(page: ClientPage | undefined, key: string, text: string, forMs: number): void {
  page?.write(key, `${page.wallMs() + forMs}\n${text}`)
}

function recall(page: ClientPage | undefined, key: string): string | undefined {
  const [untilMs, text] = page?.read(key)?.split('\n') ?? []
  return page !== undefined && Number(untilMs) > page.wallMs() ? text : undefined
}
