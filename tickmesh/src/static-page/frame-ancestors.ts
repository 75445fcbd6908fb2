/** Reads the list of sites that may show a page in an iframe. */
import { NetError } from '@tickmesh/shared'

/** `*`, a scheme such as `https:`, or a host with or without scheme and port. Browsers match no path. */
const SITE =
  /^(?:\*|[a-z][a-z\d+.-]*:|(?:[a-z][a-z\d+.-]*:\/\/)?(?:\*\.)?[a-z\d-]+(?:\.[a-z\d-]+)*(?::(?:\d{1,5}|\*))?)$/i
const REMEDY =
  'Write a list of sites without paths, such as ["https://itch.io", "https://*.itch.zone"], or ["*"] for all.'

/** Returns the value of the directive `frame-ancestors`. The page's own site may always frame it, unless the list is `none`. */
export function frameSources(sites: readonly string[]): string {
  if (!Array.isArray(sites)) throw new NetError('BAD_ARGUMENT', `frameAncestors is "${sites}", but not a list.`, REMEDY)
  if (sites.length === 1 && /^'?none'?$/i.test(String(sites[0]))) return "'none'"
  const others = sites.map(String).filter((site) => !/^'?self'?$/i.test(site))
  return ["'self'", ...others.map(sourceOf)].join(' ')
}

function sourceOf(site: string): string {
  const source = site.replace(/\/$/, '')
  if (SITE.test(source) && !/^none$/i.test(source)) return source
  throw new NetError('BAD_ARGUMENT', `"${site}" in frameAncestors or --frame-ancestors is not a site.`, REMEDY)
}
