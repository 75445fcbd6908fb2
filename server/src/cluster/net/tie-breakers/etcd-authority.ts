/** Keeps the authority's text under one key of etcd, through the JSON gateway of etcd 3.4 and newer. */

import { NetError } from '@tickmesh/shared'
import { parseJson } from '@tickmesh/shared/internal'
import {
  badStoreUrl,
  formatHost,
  parseStoreUrl,
  type StoreHost,
  type StoreUrl,
} from '../../../store-client/store-url.ts'
import type { Stored } from '../../membership/tie-breaker-api.ts'
import type { Authority } from './store-api.ts'
import { HTTP_PARAMETERS, httpClientFor, type StoreAnswer, type StoreHttpClient } from './store-http-client.ts'

const FORM = { example: 'etcd://user:password@host:2379/my-game', defaultPort: 2379, parameters: HTTP_PARAMETERS }

/** etcd compares a missing key as if its revision were 0. */
const NOTHING: Stored = { value: undefined, revision: '0' }

/** How etcd refuses a token that has expired, is unknown after a restart, or is older than a change of the users. */
const STALE_TOKEN = /invalid auth token|revision (of|in) auth store is old|revision in header is old/

/** The parts of the gateway's answers that matter here. It leaves out fields that are false, 0 or empty. */
interface EtcdAnswer {
  readonly header?: unknown
  readonly kvs?: readonly { readonly value?: string; readonly mod_revision?: string }[]
  readonly succeeded?: boolean
  readonly token?: string
}

export async function openEtcd(text: string): Promise<Authority> {
  const url = parseStoreUrl(text, FORM)
  if (url.path === '') throw badStoreUrl('has no prefix for the key', FORM)
  if (url.user !== undefined && url.password === undefined) throw badStoreUrl('has a user but no password', FORM)
  return new EtcdAuthority(url, await httpClientFor(url.parameters))
}

class EtcdAuthority implements Authority {
  readonly name: string
  readonly #url: StoreUrl
  readonly #http: StoreHttpClient
  readonly #key: string
  /** The member that gets the requests, until a request fails. */
  #member: StoreHost
  #token: string | undefined

  constructor(url: StoreUrl, http: StoreHttpClient) {
    this.name = url.name
    this.#url = url
    this.#http = http
    this.#key = base64(`/${url.path}/authority`)
    this.#member = url.hosts[0]
  }

  async read(signal: AbortSignal): Promise<Stored> {
    const [found] = (await this.#call('kv/range', { key: this.#key }, signal)).kvs ?? []
    if (found === undefined) return NOTHING
    return { value: Buffer.from(found.value ?? '', 'base64').toString('utf8'), revision: String(found.mod_revision) }
  }

  async replace(before: Stored, value: string, signal: AbortSignal): Promise<boolean> {
    const key = this.#key
    const compare: object[] = [{ key, target: 'MOD', result: 'EQUAL', mod_revision: before.revision }]
    // After a restored backup, etcd gives the same revisions to other texts. So the text must be the same too.
    if (before.value !== undefined) compare.push({ key, target: 'VALUE', result: 'EQUAL', value: base64(before.value) })
    const success = [{ request_put: { key, value: base64(value) } }]
    return (await this.#call('kv/txn', { compare, success }, signal)).succeeded === true
  }

  async close(): Promise<void> {
    this.#http.close()
  }

  /** After a failure, the next call goes to the next member. This call is not repeated: it may have been carried out. */
  async #call(method: string, body: object, signal: AbortSignal): Promise<EtcdAnswer> {
    const member = this.#member
    try {
      let answer = await this.#post(member, method, body, signal, await this.#logIn(member, signal))
      // etcd checks the token before it does anything, so it is safe to ask again.
      if (answer.status !== 200 && STALE_TOKEN.test(answer.text)) {
        this.#token = undefined
        answer = await this.#post(member, method, body, signal, await this.#logIn(member, signal))
      }
      return parseAnswer(member, answer)
    } catch (error) {
      const { hosts } = this.#url
      this.#member = hosts[hosts.indexOf(member) + 1] ?? hosts[0]
      // After a restored backup, etcd does not refuse a newer token: it waits until its log is that long again.
      if (signal.aborted) this.#token = undefined
      throw error
    }
  }

  /** Returns the token, and logs in if there is none. etcd takes long over that, as it hashes the password. */
  async #logIn(member: StoreHost, signal: AbortSignal): Promise<string | undefined> {
    const { user: name, password } = this.#url
    if (name === undefined) return undefined
    this.#token ??= parseAnswer(member, await this.#post(member, 'auth/authenticate', { name, password }, signal)).token
    return this.#token
  }

  #post(member: StoreHost, method: string, body: object, signal: AbortSignal, token?: string): Promise<StoreAnswer> {
    const headers = { 'content-type': 'application/json', ...(token === undefined ? {} : { authorization: token }) }
    const request = { method: 'POST', path: `/v3/${method}`, headers, body: JSON.stringify(body) } as const
    return this.#http.request(member, request, signal)
  }
}

function parseAnswer(member: StoreHost, { status, text }: StoreAnswer): EtcdAnswer {
  const answer: EtcdAnswer = parseJson(text) ?? {}
  if (status === 200 && answer.header !== undefined) return answer
  // Only etcd's own words are quoted. Another server may echo the request, and the password with it.
  const said = /etcdserver: [\w ,;-]+|CommonName of client[\w ]+|HTTP request to an HTTPS server/.exec(text)?.[0]
  const problem = `${formatHost(member)} answered with status ${status}${said === undefined ? '' : ` (${said})`}.`
  throw new NetError('CONNECT_FAILED', problem, remedyFor(said))
}

function remedyFor(said: string | undefined): string {
  if (said === undefined) return 'Check that this is the client port of etcd 3.4 or newer, with its JSON gateway on.'
  if (said.includes('HTTPS')) return 'Add ?tls or ?ca=FILE to the URL.'
  if (said.includes('CommonName')) return 'Use a client certificate without a common name, and a user and password.'
  if (said.includes('not enabled')) return 'Leave user and password out of the URL, or run `etcdctl auth enable`.'
  if (said.includes('permission')) return "Give the user a role with readwrite on the URL's prefix."
  if (/auth|user name/.test(said)) return 'Check the user and password in the URL.'
  if (said.includes('space')) return 'Compact and defragment etcd, disarm its alarm, and turn on auto-compaction.'
  return 'Check the health of etcd.'
}

function base64(text: string): string {
  return Buffer.from(text, 'utf8').toString('base64')
}
