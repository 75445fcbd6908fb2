/** How a server packs and unpacks levels: in steps, unless it runs in a page. */
import type { CompiledGame, IncrementalWork, PackedLevel } from '@tickmesh/shared/internal'
import { LEVEL_STEPS } from '#shards'

type Declared = NonNullable<CompiledGame['level']>

/** Returns the frozen data with which the room plays. Throws BAD_ARGUMENT or TOO_LARGE. */
export function takeLevel(declared: Declared, given: unknown): object {
  return (LEVEL_STEPS?.beginLevel(given) ?? declared.pack(given)).data
}

/** `data` must come from `takeLevel`. */
export function* packTaken(declared: Declared, data: object): IncrementalWork<PackedLevel> {
  if (LEVEL_STEPS) yield* LEVEL_STEPS.finishLevel(data)
  return declared.pack(data)
}

export function* readLevel(declared: Declared, bytes: Uint8Array): IncrementalWork<PackedLevel | undefined> {
  return LEVEL_STEPS ? yield* LEVEL_STEPS.unpackLevelInSteps(bytes) : declared.unpack(bytes)
}
