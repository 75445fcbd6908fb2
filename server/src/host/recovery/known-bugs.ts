/**
 * Records which bugs have thrown under which code, so that an old bug is no evidence against a new release. The list
 * travels in the head of each room's copies.
 */
import { hashText } from '@tickmesh/shared/internal'
import { errorOf } from '../../log/game-error-log-line.ts'
import type { BugRecord } from '../../room/backup/keyframe-header.ts'
import type { Culprit } from '../../room/rules/culprit.ts'

/** Beyond it, the oldest are forgotten. */
const MAX_KEPT = 32
/** Replaces the code if the bug has thrown long after a deploy. Returning to that code is then no new release either. */
const LONG_RUNNING = 0

/** Hashes what has thrown, and its message. Ids and line numbers differ between rooms and releases, so they do not count. */
export function bugOf(culprit: Culprit | 'interest', error: unknown): number {
  const place = culprit === 'interest' ? [culprit] : [culprit.kind, nameOf(culprit), culprit.command]
  return hashText(`${place} ${errorOf(error).message.replace(/\d+/g, '')}`) >>> 0
}

function nameOf(culprit: Culprit): string {
  if (culprit.kind === 'timer') return culprit.timer.name
  // Other buttons may be pressed in the same tick, so a press has no name here.
  return culprit.kind === 'step' ? culprit.type : ''
}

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
