/** `safeStorage`: the browser's storage for pages that may be in an iframe or a private window. */

/** The part of `Storage` that `safeStorage` has. No method throws. */
export interface SafeStorage {
  getItem(key: string): string | null
  setItem(key: string, value: string): void
  removeItem(key: string): void
}

/** The changes that the browser has refused. Null stands for a removed key. */
const refused = { local: new Map<string, string | null>(), session: new Map<string, string | null>() }

/**
 * Returns `localStorage`, or with `'session'` the `sessionStorage`, wrapped so that it never throws. Browsers may block
 * both in a cross-site iframe, and both can be full. A value that the browser rejects is kept in memory until the page
 * is closed or reloaded.
 *
 *     const storage = safeStorage()
 *     const name = storage.getItem('name') ?? ''
 *     storage.setItem('name', 'Ada')
 */
export function safeStorage(kind: 'local' | 'session' = 'local'): SafeStorage {
  const inMemory = refused[kind]
  // Even reading these variables can throw. Some web views set them to null, and Node may have none.
  const browsers = () => (kind === 'local' ? localStorage : sessionStorage)
  const write = (key: string, value: string | null): void => {
    try {
      if (value === null) browsers().removeItem(key)
      else browsers().setItem(key, value)
      inMemory.delete(key)
    } catch {
      inMemory.set(key, value)
    }
  }
  return {
    getItem(key) {
      const value = inMemory.get(key)
      if (value !== undefined) return value
      try {
        return browsers().getItem(key)
      } catch {
        return null
      }
    },
    setItem: (key, value) => write(key, String(value)),
    removeItem: (key) => write(key, null),
  }
}
