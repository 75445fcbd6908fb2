/** Makes the full WebSocket URL of a server from what the author wrote, such as `/tickmesh` or `localhost:8080`. */

import { NetError } from '@tickmesh/shared'

/** Browsers would take the host in front of the colon for a scheme, or all of it for a path. */
const HOST_AND_PORT = /^([\w.-]+|\[[\da-f:]+\]):\d+(\/|$)/i

/** `page` is the URL of the page, to which a URL without a host refers. */
export function serverUrl(url: string, page = typeof location === 'undefined' ? undefined : location.href): string {
  if (/^wss?:/i.test(url)) return url
  const scheme = page?.startsWith('https:') ? 'https:' : 'http:'
  try {
    const { href } = new URL(HOST_AND_PORT.test(url) ? `${scheme}//${url}` : url, page)
    if (/^http/.test(href)) return href.replace('http', 'ws')
  } catch {
    // Reported below.
  }
  throw new NetError(
    'BAD_ARGUMENT',
    `${url} is not the URL of a server.`,
    'Pass one like ws://localhost:8080. Only in a page may it leave out the host, as in /tickmesh.',
  )
}
