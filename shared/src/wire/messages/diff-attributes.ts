/**
 * Makes the patch between two versions of attributes, of a private state or of a view. Parts that both share are skipped,
 * so it costs what has changed.
 */
import type { Plain } from '../../game/inferred-types.ts'
import { hasOwn } from '../../platform/has-own.ts'
import { type AttributePatch, MAX_PATCH_NESTING, type Splice } from './attribute-patch.ts'
import { copyPlain, equalPlain, isObject, keysOf, MAX_PLAIN_DEPTH } from './plain-data.ts'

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
  isEqual(a: unknown, b: unknown): boolean
  /** Whether a list is better sent whole. `added` counts the items that the patch sets. */
  prefersWhole(length: number, added: number, splices: number): boolean
}

const OF_ATTRIBUTES: Style = {
  followsObjects: true,
  keepsOrder: false,
  isEqual: equalPlain,
  prefersWhole: (length, added, splices) => added + splices > Math.max(1, length / 2) || length === 0,
}
const OF_VIEWS: Style = { ...OF_ATTRIBUTES, followsObjects: false, prefersWhole: (length, added) => added === length }
const OF_STATES: Style = { ...OF_VIEWS, keepsOrder: true, isEqual: equalInOrder }
/** With more levels, a patch would be nested too deeply for a control message. */
const MAX_STATE_NESTING = 6

function equalInOrder(a: unknown, b: unknown): boolean {
  return a === b || (equalPlain(a, b) && JSON.stringify(a) === JSON.stringify(b))
}

class PatchBuilder {
  unset: readonly string[] = []
  readonly splice: Splice[] = []
  readonly set: Record<string, Plain> = {}
  readonly inside: Record<string, AttributePatch> = {}

  /** `nesting` is how many levels of `in` may still follow. */
  compare(key: string | number, was: unknown, now: unknown, nesting: number, style: Style): void {
    if (was === now) return
    const patch = nesting > 0 ? diffInside(was, now, nesting - 1, style) : 'whole'
    if (patch === 'whole') {
      if (was === undefined || !style.isEqual(was, now)) this.set[key] = copyPlain(now)
    } else if (patch !== undefined) this.inside[key] = patch
  }

  /** Undefined if it changes nothing. */
  get patch(): AttributePatch | undefined {
    const { unset, splice, set, inside } = this
    const patch = {
      ...(unset.length > 0 && { unset }),
      ...(splice.length > 0 && { splice }),
      ...(Object.keys(set).length > 0 && { set }),
      ...(Object.keys(inside).length > 0 && { in: inside }),
    }
    return Object.keys(patch).length > 0 ? patch : undefined
  }
}

/** Returns the patch that turns `before` into `after`, or undefined if they are equal. Both must be plain data. */
export function diffAttributes(before: Values, after: Values): AttributePatch | undefined {
  return diffObject(before, after, MAX_PATCH_NESTING, OF_ATTRIBUTES)
}

/** Like `diffAttributes`. The patch depends only on the values, so it reveals nothing of how they were computed. */
export function diffViews(before: Values, after: Values, shared?: SharedDifferences): AttributePatch | undefined {
  return diffObject(before, after, MAX_PLAIN_DEPTH, { ...OF_VIEWS, shared })
}

/** Like `diffAttributes`. The patch keeps the order of keys, on which the rules may depend: it unsets and sets a key that has moved. */
export function diffStates(before: Values, after: Values): AttributePatch | undefined {
  return diffObject(before, after, MAX_STATE_NESTING, OF_STATES)
}

function diffInside(was: unknown, now: unknown, nesting: number, style: Style): Difference {
  const { shared } = style
  if (shared === undefined || typeof now !== 'object' || !Object.isFrozen(now))
    return diffParts(was, now, nesting, style)
  const known = shared.get(now)
  if (known !== undefined && known.was === was) return known.difference
  const difference = diffParts(was, now, nesting, style)
  shared.set(now, { was, difference })
  return difference
}

function diffParts(was: unknown, now: unknown, nesting: number, style: Style): Difference {
  if (isObject(was) && isObject(now)) return diffObject(was, now, nesting, style)
  return Array.isArray(was) && Array.isArray(now) ? diffList([...was], [...now], nesting, style) : 'whole'
}

function diffObject(before: Values, after: Values, nesting: number, style: Style): AttributePatch | undefined {
  const built = new PatchBuilder()
  const [oldKeys, keys] = [keysOf(before), keysOf(after)]
  const moved = style.keepsOrder ? movedKeys(oldKeys, keys) : undefined
  for (const key of keys)
    built.compare(key, hasOwn(before, key) && !moved?.has(key) ? before[key] : undefined, after[key], nesting, style)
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
function diffList(before: List, after: List, nesting: number, style: Style): Difference {
  const built = new PatchBuilder()
  let [from, at] = [0, 0]
  while (from < before.length || at < after.length) {
    const isInBoth = from < before.length && at < after.length
    if (isInBoth && (before[from] === after[at] || style.isEqual(before[from], after[at]))) {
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
    built.compare(at, before[from++], after[at], hasMoved ? 0 : nesting, style)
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
