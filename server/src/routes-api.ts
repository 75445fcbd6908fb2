/** The types of a game's HTTP routes. */
import type { Server } from './server-handle.ts'

export interface RouteContext {
  /** The running server. In a cluster, it is the shard that the request has reached. */
  readonly server: Server
  /** The decoded values of the path's parameters: `params.id` for `/orders/:id`. */
  readonly params: Readonly<Record<string, string | undefined>>
}

/**
 * HTTP routes beside the game's page, such as webhooks. A name is an optional method and a path in the syntax of
 * `URLPattern`. The first route that fits answers. If it throws, the request gets the status 500.
 *
 *     export const routes: Routes = {
 *       'GET /api/players': (_request, { server }) => Response.json({ players: server.stats.players }),
 *     }
 *
 * A route runs once the whole body has arrived, and `GET` includes `HEAD`. It sends no CORS headers unless you add them,
 * and takes no WebSockets. During a drain, routes answer as usual. The server itself answers with:
 *
 * - 413 for a body of over 1 MiB, and 429 for an address above `limits.httpRequestsPerSecond`.
 * - 503 while it starts or closes, while 1,024 routes run, and for the oldest of 128 bodies that are still arriving.
 * - 503 if the route still runs after 30 s, or 2 s after the server has begun to close. The route is not cancelled.
 */
export type Routes = Readonly<Record<string, (request: Request, context: RouteContext) => Response | Promise<Response>>>

export interface WithRoutes {
  /** HTTP routes on the game's port, as `src/server.ts` exports them. They come before `handleRequest`. */
  readonly routes?: Routes | undefined
}
