/** Tells Bun and Deno from Node, and refuses what cannot work on them. */
import { NetError } from '@tickmesh/shared'

const NO_KEYS = 'its TLS has no pre-shared keys, with which shards connect'

/** The reason, and what to do instead of using Node. */
const ONLY_ON_NODE = {
  '--shards': [NO_KEYS, 'leave out --shards and TICKMESH_SHARDS'],
  'A cluster': [NO_KEYS, 'run a single server'],
  'The transport uWebSockets.js': ['its native code is made for Node', 'use the transport ws'],
} as const

/** Undefined on Node. */
export function otherRuntime(): 'Bun' | 'Deno' | undefined {
  if ('bun' in process.versions) return 'Bun'
  return 'deno' in process.versions ? 'Deno' : undefined
}

/** Throws BAD_ARGUMENT on Bun and Deno. */
export function requireNode(feature: keyof typeof ONLY_ON_NODE): void {
  const runtime = otherRuntime()
  if (runtime === undefined) return
  const [reason, instead] = ONLY_ON_NODE[feature]
  const problem = `${feature} does not work on ${runtime}, because ${reason}.`
  throw new NetError('BAD_ARGUMENT', problem, `Start the server with Node, or ${instead}.`)
}

/** Throws if this runtime cannot serve with these options. */
export function checkRuntime({ cluster, transport }: { readonly cluster?: object; readonly transport?: string }): void {
  if (cluster !== undefined) requireNode('A cluster')
  if (transport === 'uWebSockets.js') requireNode('The transport uWebSockets.js')
}
