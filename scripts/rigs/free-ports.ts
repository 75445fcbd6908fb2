/** Finds ports for tests and benches that must know a port before a server listens on it. Others listen on port 0. */
import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'

const HOST = '127.0.0.1'
/** The system gives out higher ports by itself, so it could give one away while its server starts or restarts. */
const [FROM, UNTIL] = [20_000, 32_768]
const MAX_TRIES = 100
const given = new Set<number>()

/** Returns a port that is free for TCP and UDP. One process never gets the same port twice. */
export function freePort(): Promise<number> {
  return freePortsInARow(1)
}

/** Returns the first of them. */
export async function freePortsInARow(count: number): Promise<number> {
  for (let tries = 0; tries < MAX_TRIES; tries++) {
    const first = randomInt(FROM, UNTIL - count)
    const ports = Array.from({ length: count }, (_, at) => first + at)
    if (ports.some((port) => given.has(port))) continue
    for (const port of ports) given.add(port)
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return first
  }
  throw new Error(`found no free port on ${HOST} in ${MAX_TRIES} tries. Check that this process may listen there.`)
}

export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort))
}

async function isFree(port: number): Promise<boolean> {
  const sockets = [createServer().listen(port, HOST), createSocket('udp4').bind(port, HOST)]
  const opened = await Promise.allSettled(sockets.map((socket) => once(socket, 'listening')))
  await Promise.all(sockets.map((socket) => new Promise<void>((resolve) => socket.close(() => resolve()))))
  return opened.every(({ status }) => status === 'fulfilled')
}
