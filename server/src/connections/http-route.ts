/** Answers some HTTP requests on the players' port, such as health checks. The game gets those that no route takes. */
import type { IncomingMessage, ServerResponse } from 'node:http'

export interface HttpRoute {
  /** Returns true if this route answers the request, now or later. `path` has no query. Must not throw. */
  take(request: IncomingMessage, response: ServerResponse, path: string): boolean
}
