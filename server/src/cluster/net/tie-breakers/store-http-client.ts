/**
 * Sends HTTP requests to a store. `fetch` takes no custom CA or client certificate. undici would replace only the call
 * of `request`, and takes 150 ms of CPU time and 8 MB to load.
 */
import { Agent, type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http'
import { Agent as TlsAgent } from 'node:https'
import { createConnection, type NetConnectOpts, type Socket } from 'node:net'
import { NetError } from '@tickmesh/shared'
import { connectionError } from '../../../store-client/connection-error.ts'
import { keepInPrivateNetwork } from '../../../store-client/private-network.ts'
import { readStoreTls, type StoreTls, storeTlsOf, TLS_PARAMETERS } from '../../../store-client/store-tls.ts'
import { formatHost, type StoreHost } from '../../../store-client/store-url.ts'

/** The stored text has at most 16 kB. This leaves room for any encoding of it. */
const MAX_ANSWER_BYTES = 1 << 20

export interface StoreRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH'
  /** With the query, and already encoded. */
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
}

export interface StoreAnswer {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly text: string
}

/** The parameters that `httpClientFor` reads. */
export const HTTP_PARAMETERS = [...TLS_PARAMETERS, 'plaintext']

/** Without TLS, the client reaches only private networks, unless the URL says `plaintext`. Throws BAD_ARGUMENT. */
export async function httpClientFor(parameters: URLSearchParams): Promise<StoreHttpClient> {
  const tls = await storeTlsOf(parameters)
  const plaintext = parameters.get('plaintext')
  if (plaintext === null) return new StoreHttpClient(tls)
  if (plaintext === '' && tls === undefined) return new StoreHttpClient(undefined, Agent)
  const problem = "`plaintext` in the authority's URL takes no value, and no TLS parameters."
  throw new NetError('BAD_ARGUMENT', problem, 'Write only ?plaintext, or leave it out.')
}

class PrivateNetworkAgent extends Agent {
  override createConnection(options: NetConnectOpts): Socket {
    const socket = createConnection(options)
    return keepInPrivateNetwork(socket, () => {
      const problem = `The authority has the public address ${socket.remoteAddress}, but its URL has no TLS.`
      return new NetError('CONNECT_FAILED', problem, 'Add ?tls or ?ca=FILE. If you trust the network, add ?plaintext.')
    })
  }
}

/** Keeps connections open between requests. Idle ones do not keep the process alive. */
export class StoreHttpClient {
  private readonly tls: StoreTls | undefined
  private readonly agent: Agent

  constructor(tls: StoreTls | undefined, PlainAgent: typeof Agent = PrivateNetworkAgent) {
    this.tls = tls
    const options = { keepAlive: true, maxFreeSockets: 2 }
    this.agent = tls === undefined ? new PlainAgent(options) : new TlsAgent(options)
  }

  /**
   * Resolves for any status, and rejects with a NetError if no whole answer comes. It never repeats a request, since
   * the first may have been carried out, and follows no redirect, which would take the credentials elsewhere.
   */
  async request(at: StoreHost, { body, ...head }: StoreRequest, signal: AbortSignal): Promise<StoreAnswer> {
    try {
      const secure = this.tls === undefined ? {} : { protocol: 'https:', ...(await readStoreTls(this.tls)) }
      signal.throwIfAborted()
      const answer = await new Promise<IncomingMessage>((resolve, reject) => {
        request({ ...head, ...secure, host: at.host, port: at.port, agent: this.agent, signal }, resolve)
          .on('error', reject)
          .end(body)
      })
      return { status: answer.statusCode ?? 0, headers: answer.headers, text: await readText(at, answer) }
    } catch (error) {
      throw connectionError(at, error, signal)
    }
  }

  close(): void {
    this.agent.destroy()
  }
}

async function readText(at: StoreHost, answer: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of answer) {
    bytes += chunk.length
    if (bytes > MAX_ANSWER_BYTES) {
      const problem = `The answer of ${formatHost(at)} has more than ${MAX_ANSWER_BYTES} bytes.`
      throw new NetError('TOO_LARGE', problem, 'Check that the URL names the store, and a key that nothing else uses.')
    }
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString('utf8')
}
