/** Words for the errors of links that could not connect. */

/** Only pages and workers have it. */
declare const location: { readonly href: string } | undefined

/** Browsers differ on whether a secure page may reach these without encryption. */
const UNENCRYPTED = /^ws:\/\/(?!(localhost|127\.0\.0\.1|\[::1\])([:/]|$))/i

/** Returns `usual`, unless the browser blocks `url` as mixed content. Some browsers throw then, others only fail. */
export function remedyFor(url: string, usual: string): string {
  return typeof location !== 'undefined' && /^(blob:)?https:/.test(location.href) && UNENCRYPTED.test(url)
    ? 'In an https: page, ws: is blocked as mixed content. Use wss:.'
    : usual
}
