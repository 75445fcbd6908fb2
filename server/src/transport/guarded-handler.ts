/** Keeps errors in answers to HTTP requests from ending the process, and with it all matches. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { HttpRoute } from '../connections/http-route.ts'
import { callGuarded } from '../log/call-guarded.ts'
import { failureLine } from '../log/failure-line.ts'
import type { Log } from '../log/log-line.ts'
import { answerPlainly, type PageHandler, type RequestHandler } from './front.ts'

/**
 * Passes each request to the first of the server's own routes that answers it, or else to the game's `handleRequest`. If
 * that throws or rejects, the log says which of them failed, and the request gets the status 500. If the game has no such
 * file, `findFile` answers.
 */
export function guardedHandler(
  routes: readonly HttpRoute[],
  handleRequest: PageHandler,
  log: Log,
  findFile?: RequestHandler,
): RequestHandler {
  return (request, response) => {
    const [path = ''] = (request.url ?? '').split('?')
    let isGames = false
    const fail = (error: unknown): void => {
      if (isCutOff(request, error)) return void response.destroy()
      const asked = `${request.method ?? ''} ${path}`
      const problem = isGames
        ? `the option handleRequest failed for ${asked}. Fix it. The cause`
        : `the server failed to answer ${asked}. Please report it with this stack. The cause`
      log(failureLine('request-failed', problem, error, {}))
      answer(response)
    }
    // Without a listener, a write after the end of the answer would end the process.
    response.on('error', fail)
    callGuarded(() => {
      if (routes.some((route) => route.take(request, response, path))) return undefined
      isGames = true
      if (findFile === undefined) return handleRequest(request, response)
      return handleRequest(request, response, (error) => {
        if (error === undefined || error === null) callGuarded(() => findFile(request, response), fail)
        else fail(error)
      })
    }, fail)
  }
}

/** Whether the error only says that the request's body broke off. Visitors can cause that as often as they like. */
function isCutOff({ destroyed, complete }: IncomingMessage, error: unknown): boolean {
  if (!destroyed || complete || !(error instanceof Error) || !('code' in error)) return false
  return error.code === 'ECONNRESET' || error.code === 'ERR_STREAM_PREMATURE_CLOSE'
}

function answer(response: ServerResponse): void {
  // The answer is complete, but a slow client may still be reading it.
  if (response.writableEnded) return
  if (response.headersSent) return void response.destroy()
  // They belong to the answer that was not sent.
  for (const name of response.getHeaderNames()) response.removeHeader(name)
  answerPlainly(response, { status: 500, text: 'The server failed to answer this request. Its log says why.' })
}
