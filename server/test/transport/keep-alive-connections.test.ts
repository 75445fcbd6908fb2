/** Tests that idle connections cannot use up the sockets of a server. */
import { EventEmitter } from 'node:events'
import type { Server, ServerResponse } from 'node:http'
import { expect, it } from 'vitest'
import { KeepAliveConnections } from '../../src/transport/keep-alive-connections.ts'

it('connections are kept for another request only while there are few, and players do not count', () => {
  const http = new EventEmitter()
  const connections = new KeepAliveConnections(http as Server, 2)
  const isKept = (): boolean => {
    const response = { shouldKeepAlive: true }
    connections.answering(response as ServerResponse)
    return response.shouldKeepAlive
  }
  const connect = (isPlayer = false): EventEmitter => {
    const socket = new EventEmitter()
    http.emit('connection', socket)
    if (isPlayer) http.emit('upgrade', {}, socket)
    return socket
  }
  for (let n = 0; n < 10; n++) connect(true)
  connect()
  const second = connect()
  expect(isKept()).toBe(true)
  const player = connect()
  expect(isKept()).toBe(false)
  http.emit('upgrade', {}, player)
  expect(isKept()).toBe(true)
  player.emit('close')
  expect(isKept()).toBe(true)
  connect()
  expect(isKept()).toBe(false)
  second.emit('close')
  expect(isKept()).toBe(true)
})
