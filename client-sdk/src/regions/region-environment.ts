/** What choosing a region needs from its environment. Tests pass their own. */

import type { Regions } from '../api/regions-api.ts'
import { type SafeStorage, safeStorage } from '../browser/safe-storage.ts'
import { wasReloaded } from '../browser/was-reloaded.ts'
import type { ClientDependencies } from './injected-client-functions.ts'
import type { Prober } from './latency-probe.ts'

export interface RegionEnvironment extends Prober {
  /** Outlasts the page, and all tabs share it. */
  readonly storage: Pick<SafeStorage, 'getItem' | 'setItem'>
  readonly wasReloaded: boolean
  /** The keys of the tab's storage that this page has written itself. */
  readonly written: Set<string>
  wallMs(): number
  /** Replaces the game's list under `tickmesh cluster --regions`. */
  readonly trial?: Regions | undefined
}

const written = new Set<string>()
const inProcess = new Map<string, string>()

export function realEnvironment(parts: ClientDependencies): RegionEnvironment {
  const host = parts.realHost()
  const storage = host.page
    ? safeStorage()
    : { getItem: (key: string) => inProcess.get(key) ?? null, setItem: inProcess.set.bind(inProcess) }
  return {
    host,
    parts,
    open: parts.dial,
    storage,
    wasReloaded: wasReloaded(),
    written,
    wallMs: Date.now,
    trial: trialRegions(),
  }
}

/**
 * The page's own server names the port of each region in a header: `Server-Timing: cluster, region-eu;desc=8080`. CDNs
 * add entries of their own to that header, so only this exact form counts.
 */
function trialRegions(): Regions | undefined {
  const [page] = (performance.getEntriesByType?.('navigation') ?? []) as Partial<PerformanceResourceTiming>[]
  const entries = page?.serverTiming ?? []
  if (!entries.some(({ name }) => name === 'cluster')) return undefined
  const regions = entries
    .filter(({ name, description }) => name.startsWith('region-') && /^\d+$/.test(description))
    .map(({ name, description }) => [name.replace('region-', ''), `${location.hostname}:${description}`])
  return regions.length === 0 ? undefined : Object.fromEntries(regions)
}
