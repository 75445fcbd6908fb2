/**
 * Gives a persistent room's copies its whole world, ready to be saved, in each tick that must not be undone. Only a game
 * with `opaque` or `upgrade.back` needs this, because another version cannot compute those from the copy.
 */
import { messageOf } from '@tickmesh/shared/internal'
import type { MovingRoom } from '../../room/backup/upgrade-room.ts'
import type { Match } from '../../room/match/match.ts'
import type { StateNote, StateOwner } from '../../room/state/replicated-state-api.ts'
import { ReplicatedTable } from '../../room/state/replicated-table.ts'
import { WORLD_CHECKPOINT } from '../../room/state/save-session-state.ts'
import { BINDING_KINDS, hasKind } from './replicated-saved-fields.ts'
import { bytesOfWorld } from './stored-world.ts'

interface CheckpointParts {
  readonly match: Match
  /** Returns undefined while the room has no world. */
  capture(): MovingRoom | undefined
  /** The newest tick with an answer to a request. */
  answerTick(): number
  onStopped(cause: string): void
}

/** A note has space for a little more. */
const MAX_BYTES = 262_144
const BYTES_PER_SECOND = 262_144
/** While the room is this far over its rate, the checkpoint for a mere message waits. */
const DELAY_ABOVE_BYTES = 262_144
/** An answer waits for its checkpoint. So that checkpoint is delayed only above this, and at most for a second. */
const DELAY_ANSWERS_ABOVE_BYTES = 1_048_576
const STOP_ABOVE_BYTES = 4_194_304
/** The last save takes rows and effects from the copy's last tick, so their checkpoint cannot wait. */
const URGENT_KINDS = new Set([...BINDING_KINDS, 'row'].filter((kind) => kind !== 'heard' && kind !== 'said'))

export class WorldCheckpoints implements StateOwner {
  readonly state = WORLD_CHECKPOINT
  /** `owed`: a message waits for its checkpoint. `stopped`: this room makes no more of them. */
  #stage: 'current' | 'owed' | 'due' | 'stopped' = 'current'
  readonly #table = new ReplicatedTable(WORLD_CHECKPOINT)
  readonly #parts: CheckpointParts
  /** How far the room was over its rate after the checkpoint of `#tick`. */
  #excessBytes = 0
  #tick = 0
  #level: object | undefined
  /** The newest checkpoint that all copies have, and the oldest one that they may lack. */
  #committedTick = 0
  #awaitedTick = 0

  constructor(parts: CheckpointParts) {
    this.#parts = parts
  }

  get busyBecause(): string | undefined {
    return this.#stage === 'owed' ? 'a checkpoint is due' : undefined
  }

  get hasStopped(): boolean {
    return this.#stage === 'stopped'
  }

  /** Up to which tick all answers have a checkpoint in the copies, which have `committedTick`. Call it only before a stop. */
  durableTick(committedTick: number): number {
    if (committedTick >= this.#awaitedTick) {
      this.#committedTick = committedTick >= this.#tick ? this.#tick : this.#awaitedTick
      this.#awaitedTick = this.#tick
    }
    return this.#stage !== 'owed' && committedTick >= this.#tick ? committedTick : this.#committedTick
  }

  /** Call this when a save begins. A checkpoint must not be older than the database. */
  makeDue(): void {
    if (this.#stage !== 'stopped') this.#stage = 'due'
  }

  /** `notes` has the tick's notes of the states before this one. */
  note(notes: StateNote[], which: 'all' | 'changes'): void {
    if (which === 'changes' && this.#stage !== 'stopped') this.#endTick(notes)
    this.#table.note(notes, which)
  }

  #endTick(notes: readonly StateNote[]): void {
    const { tick, game, sim } = this.#parts.match
    // A checkpoint is saved with the copy's level.
    const hasNewLevel = this.#table.size > 0 && sim.world.level !== this.#level
    if (hasNewLevel || hasKind(notes, URGENT_KINDS)) this.#stage = 'due'
    else if (this.#stage === 'current' && hasKind(notes, BINDING_KINDS)) this.#stage = 'owed'
    if (this.#stage === 'current') return
    const excessBytes = Math.max(0, this.#excessBytes - ((tick - this.#tick) * BYTES_PER_SECOND) / game.tickRate)
    if (this.#stage === 'owed' && this.#mayDelay(excessBytes)) return
    try {
      this.#take(excessBytes)
    } catch (error) {
      this.#stage = 'stopped'
      this.#table.delete(0)
      this.#parts.onStopped(messageOf(error))
    }
  }

  #mayDelay(excessBytes: number): boolean {
    const { match, answerTick } = this.#parts
    if (answerTick() <= this.#tick) return excessBytes > DELAY_ABOVE_BYTES
    return excessBytes > DELAY_ANSWERS_ABOVE_BYTES && match.tick - this.#tick < match.game.tickRate
  }

  #take(excessBytes: number): void {
    const { match, capture } = this.#parts
    this.#stage = 'current'
    const captured = capture()
    if (captured === undefined) return
    const { level, ...world } = captured
    const bytes = bytesOfWorld(world)
    if (bytes > MAX_BYTES) throw new Error(`its world has ${bytes} bytes, but a checkpoint takes at most ${MAX_BYTES}`)
    if (excessBytes > STOP_ABOVE_BYTES)
      throw new Error(`its effects and characters cause more than ${BYTES_PER_SECOND} bytes of them a second`)
    this.#excessBytes = excessBytes + bytes
    this.#tick = match.tick
    this.#level = match.sim.world.level
    this.#table.set({ ...world, levelBytes: level?.length ?? 0 })
  }

  /** The first keyframe of a resumed room needs a checkpoint that fits its rows. */
  adopt(): void {
    this.makeDue()
  }
}
