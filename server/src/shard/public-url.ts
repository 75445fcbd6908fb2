/** Checks the address at which players reach a shard, as an operator wrote it. */
import { NetError } from '@tickmesh/shared'
import { webSocketPaths } from '../connections/websocket-paths.ts'

const REMEDY = 'Write it like wss://game-1.example, with a path only if a proxy needs one.'
/** Other shards accept no longer URL. */
const MAX_LENGTH = 512

/**
 * Returns the full WebSocket URL. `https://` and `http://` stand for `wss://` and `ws://`. A URL without a path gets the
 * server's own `path`; any other path stays, because a proxy may lead it here. Throws BAD_ARGUMENT for anything at which
 * no player could connect.
 */
export function publicUrl(text: string, path: string): string {
  const url = /^(wss?|https?):\/\/[^\s/?#]/i.test(text) && !/\s/.test(text) ? parse(text) : undefined
  if (url === undefined) refuse(text, 'is not the URL of a server')
  if (url.username !== '' || url.password !== '') refuse(text, 'contains a user name or a password')
  if (text.includes('#')) refuse(text, 'has a part after #, which browsers refuse for WebSockets')
  const host = url.hostname.replace(/^\[|\]$/g, '')
  if (host === '::' || host === '0.0.0.0') refuse(text, 'names no machine: players cannot connect to this address')
  if (url.port === '0') refuse(text, 'has the port 0')
  url.protocol = /^(wss|https):$/.test(url.protocol) ? 'wss:' : 'ws:'
  if (url.pathname === '/') url.pathname = webSocketPaths(path)[0] ?? '/'
  if (url.href.length > MAX_LENGTH) refuse(text, `has more than ${MAX_LENGTH} characters`)
  return url.href
}

function parse(text: string): URL | undefined {
  return URL.canParse(text) ? new URL(text) : undefined
}

function refuse(text: string, problem: string): never {
  const shown = text.replace(/\/\/[^/?#]*@/, '//…@')
  throw new NetError('BAD_ARGUMENT', `the public URL of this shard, "${shown}", ${problem}.`, REMEDY)
}
