/** Puts the option `handleRequest` in front of the built page. */
import type { ServeOptions } from '@tickmesh/server'

type Handler = NonNullable<ServeOptions['handleRequest']>

/** The page answers what `own` passes to `next`. `makePage` is not called if `own` is the server of a page. */
export function handlerBeforePage(own: Handler | undefined, makePage: () => Handler): Handler {
  if (own === undefined) return makePage()
  if (own.hasFile !== undefined) return own
  const page = makePage()
  return (request, response, next) =>
    own(request, response, (error) =>
      error === undefined || error === null ? page(request, response, next) : next?.(error),
    )
}
