/** Answers like Consul's KV store in the datacenter dc1, with ACLs: https://developer.hashicorp.com/consul/api-docs/kv */

import type { Asked, Reply, StandInData } from './fake-store.ts'
import { TOKENS } from './https-store.ts'

interface Entry {
  readonly Key: string
  /** Base64, or null for an empty value. */
  readonly Value: string | null
  readonly Flags: number
  readonly ModifyIndex: number
}

export function answerAsConsul(asked: Asked, data: StandInData<Entry>): Reply {
  const { method, url, headers } = asked
  if (!url.pathname.startsWith('/v1/kv/')) return { status: 404, body: '' }
  if ((url.searchParams.get('dc') ?? 'dc1') !== 'dc1') return { status: 500, body: 'No path to datacenter' }
  const token = String(headers['x-consul-token'] ?? headers.authorization?.replace('Bearer ', '') ?? '')
  if (token !== '' && !Object.values(TOKENS).includes(token)) return { status: 403, body: 'ACL not found' }
  if (token === '' || (token === TOKENS.reader && method !== 'GET')) return { status: 403, body: 'Permission denied' }

  const key = decodeURIComponent(url.pathname.slice('/v1/kv/'.length))
  if (method === 'PUT') return { status: 200, body: put(key, asked, data) }
  if (method === 'DELETE') return { status: 200, body: data.entries.delete(key) }
  const entry = data.entries.get(key)
  const index = { 'x-consul-index': String(data.index) }
  return entry === undefined
    ? { status: 404, headers: index, body: '' }
    : { status: 200, headers: index, body: [entry] }
}

function put(key: string, { url, body }: Asked, data: StandInData<Entry>): boolean {
  const old = data.entries.get(key)
  const cas = url.searchParams.get('cas')
  data.index++
  if (cas !== null && Number(cas) !== (old?.ModifyIndex ?? 0)) return false
  const value = body === '' ? null : Buffer.from(body).toString('base64')
  const flags = Number(url.searchParams.get('flags'))
  // Consul reports success for a write that changes nothing, but keeps the old ModifyIndex.
  if (old?.Value === value && old.Flags === flags) return true
  data.entries.set(key, { Key: key, Value: value, Flags: flags, ModifyIndex: data.index })
  return true
}
