/** Implements `player.watch`: streams one player's view to another, live or as a kill cam. */

import { NetError } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import type { Interest } from '../../interest/interest.ts'
import type { WatchOptions } from '../../room/api/rules-api.ts'
import type { GameCodecs } from '../../room/connection/game-codecs.ts'
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import { LAST_TICK } from '../../room/lifecycle/room-close-policy.ts'
import { type Match, watchedTicksOf } from '../../room/match/match.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import { WATCHES } from '../../room/state/kill-cam-state.ts'
import type { ResumeContext, StateNote, StateOwner } from '../../room/state/replicated-state-api.ts'
import { ReplicatedTable } from '../../room/state/replicated-table.ts'
import { KillCamStream, type Watch } from './kill-cam-stream.ts'
import { PlayerViewHistory, type Screen } from './player-view-history.ts'

interface WatchesParts {
  readonly match: Match
  readonly players: readonly ServerPlayer[]
}

export class KillCams implements RoomFeature, StateOwner {
  readonly state = WATCHES
  readonly #kept = new ReplicatedTable(WATCHES)
  readonly #match: Match
  readonly #players: readonly ServerPlayer[]
  readonly #codecs: GameCodecs
  readonly #interest: Interest | undefined
  readonly #screens: PlayerViewHistory
  readonly #streams: KillCamStream[] = []
  /** The watches that the running call has set. They begin when it commits. */
  readonly #held: { readonly player: object; readonly seat: number | undefined }[] = []
  /** The first tick that has run in this process; -1: none yet. */
  #firstTick = -1

  constructor({ match, players }: WatchesParts, codecs: GameCodecs, interest: Interest | undefined) {
    this.#match = match
    this.#players = players
    this.#codecs = codecs
    this.#interest = interest
    this.#screens = new PlayerViewHistory(match, watchedTicksOf(match), interest)
  }

  get busyBecause(): string | undefined {
    return this.#streams.length > 0 ? 'a player watches another' : undefined
  }

  /** Returns the seat that this `player` of the rules watches. */
  seatWatchedBy(player: object): number | undefined {
    const held = this.#held.findLast((one) => one.player === player)
    return (held ?? this.#streams.find(({ watcher }) => watcher.forRules === player)?.watch)?.seat
  }

  /** Both players are objects of the rules. If `other` is undefined or has left, the watch ends. */
  set(player: object, other: object | undefined, options: WatchOptions): void {
    if (this.#match.sim.world.strict) checkOptions('player.watch', options)
    const { game, transaction } = this.#match
    const { msAgo = 0, forMs = msAgo || Number.POSITIVE_INFINITY, secrets = false } = options
    checkWatch(msAgo, forMs, secrets, game.watch?.maxMsAgo ?? 0)
    const watcher = this.#players.find(({ forRules }) => forRules === player)
    const watched = this.#players.find(({ forRules, seated }) => forRules === other && seated)
    if (watcher === undefined) return
    transaction.beforeWrite()
    this.#held.push({ player, seat: watched?.seat })
    transaction.onUndo(() => this.#held.pop())
    transaction.onCommit(() => {
      this.#held.pop()
      this.#change(watcher, watched, { msAgo, forMs, secrets })
    })
  }

  #change(watcher: ServerPlayer, watched: ServerPlayer | undefined, options: Required<WatchOptions>): void {
    const { game, openTick } = this.#match
    const { msAgo, forMs, secrets } = options
    const stream = this.#streams.find((known) => known.watcher === watcher)
    if (watched === undefined) {
      if (stream !== undefined) this.#end(stream)
      return
    }
    const from = openTick - Math.round((msAgo * game.tickRate) / 1000)
    const lastTick = from + Math.round((forMs * game.tickRate) / 1000)
    // With interest management, a screen is composed from the snapshots that its player has been sent.
    const ticksAgo = Math.max(game.ticksPerSnapshot, openTick - Math.max(from, this.#firstTickOf(watched)))
    this.#begin(watcher, { watched, msAgo: Math.ceil(msAgo), ticksAgo, secrets, lastTick })
  }

  /** The oldest tick for which this process has the player's screen. */
  #firstTickOf({ snapshots }: ServerPlayer): number {
    return Math.max(snapshots.firstTick, this.#firstTick < 0 ? this.#match.openTick : this.#firstTick)
  }

  #begin(watcher: ServerPlayer, wanted: Omit<Watch, keyof Screen>): void {
    const { watched, ticksAgo, secrets, lastTick } = wanted
    let stream = this.#streams.find((known) => known.watcher === watcher)
    if (stream === undefined) {
      stream = new KillCamStream(this.#match.game, this.#codecs, this.#screens, watcher)
      this.#streams.push(stream)
    }
    const { watch } = stream
    if (watch?.watched === watched && watch.ticksAgo === ticksAgo && watch.secrets === secrets) {
      if (watch.lastTick === lastTick) return
      watch.lastTick = lastTick
    } else {
      const firstTick = this.#firstTickOf(watched)
      const screen = { seat: watched.seat, firstTick, viewer: undefined, gap: -1 }
      this.#screens.release(watch)
      stream.watch = { ...screen, ...wanted }
    }
    this.#keep(watcher, wanted)
  }

  #keep(watcher: ServerPlayer, { watched, msAgo, ticksAgo, secrets, lastTick }: Omit<Watch, keyof Screen>): void {
    const limit = lastTick < LAST_TICK ? Math.max(0, lastTick) : undefined
    this.#kept.set({ watcher: watcher.id, watched: watched.id, msAgo, ticksAgo, secrets, lastTick: limit })
  }

  #end(stream: KillCamStream): void {
    this.#screens.release(stream.watch)
    stream.watch = undefined
    this.#kept.delete(stream.watcher.id)
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.#kept.note(notes, which)
  }

  /**
   * A copy has no replay buffer. So a delayed watch shows nothing until its delay has passed once more. If less than
   * that is left to show, as in a kill cam, the watch ends.
   */
  adopt({ stateTables }: ResumeContext): void {
    const { tick, game } = this.#match
    for (const { lastTick = Number.POSITIVE_INFINITY, msAgo, ticksAgo, secrets, ...ids } of stateTables.rowsOf(
      WATCHES,
    )) {
      const watcher = this.#players.find(({ id }) => id === ids.watcher)
      const watched = this.#players.find(({ id }) => id === ids.watched)
      // An upgrade may have shortened the buffer.
      const goesOn = lastTick - tick >= ticksAgo && msAgo <= Math.ceil(game.watch?.maxMsAgo ?? 0)
      if (watcher && watched && goesOn) this.#begin(watcher, { watched, msAgo, ticksAgo, secrets, lastTick })
    }
  }

  sealed(tick: number): void {
    if (this.#firstTick < 0) this.#firstTick = tick
    this.#screens.keep(tick, true)
    for (let i = 0; i < this.#streams.length; i++) {
      const watch = this.#streams[i]?.watch
      // The seat may have its next player already.
      if (watch?.watched.seated === false && watch.lastTick >= tick) watch.lastTick = tick - 1
    }
  }

  skipped(from: number, to: number): void {
    for (let tick = Math.max(from, to - watchedTicksOf(this.#match)) + 1; tick <= to; tick++)
      this.#screens.keep(tick, false)
  }

  sent(tick: number, everyTicks: number): void {
    for (let i = this.#streams.length - 1; i >= 0; i--) {
      const stream = this.#streams[i] as KillCamStream
      const { watch, watcher } = stream
      if (watch === undefined || watcher.presence.state === 'gone') {
        this.#end(stream)
        stream.end(tick)
        this.#streams.splice(i, 1)
        continue
      }
      watch.viewer ??= this.#interest?.viewerOf(watch.watched)
      const shownTick = tick - watch.ticksAgo
      if (shownTick <= watch.lastTick) stream.send(watch, tick, everyTicks)
      // The client learns it in the next tick. So the rules can begin another watch without a flash of the own view.
      if (shownTick >= watch.lastTick) this.#end(stream)
    }
  }
}

function checkWatch(msAgo: number, forMs: number, secrets: boolean, maxMsAgo: number): void {
  const refuse = (problem: string, remedy: string) =>
    new NetError('BAD_ARGUMENT', `player.watch got ${problem}`, remedy)
  if (!(typeof msAgo === 'number' && msAgo >= 0 && msAgo <= maxMsAgo))
    throw refuse(
      `msAgo: ${msAgo}, but the game allows 0 to ${maxMsAgo}.`,
      'Pass a number in this range, or raise `maxMsAgo` of watchable() in defineGame.',
    )
  if (!(typeof forMs === 'number' && forMs > 0))
    throw refuse(`forMs: ${forMs}.`, 'Pass a number above 0. To end a watch, call player.watch(undefined).')
  if (typeof secrets !== 'boolean') throw refuse(`secrets: ${JSON.stringify(secrets)}.`, 'Pass true or false.')
}
