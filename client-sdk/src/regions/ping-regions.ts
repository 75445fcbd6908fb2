/** `pingRegions`: the round trip to each region, for a menu in which players choose. */

import type { Regions } from '../api/regions-api.ts'
import { CLIENT_PARTS } from './injected-client-functions.ts'
import { realEnvironment } from './region-environment.ts'
import { nearestFirst, RegionPicker } from './region-picker.ts'

/**
 * Measures the round trip to each region, in at most four seconds. The nearest comes first. A region that is down or is
 * at its connection limit comes last, without `pingMs`. Pass the player's choice to `lobby` or `join` as `region`.
 *
 *     for (const { region, pingMs } of await pingRegions(regions)) addButton(region, pingMs ?? 'offline')
 */
export async function pingRegions(
  regions: Regions,
): Promise<{ readonly region: string; readonly pingMs: number | undefined }[]> {
  const picker = new RegionPicker(regions, realEnvironment(CLIENT_PARTS))
  const all = await Promise.all(picker.measure(undefined))
  const silent = picker.list.all.filter((_, at) => all[at] === undefined)
  return [
    ...nearestFirst(all).map(({ region, pingMs }) => ({ region: region.name, pingMs: Math.round(pingMs) })),
    ...silent.map(({ name }) => ({ region: name, pingMs: undefined })),
  ]
}
