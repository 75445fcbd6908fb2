/** Keeps the authority's text in an annotation of a Kubernetes Lease. The Lease has no holder, and never expires. */

import { randomUUID } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import { parseJson } from '@tickmesh/shared/internal'
import { badStoreUrl, formatHost, parseStoreUrl } from '../../../store-client/store-url.ts'
import type { Stored } from '../../membership/tie-breaker-api.ts'
import { type KubernetesAccess, kubernetesAccessOf, type Pod } from './kubernetes-access.ts'
import type { Authority } from './store-api.ts'
import { StoreHttpClient, type StoreRequest } from './store-http-client.ts'
import { readTokenFile } from './token-file.ts'

const FORM = {
  example: 'kubernetes://namespace/my-game',
  defaultPort: 443,
  parameters: ['server', 'token-file', 'ca', 'cert', 'key'],
}
const THIS_POD: Pod = { env: process.env, accountDir: '/var/run/secrets/kubernetes.io/serviceaccount' }
const NAMESPACE = /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/
const NAME = /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/

const TEXT_ANNOTATION = 'tickmesh/authority'
const WRITE_ANNOTATION = 'tickmesh/write-id'

/** There is no Lease. A Lease that exists without the annotation has no value either, but has a revision. */
const NOTHING: Stored = { value: undefined, revision: '' }

/** The parts of a Lease, or of the Status that describes a failure, that matter here. */
interface ApiObject {
  readonly kind?: string
  readonly metadata?: { readonly resourceVersion?: string; readonly annotations?: Record<string, string> }
  readonly reason?: string
  readonly message?: string
}

interface ApiAnswer {
  readonly status: number
  readonly object: ApiObject
}

export async function openKubernetes(text: string, pod = THIS_POD): Promise<Authority> {
  const { hosts, user, path: lease, parameters } = parseStoreUrl(text, FORM)
  const { host: namespace, port } = hosts[0]
  const isPlain = user === undefined && hosts.length === 1 && port === FORM.defaultPort
  if (!isPlain || !NAMESPACE.test(namespace) || !NAME.test(lease))
    throw badStoreUrl('must name a namespace and a Lease, in lower-case letters, digits and hyphens', FORM)
  return new KubernetesAuthority(namespace, lease, await kubernetesAccessOf(parameters, pod))
}

class KubernetesAuthority implements Authority {
  readonly name: string
  readonly #namespace: string
  readonly #lease: string
  readonly #access: KubernetesAccess
  readonly #http: StoreHttpClient
  /** The path of all Leases in the namespace. */
  readonly #leases: string

  constructor(namespace: string, lease: string, access: KubernetesAccess) {
    this.name = `kubernetes://${namespace}/${lease}`
    this.#namespace = namespace
    this.#lease = lease
    this.#access = access
    this.#http = new StoreHttpClient(access.tls)
    this.#leases = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`
  }

  async read(signal: AbortSignal): Promise<Stored> {
    const answer = await this.#call({ method: 'GET', path: `${this.#leases}/${this.#lease}` }, signal)
    const { reason, metadata } = answer.object
    if (reason === 'NotFound') return NOTHING
    if (!isLease(answer) || !metadata?.resourceVersion) throw this.#refusal(answer)
    return { value: metadata.annotations?.[TEXT_ANNOTATION], revision: metadata.resourceVersion }
  }

  replace(before: Stored, value: string, signal: AbortSignal): Promise<boolean> {
    // A write that changes nothing succeeds but keeps the resourceVersion, so a second write with the same `before`
    // would succeed too. The random id makes every write a change.
    const annotations = { [TEXT_ANNOTATION]: value, [WRITE_ANNOTATION]: randomUUID() }
    if (before.revision === NOTHING.revision) return this.#create(annotations, signal)
    return this.#patch({ resourceVersion: before.revision, annotations }, signal)
  }

  async close(): Promise<void> {
    this.#http.close()
  }

  async #create(annotations: object, signal: AbortSignal): Promise<boolean> {
    const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: this.#lease, annotations } }
    const answer = await this.#call({ method: 'POST', path: this.#leases, body: JSON.stringify(lease) }, signal)
    if (isLease(answer)) return true
    if (answer.object.reason === 'AlreadyExists') return false
    throw this.#refusal(answer)
  }

  /** Unlike PUT, a merge patch keeps the labels and annotations of others, and never creates a deleted Lease again. */
  async #patch(metadata: object, signal: AbortSignal): Promise<boolean> {
    const path = `${this.#leases}/${this.#lease}`
    const answer = await this.#call({ method: 'PATCH', path, body: JSON.stringify({ metadata }) }, signal)
    if (isLease(answer)) return true
    if (answer.object.reason === 'Conflict' || answer.object.reason === 'NotFound') return false
    throw this.#refusal(answer)
  }

  async #call(request: StoreRequest, signal: AbortSignal): Promise<ApiAnswer> {
    const { server, tokenFile } = this.#access
    const headers = {
      accept: 'application/json',
      'content-type': request.method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
      'user-agent': 'tickmesh',
      ...(tokenFile === undefined ? {} : { authorization: `Bearer ${await readTokenFile(tokenFile)}` }),
    }
    const { status, text } = await this.#http.request(server, { ...request, headers }, signal)
    return { status, object: parseApiObject(text) }
  }

  #refusal({ status, object: { message } }: ApiAnswer): NetError {
    const said = typeof message === 'string' ? ` (${message.slice(0, 300)})` : ''
    const problem = `${formatHost(this.#access.server)} answered with status ${status}${said}.`
    return new NetError('CONNECT_FAILED', problem, remedyFor(status, said !== '', this.#namespace))
  }
}

function isLease({ status, object }: ApiAnswer): boolean {
  return status >= 200 && status < 300 && object.kind === 'Lease'
}

/** Ignores what other servers send: a proxy's 404 does not mean that the Lease is missing, and it may echo the token. */
function parseApiObject(text: string): ApiObject {
  const object: ApiObject = parseJson(text) ?? {}
  return object.kind === 'Lease' || object.kind === 'Status' ? object : {}
}

function remedyFor(status: number, isFromKubernetes: boolean, namespace: string): string {
  if (status === 401) return 'Check that the token is one of this cluster, and that its service account still exists.'
  if (status === 403)
    return `Bind the service account to a Role in the namespace ${namespace} that allows get, create and patch on leases of coordination.k8s.io.`
  if (status === 404 && isFromKubernetes) return `Create the namespace ${namespace}.`
  if (status === 429 || status >= 500) return 'Check the health and the load of the API server.'
  return 'Check that this is a Kubernetes API server, and that no admission rule refuses the Lease.'
}
