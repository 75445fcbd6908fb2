/**
 * What the bench records of one player while it plays under one network condition. All tick numbers are those of the
 * server.
 */
import type { CompiledGame } from '@tickmesh/shared/internal'
import { InputTrace } from '../../../tickmesh/src/commands/bench/input-trace.ts'

export interface CorrectionNote {
  readonly atMs: number
  /** The last snapshot before the correction that was no guess. Up to its tick, the client's prediction was right. */
  readonly sinceTick: number
  readonly tick: number
  /** How far the correction moved the player's entity, in the game's units. */
  readonly size: number
}

export interface ShotNote {
  readonly tick: number
  readonly hit: number
  /** True if the screen showed extrapolated positions when the player fired, because the next snapshot was late. */
  readonly starved: boolean
  /** True if the screen may have drawn the shooter beside its place, to smooth a correction. */
  readonly slides?: boolean
  /** The tick of the newest snapshot that the client had when it shot. */
  readonly knownTick: number
}

export interface SnapshotNote {
  readonly atMs: number
  readonly tick: number
}

export class PlayerTrace {
  readonly inputs: InputTrace
  readonly corrections: CorrectionNote[] = []
  /** For each tick with a shot: the target that it hit on the shooter's screen. */
  readonly shots = new Map<number, ShotNote>()
  /** For each tick with a shot: the id of the fighter that the shot hit according to the server, or 0 for a miss. */
  readonly judged = new Map<number, number>()
  /** Ticks in which another player hurt this one. */
  readonly hurtTicks = new Set<number>()
  /** Ticks in which a blast pushed this player. */
  readonly pushedTicks = new Set<number>()
  readonly clampedTicks: number[] = []
  readonly snapshots: SnapshotNote[] = []
  readonly clockErrorsMs: number[] = []
  readonly leadsMs: number[] = []
  readonly delaysMs: number[] = []
  readonly framesAtMs: number[] = []
  readonly pressFrames: number[] = []
  bytesIn = 0
  bytesOut = 0
  starvedFrames = 0
  drawnFrames = 0
  stalls = 0
  refusedPresses = 0

  constructor(game: CompiledGame) {
    this.inputs = new InputTrace(game)
  }
}
