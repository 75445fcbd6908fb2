/** Keeps the authority's text under one key of Consul's KV store. */
import { randomInt } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import {
  badStoreUrl,
  formatHost,
  parseStoreUrl,
  type StoreHost,
  type StoreUrl,
} from '../../../store-client/store-url.ts'
import type { Stored } from '../../membership/tie-breaker-api.ts'
import type { Authority } from './store-api.ts'
import {
  HTTP_PARAMETERS,
  httpClientFor,
  type StoreAnswer,
  type StoreHttpClient,
  type StoreRequest,
} from './store-http-client.ts'
import { readTokenFile } from './token-file.ts'

const FORM = {
  example: 'consul://:token@host:8500/my-game',
  defaultPort: 8500,
  parameters: ['dc', 'token-file', ...HTTP_PARAMETERS],
}

/** With `cas=0`, Consul writes only if the key is missing. */
const NOTHING: Stored = { value: undefined, revision: '0' }

/** Only these words of an answer are quoted. Another server may echo the request, and the token with it. */
const CONSUL_SAYS = /ACL not found|Permission denied|No path to datacenter|No cluster leader|HTTP request to an HTTPS/

type Token = () => Promise<string | undefined>

export async function openConsul(text: string, env = process.env): Promise<Authority> {
  const url = parseStoreUrl(text, FORM)
  if (url.path === '') throw badStoreUrl('has no prefix for the key', FORM)
  const token = tokenOf(url, env)
  // A missing file stops the shard's start.
  await token()
  return new ConsulAuthority(url, await httpClientFor(url.parameters), token)
}

/** The URL counts before the environment. In the environment, as for Consul's own programs, the file counts first. */
function tokenOf(url: StoreUrl, env: NodeJS.ProcessEnv): Token {
  const inUrl = url.password || url.user
  if (inUrl) return async () => inUrl
  const file = url.parameters.get('token-file') ?? (env.CONSUL_HTTP_TOKEN_FILE || undefined)
  return file === undefined ? async () => env.CONSUL_HTTP_TOKEN : () => readTokenFile(file)
}

class ConsulAuthority implements Authority {
  readonly name: string
  readonly #url: StoreUrl
  readonly #http: StoreHttpClient
  readonly #token: Token
  readonly #key: string
  /** The agent that gets the requests, until a request fails. */
  #agent: StoreHost

  constructor(url: StoreUrl, http: StoreHttpClient, token: Token) {
    this.name = url.name
    this.#url = url
    this.#http = http
    this.#token = token
    this.#key = `${url.path}/authority`
    this.#agent = url.hosts[0]
  }

  read(signal: AbortSignal): Promise<Stored> {
    return this.#call({ method: 'GET', path: this.#path({ consistent: '' }) }, signal, storedIn)
  }

  replace(before: Stored, value: string, signal: AbortSignal): Promise<boolean> {
    // If value and flags stay the same, Consul reports success but keeps the ModifyIndex, so a second write with the
    // same `before` would succeed too. Random flags make every write a change.
    const path = this.#path({ cas: before.revision, flags: String(randomInt(2 ** 47)) })
    return this.#call({ method: 'PUT', path, body: value }, signal, replacedIn)
  }

  async close(): Promise<void> {
    this.#http.close()
  }

  #path(parameters: Record<string, string>): string {
    const dc = this.#url.parameters.get('dc')
    const query = new URLSearchParams(dc === null ? parameters : { ...parameters, dc })
    return `/v1/kv/${this.#key.split('/').map(encodeURIComponent).join('/')}?${query}`
  }

  /** After a failure, the next call goes to the next agent. This call is not repeated: it may have been carried out. */
  async #call<T>(
    request: StoreRequest,
    signal: AbortSignal,
    parse: (answer: StoreAnswer) => T | undefined,
  ): Promise<T> {
    const agent = this.#agent
    try {
      const token = await this.#token()
      const headers: Record<string, string> = token ? { 'x-consul-token': token } : {}
      const answer = await this.#http.request(agent, { ...request, headers }, signal)
      const result = parse(answer)
      if (result !== undefined) return result
      const said = CONSUL_SAYS.exec(answer.text)?.[0]
      const problem = `${formatHost(agent)} answered with status ${answer.status}${said ? ` (${said})` : ''}.`
      throw new NetError('CONNECT_FAILED', problem, remedyFor(answer.status, said, this.#key))
    } catch (error) {
      const { hosts } = this.#url
      this.#agent = hosts[hosts.indexOf(agent) + 1] ?? hosts[0]
      throw error
    }
  }
}

function storedIn({ status, headers, text }: StoreAnswer): Stored | undefined {
  // Without this header, a 404 comes from another server or a proxy, and does not mean that the key is missing.
  if (headers['x-consul-index'] === undefined) return undefined
  if (status !== 200) return status === 404 ? NOTHING : undefined
  try {
    const [entry]: [{ Value: string | null; ModifyIndex: number }] = JSON.parse(text)
    if (!Number.isSafeInteger(entry.ModifyIndex)) return undefined
    return { value: Buffer.from(entry.Value ?? '', 'base64').toString('utf8'), revision: String(entry.ModifyIndex) }
  } catch {
    return undefined
  }
}

/** Consul reports a conflict with status 200 too. */
function replacedIn({ status, text }: StoreAnswer): boolean | undefined {
  const word = text.trim()
  return status === 200 && (word === 'true' || word === 'false') ? word === 'true' : undefined
}

function remedyFor(status: number, said: string | undefined, key: string): string {
  if (said === 'ACL not found')
    return 'Consul does not know the token. Check the URL, the token file and CONSUL_HTTP_TOKEN.'
  if (status === 403) return `Give the shard a token whose policy has: key "${key}" { policy = "write" }`
  if (said === 'No path to datacenter') return 'Check `dc` in the URL.'
  if (said?.includes('HTTPS')) return 'Add ?tls or ?ca=FILE to the URL.'
  if (status === 429 || status >= 500) return 'Check the health and the load of Consul.'
  return 'Check that this is the HTTP port of a Consul agent.'
}
