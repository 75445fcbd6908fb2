/** Finds the Kubernetes API server and the credentials for it: in the authority's URL, or else in the pod. */
import { join } from 'node:path'
import { NetError } from '@tickmesh/shared'
import { readStoreTls, type StoreTls, storeTlsOf } from '../../../store-client/store-tls.ts'
import { badStoreUrl, formatHost, parseStoreUrl, type StoreHost } from '../../../store-client/store-url.ts'
import { readTokenFile } from './token-file.ts'

/** What Kubernetes gives each container. */
export interface Pod {
  readonly env: NodeJS.ProcessEnv
  /** The folder with the service account's `token` and `ca.crt`. */
  readonly accountDir: string
}

export interface KubernetesAccess {
  readonly server: StoreHost
  readonly tls: StoreTls
  /** Undefined if a client certificate is used instead. */
  readonly tokenFile: string | undefined
}

const SERVER_FORM = { example: 'kubernetes://games/my-game?server=https://host:6443', defaultPort: 443, parameters: [] }

/** Throws BAD_ARGUMENT, also for a missing file. */
export async function kubernetesAccessOf(parameters: URLSearchParams, pod: Pod): Promise<KubernetesAccess> {
  const tls = (await storeTlsOf(parameters)) ?? {}
  const tokenFile = parameters.get('token-file') ?? undefined
  if (tokenFile !== undefined) await readTokenFile(tokenFile)
  const server = parameters.get('server')
  // The pod's token goes only to the pod's own API server.
  if (server !== null) return { server: parseServer(server), tls, tokenFile }

  const access = {
    server: serverOfPod(pod.env),
    tls: { ...tls, ca: tls.ca ?? join(pod.accountDir, 'ca.crt') },
    tokenFile: tokenFile ?? join(pod.accountDir, 'token'),
  }
  await readTokenFile(access.tokenFile, 'Set automountServiceAccountToken: true for the pod.')
  await readStoreTls(access.tls)
  return access
}

function serverOfPod({ KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port }: NodeJS.ProcessEnv): StoreHost {
  // An IPv6 address has no brackets in the variable.
  if (host && port) return parseServer(`https://${formatHost({ host, port: Number(port) })}`)
  throw new NetError(
    'BAD_ARGUMENT',
    'The authority is a Kubernetes Lease, but KUBERNETES_SERVICE_HOST or KUBERNETES_SERVICE_PORT is not set.',
    'Run the shard in a pod, or add ?server=https://host:6443&ca=FILE&token-file=FILE to the URL.',
  )
}

function parseServer(text: string): StoreHost {
  if (!/^https:\/\/[^/@,?]+\/?$/.test(text))
    throw badStoreUrl('has a `server` that is not https://host:port', SERVER_FORM)
  return parseStoreUrl(text, SERVER_FORM).hosts[0]
}
