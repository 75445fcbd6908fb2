/**
 * Lists the spawns and despawns that a player needs to interpolate to a snapshot. Packets may be lost, so it may come
 * from any snapshot that it was sent since the baseline.
 */
import {
  type BodyInput,
  type CompiledGame,
  type HistoryLifetimes,
  LifetimeEncoder,
  lifetimeWindow,
  type SnapshotSource,
} from '@tickmesh/shared/internal'
import type { Interest } from '../../interest/interest.ts'
import type { ServerPlayer } from '../players/player.ts'

export interface LifetimeLists {
  readonly bytes: Uint8Array
  /** Puts the list for this packet at the start of `bytes`, and returns its length. */
  write(player: ServerPlayer, body: BodyInput): number
}

export class PlayerLifetimes implements LifetimeLists {
  readonly #game: CompiledGame
  readonly #lifetimes: HistoryLifetimes
  readonly #encoder: LifetimeEncoder
  readonly #history: SnapshotSource
  readonly #interest: Interest | undefined
  /** With interest, these take turns to hold the ids in a snapshot of the player. */
  readonly #ids: Int32Array[] = []
  /** What the last list was written for. Without interest, most players of a tick can share it. */
  readonly #last = { tick: -1, baselineTick: -1, sentMask: 0, length: 0 }

  constructor(lifetimes: HistoryLifetimes, history: SnapshotSource, interest: Interest | undefined) {
    this.#game = lifetimes.game
    this.#lifetimes = lifetimes
    this.#encoder = new LifetimeEncoder(lifetimes)
    this.#history = history
    this.#interest = interest
  }

  get bytes(): Uint8Array {
    return this.#encoder.bytes
  }

  write({ seat, snapshots }: ServerPlayer, body: BodyInput): number {
    const { baseline, baselineTick, tick } = body
    const from = Math.max(baseline === undefined ? 0 : baselineTick, tick - lifetimeWindow(this.#game))
    let sentMask = 0
    for (let at = Math.min(snapshots.lastSentTick, tick - 1); at > from; at = snapshots.sent.atOrBefore(at - 1))
      sentMask |= 1 << (at - from)
    const last = this.#last
    const isSame = last.tick === tick && last.baselineTick === baselineTick && last.sentMask === sentMask
    if (!isSame || this.#interest !== undefined) last.length = this.#encode(seat, body, from, sentMask)
    last.tick = tick
    last.baselineTick = baselineTick
    last.sentMask = sentMask
    return last.length
  }

  /** Bit n of `sentMask` is 1 if the player was sent the snapshot of the tick `from + n`. */
  #encode(seat: number, { baseline, baselineTick, current, tick }: BodyInput, from: number, sentMask: number): number {
    const encoder = this.#encoder
    this.#lifetimes.of(seat)
    encoder.begin(baseline, current, tick, tick - from)
    let before = from === baselineTick ? baseline : (this.#idsAt(seat, from, undefined) ?? baseline)
    for (let at = from + 1; at <= tick; at++) {
      if (at < tick && (sentMask & (1 << (at - from))) === 0) continue
      const after = at === tick ? current : this.#idsAt(seat, at, before)
      if (before !== undefined && after !== undefined) encoder.compare(before, after)
      before = after ?? before
    }
    return encoder.finish()
  }

  #idsAt(seat: number, tick: number, inUse: Int32Array | undefined): Int32Array | undefined {
    if (this.#interest === undefined) return this.#history.find(tick)
    while (this.#ids.length < 2) this.#ids.push(new Int32Array(this.#game.worldInts))
    const ids = this.#ids[this.#ids[0] === inUse ? 1 : 0] as Int32Array
    return this.#interest.of(seat).fillIds(tick, ids) ? ids : undefined
  }
}
