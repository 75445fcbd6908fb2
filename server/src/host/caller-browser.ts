/** Browsers get this instead of `caller-node.ts`. They can neither follow code past an `await`, nor read a promise's state. */
import type { Caller } from '../room/api/departed-player-guard.ts'

export const caller: Caller | undefined = undefined
