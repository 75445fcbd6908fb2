/** Makes an authority from its URL. */
import { NetError } from '@tickmesh/shared'
import { openConsul } from './consul-authority.ts'
import { openEtcd } from './etcd-authority.ts'
import { openKubernetes } from './kubernetes-authority.ts'
import { openPostgres } from './postgres-authority.ts'
import type { Authority } from './store-api.ts'

/** Opens a store, for each scheme of a URL. */
const STORES = new Map<string, (url: string) => Promise<Authority>>([
  ['etcd', openEtcd],
  ['consul', openConsul],
  ['kubernetes', openKubernetes],
  ['postgres', openPostgres],
  ['postgresql', openPostgres],
])

/** Does not contact the store, so a shard can start while that is away. Throws BAD_ARGUMENT. */
export async function openAuthority(url: string): Promise<Authority> {
  const scheme = /^([a-z]+):\/\//i.exec(url)?.[1]?.toLowerCase()
  const open = STORES.get(scheme ?? '')
  if (open !== undefined) return open(url)
  throw new NetError(
    'BAD_ARGUMENT',
    scheme === undefined ? 'The authority is no URL.' : `Tickmesh knows no authority of the kind ${scheme}://.`,
    `Start it with one of ${[...STORES.keys()].map((name) => `${name}://`).join(', ')}, as in etcd://host:2379/my-game.`,
  )
}
