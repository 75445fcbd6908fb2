/**
 * A hash of the results of all math functions, which must be the same in every JavaScript engine. If it changes,
 * simulations compute something else than before, and old journals cannot be replayed any more.
 */

export const GOLDEN_MATH_FINGERPRINT = 0xccad5a59
export const GOLDEN_MESH_FINGERPRINT = 0xcede0c60
/** Recordings of released versions depend on this one, so it never changes. */
export const GOLDEN_MESH_FINGERPRINT_OF_REVISION_3 = 0xdc6cdfa1
