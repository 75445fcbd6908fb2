/** Browsers get this instead of `shard-support-node.ts`, so that their bundles lack the code that converts matches. */
export const HAS_SHARDS: boolean = false
/** A server in a page has no other rooms that could wait for a level, so it packs that at once. */
export const LEVEL_STEPS: typeof import('./shard-support-node.ts').LEVEL_STEPS = undefined
