/** For the process of a `ClientCrowd`. */
import { subscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { sum } from '../figures.ts'

export interface ClientsSetup {
  /** The URL of the compiled module with the framework's client. */
  readonly client: string
  readonly port: number
  readonly rooms: number
}

/** Counts the TCP payload of all sockets that open from now on. Node does so anyway, so this costs no client anything. */
export function countSockets() {
  const sockets: Socket[] = []
  subscribe('net.client.socket', (message) => sockets.push((message as { socket: Socket }).socket))
  return () => ({
    wallMs: performance.now(),
    sockets: sockets.length,
    bytesDown: sum(sockets.map(({ bytesRead }) => bytesRead)),
    bytesUp: sum(sockets.map(({ bytesWritten }) => bytesWritten)),
  })
}

/** Fills a few rooms at a time, so that no server refuses the players as too many at once. */
export async function inBatches<Room>(
  rooms: number,
  fill: (number: number) => Promise<Room>,
  atOnce = 4,
): Promise<Room[]> {
  const filled: Room[] = []
  while (filled.length < rooms) {
    const length = Math.min(atOnce, rooms - filled.length)
    filled.push(...(await Promise.all(Array.from({ length }, (_, index) => fill(filled.length + index)))))
  }
  return filled
}
