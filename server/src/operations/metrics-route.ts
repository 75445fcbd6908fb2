/** Answers `/metrics`, for Prometheus. */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { HttpRoute } from '../connections/http-route.ts'
import { METRICS_CONTENT_TYPE } from './prometheus-format.ts'
import { answerPlainly, ProtectedRoute } from './protected-route.ts'

const REFUSALS = {
  token: 'The metrics token is missing or wrong. Send it as "Authorization: Bearer <token>".',
  machine:
    'Without a token, metrics are only available on this machine, at localhost with the port of the server, and not through a proxy or tunnel. To open them, set a token: --metrics-token, or ops.metrics.token.',
}

/** Throws BAD_ARGUMENT if the token is too short. */
export function metricsRoute(render: () => Promise<string>, token: string | undefined): HttpRoute {
  const access = new ProtectedRoute('ops.metrics.token', token)
  return (request, response, path) => {
    if (path !== '/metrics') return false
    if (access.refuses(request, response, REFUSALS)) return true
    if (request.method !== 'GET' && request.method !== 'HEAD')
      answerPlainly(request, response, 405, 'Use GET.', { Allow: 'GET, HEAD' })
    else void answer(request, response, render)
    return true
  }
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  render: () => Promise<string>,
): Promise<void> {
  let text: string
  try {
    text = await render()
  } catch {
    return answerPlainly(request, response, 500, 'The metrics could not be computed. Try again.')
  }
  if (response.destroyed) return
  response.writeHead(200, { 'Content-Type': METRICS_CONTENT_TYPE, 'Cache-Control': 'no-store' })
  response.end(request.method === 'HEAD' ? undefined : text)
}
