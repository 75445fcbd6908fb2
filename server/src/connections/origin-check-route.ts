import type { ConnectionGuard } from './connection-guard.ts'
import { answerJson, type HttpRoute } from './http-route.ts'
import { requestSourceOf } from './request-ip-and-origin.ts'
import { asksFor } from './websocket-paths.ts'

/** `path` is the URL path at which clients connect. */
export function originRoute(path: string, guard: Pick<ConnectionGuard, 'whyRefused'>): HttpRoute {
  return (request, response) => {
    if (!asksFor('origin', path, request)) return false
    const { code, message } = guard.whyRefused(requestSourceOf(request), performance.now()) ?? {}
    answerJson(response.setHeader('Access-Control-Allow-Origin', '*'), 200, { code, message })
    return true
  }
}
