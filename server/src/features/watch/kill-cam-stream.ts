/** Sends one player the packets of the screen that it watches. They go on the reliable lane, each built on the one before. */
import {
  BASELINE_TICK,
  type BodyInput,
  type CompiledGame,
  EARLIER_TICK,
  FRAGMENT_FIRST,
  FRAGMENT_HEADER_BYTES,
  FRAGMENT_LAST,
  HEADER_TICK,
  KILL_CAM_FRAGMENT,
  KillCamHeader,
  type Link,
  SNAPSHOT_TICK,
  saveWorld,
  WATCH_ACTS,
  WATCH_BEGINS,
  WATCH_ENDS,
  writeKillCamHeader,
} from '@tickmesh/shared/internal'
import { TeleportRecount } from '../../interest/teleport-recount.ts'
import type { GameCodecs } from '../../room/connection/game-codecs.ts'
import { BODY_AT } from '../../room/connection/packet-buffer.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { PlayerViewHistory, Screen } from './player-view-history.ts'

/** What the rules have asked for. */
export interface Watch extends Screen {
  readonly watched: ServerPlayer
  readonly msAgo: number
  /** How far the shown tick is behind the match. */
  readonly ticksAgo: number
  readonly secrets: boolean
  /** The last tick to show. */
  lastTick: number
}

/** The most that a watcher gets on top of its own snapshots. Ticks that do not fit are left out. */
const BYTES_PER_SECOND = 131_072
const PIECE_BYTES = 16_384

export class KillCamStream implements BodyInput {
  readonly watcher: ServerPlayer
  /** Undefined when the watch is over. The stream then remains only to tell the client of the end. */
  watch: Watch | undefined
  baseline: Int32Array | undefined
  earlier: Int32Array | undefined
  current: Int32Array
  readonly baselineTick = BASELINE_TICK
  readonly tick = SNAPSHOT_TICK
  /** A screen's entities do not move from tick to tick as `motion` would move them. */
  readonly plainTypes: Uint8Array
  readonly events: PlayerViewHistory
  readonly blocks: PlayerViewHistory['blocks']
  readonly #game: CompiledGame
  readonly #codecs: GameCodecs
  readonly #head = new KillCamHeader()
  readonly #worlds: readonly Int32Array[]
  readonly #teleports: TeleportRecount | undefined
  #frames = 0
  /** The link that got the last packet, and the watch that this belonged to. */
  #link: Link | undefined
  #sent: Watch | undefined
  /** What is left of a packet that is larger than a piece, after room for the head of the next piece. */
  #unsent: Uint8Array | undefined
  #freeBytes = PIECE_BYTES

  constructor(game: CompiledGame, codecs: GameCodecs, screens: PlayerViewHistory, watcher: ServerPlayer) {
    this.#game = game
    this.#codecs = codecs
    this.watcher = watcher
    this.events = screens
    this.blocks = screens.blocks
    if (screens.hasInterest) this.#teleports = new TeleportRecount()
    this.plainTypes = new Uint8Array(game.entities.length).fill(1)
    this.current = new Int32Array(game.worldInts)
    this.#worlds = [this.current, new Int32Array(game.worldInts), new Int32Array(game.worldInts)]
  }

  heldAt(): undefined {
    return undefined
  }

  /** Call this in each tick. If the room is overloaded, only every `everyTicks`th has a packet. */
  send(watch: Watch, tick: number, everyTicks: number): void {
    const { connection, snapshots, who } = this.watcher
    const { tickRate, ticksPerSnapshot } = this.#game
    // A bot plays by what it sees, and has no use for another screen.
    if (who.isBot === true) return
    if (connection.link !== this.#link || watch !== this.#sent) this.baseline = this.earlier = this.#unsent = undefined
    // However long the next packet takes to come, its baseline must keep its lists, texts and grids.
    if (this.baseline !== undefined) this.blocks?.age(this.baseline, 0)
    this.#freeBytes = Math.min(PIECE_BYTES, this.#freeBytes + Math.floor(BYTES_PER_SECOND / tickRate))
    const keepsUp = this.#freeBytes > 0 && snapshots.ackTick >= Math.max(0, tick - 2 * tickRate)
    if (!connection.isWelcomed || connection.client.takesWatch !== true || !keepsUp) return
    if (this.#unsent !== undefined) return this.#sendFragment(this.#unsent, 0)
    const { thinning } = snapshots.quality
    if (tick % (thinning > 0 ? ticksPerSnapshot << thinning : everyTicks) !== 0) return
    if (this.events.compose(watch, tick - watch.ticksAgo)) this.#sendFrame(watch, tick)
  }

  /** Tells the client that the watch is over, if it has got any of it. */
  end(tick: number): void {
    const { connection } = this.watcher
    if (!connection.isWelcomed || connection.link !== this.#link) return
    this.#head.flags = WATCH_ENDS
    this.#head.sentTick = tick
    this.#sendWithHead(BODY_AT)
  }

  #sendFrame(watch: Watch, tick: number): void {
    const { events: screens } = this
    const { encoder, memory } = this.#codecs
    const head = this.#head
    this.current = this.#worlds[this.#frames++ % this.#worlds.length] as Int32Array
    saveWorld(screens.world, this.current)
    if (this.baseline === undefined) this.#teleports?.endSnapshot()
    this.#teleports?.apply(this.#game, this.current)
    if (this.earlier !== undefined) this.earlier[HEADER_TICK] = EARLIER_TICK
    let bodyEnd = encoder.writeBody(this, memory.bytes, BODY_AT)
    for (; bodyEnd < 0; bodyEnd = encoder.writeBody(this, memory.bytes, BODY_AT)) memory.grow()
    let end = this.#writeTail(watch, bodyEnd)
    for (; end < 0; end = this.#writeTail(watch, bodyEnd)) memory.grow()
    head.flags = (this.baseline === undefined ? WATCH_BEGINS : 0) | (screens.acts ? WATCH_ACTS : 0)
    head.sentTick = tick
    head.seat = watch.seat
    head.msAgo = watch.msAgo
    head.ticksAgo = watch.ticksAgo
    head.ownLag = screens.ownLag
    head.viewLag = screens.viewLag
    head.bodyBytes = bodyEnd - BODY_AT
    this.earlier = this.baseline
    this.baseline = this.current
    this.#link = this.watcher.connection.link
    this.#sent = watch
    this.#sendWithHead(end)
  }

  /** Private fields and teams are only in the tail. */
  #writeTail({ secrets, seat }: Watch, at: number): number {
    const { encoder, memory } = this.#codecs
    return secrets ? encoder.writeTail(seat, this.baseline, this.current, memory.bytes, at, this.blocks) : at
  }

  #sendWithHead(end: number): void {
    const { memory } = this.#codecs
    const writer = memory.writer.start(memory.head, FRAGMENT_HEADER_BYTES)
    writeKillCamHeader(writer, this.#head)
    const start = BODY_AT - writer.position
    for (let i = 0; i < writer.position; i++) memory.bytes[start + i] = memory.head[i] ?? 0
    this.#sendFragment(
      end - start > PIECE_BYTES ? memory.bytes.slice(start, end) : memory.view(start, end),
      FRAGMENT_FIRST,
    )
  }

  /** `bytes` begins with room for the head of a piece. */
  #sendFragment(bytes: Uint8Array, flags: number): void {
    const { connection } = this.watcher
    const isLast = bytes.length <= PIECE_BYTES
    const piece = isLast ? bytes : bytes.subarray(0, PIECE_BYTES)
    piece[0] = KILL_CAM_FRAGMENT
    piece[1] = flags | (isLast ? FRAGMENT_LAST : 0)
    connection.link.send('reliable', piece)
    connection.bytesSent += piece.length
    this.#freeBytes -= piece.length
    this.#unsent = isLast ? undefined : bytes.subarray(PIECE_BYTES - FRAGMENT_HEADER_BYTES)
  }
}
