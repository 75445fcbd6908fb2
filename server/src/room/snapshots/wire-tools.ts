/**
 * The codecs and the temporary memory for one game. All rooms of a process share them, because they remember nothing
 * between two calls.
 */
import {
  ByteReader,
  type CompiledGame,
  createInputHead,
  InputCodec,
  type InputMessageHead,
  SnapshotEncoder,
} from '@tickmesh/shared/internal'
import { FrameMemory } from './frame-memory.ts'

export interface WireTools {
  readonly encoder: SnapshotEncoder
  readonly inputCodec: InputCodec
  /** The first fields of the input message that was read last. */
  readonly inputHead: InputMessageHead
  readonly reader: ByteReader
  readonly memory: FrameMemory
}

export function makeWireTools(game: CompiledGame): WireTools {
  return {
    encoder: new SnapshotEncoder(game),
    inputCodec: new InputCodec(game),
    inputHead: createInputHead(game),
    reader: new ByteReader(),
    memory: new FrameMemory(),
  }
}
