import { IncomingMessage } from 'node:http'
import { Socket } from 'node:net'
import { expect, test } from 'vitest'
import { ProtectedRoute } from '../../src/operations/protected-route.ts'

function refusalFor(token: string, authorization: string) {
  const request = new IncomingMessage(new Socket())
  request.headers.authorization = authorization
  return new ProtectedRoute('ops.metrics.token', token, false).refusal(request)
}

test('a token may have spaces', () => {
  const token = 'correct horse battery staple'
  expect(refusalFor(token, `Bearer ${token}`)).toBeUndefined()
  expect(refusalFor(token, 'Bearer correct')).toBe('token')
  expect(refusalFor(token, `Basic ${token}`)).toBe('token')
  expect(refusalFor(token, token)).toBe('token')
})
