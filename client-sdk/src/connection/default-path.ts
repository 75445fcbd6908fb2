/** Adds the usual path of servers to a URL that has none, and removes a slash from the end of any other path. */
export function withDefaultPath(url: string): string {
  const [, host = url, path = '', query = ''] = /^(\w+:\/\/[^/?#]+)([^?#]*)(.*)/.exec(url) ?? []
  return host + (path.replace(/\/+$/, '') || '/tickmesh') + query
}
