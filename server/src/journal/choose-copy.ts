/** Chooses among the copies of a room, by what they record. A file's time says nothing: copying a file changes it. */
import { compareEpochs, type RoomEpoch } from './owner-epoch.ts'

/**
 * Ranks one owner's copies. A source later in this list has all confirmed output, whatever its tick. A sibling's journal may
 * have grown since it was read, and a standby resumes sooner than a journal.
 */
const SOURCES = ['unfinished-migration', 'stored', 'standby', 'journal-of-every-tick', 'stopped-room'] as const
/** Ranks copies of the same tick. More versions of the game can read a layout that is later in this list. */
const LAYOUTS = ['ticks', 'keyframe', 'keyframe-with-way-back'] as const

export interface RecordedCopy {
  readonly epoch: RoomEpoch
  readonly tick: number
  readonly source?: (typeof SOURCES)[number]
  readonly layout?: (typeof LAYOUTS)[number]
}

/** Returns the copy of the latest owner, and then the best by source, tick and layout. In a tie, the first copy wins. */
export function chooseCopy<Copy extends RecordedCopy>(copies: readonly (Copy | undefined)[]): Copy | undefined {
  let best: Copy | undefined
  for (const copy of copies) if (copy !== undefined && (best === undefined || compare(copy, best) > 0)) best = copy
  return best
}

function compare(a: RecordedCopy, b: RecordedCopy): number {
  return (
    compareEpochs(a.epoch, b.epoch) ||
    SOURCES.indexOf(a.source ?? 'stored') - SOURCES.indexOf(b.source ?? 'stored') ||
    a.tick - b.tick ||
    LAYOUTS.indexOf(a.layout ?? 'ticks') - LAYOUTS.indexOf(b.layout ?? 'ticks')
  )
}
