/** An HTTPS server on a loopback address that plays a store. A function gives its answers. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { IncomingHttpHeaders } from 'node:http'
import { createServer } from 'node:https'
import { text } from 'node:stream/consumers'
import { type HttpsStore, StoreFiles } from './https-store.ts'

export interface Asked {
  readonly method: string
  readonly url: URL
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

export interface Reply {
  readonly status: number
  readonly headers?: Record<string, string>
  /** All but a string is sent as JSON. */
  readonly body: unknown
}

/** All that a backup contains. */
export interface StandInData<Entry> {
  /** Counts the writes to all entries. */
  index: number
  readonly entries: Map<string, Entry>
}

export async function startStandIn<Entry>(
  answer: (asked: Asked, data: StandInData<Entry>) => Reply,
  host = '127.0.0.1',
): Promise<HttpsStore> {
  const files = new StoreFiles()
  let data: StandInData<Entry> = { index: 10, entries: new Map() }
  const tls = { key: readFileSync(files.key), cert: readFileSync(files.certificate) }
  const server = createServer(tls, async (request, response) => {
    const body = await text(request).catch(() => undefined)
    if (body === undefined) return
    const url = new URL(request.url ?? '', 'https://stand-in')
    const reply = answer({ method: request.method ?? '', url, headers: request.headers, body }, data)
    response.writeHead(reply.status, reply.headers)
    response.end(typeof reply.body === 'string' ? reply.body : JSON.stringify(reply.body))
  })
  const listen = async (port: number) => void (await once(server.listen(port, host), 'listening'))
  const stop = async () => {
    const closed = new Promise((resolve) => server.close(resolve))
    server.closeAllConnections()
    await closed
  }
  await listen(0)
  const address = server.address()
  const port = typeof address === 'object' && address !== null ? address.port : 0
  return {
    port,
    files,
    stop,
    start: () => listen(port),
    async backUp() {
      const backup = structuredClone(data)
      return async () => {
        data = structuredClone(backup)
      }
    },
    async end() {
      await stop()
      files.remove()
    },
  }
}
