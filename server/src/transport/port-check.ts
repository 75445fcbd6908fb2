/**
 * Checks whether another program listens on a port. uWebSockets.js has an option against sharing a port, but that
 * option keeps a restarted server out for a minute.
 */
import { connect } from 'node:net'
import type { ListenerOptions } from './listener.ts'

/** A program on this machine that does not accept a connection within this many ms is busy, but it is there. */
const ANSWER_MS = 1_000

/** Whether a program listens on this port already. Connects to it, and sends nothing. */
export function isPortTaken({ port, host }: Pick<ListenerOptions, 'port' | 'host'>): Promise<boolean> {
  if (port === 0) return Promise.resolve(false)
  const isEvery = host === undefined || host === '0.0.0.0' || host === '::'
  return new Promise((resolve) => {
    const socket = connect({ port, host: isEvery ? 'localhost' : host, timeout: ANSWER_MS })
    const end = (isTaken: boolean): void => {
      socket.destroy()
      resolve(isTaken)
    }
    socket.on('connect', () => end(true))
    socket.on('timeout', () => end(true))
    socket.on('error', () => end(false))
  })
}
