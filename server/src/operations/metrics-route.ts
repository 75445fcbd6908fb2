/** Answers `/metrics`, for Prometheus. */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { HttpRoute } from '../connections/http-route.ts'
import { METRICS_CONTENT_TYPE } from './prometheus-format.ts'
import { answerPlainly, type ProtectedRoute } from './protected-route.ts'

const REFUSALS = {
  token: 'The metrics token is missing or wrong. Send it as "Authorization: Bearer <token>".',
  machine:
    'The metrics need a token. Set --metrics-token-file, or ops.metrics.token. If no proxy or tunnel runs on this machine, --trust-loopback opens them to its programs, at localhost with the port of the server.',
}

export function metricsRoute(render: () => Promise<string>, access: ProtectedRoute): HttpRoute {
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
