/**
 * Decides which web pages may connect, so that pages of other sites do not join with a visitor's cookies or IP address.
 * Programs other than browsers send no origin, and are accepted.
 */

import { NetError } from '@tickmesh/shared'

/**
 * The origins that may connect: `'*'` for all, or a list of origins such as `https://game.example`.
 * `https://*.game.example` matches all subdomains. The server always accepts its own host and localhost, and in
 * development also other ports of its host.
 */
export type AllowedOrigins = '*' | readonly string[]

const LOCAL = new Set(['localhost', '127.0.0.1', '[::1]'])
/** An entry for all subdomains: its scheme, and what follows the star. */
const WILDCARD = /^([^/]+:\/\/)\*(\.[^*.:][^*]*)$/
const SUBDOMAINS = /^[\w-]+(\.[\w-]+)*$/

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
  if (allowed.some((entry) => matches(entry, origin))) return true
  if (!URL.canParse(origin)) return false
  const page = new URL(origin)
  if (anyPort && page.hostname !== '' && page.hostname === host?.replace(/:\d+$/, '')) return true
  return page.host === host || LOCAL.has(page.hostname) || isOurs(page.host)
}

function matches(entry: string, origin: string): boolean {
  const [, scheme, domain] = WILDCARD.exec(entry) ?? []
  if (scheme === undefined || domain === undefined) return entry === origin
  // `domain` starts with a dot and ends with the port, if there is one.
  return (
    origin.startsWith(scheme) && origin.endsWith(domain) && SUBDOMAINS.test(origin.slice(scheme.length, -domain.length))
  )
}

/** Returns the origins as browsers send them. Throws BAD_ARGUMENT for an entry with a path or without a scheme. */
export function readOrigins(allowed: AllowedOrigins): AllowedOrigins {
  if (allowed === '*') return allowed
  const remedy =
    'Use a list with only scheme, host and port, as in ["https://game.example"], or "*" instead of a list to allow all origins. In an entry, a * may stand only for subdomains, as in "https://*.game.example".'
  if (typeof allowed === 'string') throw new NetError('BAD_ARGUMENT', `\`origins\` is "${allowed}".`, remedy)
  return allowed.map((given) => {
    const origin = given === 'null' ? given : originOf(given)
    if (origin !== undefined) return origin
    throw new NetError('BAD_ARGUMENT', `"${given}" is not an origin.`, remedy)
  })
}

/** Reads the entries of `--origins`. Returns undefined if there are none, or if an entry is not the address of a page. */
export function readOriginsFlag(items: readonly string[]): string[] | undefined {
  // A user name is no part of an origin.
  const pages = items.flatMap((item) => originOf(item.replace(/^(https?:\/\/)[^/?#]*@/, '$1')) ?? [])
  const isList = pages.length > 0 && pages.length === items.length
  // Entries with http: or https: that never match only get a warning, so that a server with such an entry still starts.
  return isList && pages.every((page) => /^https?:/.test(page) || whyNeverMatches(page) === undefined)
    ? pages
    : undefined
}

/** Returns a warning for each entry that is the origin of no page. */
export function uselessOrigins(allowed: AllowedOrigins): string[] {
  const entries = readOrigins(allowed)
  return (entries === '*' ? [] : entries).flatMap((entry) => {
    const cause = whyNeverMatches(entry)
    return cause === undefined ? [] : [`"${entry}" in the option "origins" matches no origin. ${cause}`]
  })
}

function whyNeverMatches(entry: string): string | undefined {
  if (/^wss?:/.test(entry)) return 'Name the address of the page, with https: or http:, and not that of a WebSocket.'
  if (entry.includes('://.')) return 'For all subdomains, write a * before the dot, as in https://*.game.example.'
  if (!entry.includes('*') || WILDCARD.test(entry)) return undefined
  return 'A * may stand only for all subdomains of a domain, as in https://*.game.example.'
}

function originOf(text: string): string | undefined {
  if (!/^[^/]+:\/\/[^/?#@]*\/?$/.test(text) || !URL.canParse(text)) return undefined
  const { origin, protocol, host } = new URL(text)
  // For schemes such as `capacitor:`, `URL` reports no origin.
  return origin === 'null' ? `${protocol}//${host}` : origin
}
