/** The page's one URL, which `roomAddress` reads and changes, and which `confirmLeave` may hold in its room. */

/** Code that shows the room which the URL names. */
export interface AddressReader {
  /** Equal for two URLs that lead to the same room. */
  nameIn(href: string): string
  /** Changes the URL to one without a room. Undefined if the page has no first screen. */
  readonly leave?: () => void
}

export interface AddressGuard {
  /** The URL of the room. */
  readonly href: string
  /** Whether leaving needs a question now. */
  holds(): boolean
  /** Calls `leave` if the player agrees. */
  ask(leave: () => void): void
}

export const pageAddress = { readers: new Set<AddressReader>(), guard: undefined as AddressGuard | undefined }

/** The guard that forbids going to this URL without a question, if any. */
export function guardAgainst(href: string): AddressGuard | undefined {
  const { guard, readers } = pageAddress
  if (guard === undefined || !guard.holds()) return undefined
  return [...readers].some(({ nameIn }) => nameIn(href) !== nameIn(guard.href)) ? guard : undefined
}

/** The URL to show. The browser changes `location` before the guard can undo that, and no reader may see the change. */
export function currentHref(): string {
  return guardAgainst(location.href)?.href ?? location.href
}

/** Calls `changed` whenever the URL may have changed. Returns an unsubscribe function. */
export function onAddress(changed: () => void): () => void {
  addEventListener('popstate', changed)
  addEventListener('hashchange', changed)
  return () => {
    removeEventListener('popstate', changed)
    removeEventListener('hashchange', changed)
  }
}

/** Browsers report only what their own buttons and links do. */
export function reportAddress(): void {
  dispatchEvent(new PopStateEvent('popstate'))
}
