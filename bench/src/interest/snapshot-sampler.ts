/** Decodes all frames of one player, as a real client does, and keeps them for comparison with the server's state. */
import type { CompiledGame } from '@tickmesh/shared/internal'
import { SnapshotBuffer } from '../../../client-sdk/src/play/snapshot-buffer.ts'
import { entityCount } from './world-rows.ts'

export interface ShownFrame {
  readonly tick: number
  readonly arrivedMs: number
  readonly world: Int32Array
}

export class SnapshotSampler {
  seat = 0
  /** The snapshots that were decoded while `keep` was true. */
  readonly shown: ShownFrame[] = []
  keep = false
  /** The total number of entities in all snapshots that were added to `shown`. */
  entitiesShown = 0
  framesShown = 0
  readonly #game: CompiledGame
  #snapshots: SnapshotBuffer | undefined

  constructor(game: CompiledGame) {
    this.#game = game
  }

  welcome(seat: number): void {
    this.seat = seat
    this.#snapshots = new SnapshotBuffer(this.#game, seat)
  }

  addPrior(entries: Uint8Array): void {
    this.#snapshots?.addPrior(entries)
  }

  /** Decodes a snapshot message. Returns a description of the problem, or undefined. */
  take(message: Uint8Array): string | undefined {
    const snapshots = this.#snapshots
    if (snapshots === undefined) return 'a snapshot has arrived before the welcome.'
    const status = snapshots.readHead(message) ? snapshots.decode(message) : 'malformed'
    const { tick } = snapshots.head
    if (status !== 'ok')
      return `the frame of tick ${tick} could not be decoded (${status}). Client and server must use the same game definition.`
    if (!this.keep) return undefined
    const world = snapshots.newest.slice()
    this.framesShown++
    this.entitiesShown += entityCount(this.#game, world)
    this.shown.push({ tick, arrivedMs: performance.now(), world })
    return undefined
  }
}
