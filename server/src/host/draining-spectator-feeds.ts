/**
 * The spectator feeds of rooms that have ended here, or have moved to another shard. Their spectators have not seen all
 * yet. Some may even still be on their way from the shard that ran the room before this shard.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { HelloMessage } from '@tickmesh/shared/internal'
import type { SpectatorFeed } from '../features/spectators/spectator-feed.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

type Rooms = ReadonlyMap<string, { readonly feed: SpectatorFeed | undefined }>

export class DrainingSpectatorFeeds {
  /** The oldest comes first. Each has a function that cancels its removal. */
  readonly #feeds = new Map<SpectatorFeed, () => void>()
  readonly #timer: TickTimer
  readonly #rooms: Rooms

  constructor(timer: TickTimer, rooms: Rooms) {
    this.#timer = timer
    this.#rooms = rooms
  }

  /** True while spectators watch here what happened before their room moved away. */
  get areWatched(): boolean {
    return [...this.#feeds.keys()].some(({ isMoved, count }) => isMoved && count > 0)
  }

  /** Call this when the feed's room is gone. */
  add(feed: SpectatorFeed | undefined): void {
    if (feed === undefined || feed.neededMs === 0 || this.#feeds.has(feed)) return
    const timer = this.#timer
    const cancel = timer.wakeAt(timer.nowMs() + feed.neededMs, () => this.#remove(feed))
    this.#feeds.set(feed, cancel)
  }

  /** Returns the feed that has something left to show to a spectator who comes back. */
  find(hello: HelloMessage): SpectatorFeed | undefined {
    // A room that has stopped for a migration is still here, but the cluster may already name its next shard.
    const stopped = this.#rooms.get(hello.room ?? '')?.feed
    return hello.watched && [...this.#feeds.keys(), stopped].find((feed) => feed?.hasMoreFor(hello))
  }

  /** Call this when the server stops. Spectators of rooms that have moved go on at the next shard. */
  close(reason: CloseReason): void {
    for (const feed of this.#feeds.keys()) this.#remove(feed, feed.isMoved ? undefined : reason)
  }

  #remove(feed: SpectatorFeed, reason?: CloseReason): void {
    this.#feeds.get(feed)?.()
    this.#feeds.delete(feed)
    feed.close(reason)
  }
}
