/**
 * Knows the addresses at which a room may be found, and the newest epoch that the client has seen. The epoch is a
 * triple that grows when another server takes over the room. The client follows at most five redirects in a row, and
 * never one from wss: to ws:.
 */
import { type EpochTriple, isStaleEpoch, type ServerMessage, type Travel } from '@tickmesh/shared/internal'

const MAX_HOPS = 5
const MAX_KEPT = 6
/** At most this many standbys are dialled when the room's server is lost. */
const MAX_STANDBYS = 2
const SHARD_QUERY = /[?&]shard=\d+$/

export class RoomFailoverAddresses {
  /** The server that accepted the client last; before that, the URL that was joined. Empty for a link of your own. */
  url: string
  epoch: EpochTriple | undefined
  /** Servers that can take over the room if its own dies, best first. */
  standbys: readonly string[] = []
  /** How long a restart of the server may take. 0 if the match would not survive one. */
  restartMs = 0
  /** The server has said that it has WebRTC turned off. */
  lacksWebRtc = false
  /** Where the rules have sent the player. */
  travel: Travel | undefined
  #known: readonly string[]
  #hops = 0
  #tries = 0

  constructor(url = '', epoch?: EpochTriple) {
    this.url = url
    this.#known = [url]
    this.epoch = epoch
  }

  get hasOthers(): boolean {
    return this.#known.length > 1
  }

  /** True if a standby can take over the room when its server dies. */
  get isProtected(): boolean {
    return this.standbys.length > 0
  }

  /** All known addresses, the newest first. */
  get known(): readonly string[] {
    return this.#known
  }

  /** The newest known address of the room. */
  get newest(): string {
    return this.#known[0] ?? this.url
  }

  /** The next address to dial, but for those in `taken`. All take turns, because the room's server may be gone. */
  next(taken: readonly string[] = []): string {
    const free = this.#known.filter((url) => !taken.includes(url))
    return free[this.#tries++ % free.length] ?? this.newest
  }

  /** Shards that share a port name each other by a query, such as `?shard=2`. It goes behind the URL that was joined. */
  whole(url: string): string {
    if (url[0] !== '?') return url
    const joined = this.url.replace(SHARD_QUERY, '')
    return joined + (joined.includes('?') ? '&' : '?') + url.slice(1)
  }

  /** True if a server at `from` may send the client to `url`: never from wss: to ws:. */
  leads(from: string, url: string): boolean {
    return (/^wss:/.test(from) ? /^wss:/ : /^wss?:/).test(this.whole(url))
  }

  /** The server at `from` sends the client to `url`. Returns false if that is less secure, or one redirect too many. */
  follow(from: string, { url, epoch }: Pick<Extract<ServerMessage, { t: 'moved' }>, 'url' | 'epoch'>): boolean {
    if (!this.leads(from, url) || ++this.#hops > MAX_HOPS) return false
    this.#found(url)
    this.#learn(epoch)
    return true
  }

  /** Adds addresses to try next, in this order. */
  seek(urls: readonly string[]): void {
    for (const url of [...urls].reverse()) if (this.leads(this.url, url)) this.#found(url)
  }

  /**
   * Call this when the link is lost. Browsers open only one WebSocket to a port at a time. So on a shared port the client
   * asks the standby first, which sends it back if the room's shard lives.
   */
  preferStandby(): void {
    if (this.newest === this.url) this.seek(this.standbys.filter((url) => SHARD_QUERY.test(url)))
  }

  #found(given: string): void {
    const url = this.whole(given)
    this.#known = [url, ...this.#known.filter((known) => known !== url)].slice(0, MAX_KEPT)
    this.#tries = 0
  }

  /** Counts redirects from 0 again. Call it before a wait, and when the client looks for another room. */
  rest(): void {
    this.#hops = 0
  }

  /** The server at `url` accepted the client. Returns false if another server has taken over the room since. */
  arrive(
    url: string,
    {
      epoch,
      standby = [],
      restartMs = 0,
    }: Pick<Extract<ServerMessage, { t: 'welcome' }>, 'epoch' | 'standby' | 'restartMs'>,
  ): boolean {
    if (isStaleEpoch(epoch, this.epoch)) return false
    this.travel = undefined
    this.restartMs = restartMs
    this.url = url
    this.#found(url)
    this.rest()
    this.#learn(epoch)
    this.stand(standby)
    return true
  }

  /** Replaces the standbys. The former standbys stay known: they can say where the room is when all others fail. */
  stand(urls: readonly string[]): void {
    this.standbys = urls
      .map((url) => this.whole(url))
      .filter((url) => this.leads(this.url, url))
      .slice(0, MAX_STANDBYS)
    const [newest = this.url, ...others] = this.#known.filter((url) => !this.standbys.includes(url))
    this.#known = [...new Set([newest, ...this.standbys, ...others])].slice(0, MAX_KEPT)
  }

  #learn(epoch: EpochTriple | undefined): void {
    if (epoch !== undefined && !isStaleEpoch(epoch, this.epoch)) this.epoch = epoch
  }
}
