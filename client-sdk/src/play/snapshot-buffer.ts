/** Keeps the newest snapshots of the server, and decodes newer ones, which arrive as deltas against them. */
import {
  ByteReader,
  type CollectionBlockStore,
  type CompiledGame,
  createFrameHead,
  decodeFrameHead,
  decodeLifetimes,
  EventLog,
  type LifeEvent,
  type Lifetimes,
  nextPriorNumber,
  PROVISIONAL_SNAPSHOT,
  SnapshotDecoder,
  SnapshotRing,
  TAGGED_SNAPSHOT,
  unlistedEvent,
} from '@tickmesh/shared/internal'
import type { RemoteInputs } from '../prediction/remote-inputs.ts'

/** Snapshots are kept to draw, to look up what the player saw when shooting, and as baselines of newer ones. */
const KEPT_TICKS = 128
/** For this many of the newest ticks, the client knows whether their message arrived before. */
const SEEN_HEADERS = 64

/**
 * What became of a message. `old`: a newer snapshot is here already, or this snapshot has overtaken its prior and counts as
 * lost. `no-baseline`: the client lacks the snapshot from which this message has the differences. `wrong-body` and
 * `wrong-tail`: a checksum is wrong, in the part for all clients or in that for this player.
 */
export type SnapshotResult = 'ok' | 'old' | 'no-baseline' | 'wrong-body' | 'wrong-tail' | 'malformed'

export class SnapshotBuffer extends SnapshotRing {
  /** The header of the last message. */
  readonly head = createFrameHead()
  /** How many ticks the standby servers were behind when the last message was sent. */
  behind = 0
  /** Like `newestTick`, but without the snapshots that an idle client assumes, and those that guess the player's entities. */
  confirmedTick = -1
  /** The newest snapshot, and the events since its baseline. */
  readonly newest: Int32Array
  readonly events: EventLog
  /** Has the lists, texts and grids of all worlds of this client. */
  readonly blocks: CollectionBlockStore | undefined
  /** Undefined unless this client predicts more than its own entities. */
  remoteInputs: RemoteInputs | undefined
  readonly decoder: SnapshotDecoder
  readonly lifetimes: Lifetimes
  /** The spawns and despawns that came with each snapshot. */
  readonly #lifeEvents = new Array<Map<number, LifeEvent> | undefined>(KEPT_TICKS)
  readonly #game: CompiledGame
  readonly #seat: number
  readonly #reader = new ByteReader()
  /** The baseline of each snapshot. */
  readonly #baselineOf = new Int32Array(KEPT_TICKS).fill(-1)
  readonly #seenHeaderTicks = new Int32Array(SEEN_HEADERS).fill(-1)
  /** The learned prior of the newest snapshot, and the last one that the server has sent, with its number. */
  #prior: Uint8Array | undefined
  #lastPrior: Uint8Array | undefined
  #lastPriorNumber = 0

  constructor(game: CompiledGame, seat: number) {
    super(KEPT_TICKS, game)
    this.#game = game
    this.#seat = seat
    // A player's packets list all spawns and despawns, so any other entity that comes or goes lives for the whole interval.
    this.lifetimes = {
      game,
      find: (_type, id, isSpawn, tick) =>
        this.#lifeEvents[tick % KEPT_TICKS]?.get(id) ?? (seat !== 0 ? unlistedEvent(isSpawn) : undefined),
    }
    this.newest = new Int32Array(game.worldInts)
    this.events = new EventLog(game, KEPT_TICKS)
    this.decoder = new SnapshotDecoder(game)
    this.blocks = this.decoder.blocks
    this.blocks?.keepFor(KEPT_TICKS + game.ticksPerSnapshot)
  }

  /** False until the first snapshot has arrived. */
  get ready(): boolean {
    return this.newestTick >= 0
  }

  /** Keeps a prior that the server has learned, until the header of a snapshot announces it. */
  addPrior(entries: Uint8Array): void {
    this.#lastPrior = entries
    this.#lastPriorNumber = nextPriorNumber(this.#lastPriorNumber)
  }

  /** Call this for each new link: it starts without a learned prior. */
  forgetPriors(): void {
    this.#prior = undefined
    this.#lastPriorNumber = 0
  }

  /** Reads the header of a snapshot message. Returns false if it is malformed. */
  readHead(bytes: Uint8Array): boolean {
    const isProvisional = bytes[0] === PROVISIONAL_SNAPSHOT
    this.behind = isProvisional ? (bytes[2] ?? 0) : 0
    if (isProvisional && this.behind === 0) return false
    this.#reader.start(bytes, isProvisional ? 3 : bytes[0] === TAGGED_SNAPSHOT ? 2 : 1)
    return decodeFrameHead(this.#reader, this.head, this.#game.ticksPerSnapshot, Math.max(0, this.newestTick))
  }

  /** Returns false if the header of this tick was noted before, because a datagram may arrive twice. */
  markSeen(): boolean {
    const { tick } = this.head
    const slot = tick % SEEN_HEADERS
    if (this.#seenHeaderTicks[slot] === tick) return false
    this.#seenHeaderTicks[slot] = tick
    return true
  }

  /** Decodes the snapshot in the message whose header was just read, and keeps it. */
  decode(bytes: Uint8Array): SnapshotResult {
    const { tick, baselineTick, bodyBytes, lifetimeBytes = 0, prior: announced } = this.head
    const { newest, events, decoder } = this
    if (announced > 0 && announced !== this.#lastPriorNumber) return 'old'
    const prior = announced > 0 ? this.#lastPrior : this.#prior
    if (tick <= this.newestTick) {
      // An earlier link may have brought this tick. Its acknowledgement ends the announcement, so take the prior now.
      this.#prior = prior
      return 'old'
    }
    const baseline = this.find(baselineTick)
    if (baselineTick >= 0 && baseline === undefined) return 'no-baseline'
    const bodyAt = this.#reader.position
    const tailEnd = bytes.length - lifetimeBytes
    const tailAt = bodyBytes < 0 ? tailEnd : bodyAt + bodyBytes
    const from = baseline === undefined ? tick : baselineTick
    const earlier = this.find(this.#baselineOf[from % KEPT_TICKS] ?? -1)
    const body = decoder.decodeBody(
      bytes,
      bodyAt,
      tailAt - bodyAt,
      baseline,
      from,
      tick,
      newest,
      events,
      earlier,
      prior,
    )
    // After a takeover while idle, the new owner can have another baseline for the same tick. A sound message then looks
    // damaged, so only a full one counts as malformed.
    if (body !== 'ok') return body === 'malformed' && !baseline ? body : 'wrong-body'
    const tail = decoder.decodeTail(bytes, tailAt, tailEnd - tailAt, this.#seat, baseline, newest)
    if (tail !== 'ok') return tail === 'malformed' && !baseline ? tail : 'wrong-tail'
    const lifeEvents =
      lifetimeBytes > 0 ? decodeLifetimes(this.#game, this.#reader.start(bytes, tailEnd), baseline, newest) : undefined
    if (lifetimeBytes > 0 && !lifeEvents) return baseline ? 'wrong-tail' : 'malformed'
    this.#lifeEvents[tick % KEPT_TICKS] = lifeEvents
    this.#baselineOf[tick % KEPT_TICKS] = baselineTick
    this.#prior = prior
    // A gap between snapshots does not count, because the screen may still show those before it.
    this.blocks?.age(newest, Math.min(tick - this.newestTick, this.#game.ticksPerSnapshot))
    this.remoteInputs?.writeTo(newest)
    this.put(tick, newest)
    return 'ok'
  }

  /** Makes the newest snapshot that of `tick`, too, because the world is still. */
  assume(tick: number): void {
    this.#baselineOf[tick % KEPT_TICKS] = -1
    this.put(tick, this.newest)
  }

  override clear(afterTick?: number): void {
    super.clear(afterTick)
    this.confirmedTick = Math.min(this.confirmedTick, this.newestTick)
    this.#seenHeaderTicks.fill(-1)
  }
}
