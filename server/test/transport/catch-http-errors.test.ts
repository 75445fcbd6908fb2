/** Tests that the log blames the right code if an HTTP request fails. */
import { IncomingMessage, ServerResponse } from 'node:http'
import { Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import type { LogLine } from '../../src/log/log-line.ts'
import { guardedHandler } from '../../src/transport/catch-http-errors.ts'

const fail = (): never => {
  throw new Error('a defect')
}

function ask(url: string, handle: ReturnType<typeof guardedHandler>): number {
  const request = new IncomingMessage(new Socket())
  Object.assign(request, { method: 'GET', url })
  const response = new ServerResponse(request)
  handle(request, response)
  return response.statusCode
}

it.each([
  ['/own', 'the server failed to answer GET /own. Please report it'],
  ['/page?x', 'the option handleRequest failed for GET /page. Fix it.'],
])('a request for %s that fails gets 500, and the log says whose error it is', (url, message) => {
  const lines: LogLine[] = []
  const own = (_request: unknown, _response: unknown, path: string) => path === '/own' && fail()
  const handle = guardedHandler([own], fail, (line) => lines.push(line))
  expect(ask(url, handle)).toBe(500)
  expect(lines).toMatchObject([{ level: 'error', event: 'request-failed', message: expect.stringContaining(message) }])
})

it('a malformed path fails that one request', () => {
  const lines: LogLine[] = []
  const handle = guardedHandler(
    [],
    ({ url = '' }, response) => response.end(decodeURIComponent(url)),
    (line) => lines.push(line),
  )
  expect([ask('/100%', handle), ask('/100%25', handle)]).toEqual([500, 200])
  expect(lines.length).toBe(1)
})

it('a visitor who leaves in the middle of a request body causes no error in the log', async () => {
  const lines: LogLine[] = []
  const request = new IncomingMessage(new Socket())
  const read = text(request)
  guardedHandler(
    [],
    () => read,
    (line) => lines.push(line),
  )(request, new ServerResponse(request))
  request.destroy()
  await expect(read).rejects.toThrow()
  expect(lines).toEqual([])
})
