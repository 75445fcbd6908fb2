/** Serves the game's web page in a cluster, whose shards may have different versions of it. */

import { AllowedOrigins } from '../cluster/net/allowed-origins.ts'
import { PeerAssetFetcher, type PeerAssetFetcherOptions } from '../cluster/net/peer-asset-fetcher.ts'
import type { Member } from '../core/membership.ts'
import type { PageHandler, RequestHandler } from '../transport/listener.ts'

interface ShardPagesOptions extends PeerAssetFetcherOptions {
  readonly cluster: string
  readonly dataDir: string | undefined
  /** A shard that runs a later version of the game, if there is one. */
  newerShard(): Member | undefined
  /** Whether this shard drains, and is the last one of its version. */
  isOutdated(): boolean
}

export class WebPageServer {
  readonly #options: ShardPagesOptions
  readonly #files: PeerAssetFetcher
  readonly #hosts: AllowedOrigins

  constructor(options: ShardPagesOptions) {
    this.#options = options
    this.#files = new PeerAssetFetcher(options)
    this.#hosts = new AllowedOrigins(options.dataDir, options.cluster, performance.now())
  }

  /** Answers requests for files of the page that this shard does not have. */
  readonly findFile: RequestHandler = (request, response) => this.#files.answer(request, response)

  /**
   * A reload must give the current page. So while this shard's version is outdated, the returned function gets the page from
   * a shard that stays. Before that, it does so only for reloads, by which members of a party catch up with their friends.
   * That works only for the files of `servePage`: other handlers may need cookies or the address.
   */
  currentPage(own: PageHandler): PageHandler {
    if (own.hasFile === undefined) return own
    return (request, response, next) => {
      const isReload = /max-age=0|no-cache/.test(request.headers['cache-control'] ?? '')
      const later = isReload ? this.#options.newerShard() : undefined
      if (later === undefined && !this.#options.isOutdated()) return own(request, response, next)
      return this.#files
        .sendPage(request, response, later && [later])
        .then((isSent) => (isSent ? undefined : own(request, response, next)))
    }
  }

  membersChanged(members: readonly Member[]): void {
    const urls = members.map(({ url }) => url)
    this.#hosts.membersChanged(urls, performance.now())
  }

  /** Whether a page from this host comes from a shard of this cluster, or a former shard. */
  isOwnHost(host: string): boolean | undefined {
    return this.#hosts.has(host, performance.now())
  }
}
