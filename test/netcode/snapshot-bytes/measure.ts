/**
 * Measures the snapshot codec on the arena. It encodes every snapshot, decodes it, compares the result
 * with the original, and adds up the bytes that all clients would receive.
 */
import {
  ByteWriter,
  type CompiledGame,
  createFrameHead,
  encodeFrameHead,
  HEADER_COUNTS,
  SEAT_LEVELS,
  SnapshotDecoder,
  SnapshotEncoder,
  SnapshotRing,
} from '@tickmesh/shared/internal'
import { PLAYERS, SNAPSHOT_RATE, TICK_RATE } from './arena-game.ts'
import { ArenaRun } from './arena-run.ts'
import type { PriorTraining } from './prior-training.ts'

const SEED = 42
const WARM_UP_TICKS = 5 * TICK_RATE
const TICKS_PER_SNAPSHOT = TICK_RATE / SNAPSHOT_RATE

export interface Match {
  readonly seconds: number
  /** Each snapshot is encoded as the difference from an earlier one, which is this many snapshots older. */
  readonly ageSnapshots: number
  /** Left out: the frames use only the game's own start values, as for a page that takes no learned priors. */
  readonly learning?: PriorTraining
}

/** Counts the integers that differ after decoding. Inputs that not every client receives are ignored. */
function countMismatches(game: CompiledGame, truth: Int32Array, decoded: Int32Array): number {
  let wrong = 0
  for (const type of game.entities) {
    const count = truth[HEADER_COUNTS + type.index] ?? 0
    if (decoded[HEADER_COUNTS + type.index] !== count) wrong++
    for (let column = 0; column < type.columns; column++) {
      const from = type.base + column * type.rows
      for (let row = 0; row < count; row++) if (truth[from + row] !== decoded[from + row]) wrong++
    }
  }
  for (const { index, shared } of game.levels) {
    const from = game.seatBase + (SEAT_LEVELS + index) * game.seatRows
    for (let seat = 1; shared && seat <= PLAYERS; seat++) if (truth[from + seat] !== decoded[from + seat]) wrong++
  }
  return wrong
}

class Measurement {
  frames = 0
  frameBytes = 0
  mismatches = 0
  private readonly game: CompiledGame
  private readonly run: ArenaRun
  private readonly age: number
  private readonly priorTraining: PriorTraining | undefined
  private readonly encoder: SnapshotEncoder
  private readonly decoder: SnapshotDecoder
  /** The snapshots that a simulated client has decoded so far. */
  private readonly client: SnapshotRing
  private readonly writer = new ByteWriter()
  private readonly head = createFrameHead()
  private readonly bytes = new Uint8Array(64 * 1024)
  private readonly plainTypes: Uint8Array

  constructor(game: CompiledGame, { ageSnapshots, learning }: Match) {
    this.game = game
    this.age = ageSnapshots * TICKS_PER_SNAPSHOT
    this.priorTraining = learning
    this.run = new ArenaRun(game, SEED)
    this.encoder = new SnapshotEncoder(game)
    this.decoder = new SnapshotDecoder(game)
    this.client = new SnapshotRing(64, game.worldInts)
    this.plainTypes = new Uint8Array(game.entities.length)
    for (let n = 0; n < WARM_UP_TICKS; n++) this.run.step()
  }

  step(): void {
    this.run.step()
    if (this.run.world.tick % TICKS_PER_SNAPSHOT === 0) this.frame(this.run.world.tick)
  }

  /**
   * Encodes and decodes one snapshot. Most of its bytes are the same for all clients and are encoded only once. The
   * rest is different for each client, and is measured for each.
   */
  private frame(tick: number): void {
    const { run, client, age, bytes } = this
    const { history } = run
    const known = client.find(tick - age)
    const knownBefore = known === undefined ? undefined : client.find(tick - 2 * age)
    const baselineTick = known === undefined ? tick : tick - age
    const input = {
      baseline: known === undefined ? undefined : history.find(tick - age),
      earlier: knownBefore === undefined ? undefined : history.find(tick - 2 * age),
      baselineTick,
      current: history.find(tick) ?? run.world.ints,
      tick,
      heldAt: (at: number) => history.find(at),
      events: undefined,
      plainTypes: this.plainTypes,
    }
    this.priorTraining?.beforeBody(input)
    const prior = this.priorTraining?.prior.entries
    const end = this.encoder.writeBody(input, bytes, 0, prior)
    const out = client.slotFor(tick)
    const status = this.decoder.decodeBody(bytes, 0, end, known, baselineTick, tick, out, undefined, knownBefore, prior)
    if (status !== 'ok') this.mismatches++
    let own = 0
    for (let seat = 1; seat <= PLAYERS; seat++) own += this.ownBytes(seat, tick, input.baseline, input.current, end)
    const tailEnd = this.encoder.writeTail(1, input.baseline, input.current, bytes, end)
    if (this.decoder.decodeTail(bytes, end, tailEnd - end, 1, known, out) !== 'ok') this.mismatches++
    this.mismatches += countMismatches(this.game, input.current, out)
    // The first snapshots are sent whole, because there is no earlier one to encode the differences from. They are
    // larger than in normal play, so they do not count.
    if (known === undefined) return
    this.frames++
    this.frameBytes += end * PLAYERS + own
  }

  /**
   * Returns the size of the parts of a snapshot message that are encoded for each client separately: the message type,
   * the header (with typical values), and the state that only this player may know.
   */
  private ownBytes(
    seat: number,
    tick: number,
    baseline: Int32Array | undefined,
    current: Int32Array,
    end: number,
  ): number {
    const { head, writer, bytes, age } = this
    const tailBytes = this.encoder.writeTail(seat, baseline, current, bytes, end) - end
    const wobble = (tick * 7 + seat * 13) % 32
    head.tick = tick
    head.baselineTick = baseline === undefined ? -1 : tick - age
    head.usedCount = TICKS_PER_SNAPSHOT
    head.usedMask = 7
    head.newestInputTick = tick + 1 + (wobble & 1)
    head.marginMs = 12 + wobble / 4
    head.echo = head.newestInputTick & 255
    head.holdMs = wobble / 2
    head.sendOffsetMs = 2 + wobble / 16
    head.prior = this.priorTraining?.prior.announced ?? 0
    head.bodyBytes = tailBytes > 0 ? end : -1
    encodeFrameHead(writer.start(bytes, end + tailBytes), head, TICKS_PER_SNAPSHOT)
    return 1 + writer.position - (end + tailBytes) + tailBytes
  }
}

export function measure(game: CompiledGame, match: Match) {
  match.learning?.beginMatch()
  const measurement = new Measurement(game, match)
  for (let n = 0; n < match.seconds * TICK_RATE; n++) measurement.step()
  const { frames, frameBytes, mismatches } = measurement
  const bytesPerClient = frameBytes / PLAYERS + (match.learning?.priorBytes ?? 0)
  return {
    /** Whole frames, and the messages that bring learned priors. */
    bytesPerClientPerSecond: Math.round((bytesPerClient / frames) * SNAPSHOT_RATE),
    /** The number of integers that decoded to another value, plus the number of snapshots that the decoder refused. */
    mismatches,
  }
}
