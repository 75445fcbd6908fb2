/**
 * Records which bugs have thrown under which code, so that an old bug is no evidence against a new release. The list
 * travels in the head of each room's copies.
 */
import { hashText } from '@tickmesh/shared/internal'
import type { BugRecord } from '../../room/backup/keyframe-header.ts'

/** Beyond it, the oldest are forgotten. */
const MAX_KEPT = 32
/** Replaces the code if the bug has thrown long after a deploy. Returning to that code is then no new release either. */
const LONG_RUNNING = 0

export function recordOf(bug: number, code: string, isNewRelease: boolean): BugRecord {
  return [bug, isNewRelease ? hashText(code) >>> 0 : LONG_RUNNING]
}

export function withBugs(known: readonly BugRecord[], more: readonly BugRecord[]): readonly BugRecord[] {
  const added = more.filter(([bug, code]) => !known.some((other) => other[0] === bug && other[1] === code))
  return added.length === 0 ? known : [...known, ...added].slice(-MAX_KEPT)
}

export function isOldBug(known: readonly BugRecord[], bug: number, code: string): boolean {
  const [, own] = recordOf(bug, code, true)
  return known.some(([other, under]) => other === bug && under !== own)
}
