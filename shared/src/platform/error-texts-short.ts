/**
 * What `#texts` is under the build conditions `browser` and `production`, which Vite and webpack set by themselves. It
 * saves bytes in pages. error-texts-full.ts explains the values.
 */
export const FULL_TEXTS = false
/** A server checks its definition, and refuses pages whose definition differs. */
export const CHECKS_DEFINITIONS = false
