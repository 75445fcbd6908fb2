/**
 * Finds a write to an object that the rules have assigned in an earlier call. The data has only a copy, so that write would
 * be lost. The object cannot be frozen to prevent it, because it is theirs.
 */
import { NetError } from '@tickmesh/shared'
import { type Container, copyOf, hasItemsOf, sizeOf } from './containers.ts'
import { type Draft, isAttached, pathOf, treeOf } from './draft.ts'
import { showsWritesOfLoan } from './loan.ts'

/** Each call compares this many values at most. The oldest objects are then forgotten. */
const MAX_WATCHED_VALUES = 500

interface Watched {
  readonly object: Container
  readonly items: Container
  readonly size: number
  readonly copy: Draft
}

export class AssignedObjects {
  /** Those that are forgotten last come first. */
  #watched: Watched[] = []

  /** `copies` has the objects of an edit that has ended, each before its parts. */
  add(copies: ReadonlyMap<Container, Draft>): void {
    if (copies.size === 0) return
    const watched: Watched[] = []
    let room = MAX_WATCHED_VALUES
    for (const [object, copy] of copies) {
      if (room === 0) break
      if (!isInUse(copy)) continue
      const size = sizeOf(object)
      if (size >= room) continue
      room -= size + 1
      watched.push({ object, items: copyOf(object), size, copy })
    }
    // A copy that has been removed may come back, so it gets the room that is left.
    for (const isWanted of [true, false])
      for (const older of this.#watched) {
        if (older.size >= room || isInUse(older.copy) !== isWanted) continue
        room -= older.size + 1
        watched.push(older)
      }
    this.#watched = watched
  }

  isCopyOf(draft: Draft, object: object): boolean {
    return this.#watched.some((one) => one.copy === draft && one.object === object)
  }

  /** Throws once for each write. */
  refuseChanged(): void {
    const lost = this.forgetChanged()
    if (lost === undefined) return
    const path = pathOf(lost)
    throw new NetError(
      'BAD_STATE',
      `the rules have changed an object that an earlier call had assigned. ${path} is only a copy of it, so the write would be lost.`,
      `Write to ${path} instead. If the two should differ, assign a \`structuredClone\` of the object.`,
    )
  }

  /** Returns the copy of an object that has changed, if the data still has one. */
  forgetChanged(): Draft | undefined {
    let lost: Draft | undefined
    for (let at = this.#watched.length - 1; at >= 0; at--) {
      const { object, items, size, copy } = this.#watched[at] as Watched
      // A call of another room, which has called this one, may be using the same constant.
      if (hasItemsOf(object, items, size) || showsWritesOfLoan(object)) continue
      this.#watched.splice(at, 1)
      if (isInUse(copy)) lost = copy
    }
    return lost
  }
}

function isInUse(draft: Draft): boolean {
  return isAttached(draft) && treeOf(draft).isCurrent
}
