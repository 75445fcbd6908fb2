/**
 * Answers like a Kubernetes API server that has Leases in the namespace `games`:
 * https://kubernetes.io/docs/reference/using-api/api-concepts/
 */
import { isDeepStrictEqual } from 'node:util'
import type { Asked, Reply, StandInData } from './fake-store.ts'
import { TOKENS } from './https-store.ts'

export interface Lease {
  readonly metadata: {
    readonly name?: string
    readonly resourceVersion?: string
    readonly labels?: Record<string, string>
    readonly annotations?: Record<string, string>
  }
}

const LEASES = /^\/apis\/coordination\.k8s\.io\/v1\/namespaces\/([^/]+)\/leases(?:\/([^/]+))?$/

export function answerAsKubernetes({ method, url, headers, body }: Asked, data: StandInData<Lease>): Reply {
  const token = headers.authorization?.replace('Bearer ', '') ?? ''
  if (!Object.values(TOKENS).includes(token)) return failure(401, 'Unauthorized', 'Unauthorized')
  const [, namespace, name = ''] = LEASES.exec(url.pathname) ?? []
  if (namespace === undefined) return { status: 404, body: '404 page not found' }
  const allowed = token === TOKENS.admin || (namespace === 'games' && (token === TOKENS.writer || method === 'GET'))
  if (!allowed) return failure(403, 'Forbidden', 'leases.coordination.k8s.io is forbidden')

  if (method === 'POST') {
    if (namespace !== 'games') return failure(404, 'NotFound', `namespaces "${namespace}" not found`)
    return create(JSON.parse(body), data)
  }
  const old = namespace === 'games' ? data.entries.get(name) : undefined
  if (old === undefined) return failure(404, 'NotFound', `leases.coordination.k8s.io "${name}" not found`)
  if (method === 'DELETE') data.entries.delete(name)
  if (method !== 'PATCH') return { status: 200, body: old }
  if (headers['content-type'] !== 'application/merge-patch+json')
    return failure(415, 'UnsupportedMediaType', 'the body of the request was in an unknown format')
  return patch(old, JSON.parse(body), data)
}

function create(lease: Lease, data: StandInData<Lease>): Reply {
  const { name = '', resourceVersion = '' } = lease.metadata
  if (resourceVersion !== '') return failure(500, '', 'resourceVersion should not be set on objects to be created')
  if (data.entries.has(name)) return failure(409, 'AlreadyExists', `"${name}" already exists`)
  return { status: 201, body: save(lease, data) }
}

function patch(old: Lease, { metadata: changes }: Lease, data: StandInData<Lease>): Reply {
  // Without a resourceVersion, a patch has no condition.
  if (changes.resourceVersion && changes.resourceVersion !== old.metadata.resourceVersion)
    return failure(409, 'Conflict', 'the object has been modified')
  const annotations = { ...old.metadata.annotations, ...changes.annotations }
  const lease = { ...old, metadata: { ...old.metadata, ...changes, annotations } }
  // A write that changes nothing succeeds, and keeps the old resourceVersion.
  return { status: 200, body: isDeepStrictEqual(lease, old) ? old : save(lease, data) }
}

function save(lease: Lease, data: StandInData<Lease>): Lease {
  const saved = { ...lease, kind: 'Lease', metadata: { ...lease.metadata, resourceVersion: String(++data.index) } }
  data.entries.set(lease.metadata.name ?? '', saved)
  return saved
}

function failure(code: number, reason: string, message: string): Reply {
  return { status: code, body: { kind: 'Status', apiVersion: 'v1', status: 'Failure', message, reason, code } }
}
