/** The browser's guest secrets, one for each server. A secret is stored only when its server has asked for that. */
import { IN_DEVELOPMENT } from '@tickmesh/shared/internal'
import { withDefaultPath } from '../connection/default-path.ts'
import type { GuestSecretStore } from '../platform/client-host.ts'

/** With these secrets, connections that open at the same time are one guest, and so are those of a page without storage. */
const inMemory: Record<string, string> = {}

export function guestSecretStorage(urls: readonly string[], suffix = ''): GuestSecretStore {
  const tab = IN_DEVELOPMENT ? (new URLSearchParams(globalThis.location?.search).get('guest') ?? '') : ''
  const keys = urls.map((url) => `tickmesh guest${tab} ${withDefaultPath(url).split('?')[0]}${suffix}`)
  return {
    get secret() {
      let secret: string | null | undefined
      try {
        for (const key of keys) secret ||= localStorage.getItem(key)
      } catch {
        // The browser blocks its storage.
      }
      for (const key of keys) secret ||= inMemory[key]
      // Unlike `randomUUID`, this also exists on pages without HTTPS.
      secret ||= crypto.getRandomValues(new Uint32Array(4)).join('-')
      for (const key of keys) inMemory[key] = secret
      return secret
    },
    set secret(secret) {
      for (const key of keys) {
        inMemory[key] = secret
        try {
          localStorage.setItem(key, secret)
        } catch {
          // The guest lasts as long as the page.
        }
      }
    },
  }
}
