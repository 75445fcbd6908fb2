/** Passes a room's events on to its spectator feed. The feed can outlive the room, so it is an object of its own. */
import type { CloseReason } from '@tickmesh/shared'
import type { EpochTriple } from '@tickmesh/shared/internal'
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import type { BroadcastChange } from '../../room/players/attribute-changes.ts'
import type { CoreParts } from '../../room/room-assembly.ts'
import type { SpectatorFeed } from './spectator-feed.ts'

/** After a long wait for the standbys, spectators are shown at most this many ticks at once. */
const MAX_SHOWN_TICKS = 64

type Parts = Pick<CoreParts, 'match' | 'time' | 'players' | 'commit' | 'closePolicy'>

export class SpectatorFeature implements RoomFeature {
  readonly #feed: SpectatorFeed
  readonly #parts: Parts
  /** The newest tick that was passed on to the feed. */
  #shownTick = 0

  constructor(feed: SpectatorFeed, parts: Parts) {
    this.#feed = feed
    this.#parts = parts
  }

  get busyBecause(): string | undefined {
    if (this.#feed.count > 0) return 'a spectator watches'
    // Spectators who come later see the idle period as the last snapshot before it.
    const isBehind = this.#feed.view !== undefined && !this.#isSnapshot(this.#parts.match.tick)
    return isBehind ? 'the next snapshot for spectators is due' : undefined
  }

  #isSnapshot(tick: number): boolean {
    return tick % this.#feed.game.ticksPerSnapshot === 0
  }

  sealed(tick: number): void {
    if (this.#isSnapshot(tick) || this.#parts.closePolicy.reason !== undefined) this.#feed.view?.look(tick)
    this.#feed.keep(tick)
  }

  published(until: number): void {
    const { time } = this.#parts
    for (let tick = Math.max(this.#shownTick + 1, until - MAX_SHOWN_TICKS); tick <= until; tick++) {
      this.#feed.tick(tick, time.dueMs(tick), time.tickZeroMs, time.pace.governor.level)
      this.#shownTick = tick
    }
  }

  broadcast(bytes: Uint8Array, change?: BroadcastChange, isMessage?: boolean): void {
    this.#feed.send(bytes, change, isMessage)
  }

  notified(notice: object, tickZeroMs?: number): void {
    this.#feed.sendNow(notice, tickZeroMs)
  }

  continued(tick: number): void {
    this.#feed.view?.lookIfUnchanged(tick)
    this.#feed.continueAfter(tick, this.#parts.match.attributes.known, this.#parts.players)
    this.#shownTick = tick
  }

  skipped(from: number, to: number): void {
    this.#feed.keep(to, from + 1)
    this.#shownTick = to
  }

  stopped(): void {
    this.#feed.playOut()
  }

  stayed(epoch: EpochTriple, reason: CloseReason): void {
    this.#feed.redial(reason, epoch)
  }

  closing(reason: CloseReason): void {
    this.#feed.roomEnds(reason)
  }

  ended(how: 'closed' | 'abandoned', reason: CloseReason): void {
    // If the migration has failed, the next owner may lack the ticks that are not logged.
    if (how === 'abandoned')
      this.#feed.abandon(reason, reason.code === 'MOVED' ? undefined : this.#parts.commit.loggedTick)
  }
}
