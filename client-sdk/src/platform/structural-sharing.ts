/**
 * New versions of plain data. Clients keep a version and compare it with the next one. So a version never changes, and
 * what is equal in both is the same object.
 */

import { type AttributePatch, getOwn, reshaped, setOwn } from '@tickmesh/shared/internal'

type Attributes = Readonly<Record<string, unknown>>

const ARRIVING = /* @__PURE__ */ Symbol()

const isNested = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

/**
 * Returns `before` if `after` is equal to it. Otherwise returns `after`, in which equal parts are replaced by those of
 * `before`. This changes `after`, so no other code may use it.
 */
export function shareUnchanged<Value>(before: unknown, after: Value): Value {
  if (!isNested(before) || !isNested(after) || Array.isArray(before) !== Array.isArray(after)) return after
  const moved = Array.isArray(before) && Array.isArray(after) ? movedItems(before, after) : []
  const parts: Record<string, unknown> = after
  const keys = Object.keys(parts)
  const oldKeys = Object.keys(before)
  let isSame = keys.length === oldKeys.length
  for (const [at, key] of keys.entries()) {
    parts[key] = moved[at] ?? shareUnchanged(getOwn(before, key), parts[key])
    if (key !== oldKeys[at] || parts[key] !== before[key]) isSame = false
  }
  return isSame ? (before as Value) : after
}

/**
 * For each item of the list `after`: the equal object that had another place in `before`, if there is one. Each is used
 * once, so that a second equal item is a new object. This takes time in proportion to the size of the lists.
 */
function movedItems(before: readonly unknown[], after: readonly unknown[]): readonly unknown[] {
  const old = before.map(textOf)
  const now = after.map(textOf)
  const free = new Map<string | undefined, unknown[]>()
  old.forEach((text, at) => {
    if (text === undefined || text === now[at]) return
    const same = free.get(text)
    if (same === undefined) free.set(text, [before[at]])
    else same.push(before[at])
  })
  return now.map((text, at) => (text === old[at] ? undefined : free.get(text)?.shift()))
}

const textOf = (item: unknown) => (isNested(item) ? JSON.stringify(item) : undefined)

/** The attributes after a patch, or `before` if it changes nothing or does not fit. */
export function patched(before: Attributes, patch: AttributePatch): Attributes {
  return afterPatch(before, patch) ?? before
}

/** Returns undefined if the patch changes an object or item that does not exist. */
function afterPatch(before: unknown, patch: AttributePatch): Attributes | undefined {
  const after = reshaped(before, patch)
  if (after === undefined || !isNested(before)) return undefined
  const { set = {}, in: inside = {} } = patch
  if (Array.isArray(before)) setItems(before, after, set)
  else for (const [key, value] of Object.entries(set)) setOwn(after, key, shareUnchanged(getOwn(before, key), value))
  for (const [key, inner] of Object.entries(inside)) {
    const part = afterPatch(getOwn(after, key), inner)
    if (part === undefined) return undefined
    setOwn(after, key, part)
  }
  return hasSameParts(before, after) ? before : after
}

function hasSameParts(before: Attributes, after: Attributes): boolean {
  // `Object.keys` would make a string for each item.
  if (Array.isArray(before) && Array.isArray(after))
    return before.length === after.length && after.every((item, at) => item === before[at])
  const [keys, oldKeys] = [Object.keys(after), Object.keys(before)]
  return keys.length === oldKeys.length && keys.every((key, at) => key === oldKeys[at] && after[key] === before[key])
}

/** An item that has moved in a list arrives anew. So the new items are compared with all that the list has lost. */
function setItems(before: readonly unknown[], after: Record<string, unknown>, set: Attributes): void {
  const keys = Object.keys(set)
  if (keys.length === 0) return
  for (const key of keys) after[key] = ARRIVING
  // A patch keeps the order of the items that stay.
  const staying = Object.values(after).filter((item) => item !== ARRIVING)
  const lost: unknown[] = []
  for (const [at, item] of before.entries()) if (item !== staying[at - lost.length]) lost.push(item)
  const items = shareUnchanged(lost, Object.values(set))
  for (const [at, key] of keys.entries()) after[key] = items[at]
}
