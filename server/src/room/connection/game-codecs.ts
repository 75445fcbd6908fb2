/**
 * The codecs and the temporary memory for one game. All rooms of a process share them, because they remember nothing
 * between two calls. Only the learner does: it learns from all rooms.
 */
import {
  ByteReader,
  type CompiledGame,
  createInputHead,
  InputCodec,
  type InputMessageHead,
  SnapshotEncoder,
} from '@tickmesh/shared/internal'
import { CompressionPriorLearner } from './compression-prior-learner.ts'
import { PacketBuffer } from './packet-buffer.ts'

export interface GameCodecs {
  readonly encoder: SnapshotEncoder
  /** Undefined if the game has a prior that its author trained. */
  readonly learner: CompressionPriorLearner | undefined
  readonly inputCodec: InputCodec
  /** The first fields of the input message that was read last. */
  readonly inputHead: InputMessageHead
  readonly reader: ByteReader
  readonly memory: PacketBuffer
}

export function makeGameCodecs(game: CompiledGame): GameCodecs {
  const encoder = new SnapshotEncoder(game)
  return {
    encoder,
    learner: game.prior === '' ? new CompressionPriorLearner(encoder) : undefined,
    inputCodec: new InputCodec(game),
    inputHead: createInputHead(game),
    reader: new ByteReader(),
    memory: new PacketBuffer(),
  }
}
