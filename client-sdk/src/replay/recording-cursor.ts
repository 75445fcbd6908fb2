/** Moves through a recording, and composes the world of any moment, also between two ticks. It reads no clock. */

import { type Journal, Replay } from '@tickmesh/shared'
import {
  copyWorld,
  FRACTION_ONE,
  interpolate,
  LOCKED_SHOWN,
  perTickLifetimes,
  saveWorld,
  World,
} from '@tickmesh/shared/internal'

/** A recording begins before its first player has joined. This is how long the tape looks for a player. */
const FIRST_PLAYER_SECONDS = 10

export class RecordingCursor {
  readonly replay: Replay
  /** What the client draws. `compose` updates it. */
  readonly shown: World
  /** The first tick with a player, because clients expect a player. */
  readonly firstTick: number
  /** The current moment, in ticks with a fraction. The replay stands at the next whole tick. */
  position: number
  /** What stopped the tape. The replay's world is not valid then, so `shown` stays as it is until the next seek. */
  error: Error | undefined
  /** The world one tick before the replay's. */
  readonly #before: Int32Array
  /** The world that was composed last. */
  readonly #drawn: Int32Array

  /** Throws JournalError if the first ticks cannot be computed. */
  constructor(journal: Journal) {
    const { game } = journal
    const replay = new Replay(journal)
    const { blocks, physicsRevision } = replay.world
    const latest = journal.firstTick + FIRST_PLAYER_SECONDS * game.tickRate
    while (replay.players.size === 0 && replay.tick < latest && replay.step()) {}
    if (replay.players.size === 0) replay.seek(journal.firstTick)
    this.replay = replay
    this.firstTick = replay.tick
    this.position = replay.tick
    this.#before = replay.world.ints.slice()
    this.#drawn = new Int32Array(game.worldInts)
    this.shown = new World(game, { viewsLocked: LOCKED_SHOWN, isDrawn: true, blocks })
    this.shown.lifetimes = perTickLifetimes(game)
    this.shown.level = journal.level
    this.shown.physicsRevision = physicsRevision
    blocks?.pin(this.shown.ints)
    blocks?.pin(this.#before)
    this.compose()
  }

  /** Plays on by so many ticks, and calls `onTick` after each whole tick. If `onTick` seeks, that moment holds. */
  advance(ticks: number, onTick: () => void): void {
    if (this.error !== undefined) return
    this.position = Math.min(this.replay.lastTick, this.position + ticks)
    while (this.replay.tick < this.position && this.#guarded(() => this.#step())) onTick()
  }

  /** Jumps to a moment between `firstTick` and the end. */
  seek(position: number): void {
    const { replay } = this
    const wanted = Math.min(replay.lastTick, Math.max(this.firstTick, position))
    const tick = Math.ceil(wanted)
    const isThere = tick === replay.tick && this.error === undefined
    this.error = undefined
    this.position = wanted
    if (isThere) return
    this.#guarded(() => {
      replay.seek(tick - 1)
      if (replay.tick < tick) this.#step()
    })
  }

  compose(): void {
    if (this.error !== undefined) return
    const { replay, shown } = this
    const fraction = Math.floor((this.position - (replay.tick - 1)) * FRACTION_ONE)
    saveWorld(shown, this.#drawn)
    if (fraction < FRACTION_ONE) interpolate(shown.game, this.#before, replay.world.ints, fraction, shown)
    else copyWorld(shown.game, replay.world.ints, shown.ints)
    shown.adopt()
    shown.follow(this.#drawn)
  }

  #step(): void {
    saveWorld(this.replay.world, this.#before)
    this.replay.step()
  }

  /** Returns false if `work` failed. */
  #guarded(work: () => void): boolean {
    try {
      work()
      return true
    } catch (error) {
      this.error = error instanceof Error ? error : new Error(String(error))
      this.position = Math.max(this.firstTick, this.shown.tick)
      return false
    }
  }
}
