/** HTTP headers of a game's page: who may show it in a frame, and the strict policy that stops smuggled scripts. */
import { checkOptions } from '@tickmesh/shared/internal'
import { frameSources } from './frame-ancestors.ts'

/**
 * Other sites may also fetch the page's files (`Access-Control-Allow-Origin: *`), unless the policy is strict and
 * `frameAncestors` names none.
 */
export interface PageOptions {
  /**
   * The only other sites that may show the page in an iframe, such as `https://*.itch.zone`. They get no other right. By
   * default all sites may, or with `strict` those of `allow`.
   */
  readonly frameAncestors?: readonly string[]
  /**
   * Sends a strict content security policy: no eval, no inline scripts, and only files and servers of the page's own host.
   * True by default, but false if you give `frameAncestors` without `allow`, or if your game exports no `page`.
   */
  readonly strict?: boolean
  /** Other sites that a page with the strict policy may use, such as `https://fonts.gstatic.com`. */
  readonly allow?: readonly string[]
  /**
   * True if the server is a shard of a cluster. The page may then connect to any WebSocket, and a header tells it that
   * there is a lobby: its script finds `cluster` in `performance.getEntriesByType('navigation')[0].serverTiming`.
   */
  readonly cluster?: boolean
  /** @internal Under `tickmesh cluster --regions`: the port of each region. The client uses them in place of its own list. */
  readonly regionPorts?: Readonly<Record<string, number>>
}

/** Matches a Host header that is safe to repeat in another header. */
const HOST = /^(?:[a-z0-9.-]{1,253}|\[[0-9a-f:.]{2,45}\])(?::\d{1,5})?$/i
/** Characters that would end a source in the policy, or the header itself. */
const UNSAFE = /[\s;,]/

const STRICT_HEADERS = {
  'Referrer-Policy': 'no-referrer',
  'Permissions-Policy': 'camera=(), microphone=(), geolocation=()',
}
/** These would block a portal's sandboxed frame, to which even the page's own files are of another origin. */
const UNFRAMED_HEADERS = { 'Cross-Origin-Opener-Policy': 'same-origin', 'Cross-Origin-Resource-Policy': 'same-origin' }

/** Returns the headers for one request. `host` is its Host header. For your own web server; `servePage` sends them. */
export function pageHeaders(host: string | undefined, options: PageOptions = {}): Record<string, string> {
  checkOptions('pageHeaders', options)
  const regions = Object.entries(options.regionPorts ?? {}).map(([name, port]) => `region-${name};desc=${port}`)
  const headers = {
    'X-Content-Type-Options': 'nosniff',
    ...(options.cluster === true && { 'Server-Timing': ['cluster', ...regions].join(', ') }),
  }
  if (isStrict(options)) {
    const policy = contentSecurityPolicy(host, options)
    return {
      ...headers,
      ...STRICT_HEADERS,
      ...(!isShared(options) && UNFRAMED_HEADERS),
      'Content-Security-Policy': policy,
    }
  }
  const { frameAncestors } = options
  if (frameAncestors === undefined) return headers
  return { ...headers, 'Content-Security-Policy': `frame-ancestors ${frameSources(frameAncestors)}` }
}

function isStrict({ strict, allow, frameAncestors }: PageOptions): boolean {
  return strict ?? (allow !== undefined || frameAncestors === undefined)
}

/** Whether pages of other origins may load the page's files. */
export function isShared(options: PageOptions): boolean {
  const { frameAncestors = [] } = options
  return !isStrict(options) || !["'self'", "'none'"].includes(frameSources(frameAncestors))
}

/** Puts the operator's `--frame-ancestors` on top of the game's options. Throws BAD_ARGUMENT for an entry that is no site. */
export function framedBy(page: PageOptions, frameAncestors = page.frameAncestors): PageOptions {
  if (frameAncestors === undefined) return page
  frameSources(frameAncestors)
  return { ...page, strict: isStrict(page), frameAncestors }
}

/** The policy lists the own host by name, because 'self' covers WebSockets only in newer browsers. */
function contentSecurityPolicy(host: string | undefined, options: PageOptions): string {
  const { allow = [], cluster = false, frameAncestors } = options
  for (const site of allow) {
    if (UNSAFE.test(site)) throw new TypeError(`"${site}" is not a site. Write it as in "https://fonts.gstatic.com".`)
  }
  const own = host !== undefined && HOST.test(host) ? [`ws://${host}`, `wss://${host}`] : []
  const sources = (...own: readonly string[]): string => ["'self'", ...own, ...allow].join(' ')
  return [
    "default-src 'none'",
    // Physics engines are often WebAssembly.
    `script-src ${sources("'wasm-unsafe-eval'")}`,
    `style-src ${sources("'unsafe-inline'")}`,
    // Phaser loads its textures from data: and blob: URLs.
    `img-src ${sources('data:', 'blob:')}`,
    `font-src ${sources('data:')}`,
    `media-src ${sources('data:', 'blob:')}`,
    `worker-src ${sources('blob:')}`,
    `connect-src ${sources('data:', 'blob:', ...(cluster ? ['ws:', 'wss:'] : own))}`,
    `manifest-src ${sources()}`,
    "base-uri 'none'",
    "form-action 'none'",
    `frame-ancestors ${frameAncestors === undefined ? allow.join(' ') || "'none'" : frameSources(frameAncestors)}`,
  ].join('; ')
}
