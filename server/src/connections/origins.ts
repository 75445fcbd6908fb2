/**
 * Decides which web pages may connect, so that those of other sites do not join with a visitor's cookies or IP address.
 * Programs other than browsers send no origin, and are accepted.
 */

import { NetError } from '@tickmesh/shared'

/**
 * The web pages that may connect: `'*'` for all, or a list of origins such as `https://game.example`. Pages from the
 * server's own host and from localhost are always accepted; in development also from other ports of its host.
 */
export type AllowedOrigins = '*' | readonly string[]

const LOCAL = new Set(['localhost', '127.0.0.1', '[::1]'])

/** Returns true for hosts (with port) whose pages are accepted like those of the server itself; undefined if unknown. */
export type IsOurs = (host: string) => boolean | undefined

/**
 * Returns undefined if that depends on `isOurs`, which does not know yet. With `anyPort`, pages from other ports of the
 * server's host are accepted, such as those that a phone gets from a dev server.
 */
export function isOriginAllowed(
  origin: string | undefined,
  host: string | undefined,
  allowed: AllowedOrigins,
  isOurs: IsOurs = () => false,
  anyPort = false,
): boolean | undefined {
  if (origin === undefined || allowed === '*') return true
  if (allowed.includes(origin)) return true
  let page: URL
  try {
    page = new URL(origin)
  } catch {
    return false
  }
  if (anyPort && page.hostname !== '' && page.hostname === host?.replace(/:\d+$/, '')) return true
  return page.host === host || LOCAL.has(page.hostname) || isOurs(page.host)
}

/** Returns the origins as browsers send them. Throws BAD_ARGUMENT for an entry with a path or without a scheme. */
export function readOrigins(allowed: AllowedOrigins): AllowedOrigins {
  if (allowed === '*') return allowed
  const remedy =
    'Use a list with only scheme, host and port, as in ["https://game.example"], or "*" instead of a list for all pages.'
  if (typeof allowed === 'string') throw new NetError('BAD_ARGUMENT', `\`origins\` is "${allowed}".`, remedy)
  return allowed.map((given) => {
    const origin = given === 'null' ? given : originOf(given)
    if (origin !== undefined) return origin
    throw new NetError('BAD_ARGUMENT', `"${given}" is not an origin.`, remedy)
  })
}

function originOf(text: string): string | undefined {
  if (!/^[^/]+:\/\/[^/?#@]*\/?$/.test(text) || !URL.canParse(text)) return undefined
  const { origin, protocol, host } = new URL(text)
  // For schemes such as `capacitor:`, `URL` reports no origin.
  return origin === 'null' ? `${protocol}//${host}` : origin
}
