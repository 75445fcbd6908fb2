/** The URL paths at which the server takes players. Authors also write them with a slash at the end, or not at all. */

export const USUAL_PATH = '/tickmesh'

/** Returns the paths for WebSockets. `path` is the option `path` of the server. */
export function webSocketPaths(path: string): readonly string[] {
  const base = baseOf(path)
  return [...new Set([base, `${base}/`, '/'])].filter((each) => each !== '')
}

/**
 * Whether the server takes WebSockets at `asked`. A page at `/boats/` or `/room/final` that joins at `tickmesh` asks with its
 * own folder in front, so any folders may stand before the last name of `path`.
 */
export function acceptsWebSockets(path: string, asked: string): boolean {
  return webSocketPaths(path).includes(asked) || isBehindFolders(path, asked.replace(/\/$/, ''))
}

function isBehindFolders(path: string, asked: string): boolean {
  const base = baseOf(path) || USUAL_PATH
  return asked.endsWith(base.slice(base.lastIndexOf('/')))
}

/**
 * Whether an HTTP request asks for one of the server's own answers, such as `rtc` at `/tickmesh/rtc`. `path` is the option
 * `path` of the server. A client that knows only host and port asks at the usual path.
 *
 * A proxy may cut off its own path, so that `/arena/rtc?tickmesh` arrives as `/rtc?tickmesh` or `//rtc?tickmesh`. The
 * query tells this request from a request for the game's own path `/rtc`.
 */
export function asksFor(name: string, path: string, { url = '' }: { readonly url?: string | undefined }): boolean {
  const [asked = '', query = ''] = url.split('?')
  if (asked === `${baseOf(path)}/${name}` || asked === `${USUAL_PATH}/${name}`) return true
  const folder = asked.endsWith(`/${name}`) ? asked.slice(0, -name.length - 1) : undefined
  if (folder === undefined) return false
  return (folder === '' || folder === '/' || isBehindFolders(path, folder)) && query.split('&').includes('tickmesh')
}

/** Returns the option `path` with a slash only at its start; for `/`, an empty text. */
export function baseOf(path: string): string {
  const inner = path.replace(/^\/+|\/+$/g, '')
  return inner === '' ? '' : `/${inner}`
}
