import { beginLevel, finishLevel, unpackLevelIncrementally } from '@tickmesh/shared/internal'

/** A server outside of a page may be a shard, and get matches of other versions. */
export const HAS_SHARDS: boolean = true

const STEPS = { beginLevel, finishLevel, unpackLevelInSteps: unpackLevelIncrementally }
export const LEVEL_STEPS: typeof STEPS | undefined = STEPS
