/** The game `ferry`, with a predicted raft and an event. Stored files belong to it, so it must not change. */
import { ferryWith } from './ferry.ts'

export const programWith = (options: object, hasBug: boolean) => ferryWith(options, hasBug, true)
