/**
 * Plays the screen of another player on a client. The server has composed each snapshot as that screen showed it, so the client
 * only moves from one snapshot to the next. A snapshot is due when the client's own screen reaches the tick in which it was sent.
 */

import type { CollectionBlockStore } from '../blocks/collection-block-store.ts'
import { ByteReader } from '../bytes/byte-reader.ts'
import { LOCKED_SHOWN } from '../fields/row-view.ts'
import { type CompiledGame, HEADER_TICK } from '../game/compiled-game.ts'
import type {
  PlayedEvent,
  ScreenListener,
  Values,
  WatchedFrame,
  WatchedFrameListeners,
  WatchedScreen,
  Watching,
} from '../game/kill-cam-declaration.ts'
import { SnapshotDecoder } from '../wire/snapshots/snapshot-decoder.ts'
import { SnapshotReassembler } from '../wire/snapshots/snapshot-reassembler.ts'
import { saveWorld } from '../world/copy-and-compare.ts'
import { EVENT_KEY, EventLog } from '../world/event-log.ts'
import { readEvent } from '../world/event-values.ts'
import { FRACTION_ONE, interpolate } from '../world/interpolation.ts'
import { perTickLifetimes } from '../world/lifetimes.ts'
import { SnapshotRing } from '../world/snapshot-ring.ts'
import { seatOfKey } from '../world/spawn-key.ts'
import { World } from '../world/world.ts'
import {
  BASELINE_TICK,
  EARLIER_TICK,
  FRAGMENT_FIRST,
  KillCamHeader,
  readKillCamHeader,
  SNAPSHOT_TICK,
  WATCH_ACTS,
  WATCH_BEGINS,
  WATCH_ENDS,
} from './kill-cam-packet.ts'

interface KillCamSnapshot {
  /** The same object in all snapshots of one watch. Undefined: the watch is over. */
  readonly watching: Watching | undefined
  readonly ints: Int32Array
  readonly number: number
  readonly dueTick: number
  readonly acts: boolean
  /** The moments at which the watched screen drew its player's entities, and all others. */
  readonly tick: number
  readonly viewTick: number
  readonly events: readonly Parameters<ScreenListener['onEvent']>[]
}

/** A hidden client draws nothing. Beyond this many waiting snapshots, the oldest are dropped. */
const MAX_WAITING = 120
const MAX_BUFFERED_SNAPSHOTS = MAX_WAITING + 8
/** A screen draws its own entities up to this long before the tick of its next input. */
const OWN_LAG_TICKS = 2
/** Shots that follow each other faster than this may share a display frame, or a slow display would fall behind. */
const MIN_DISPLAY_HZ = 20

/** The server runs late shots in consecutive ticks, so only their views show how far apart they were fired. */
const ticksBetween = (a: KillCamSnapshot, b: KillCamSnapshot): number =>
  Math.max(b.dueTick - a.dueTick, b.viewTick - a.viewTick)

export class KillCamPlayback implements WatchedScreen {
  readonly world: World
  readonly view: object
  readonly #game: CompiledGame
  readonly #listener: ScreenListener
  readonly #decoder: SnapshotDecoder
  readonly #blocks: CollectionBlockStore | undefined
  readonly #worlds: SnapshotRing
  readonly #log: EventLog
  readonly #drawn: Int32Array
  readonly #reader = new ByteReader()
  readonly #head = new KillCamHeader()
  readonly #waiting: KillCamSnapshot[] = []
  /** The values of the events of the match that did not play, so that they are not withdrawn either. */
  readonly #muted = new WeakSet<Values>()
  #pieces = new SnapshotReassembler()
  #count = 0
  #newest: KillCamSnapshot | undefined
  #earlier: KillCamSnapshot | undefined
  #shown: KillCamSnapshot | undefined
  /** The newest snapshot with `acts` that was passed since the last display frame. */
  #acting: KillCamSnapshot | undefined
  #viewTick = 0

  constructor(game: CompiledGame, listener: ScreenListener, strict: boolean) {
    this.#game = game
    this.#listener = listener
    this.#decoder = new SnapshotDecoder(game)
    this.#blocks = this.#decoder.blocks
    this.#worlds = new SnapshotRing(MAX_BUFFERED_SNAPSHOTS, game)
    this.#log = new EventLog(game, 1)
    this.#drawn = new Int32Array(game.worldInts)
    this.world = new World(game, { strict, viewsLocked: LOCKED_SHOWN, isDrawn: true, blocks: this.#blocks })
    this.world.lifetimes = perTickLifetimes(game)
    this.view = { ...this.world.byName, find: (id: number) => this.world.find(id) }
    this.#blocks?.keepFor(MAX_BUFFERED_SNAPSHOTS)
    this.#blocks?.pin(this.world.ints)
  }

  get isOn(): boolean {
    return this.#shown?.watching !== undefined || this.#waiting.length > 0
  }

  receive(piece: Uint8Array): boolean {
    if ((piece[1] ?? 0) & FRAGMENT_FIRST) this.#pieces = new SnapshotReassembler()
    const bytes = this.#pieces.add(piece)
    if (bytes === undefined) return true
    const frame = readKillCamHeader(this.#reader.start(bytes), this.#head) ? this.#decode(bytes) : undefined
    if (frame === undefined) return false
    this.#earlier = frame.watching === this.#newest?.watching ? this.#newest : undefined
    this.#newest = frame
    if (this.#waiting.push(frame) > MAX_WAITING) {
      this.#shown = this.#waiting.shift()
      this.#acting = undefined
    }
    return true
  }

  #decode(bytes: Uint8Array): KillCamSnapshot | undefined {
    const { flags, sentTick, seat, msAgo, ticksAgo, ownLag, viewLag, bodyBytes } = this.#head
    const newest = this.#newest
    const begins = (flags & WATCH_BEGINS) !== 0
    const number = this.#count++
    this.#worlds.neededFrom = Math.min(number - 2, (this.#acting ?? this.#shown ?? this.#waiting[0])?.number ?? number)
    const ints = this.#worlds.slotFor(number)
    const tick = sentTick - ticksAgo
    const frame = {
      ints,
      number,
      acts: (flags & WATCH_ACTS) !== 0,
      tick: tick - ownLag / FRACTION_ONE,
      viewTick: tick - viewLag / FRACTION_ONE,
    }
    if (flags === WATCH_ENDS) return { ...frame, watching: undefined, dueTick: sentTick, events: [] }
    const watching = begins ? { seat, msAgo } : newest?.watching
    if (watching === undefined) return undefined
    const baseline = begins ? undefined : newest?.ints
    const earlier = begins ? undefined : this.#earlier?.ints
    if (earlier !== undefined) earlier[HEADER_TICK] = EARLIER_TICK
    const decoder = this.#decoder
    const at = this.#reader.position
    const tailAt = at + bodyBytes
    if (
      decoder.decodeBody(bytes, at, bodyBytes, baseline, BASELINE_TICK, SNAPSHOT_TICK, ints, this.#log, earlier) !==
        'ok' ||
      decoder.decodeTail(bytes, tailAt, bytes.length - tailAt, watching.seat, baseline, ints) !== 'ok'
    )
      return undefined
    this.#blocks?.age(ints)
    // The snapshots keep the distances in time that they had on the watched screen.
    const dueTick = sentTick + Math.max(0, OWN_LAG_TICKS + this.#game.inputDelayTicks - ownLag / FRACTION_ONE)
    return { ...frame, watching, dueTick, events: this.#readEvents(watching.seat, tick, Math.floor(frame.viewTick)) }
  }

  #readEvents(seat: number, ownTick: number, viewTick: number): KillCamSnapshot['events'] {
    const log = this.#log
    return Array.from({ length: log.count(SNAPSHOT_TICK) }, (_, n) => {
      const at = log.at(SNAPSHOT_TICK, n)
      const { name, values } = readEvent(this.#game, log.ints, at)
      const own = seatOfKey(log.ints[at + EVENT_KEY] ?? 0) === seat
      return [name, values, { predicted: false, own, tick: own ? ownTick : viewTick, watched: true }]
    })
  }

  advance(viewTick: number): void {
    this.#viewTick = viewTick
    const wasActing = this.#acting
    for (let next = this.#waiting[0]; next !== undefined && next.dueTick <= viewTick; next = this.#waiting[0]) {
      const isCut = next.watching !== this.#shown?.watching
      // The last shot of a watch gets a display frame of its own. So does each shot that has waited in a stall.
      const acting = this.#acting === wasActing ? undefined : this.#acting
      if (acting && (isCut || (next.acts && ticksBetween(acting, next) > this.#game.tickRate / MIN_DISPLAY_HZ))) return
      if (isCut) {
        this.#acting = undefined
        this.world.end()
      }
      this.#shown = this.#waiting.shift()
      if (next.dueTick < viewTick - this.#game.tickRate) continue
      if (next.acts) this.#acting = next
      for (const event of next.events) this.#listener.onEvent(...event)
    }
    if (this.#acting === wasActing) this.#acting = undefined
  }

  drawFor(listeners: WatchedFrameListeners, clock: { now(): number }, seed: number): boolean {
    const frame = this.draw()
    if (frame === undefined) return false
    // With another seed, `entityObjects` makes its objects anew. They may look different for their own player.
    listeners.call(this.view, { ...frame, nowMs: clock.now(), seed: seed + frame.own })
    return true
  }

  draw(): WatchedFrame | undefined {
    const from = this.#acting ?? this.#shown
    if (from?.watching === undefined) return undefined
    const [next] = this.#waiting
    const to = this.#acting === undefined && next?.watching === from.watching ? next : from
    const share = to.dueTick > from.dueTick ? (this.#viewTick - from.dueTick) / (to.dueTick - from.dueTick) : 0
    const fraction = Math.min(FRACTION_ONE - 1, Math.max(0, Math.floor(share * FRACTION_ONE)))
    saveWorld(this.world, this.#drawn)
    interpolate(this.#game, from.ints, to.ints, fraction, this.world)
    this.world.follow(this.#drawn)
    return {
      tick: from.tick + ((to.tick - from.tick) * fraction) / FRACTION_ONE,
      viewTick: from.viewTick + ((to.viewTick - from.viewTick) * fraction) / FRACTION_ONE,
      own: from.watching.seat,
      watching: from.watching,
    }
  }

  clear(): void {
    this.#waiting.length = 0
    this.#newest = this.#earlier = this.#shown = this.#acting = undefined
    this.world.end()
  }

  /** Gets the events of the match. The events of others do not play while the screen shows something else. */
  onEvent(name: string, values: Values, info: PlayedEvent): void {
    const end = this.#waiting.find(({ watching }) => watching === undefined)
    if (info.own || this.#shown?.watching === undefined || (end !== undefined && info.tick >= end.dueTick))
      this.#listener.onEvent(name, values, info)
    else this.#muted.add(values)
  }

  onWithdrawn(name: string, values: Values): void {
    if (!this.#muted.has(values)) this.#listener.onWithdrawn(name, values)
  }
}
