/** Answers `/metrics`, for Prometheus. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { HttpRoute } from '../connections/http-route.ts'
import { answerPlainly, PrivateRoute } from './private-route.ts'

export interface MetricsText {
  readonly contentType: string
  render(): Promise<string>
}

const REFUSALS = {
  token: 'The metrics token is missing or wrong. Send it as "Authorization: Bearer <token>".',
  machine:
    'Without a token, metrics are only available on this machine, at localhost with the port of the server, and not through a proxy or tunnel. To open them, set a token: --metrics-token, or ops.metrics.token.',
}

export class MetricsRoute implements HttpRoute {
  private readonly metrics: MetricsText
  private readonly access: PrivateRoute

  /** Throws BAD_ARGUMENT if the token is too short. */
  constructor(metrics: MetricsText, token: string | undefined) {
    this.metrics = metrics
    this.access = new PrivateRoute('ops.metrics.token', token)
  }

  take(request: IncomingMessage, response: ServerResponse, path: string): boolean {
    if (path !== '/metrics') return false
    if (this.access.refuses(request, response, REFUSALS)) return true
    if (request.method !== 'GET' && request.method !== 'HEAD')
      answerPlainly(request, response, 405, 'Use GET.', { Allow: 'GET, HEAD' })
    else void this.answer(request, response)
    return true
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let text: string
    try {
      text = await this.metrics.render()
    } catch {
      return answerPlainly(request, response, 500, 'The metrics could not be computed. Try again.')
    }
    if (response.destroyed) return
    response.writeHead(200, { 'Content-Type': this.metrics.contentType, 'Cache-Control': 'no-store' })
    response.end(request.method === 'HEAD' ? undefined : text)
  }
}
