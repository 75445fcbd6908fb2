/** The set-up that the suites of Consul and Kubernetes share. */
import { onTestFinished } from 'vitest'
import { shareUntilFailure } from '../../../../scripts/rigs/shared-set-up.ts'
import { openAuthority } from '../../../src/cluster/net/tie-breakers/open-authority.ts'
import type { Authority } from '../../../src/cluster/net/tie-breakers/store-api.ts'
import { describeAuthority } from './conformance.ts'
import type { HttpsStore } from './https-store.ts'

const START_MS = 60_000

/** Runs the tests that all authorities must pass. `urlOf` returns the URL of the text `key`, reached at `port`. */
export function describeHttpsAuthority(
  name: string,
  start: () => Promise<HttpsStore>,
  urlOf: (store: HttpsStore, key: string, port: number) => string,
): void {
  describeAuthority(name, async () => {
    const store = await start()
    return { ...store, open: (key, port) => openAuthority(urlOf(store, key, port)) }
  })
}

/** Starts a store for the tests of the present `describe`. `started` gets it, and each one that replaces it. */
export function shareStore(start: () => Promise<HttpsStore>, started: (store: HttpsStore) => void): void {
  let store: HttpsStore | undefined
  const begin = async () => {
    store = await start()
    started(store)
  }
  shareUntilFailure(begin, () => store?.end(), START_MS)
}

export function closedAfterTest(authority: Authority): Authority {
  onTestFinished(() => authority.close?.())
  return authority
}
