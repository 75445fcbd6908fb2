/** Makes the game's page a route of the app to which the game is attached. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { callGuarded } from '../log/catch-game-errors.ts'
import type { Log } from '../log/log-line.ts'
import { guardedHandler, resetHeaders } from './catch-http-errors.ts'
import { answerPlainly, type PageHandler, type RequestHandler } from './listener.ts'

/**
 * With `next`, the app answers all that is no file of the page. Only for
 * a URL that names a file does a shard ask the others, and that search ends with a plain 404.
 */
export function attachedPageRoute(page: PageHandler, log: Log, findFile?: RequestHandler) {
  return (request: IncomingMessage, response: ServerResponse, next?: (error?: unknown) => void): void => {
    if (addsSlash(request, response)) return
    if (next === undefined) return void guardedHandler([], page, log, findFile)(request, response)
    if (request.method !== 'GET' && request.method !== 'HEAD') return next()
    const appsHeaders = response.getHeaders()
    const onMissing = (error?: unknown): void => {
      const isMissing = error === undefined || error === null
      if (isMissing && findFile !== undefined && /^[^?]*\.\w+(\?|$)/.test(request.url ?? ''))
        return callGuarded(() => findFile(request, response), next)
      // The page's security policy must not apply to what the app answers.
      if (!response.headersSent) resetHeaders(response, appsHeaders)
      next(error)
    }
    callGuarded(() => page(request, response, onMissing), next)
  }
}

/** Express passes `/play` on as `/`. But the page's relative URLs work only at `/play/`, so this redirects to `/play/`. */
function addsSlash(request: IncomingMessage & { originalUrl?: string }, response: ServerResponse): boolean {
  const { method, url = '', originalUrl = url } = request
  const [path = ''] = originalUrl.split('?', 1)
  if (method !== 'GET' || !/^\/(\?|$)/.test(url) || path.endsWith('/')) return false
  const location = `./${path.slice(path.lastIndexOf('/') + 1)}/${url.slice(1)}`
  answerPlainly(response, { status: 302, text: 'Found' }, { Location: location })
  return true
}
