/** Options that programs for an earlier release may still have, and what to write instead. */

const NO_COPIES =
  'Delete it: edits and migrations now always apply at once. If the rules copy a character into fields and write it back, declare those fields in `savedFields`.'

export const REMOVED_OPTIONS: ReadonlyMap<string, string> = new Map([
  ['readOnlyCopies', NO_COPIES],
  ['keepCopies', NO_COPIES],
])
