/** What `onSuspicion` can report. inputs/cheat-suspicion-counters.ts counts them by their index. */
export const SUSPICION_KINDS = [
  'stamp-clamped',
  'press-refused',
  'input-ignored',
  'press-too-fast',
  'delay-too-long',
  'ack-impossible',
  'input-contradicts',
  'input-withheld',
] as const

export type SuspicionKind = (typeof SUSPICION_KINDS)[number]
