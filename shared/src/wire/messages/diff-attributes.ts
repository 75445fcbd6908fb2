/**
 * Makes the patch between two versions of attributes, of a private state or of a view. Parts that both share are skipped,
 * so it costs what has changed.
 */
import type { Plain } from '../../game/inferred-types.ts'
import { hasOwn } from '../../platform/has-own.ts'
import type { AttributePatch, Splice } from './attribute-patch.ts'
import { copyPlain, equalPlain, isObject, keysOf, setOwn } from './plain-data.ts'
import { isWellFormed } from './well-formed-unicode.ts'

type Values = Readonly<Record<string, unknown>>
type List = readonly unknown[]

/** How many items the search for an insertion or a removal looks ahead. */
const MAX_GAP = 16

type Difference = AttributePatch | 'whole' | undefined

/** The differences of frozen parts, by their new version. Many players' views share such parts. */
export type SharedDifferences = Map<unknown, { readonly was: unknown; readonly difference: Difference }>

interface Style {
  readonly shared?: SharedDifferences | undefined
  /** True if the patch may depend on which objects are identical, and not only on the values. */
  readonly followsObjects: boolean
  /** True if the keys of an object must be in the same order after the patch. */
  readonly keepsOrder: boolean
  /** Whether a list is better sent whole. `added` counts the items that the patch sets. */
  prefersWhole(length: number, added: number, splices: number): boolean
}

const OF_ATTRIBUTES: Style = {
  followsObjects: true,
  keepsOrder: true,
  prefersWhole: (length, added, splices) => added + splices > Math.max(1, length / 2) || length === 0,
}
const OF_STATES: Style = { followsObjects: false, keepsOrder: true, prefersWhole: (length, added) => added === length }
const OF_VIEWS: Style = { ...OF_STATES, keepsOrder: false }

function isEqual(a: unknown, b: unknown, { keepsOrder }: Style): boolean {
  return a === b || (equalPlain(a, b) && (!keepsOrder || JSON.stringify(a) === JSON.stringify(b)))
}

class PatchBuilder {
  unset: readonly string[] = []
  readonly splice: Splice[] = []
  readonly set: Record<string, Plain> = {}
  readonly inside: Record<string, AttributePatch> = {}

  compare(key: string | number, was: unknown, now: unknown, style: Style, hasMoved = false): void {
    if (was === now) return
    const patch = hasMoved ? 'whole' : diffInside(was, now, style)
    if (patch === 'whole') {
      if (was === undefined || !isEqual(was, now, style)) setOwn(this.set, key, copyPlain(now))
    } else if (patch !== undefined) setOwn(this.inside, key, patch)
  }

  /** Undefined if it changes nothing. */
  get patch(): AttributePatch | undefined {
    const { unset, splice, set, inside } = this
    const patch = {
      ...(unset.length > 0 && {
        unset: unset.every(isWellFormed) ? unset : Object.fromEntries(unset.map((key) => [key, null])),
      }),
      ...(splice.length > 0 && { splice }),
      ...(Object.keys(set).length > 0 && { set }),
      ...(Object.keys(inside).length > 0 && { in: inside }),
    }
    return Object.keys(patch).length > 0 ? patch : undefined
  }
}

/**
 * Returns the patch that turns `before` into `after`, or undefined if they are equal. Both must be plain data. The patch
 * keeps the order of keys, on which the rules may depend: it unsets and sets a key that has moved.
 */
export function diffAttributes(before: Values, after: Values): AttributePatch | undefined {
  return diffObject(before, after, OF_ATTRIBUTES)
}

/** The patch depends only on the values, not on the order of keys, so it reveals nothing of how they were computed. */
export function diffViews(before: Values, after: Values, shared?: SharedDifferences): AttributePatch | undefined {
  return diffObject(before, after, { ...OF_VIEWS, shared })
}

/** Like `diffAttributes`. The patch is for copies of the room, which need not recognize a moved object. */
export function diffStates(before: Values, after: Values): AttributePatch | undefined {
  return diffObject(before, after, OF_STATES)
}

function diffInside(was: unknown, now: unknown, style: Style): Difference {
  const { shared } = style
  if (shared === undefined || typeof now !== 'object' || !Object.isFrozen(now)) return diffParts(was, now, style)
  const known = shared.get(now)
  if (known !== undefined && known.was === was) return known.difference
  const difference = diffParts(was, now, style)
  shared.set(now, { was, difference })
  return difference
}

function diffParts(was: unknown, now: unknown, style: Style): Difference {
  if (isObject(was) && isObject(now)) return diffObject(was, now, style)
  return Array.isArray(was) && Array.isArray(now) ? diffList([...was], [...now], style) : 'whole'
}

function diffObject(before: Values, after: Values, style: Style): AttributePatch | undefined {
  const built = new PatchBuilder()
  const [oldKeys, keys] = [keysOf(before), keysOf(after)]
  const moved = style.keepsOrder ? movedKeys(oldKeys, keys) : undefined
  for (const key of keys)
    built.compare(key, hasOwn(before, key) && !moved?.has(key) ? before[key] : undefined, after[key], style)
  built.unset = oldKeys.filter((key) => !hasOwn(after, key) || after[key] === undefined || moved?.has(key))
  return built.patch
}

/** The keys from the first one that is new or out of order. Setting them appends them. */
function movedKeys(before: readonly string[], after: readonly string[]): ReadonlySet<string> | undefined {
  let from = 0
  for (const [at, key] of after.entries()) {
    // An object keeps such keys in numeric order, wherever they are added.
    if (key !== before[from] && isIndex(key)) continue
    from = before.indexOf(key, from) + 1
    if (from === 0) return new Set(after.slice(at))
  }
  return undefined
}

function isIndex(key: string): boolean {
  return `${Number(key) >>> 0}` === key && key !== '4294967295'
}

/** Pass copies of frozen arrays, which are slow to read. */
function diffList(before: List, after: List, style: Style): Difference {
  const built = new PatchBuilder()
  let [from, at] = [0, 0]
  while (from < before.length || at < after.length) {
    const isInBoth = from < before.length && at < after.length
    if (isInBoth && isEqual(before[from], after[at], style)) {
      from++
      at++
      continue
    }
    const [removed, added] = isInBoth ? gapAt(before, from, after, at) : [before.length - from, after.length - at]
    if (removed + added > 0) {
      built.splice.push([at, removed, added])
      for (const end = at + added; at < end; at++) built.set[at] = copyPlain(after[at])
      from += removed
      continue
    }
    // A moved object is sent whole, so that a client recognizes it.
    const hasMoved = style.followsObjects && typeof after[at] === 'object' && before.includes(after[at])
    built.compare(at, before[from++], after[at], style, hasMoved)
    at++
  }
  return style.prefersWhole(after.length, Object.keys(built.set).length, built.splice.length) ? 'whole' : built.patch
}

/** The items at `from` and `at` differ. Returns how many were removed or added there; none if the item itself has changed. */
function gapAt(before: List, from: number, after: List, at: number): readonly [removed: number, added: number] {
  const meet = (removed: number, added: number) =>
    from + removed < before.length && equalPlain(before[from + removed], after[at + added])
  const surplus = before.length - from - (after.length - at)
  const [removed, added] = [Math.max(0, surplus), Math.max(0, -surplus)]
  if (surplus !== 0 && meet(removed, added)) return [removed, added]
  if (meet(1, 1)) return [0, 0]
  for (let gap = 1; gap <= MAX_GAP; gap++) {
    if (meet(gap, 0)) return [gap, 0]
    if (meet(0, gap)) return [0, gap]
  }
  return [0, 0]
}
