import { hash32 } from '../../math/random.ts'
import type { SecretSource } from '../../sim/secret-draws.ts'

/** `ctx.secretRandom` up to 0.9.0, whose files have a seed in place of the draws. A player can reverse this hash. */
export function formerSecretSource(secretSeed: number): SecretSource {
  return { bitsAt: (tick, entity, index) => hash32(secretSeed, tick, entity, index < 0 ? ~index : index) | 0 }
}
