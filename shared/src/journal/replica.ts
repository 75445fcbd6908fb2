/**
 * A copy of a match, which is computed from the records of `JournalStream`. They come from the server that runs the
 * room, or from a file. After each `apply`, the copy has what the original had at the end of that tick, and can
 * continue the match from that tick. The game's `opaque` state is that of the last record that has it or computes it.
 */

import { ByteReader } from '../bytes/byte-reader.ts'
import { describeDifference } from '../diagnostics/sync-test.ts'
import { describeThrown } from '../errors/error.ts'
import type { CompiledGame, CompiledPress } from '../game/compiled-game.ts'
import { loggedSource, MAX_LOGGED_DRAWS, SecretDraws } from '../sim/secret-draws.ts'
import { Simulation } from '../sim/simulation.ts'
import { type IncrementalWork, runToCompletion } from '../time/incremental-work.ts'
import { liveInts } from '../world/copy-and-compare.ts'
import type { EventLog } from '../world/event-log.ts'
import { pressOffset } from '../world/input-view.ts'
import { rememberWorld } from '../world/scratch-world-copy.ts'
import { SnapshotRing } from '../world/snapshot-ring.ts'
import { FORMER_STEP_RULES } from './format.ts'
import { formerSecretSource } from './former-rules/former-secrets.ts'
import { JournalError } from './journal-error.ts'
import { addNotedEvents, readEvents } from './journal-events.ts'
import { type EventsNote, JournalMetadata, type JournalNote, unpackNote } from './journal-metadata.ts'
import { STREAM_INPUTS, STREAM_INPUTS_AND_DRAWS, STREAM_STATES, STREAM_STILL } from './journal-stream.ts'
import { keepOpaque, loadKeptOpaque } from './opaque-state.ts'
import { progressWidth, resumeAfter } from './resume-simulation.ts'
import { hashTick, settleAll, WorldDeltaReader } from './world-delta.ts'

export interface ReplicaHead {
  readonly historyTicks: number
  /** Only in files of 0.9.0 and earlier. */
  readonly secretSeed?: number | undefined
  /** By default today's. */
  readonly stepRules?: number
  /** By default the newest one. */
  readonly physicsRevision?: number
  /** True in development: the ids of what steps spawn are mixed (spawn-key.ts). */
  readonly mixesKeys?: boolean
}

const EVENT_TICKS = 128
const MAX_NOTES = 65_536

/**
 * Makes all of `to` equal to `from`, or else zero. Unlike `copyWorld`, this trusts no counts, because a damaged record
 * can write to any row. Equal integers are not written, so unused rows get no memory.
 */
function overwrite(to: Int32Array, from: Int32Array | undefined): void {
  for (let at = 0; at < to.length; at++) {
    const int = from?.[at] ?? 0
    if (to[at] !== int) to[at] = int
  }
}

export class Replica {
  readonly sim: Simulation
  readonly history: SnapshotRing
  readonly book = new JournalMetadata()
  private readonly game: CompiledGame
  private readonly source: string
  private readonly reader = new ByteReader()
  private readonly differences: WorldDeltaReader
  private readonly scratch: Int32Array
  private readonly progress: Int32Array
  private readonly secrets: SecretDraws
  /** Notes that are read, and whose events the log still lacks. */
  private readonly eventsNotes: EventsNote[] = []
  private computedTick = 0
  /** `apply` throws this error until a keyframe is loaded. */
  private failure: JournalError | undefined
  /**
   * True if this copy of the world is known to be wrong. Recorded changes can then lead to values that are out of
   * range. Such values are clamped, instead of throwing an error.
   */
  private diverged = false
  /** The tick of the record that is being read, and where the record is in its file. */
  private readTick = 0
  private offset = 0

  /** `source` says in error messages what is damaged. A server passes packed `storage`, whose code clients do not load. */
  constructor(
    game: CompiledGame,
    head: ReplicaHead,
    source = 'a record of the standby stream',
    storage?: { readonly history: SnapshotRing; readonly events: EventLog },
  ) {
    this.game = game
    this.source = source
    this.history = storage?.history ?? new SnapshotRing(head.historyTicks, game)
    this.secrets = new SecretDraws(
      head.secretSeed === undefined ? loggedSource([]) : formerSecretSource(head.secretSeed),
    )
    this.sim = new Simulation(game, {
      side: 'server',
      development: false,
      snapshots: this.history,
      secrets: this.secrets,
      eventTicks: EVENT_TICKS,
      events: storage?.events,
    })
    if (head.physicsRevision !== undefined) this.sim.world.physicsRevision = head.physicsRevision
    if (head.stepRules === FORMER_STEP_RULES) this.sim.world.instantEndsUntil = Number.POSITIVE_INFINITY
    this.sim.world.mixesKeys = head.mixesKeys === true
    this.sim.inputs.isReplayed = true
    this.differences = new WorldDeltaReader(game, this.sim.world.blocks)
    this.sim.world.blocks?.keepFor(head.historyTicks)
    this.scratch = new Int32Array(game.worldInts)
    this.progress = new Int32Array(progressWidth(game))
    this.failure = new JournalError('corrupt', 'the standby stream has no keyframe yet.', { remedy: 'Load one first.' })
  }

  /** The last tick that was computed. */
  get tick(): number {
    return this.computedTick
  }

  /**
   * Starts from a keyframe. If the keyframe is damaged, this throws JournalError `corrupt`, and the replica cannot be
   * used until another keyframe is loaded. `offset`, for error messages: where the keyframe begins in its file.
   */
  load(keyframe: Uint8Array, offset = 0): void {
    runToCompletion(this.loadInSteps(keyframe, offset))
  }

  /** Like `load`. The replica cannot be used until the work is done. */
  *loadInSteps(keyframe: Uint8Array, offset = 0): IncrementalWork {
    const { sim, history, reader, book, scratch } = this
    const { world } = sim
    reader.start(keyframe)
    this.computedTick = this.readPlace(offset)
    this.diverged = false
    book.clear()
    this.eventsNotes.length = 0
    history.clear()
    sim.events.clear()
    try {
      yield* this.readWorld()
      const before = rememberWorld(world)
      overwrite(world.ints, scratch)
      if (world.tick !== this.readTick) throw this.damaged('the keyframe contains the world of another tick')
      world.adopt()
      world.follow(before)
      // Nothing from before the keyframe is kept, so a replay that only seeks frees its blocks, too.
      world.blocks?.age(world.ints, history.capacity)
      yield* this.readHistory()
    } catch (error) {
      this.fail(error)
    }
    this.guarded(() => {
      const opaque = reader.raw(reader.varint())
      this.readNotes()
      this.countPresses()
      keepOpaque(sim, opaque)
      this.readPlayers()
      this.readEventLog()
      this.addNotedEvents()
      this.readProgress()
    })
    this.failure = undefined
  }

  /** Starts from what the caller has put into `sim`, in place of a keyframe. `notes` describe players and attributes. */
  startWith(notes: readonly JournalNote[]): void {
    const { world } = this.sim
    this.computedTick = world.tick
    this.history.put(world.tick, world.ints)
    for (const note of notes) this.book.apply(note)
    this.countPresses()
    this.failure = undefined
  }

  /**
   * Computes the next tick from its record, or skips all ticks of an idle period. Returns false if the result differs from the original. Throws JournalError
   * `corrupt` for a damaged record, and `diverged` if the game's code threw an error. In all these cases, load a new
   * keyframe.
   */
  apply(record: Uint8Array, offset = 0): boolean {
    if (this.failure !== undefined) throw this.failure
    const { sim, reader } = this
    const kind = reader.start(record).u8()
    if (kind < STREAM_INPUTS || kind > STREAM_INPUTS_AND_DRAWS) throw this.misplaced(offset)
    const tick = this.readPlace(offset)
    const first = kind === STREAM_STILL ? tick - reader.varint() + 1 : tick
    if (first !== this.tick + 1 || first > tick) {
      const problem = `${this.source} is of tick ${first}, but tick ${this.tick + 1} is next.`
      throw new JournalError('corrupt', problem, { tick, remedy: 'Apply that one, or load a new keyframe.' })
    }
    this.guarded(() => {
      if (kind === STREAM_STILL) return this.skipTo(tick)
      if (kind === STREAM_INPUTS_AND_DRAWS) this.readDraws(tick)
      if (kind === STREAM_STATES) this.takeResult(tick)
      else this.compute(tick)
      this.readEvents(tick)
      this.readNotes()
      this.addNotedEvents()
      const expected = reader.u32()
      if (!reader.ok) throw this.damaged('it ends too early')
      sim.world.tick = tick
      this.countPresses()
      this.computedTick = tick
      this.history.put(tick, sim.world.ints)
      sim.world.blocks?.age(sim.world.ints)
      if (kind === STREAM_STATES) this.readNewOpaque()
      this.readProgress()
      if (expected !== this.hash()) this.diverged = true
    })
    return !this.diverged
  }

  /** Advances to `tick`, skipping ticks that change nothing. The current world becomes the snapshot of each of them. */
  skipTo(tick: number): void {
    const { sim, history } = this
    for (let at = Math.max(this.tick, tick - history.capacity) + 1; at <= tick; at++) history.put(at, sim.world.ints)
    sim.world.tick = tick
    sim.inputs.clear()
    sim.events.begin(tick)
    this.computedTick = tick
    resumeAfter(sim, tick, this.progress.fill(0))
  }

  /** A hash of the world and the events of the current tick. */
  hash(): number {
    return hashTick(this.sim, this.tick)
  }

  /** Describes the first difference from the world in `state`, a keyframe of the current tick. Throws JournalError `corrupt`. */
  differenceTo(state: Uint8Array, offset = 0): string | undefined {
    this.reader.start(state)
    const tick = this.readPlace(offset)
    if (tick !== this.tick) {
      const problem = `the state is from tick ${tick}, not from tick ${this.tick}.`
      throw new JournalError('corrupt', problem, { tick, remedy: `Pass the state of tick ${this.tick}.` })
    }
    runToCompletion(this.readWorld())
    return describeDifference(this.game, this.scratch, this.sim.world.ints, this.sim.world.blocks)
  }

  private guarded(run: () => void): void {
    try {
      run()
      if (!this.reader.ok) throw this.damaged('it ends too early')
      if (this.reader.left > 0) throw this.damaged(`it is ${this.reader.left} bytes too long`)
    } catch (error) {
      this.fail(error)
    }
  }

  private fail(error: unknown): never {
    if (error instanceof JournalError) this.failure = error
    throw error
  }

  /** Reads the tick with which the next part begins. */
  private readPlace(offset: number): number {
    const tick = this.reader.varint()
    if (!this.reader.ok || tick > 0x7fff_ffff) throw this.misplaced(offset)
    this.readTick = tick
    this.offset = offset
    return tick
  }

  private misplaced(offset: number): JournalError {
    const problem = `${this.source} has no valid kind and tick.`
    return new JournalError('corrupt', problem, { offset, remedy: 'Load a new keyframe.' })
  }

  private damaged(problem: string): JournalError {
    const { offset, readTick: tick } = this
    const where = `${this.source} is damaged at byte ${offset}, in tick ${tick}`
    return new JournalError('corrupt', `${where}: ${problem}.`, { offset, tick })
  }

  private readDraws(tick: number): void {
    const { reader } = this
    const count = reader.varint()
    const log: number[] = []
    for (let n = 0; n < Math.min(count, MAX_LOGGED_DRAWS) && reader.ok; n++)
      log.push(tick, reader.signedVarint(), reader.signedVarint(), reader.u32() | 0)
    if (!reader.ok || count > MAX_LOGGED_DRAWS) throw this.damaged('the secret random numbers cannot be read')
    this.secrets.source = loggedSource(log)
  }

  /** Runs the steps of a tick with its recorded inputs. */
  private compute(tick: number): void {
    const { sim } = this
    this.applyDifference('the changes before the steps cannot be read')
    this.readPlayers()
    this.loadOpaque()
    try {
      sim.step(tick)
    } catch (error) {
      throw new JournalError(
        'diverged',
        `the game threw an error in tick ${tick}: ${describeThrown(error).slice(0, 200)}.`,
        {
          tick,
        },
      )
    }
    const before = rememberWorld(sim.world)
    settleAll(this.game, sim.world.ints)
    this.applyDifference('the changes by rules cannot be read', before)
  }

  /** Loads the recorded result of a tick instead of computing the tick. */
  private takeResult(tick: number): void {
    this.readPlayers()
    this.applyDifference('the world cannot be read')
    this.sim.events.begin(tick)
  }

  /** Reads a whole world into `scratch`. */
  private *readWorld(): IncrementalWork {
    overwrite(this.scratch, undefined)
    if (!(yield* this.differences.applyInSteps(this.reader, this.scratch)))
      throw this.damaged('the world of the keyframe cannot be read')
  }

  private applyDifference(problem: string, before = rememberWorld(this.sim.world)): void {
    const { world } = this.sim
    if (!this.differences.apply(this.reader, world.ints, this.diverged)) throw this.damaged(problem)
    world.adopt()
    world.follow(before)
  }

  /** `scratch` must have the world of the keyframe. */
  private *readHistory(): IncrementalWork {
    const { history, reader, scratch, readTick } = this
    for (let last = 0; ;) {
      const code = reader.varint()
      if (code === 0 && reader.ok) return
      const tick = readTick - (code - 1)
      const isFit = reader.ok && code > last && code <= history.capacity && tick >= 0
      if (!isFit || !(yield* this.differences.applyInSteps(reader, scratch)))
        throw this.damaged('the history of the keyframe cannot be read')
      last = code
      history.put(tick, scratch)
      // Copying is much quicker than decoding.
      yield liveInts(this.game, scratch) >> 4
    }
  }

  private readPlayers(): void {
    const { inputs } = this.sim
    inputs.clear()
    this.readStamps()
    this.readPresses()
    if (!this.reader.ok) throw this.damaged('the inputs cannot be read')
  }

  private readStamps(): void {
    const { reader, readTick } = this
    const { seatRows } = this.game
    for (let seat = 0; ;) {
      const gap = reader.varint()
      if (gap === 0) return
      seat += gap
      const older = readTick - reader.varint()
      const newer = older + reader.varint()
      const fraction = reader.varint()
      if (seat >= seatRows || older < 0 || newer > readTick || fraction > 255)
        throw this.damaged(`the view stamp of seat ${seat} is invalid`)
      this.sim.inputs.setStamp(seat, older, newer, fraction)
    }
  }

  private readPresses(): void {
    const { reader } = this
    const { seatRows, presses } = this.game
    const { inputs } = this.sim
    for (let seat = 0; ;) {
      const gap = reader.varint()
      if (gap === 0) return
      seat += gap
      const total = reader.varint()
      if (seat >= seatRows) throw this.damaged(`presses belong to seat ${seat}, which does not exist`)
      inputs.pressTotals[seat] = total
      for (const press of presses) {
        const count = reader.varint()
        inputs.pressed[seat * presses.length + press.index] = count
        this.readPressValues(press, seat, count)
      }
    }
  }

  private readPressValues({ name, values, perTick = 1 }: CompiledPress, seat: number, count: number): void {
    for (let n = 0; values !== undefined && n < count; n++) {
      for (const { field, offset } of values) {
        const raw = this.reader.signedVarint()
        if (count > perTick || raw < field.rawMin || raw > field.rawMax)
          throw this.damaged(`the press "${name}" of seat ${seat} is invalid`)
        this.sim.inputs.pressed[offset + seat * perTick + n] = raw
      }
    }
  }

  private countPresses(): void {
    const { game, sim } = this
    for (let seat = 0; seat < game.seatRows; seat++) {
      let total = 0
      for (let press = 0; press < game.presses.length; press++)
        total += sim.world.ints[pressOffset(game, press) + seat] ?? 0
      sim.inputs.pressTotals[seat] = total
    }
  }

  private readEventLog(): void {
    const { reader, sim } = this
    for (let last = 0; ;) {
      const code = reader.varint()
      if (code === 0 && reader.ok) return
      const tick = this.readTick - (code - 1)
      if (!reader.ok || code <= last || code > sim.events.historyTicks || tick < 0)
        throw this.damaged('the past events cannot be read')
      last = code
      sim.events.begin(tick)
      this.readEvents(tick)
    }
  }

  private readEvents(tick: number): void {
    const problem = readEvents(this.reader, this.sim, tick)
    if (problem !== undefined) throw this.damaged(problem)
  }

  /** Call this after the listed events are read. */
  private addNotedEvents(): void {
    const { eventsNotes } = this
    for (let note = eventsNotes.pop(); note !== undefined; note = eventsNotes.pop())
      if (!addNotedEvents(this.sim, note)) throw this.damaged('the events in a note cannot be read')
  }

  private readNotes(): void {
    const { reader, book } = this
    const count = reader.varint()
    if (!reader.ok) throw this.damaged('the changes of players and attributes cannot be read')
    if (count > MAX_NOTES)
      throw this.damaged(`it has ${count} changes of players and attributes, but at most ${MAX_NOTES} are possible`)
    for (let n = 0; n < count; n++) {
      const note = unpackNote(reader.raw(reader.varint()))
      if (!reader.ok || note === undefined || !book.apply(note))
        throw this.damaged(`change ${n + 1} of players and attributes is invalid, or contradicts an earlier one`)
      if (note.length === 5) this.eventsNotes.push(note)
    }
  }

  private readNewOpaque(): void {
    const count = this.reader.varint()
    if (count > 1) throw this.damaged('the opaque state cannot be read')
    if (count === 1) keepOpaque(this.sim, this.reader.raw(this.reader.varint()))
  }

  private loadOpaque(): void {
    try {
      loadKeptOpaque(this.sim)
    } catch (error) {
      throw this.damaged(`the opaque state cannot be loaded (${describeThrown(error).slice(0, 120)})`)
    }
  }

  private readProgress(): void {
    const { reader, progress } = this
    progress.fill(0)
    let at = -1
    for (let gap = reader.varint(); gap !== 0; gap = reader.varint()) {
      at += gap
      progress[at] = reader.varint()
    }
    if (!reader.ok || at >= progress.length)
      throw this.damaged("the rules' counts of random numbers, spawns and events cannot be read")
    resumeAfter(this.sim, this.tick, progress)
  }
}
