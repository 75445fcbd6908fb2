/** Keeps errors in answers to HTTP requests from ending the process, and with it all matches. */
import { type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse, STATUS_CODES } from 'node:http'
import type { HttpRoute } from '../connections/http-route.ts'
import { callGuarded } from '../log/catch-game-errors.ts'
import { failureLine } from '../log/game-error-log-line.ts'
import type { Log } from '../log/log-line.ts'
import { answerPlainly, type PageHandler, type RequestHandler } from './listener.ts'

/**
 * Passes each request to the first of the server's own routes that answers it, or else to the game's `handleRequest`. If
 * that throws or rejects, the log says which of them failed, and the request gets the status 500. If the game has no such
 * file, `findFile` answers.
 */
export function guardedHandler(
  routes: readonly HttpRoute[],
  handleRequest: PageHandler,
  log: Log,
  findFile: RequestHandler = notFound,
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
    /** An app that gets `next` leaves its error answers to the caller, so they must keep their status. */
    const passedOn = (error: unknown): void => {
      const status = statusOf(error, response)
      if (status === undefined || response.headersSent) return fail(error)
      answerError(response, status, error)
      if (status >= 500) fail(error)
    }
    // Without a listener, a write after the end of the answer would end the process.
    response.on('error', fail)
    callGuarded(() => {
      if (routes.some((route) => route(request, response, path))) return undefined
      isGames = true
      return handleRequest(request, response, (error) => {
        if (error === undefined || error === null) callGuarded(() => findFile(request, response), fail)
        else callGuarded(() => passedOn(error), fail)
      })
    }, fail)
  }
}

function notFound(_request: IncomingMessage, response: ServerResponse): void {
  answerPlainly(response, { status: 404, text: 'Not found' })
}

/** Replaces all headers of an answer that has not begun. */
export function resetHeaders(response: ServerResponse, headers: OutgoingHttpHeaders): void {
  for (const name of response.getHeaderNames()) response.removeHeader(name)
  for (const [name, value] of Object.entries(headers)) if (value !== undefined) response.setHeader(name, value)
}

/** The fields by which Express and its middleware say how to answer an error. */
interface HttpError {
  readonly status?: unknown
  readonly statusCode?: unknown
  readonly headers?: OutgoingHttpHeaders
  /** Whether the message is meant for the visitor. */
  readonly expose?: unknown
  readonly message?: unknown
}

function statusOf(error: unknown, response: ServerResponse): number | undefined {
  const { status, statusCode } = error as HttpError
  return [status, statusCode, response.statusCode].find(
    (each): each is number => typeof each === 'number' && each >= 400 && each <= 599,
  )
}

function answerError(response: ServerResponse, status: number, error: unknown): void {
  const { headers, expose, message } = error as HttpError
  for (const name of ['Content-Encoding', 'Content-Language', 'Content-Range']) response.removeHeader(name)
  const text = expose === true && typeof message === 'string' ? message : (STATUS_CODES[status] ?? 'Error')
  answerPlainly(response, { status, text }, { ...headers, 'X-Content-Type-Options': 'nosniff' })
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
  // The headers belong to the answer that was not sent.
  resetHeaders(response, {})
  answerPlainly(response, { status: 500, text: 'The server failed to answer this request. Its log says why.' })
}
