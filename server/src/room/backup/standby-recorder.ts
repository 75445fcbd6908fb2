/**
 * Sends the state after each tick to the room's journal and standbys. Some changes may be sent twice, which does no harm.
 *
 * A journal without standbys writes only a few times a second. Ticks that change only the world are *deferred* for it:
 * one record skips them, and the next state has their changes.
 */

import { assert, JournalStream, packedLevelOf, revisionNote } from '@tickmesh/shared/internal'
import type { UntypedRules } from '../api/check-rules.ts'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { RoomGuard } from '../match/room-guard.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { Keyframe, KeyframeUse, StandbyStream } from '../match/standby-stream.ts'
import { batchTicksOf } from '../output/tick-batching.ts'
import type { StateNote } from '../state/replicated-state-api.ts'
import type { ReplicatedStateRegistry } from '../state/replicated-state-registry.ts'
import { headOf, packHead, unpackHead } from './keyframe-header.ts'
import { MetadataChangeTracker, type TrackedParts } from './metadata-change-tracker.ts'
import { OpaqueLog } from './opaque-log.ts'
import { STATE_OF_KIND } from './replicated-state-list.ts'
import { SessionLog } from './session-log.ts'
import { packNotes } from './state-change-codec.ts'

export interface CopiedParts extends TrackedParts {
  readonly options: RoomOptions
  readonly hooks: {
    readonly rules: Pick<UntypedRules, 'interest' | 'upgrade'>
    readonly calls: { readonly hasUnloggedCall: boolean }
  }
  readonly states: ReplicatedStateRegistry
  readonly features: FeatureRegistry
  readonly guard: RoomGuard
}

interface PackedHead {
  readonly key: string
  readonly about: Uint8Array
  readonly historyTicks: number
}

/**
 * The level, the world and its past snapshots take at most this much of a keyframe, because standbys accept 64 MiB. The
 * oldest snapshots are left out. They serve only to judge shots in the next half second.
 */
const MAX_WORLDS_BYTES = 56 * 1024 * 1024
/** The next record builds on the last one, whose lists and texts the history keeps for at least 64 ticks. */
const MAX_DEFERRED_TICKS = 32
const NO_BYTES = new Uint8Array(0)

export class StandbyRecorder {
  /** The tick of the newest record, which may be deferred. */
  tick: number
  /** False while a record is being made. If that throws, the last good tick is gone. */
  isWhole = true
  readonly sessionLog: SessionLog
  private readonly parts: CopiedParts
  private readonly standbyStream: StandbyStream
  /** Undefined if the game has no `opaque` state. */
  private readonly opaque: OpaqueLog | undefined
  private readonly stream: JournalStream
  private readonly taker: MetadataChangeTracker
  private readonly notes: StateNote[] = []
  private head: PackedHead | undefined
  private level: object | undefined
  /** While the room is idle: the next tick that is sure to run. */
  private restsUntil: number | undefined
  /** Each copy begins with a keyframe. Until the first one was taken, records have no reader, and stay empty. */
  private isCopied: boolean
  /** How many ticks, up to `tick`, have no record yet. */
  private deferredTicks = 0
  /** Whether any tick was deferred since the journal's last keyframe. */
  private hasDeferred = false

  /** `before` has made the copies so far, of a persistent room that had no world yet. `opaque`: the state from which it has resumed. */
  constructor(parts: CopiedParts, standbyStream: StandbyStream, before?: StandbyRecorder, opaque?: Uint8Array) {
    const { match, states, features } = parts
    this.parts = parts
    this.standbyStream = standbyStream
    this.opaque = match.game.opaque && new OpaqueLog(match.sim, features.services.saves, opaque)
    this.stream = new JournalStream(match.sim, match.history)
    this.taker = new MetadataChangeTracker(parts)
    this.isCopied = before?.isCopied === true
    this.tick = match.tick
    // The copies of another recorder need a new keyframe, as for a new level.
    this.level = before === undefined && parts.options.isRewound !== true ? match.sim.world.level : {}
    // The first keyframe has all that has happened so far.
    states.noteChanges([])
    this.sessionLog = new SessionLog(() => states.notes('session'))
  }

  /** Sends a tick to the standbys. */
  endTick(tick: number, restsUntil?: number): void {
    assert(this.parts.match.history.newestTick === tick, "a tick's snapshot is stored before its record is made")
    const { opaque } = this
    // If `opaque.save` throws, the tick before is still the last good one.
    const isDue = opaque !== undefined && (opaque.isDue(tick) || restsUntil !== undefined)
    const bytes = isDue ? opaque.read() : undefined
    this.look()
    if (restsUntil === undefined && this.hasOnlyWorldChanged(tick, bytes) && this.standbyStream.defer?.(tick) === true)
      this.defer(tick, bytes)
    else this.record(tick, restsUntil, bytes)
  }

  /** Collects what has changed besides the world. `defer` or `record` must follow. */
  private look(): void {
    this.isWhole = false
    this.taker.look()
    if (this.notes.length > 0) this.notes.length = 0
    this.parts.states.noteChanges(this.notes)
  }

  private hasOnlyWorldChanged(tick: number, opaque: Uint8Array | undefined): boolean {
    const { events, world } = this.parts.match.sim
    if (!this.isCopied || this.deferredTicks >= MAX_DEFERRED_TICKS || world.level !== this.level) return false
    if (opaque !== undefined && opaque !== this.opaque?.bytes) return false
    return this.notes.length === 0 && this.taker.notes.length === 0 && events.count(tick) === 0
  }

  private defer(tick: number, opaque: Uint8Array | undefined): void {
    this.stream.defer()
    this.opaque?.logged(tick, opaque)
    this.tick = tick
    this.restsUntil = undefined
    this.deferredTicks++
    this.hasDeferred = true
    this.isWhole = true
  }

  /** Records the newest tick if it was deferred. This also works within the next tick. */
  recordDeferred(): void {
    if (this.deferredTicks > 0 && this.isWhole) this.recordNewestDeferred(!this.parts.match.inTick)
  }

  private recordNewestDeferred(hasInputs: boolean): void {
    this.deferredTicks--
    this.skipDeferred(this.tick - 1)
    const length = this.stream.draftDeferred(this.tick, hasInputs)
    this.standbyStream.copyDeferred?.(this.stream.bytes, length)
  }

  /** A record of the tick after `lastTick` must follow at once. */
  private skipDeferred(lastTick: number): void {
    if (this.deferredTicks === 0) return
    const length = this.stream.draftGap(lastTick, this.deferredTicks)
    this.deferredTicks = 0
    this.standbyStream.copyDeferred?.(this.stream.bytes, length)
  }

  private record(tick: number, restsUntil: number | undefined, opaque: Uint8Array | undefined): void {
    const { stream, standbyStream } = this
    const { level } = this.parts.match.sim.world
    // The journal drops a tick with a new level, and so would end with skipped ticks.
    if (this.deferredTicks > 0 && level !== this.level) this.recordNewestDeferred(false)
    this.skipDeferred(this.tick)
    const changedOpaque = opaque === this.opaque?.bytes ? undefined : opaque
    const length = this.isCopied ? stream.draftState(this.taker.notes, changedOpaque) : 0
    const session = packNotes(this.notes)
    if (!this.isCopied) stream.begin()
    this.opaque?.logged(tick, opaque)
    this.tick = tick
    this.restsUntil = restsUntil
    this.sessionLog.add(session)
    this.isWhole = true
    const isOrdinary = restsUntil === undefined && level === this.level
    if (isOrdinary && standbyStream.copy?.(tick, stream.bytes, length, session) === true) return
    const record = { tick, journal: stream.bytes.slice(0, length), session, restsUntil, mayWait: this.mayWait(tick) }
    standbyStream.append(level === this.level ? record : { ...record, hasNewLevel: true })
    this.level = level
  }

  /** Sends what the last hooks have changed, as one more tick without steps. Returns that tick. */
  recordEnd(): number {
    const { sim } = this.parts.match
    const { world } = sim
    const [seenTick, tick] = [world.tick, this.tick + 1]
    sim.settle()
    sim.inputs.clear()
    sim.events.begin(tick)
    world.tick = tick
    try {
      this.look()
      this.record(tick, undefined, this.opaque?.isCurrent === true ? this.opaque.bytes : undefined)
    } finally {
      world.tick = seenTick
    }
    return tick
  }

  /** Whether a tick has no snapshot, and nothing else for players or effects. The wait is as short as in a batch of ticks. */
  private mayWait(tick: number): boolean {
    const { match, hooks, seats, time } = this.parts
    if (tick % batchTicksOf(match.game) === 0 || this.restsUntil !== undefined) return false
    if (this.taker.notes.length > 0) return false
    for (let i = 0; i < this.notes.length; i++) if (!STATE_OF_KIND.get(this.notes[i]?.[0] ?? '')?.mayWait) return false
    // With lossy datagrams or interest management, any single tick may have snapshots.
    if (tick % time.batchTicks !== 0) return true
    for (let i = 0; time.allowsExtras && i < seats.players.length; i++) {
      const player = seats.players[i]
      if (player?.connection.link.ordered === false && player.snapshots.quality.lossy) return false
    }
    return hooks.rules.interest === undefined
  }

  /** Tells the standbys that the room has skipped `stillTicks` ticks, up to `tick`. */
  skipTo(tick: number, stillTicks: number): void {
    assert(this.deferredTicks === 0, 'a room records its deferred ticks before it goes idle')
    const { restsUntil } = this
    this.tick = tick
    this.standbyStream.append({
      tick,
      journal: this.stream.still(tick),
      session: packNotes([]),
      stillTicks,
      restsUntil,
    })
  }

  /** False if the newest record has left the copies with an older `opaque` state. */
  private get isExact(): boolean {
    return this.opaque?.isCurrent !== false
  }

  /** Returns everything that a new standby needs to continue after the newest tick. `isForJournal`: its own journal asks. */
  keyframe(use: KeyframeUse, isForJournal = false): Keyframe {
    assert(!this.parts.match.inTick, 'a keyframe is made between two ticks')
    this.isCopied = true
    const { time, guard, hooks, match } = this.parts
    try {
      if (!this.isExact) this.opaque?.readForKeyframe()
    } catch (error) {
      // A journal or a standby cannot wait for its keyframe. An upgrade can, and a stop ends the match with its saves.
      if (use === 'for-upgrade' || (use === 'for-restart' && time.state === 'stopped')) throw error
      guard.caught(error)
    }
    // A journal that skips ticks has no exact past anyway. Only a stopped or idle room is sure to resume from its keyframe.
    const isRenewal = isForJournal && time.state === 'running' && this.restsUntil === undefined
    const hasPast = !(isRenewal && this.hasDeferred)
    if (isForJournal) this.hasDeferred = false
    // The world and the characters lack what `room.call` has done since the last tick, so its effects and timers must be left out, too.
    const session = hooks.calls.hasUnloggedCall && !match.isOver ? this.sessionLog.pack() : this.sessionLog.restart()
    const keyframe = this.keyframeWith(use, session, this.opaque?.bytes ?? NO_BYTES, hasPast)
    const head = this.isExact ? undefined : unpackHead(keyframe.about)
    return head === undefined ? keyframe : { ...keyframe, about: packHead({ ...head, hasOldOpaque: true }) }
  }

  /** Like `keyframe`, in a tick that has thrown. Unless it `isExact`, `opaque` keeps what that tick's steps have done. */
  lastGood(use: KeyframeUse): Keyframe {
    // The tick may go on, so it gets back its inputs, which the keyframe must not have.
    const { pressed, stamps } = this.parts.match.sim.inputs
    const kept = { pressed: pressed.slice(), stamps: stamps.slice(), restsUntil: this.restsUntil }
    pressed.fill(0)
    stamps.fill(-1)
    this.restsUntil = undefined
    try {
      return this.keyframeWith(use, this.sessionLog.pack(), this.isExact ? this.opaque?.bytes : undefined)
    } finally {
      pressed.set(kept.pressed)
      stamps.set(kept.stamps)
      this.restsUntil = kept.restsUntil
    }
  }

  private keyframeWith(
    use: KeyframeUse,
    session: Uint8Array,
    opaque: Uint8Array | undefined,
    hasPast = true,
  ): Keyframe {
    const { match } = this.parts
    this.recordDeferred()
    const { about, historyTicks } = this.headFor(use)
    // Before the first tick, the level may not be packed yet. That tick leads to a new keyframe.
    const level = match.tick > 0 ? packedLevelOf(match.sim.world)?.bytes : undefined
    const journal = this.stream.keyframe(
      this.taker.state(),
      hasPast ? historyTicks : 1,
      MAX_WORLDS_BYTES - (level?.length ?? 0),
      opaque,
    )
    return { tick: this.tick, about, journal, session, ...(level && { level }) }
  }

  /** The head describes the whole game, and a journal asks for it every few seconds. So it is packed only when it changes. */
  private headFor(use: KeyframeUse): PackedHead {
    const { options, match, time, hooks, features } = this.parts
    const { code, deployedMs, bugs = [] } = options.release ?? {}
    const { saves } = features.services
    const changing = {
      ...(this.restsUntil !== undefined && { restsUntil: this.restsUntil }),
      ...(saves && { saves: saves.head }),
      ...(use === 'for-restart' && time.state === 'stopped' && { isStopped: true }),
      ...(code !== undefined && { code }),
      ...(deployedMs !== undefined && { deployedMs }),
      ...(bugs.length > 0 && { bugs }),
    }
    const key = JSON.stringify([use, changing, options.created, revisionNote(match.sim.world)])
    if (this.head?.key === key) return this.head
    const head = headOf(match, hooks.rules, options, use)
    this.head = { key, about: packHead({ ...head, ...changing }), historyTicks: head.historyTicks }
    return this.head
  }
}
