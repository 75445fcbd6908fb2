/**
 * Brings players to the shard that runs their room. If they can reach that shard at an address of its own, they are
 * redirected to it. Otherwise this shard passes their messages on, over the cluster port.
 */
import type { Duplex } from 'node:stream'
import type { HelloMessage, Link } from '@tickmesh/shared/internal'
import type { ClientIpSigner } from '../cluster/net/client-ip-signer.ts'
import { ClientProxy } from '../cluster/net/client-proxy.ts'
import type { ProxyDialer } from '../cluster/net/proxy-dialer.ts'
import { ShardProbe } from '../cluster/net/shard-probe.ts'
import type { OtherShard, RemoteRoom } from '../connections/room-directory.ts'
import type { Member } from '../core/membership.ts'
import type { ClusterAddress, ShardId } from '../core/shard-id.ts'

export interface IngressOptions {
  /** Whether players reach all shards at one address, that of a load balancer. */
  readonly isProxy: boolean
  readonly signedAddresses: Pick<ClientIpSigner, 'issue'>
  readonly streams: Pick<ProxyDialer, 'open'>
  /** Returns a member of the cluster. Undefined if it has left, or if this shard has. */
  readonly member: (shard: ShardId) => Member | undefined
}

/** Shards that share a port have only a query as their URL. */
function isQuery(url: string): boolean {
  return url.startsWith('?')
}

export class Ingress {
  /** The URL at which players reach this shard. Empty until the server listens. */
  url = ''
  /** The other members of the newest membership that this shard was in. */
  others: readonly Member[] = []
  readonly #options: IngressOptions
  readonly #probe = new ShardProbe((shard) => this.#reach(shard))
  /** Clients whose messages this shard passes on. */
  readonly #proxies = new Set<ClientProxy>()
  #sentOn = 0

  constructor(options: IngressOptions) {
    this.#options = options
  }

  membersChanged(members: readonly Member[], own: ClusterAddress): void {
    this.others = members.filter(({ address }) => address !== own)
    for (const proxy of [...this.#proxies]) proxy.keep(members)
  }

  /** Whether players reach several shards at one address, that of a load balancer. */
  get sharesUrl(): boolean {
    return this.#options.isProxy || this.others.some(({ url }) => url === this.url)
  }

  /**
   * Where new players may go while this shard stops. Also answers when it has left the cluster already. Players are
   * spread over the other shards.
   */
  otherShard(): OtherShard | undefined {
    const staying = this.others.filter(({ draining }) => !draining)
    if (staying.length === 0) return undefined
    const apart = this.#options.isProxy ? [] : staying.filter(({ url }) => url !== this.url && !isQuery(url))
    return { url: apart[this.#sentOn++ % apart.length]?.url }
  }

  /** Whether the room's shard answers. Undefined if it has an address of its own, at which clients find that out. */
  answers(place: RemoteRoom): Promise<boolean> | undefined {
    const isShared = this.#mustProxy(place) || isQuery(place.url)
    return isShared ? this.#probe.answers(place.shard) : undefined
  }

  /** Returns undefined if the client should connect to the other shard itself. */
  proxy(hello: HelloMessage, link: Link, place: RemoteRoom, address: string): ClientProxy | undefined {
    if (!this.#mustProxy(place)) return undefined
    const proxy = new ClientProxy(hello, link, place, {
      voucher: () => this.#options.signedAddresses.issue(address),
      reach: (shard) => this.#reach(shard),
      onOver: (ended) => this.#proxies.delete(ended),
    })
    this.#proxies.add(proxy)
    return proxy
  }

  /** If the other shard has the same URL as this shard, a load balancer could send the client anywhere. */
  #mustProxy({ url }: RemoteRoom): boolean {
    return this.#options.isProxy || url === this.url
  }

  async #reach(shard: ShardId): Promise<Duplex> {
    const member = this.#options.member(shard)
    if (member === undefined) throw new Error('it is not in the cluster any more')
    return this.#options.streams.open(member.address)
  }
}
