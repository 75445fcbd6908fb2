/** Reads the names of a game's HTTP routes, such as `POST /webhooks/:provider`, and finds the route of a request. */
import { METHODS } from 'node:http'
import { NetError } from '@tickmesh/shared'
import { isRecord, messageOf } from '@tickmesh/shared/internal'
import { baseOf, USUAL_PATH } from '../connections/websocket-paths.ts'
import { withoutOrigin } from '../transport/listener.ts'

export interface RequestLine {
  readonly method?: string | undefined
  readonly url?: string | undefined
}

export interface FoundRoute<Handler> {
  readonly name: string
  readonly handler: Handler
  readonly params: Readonly<Record<string, string | undefined>>
}

interface Entry<Handler> extends Omit<FoundRoute<Handler>, 'params'> {
  /** Undefined for all methods. */
  readonly method: string | undefined
  readonly pattern: URLPattern
}

const EXAMPLE = "Write { 'POST /webhook': (request) => new Response('ok') }."

export class RouteTable<Handler> {
  /** The server's own paths. */
  readonly #ownPaths: readonly string[]
  /** The server also owns all paths below these. */
  readonly #ownFolders: readonly string[]
  readonly #entries: readonly Entry<Handler>[]

  /** `path` is the option `path` of the server. Throws BAD_ARGUMENT for a route that could not get all its requests. */
  constructor(routes: Readonly<Record<string, Handler>>, path: string) {
    if (!isRecord(routes)) throw new NetError('BAD_ARGUMENT', '`routes` is not an object.', EXAMPLE)
    const base = baseOf(path)
    const forClients = [USUAL_PATH, base].flatMap((one) => ['rtc', 'origin', 'visit'].map((name) => `${one}/${name}`))
    this.#ownFolders = ['/dashboard', USUAL_PATH, base || USUAL_PATH]
    this.#ownPaths = ['/healthz', '/readyz', '/metrics', ...this.#ownFolders, ...forClients, '/dashboard/api/state']
    this.#entries = Object.entries(routes).map(([name, handler]) => this.#read(name, handler))
  }

  /** The first route that fits. A `GET` route also answers `HEAD`. */
  find({ method, url }: RequestLine): FoundRoute<Handler> | undefined {
    const [pathname = ''] = withoutOrigin(url).split('?', 1)
    // The proxy of `tickmesh dev` passes on what fits a route, and `/dashboard/../hook` would reach the console.
    if (!pathname.startsWith('/') || this.#isOwn(pathname)) return undefined
    for (const { method: wanted = method, pattern, name, handler } of this.#entries) {
      if (wanted !== method && !(wanted === 'GET' && method === 'HEAD')) continue
      const groups = pattern.exec({ pathname })?.pathname.groups
      if (groups !== undefined) return { name, handler, params: decoded(groups) }
    }
    return undefined
  }

  #isOwn(path: string): boolean {
    return this.#ownPaths.includes(path) || this.#ownFolders.some((folder) => path.startsWith(`${folder}/`))
  }

  #read(name: string, handler: Handler): Entry<Handler> {
    const refuse = (problem: string, remedy = EXAMPLE) =>
      new NetError('BAD_ARGUMENT', `the route "${name}" ${problem}.`, remedy)
    const [, method, pathname] = /^(?:(\S+) )?(\/\S*)$/.exec(name) ?? []
    if (pathname === undefined) throw refuse('needs a path that starts with "/", after an optional method')
    if (method !== undefined && !METHODS.includes(method)) throw refuse('has an unknown method, or one in lower case')
    if (typeof handler !== 'function') throw refuse('is not a function')
    let pattern: URLPattern
    try {
      pattern = new URLPattern({ pathname })
    } catch (error) {
      throw refuse(`is no URLPattern (${messageOf(error)})`)
    }
    const taken = this.#isOwn(pathname) ? pathname : this.#ownPaths.find((own) => pattern.test({ pathname: own }))
    if (taken !== undefined)
      throw refuse(`covers ${taken}, which the server answers itself`, 'Move it below a prefix, such as /api/.')
    return { name, handler, method, pattern }
  }
}

/** A value with a malformed escape stays as it is. */
function decoded(groups: Readonly<Record<string, string | undefined>>): Record<string, string | undefined> {
  const decode = (value: string): string => {
    try {
      return decodeURIComponent(value)
    } catch {
      return value
    }
  }
  return Object.fromEntries(Object.entries(groups).map(([name, value]) => [name, value && decode(value)]))
}
