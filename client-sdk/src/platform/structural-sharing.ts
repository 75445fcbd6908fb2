/**
 * New versions of plain data. Clients keep a version and compare it with the next one. So a version never changes, and
 * what is equal in both is the same object.
 */

import { type AttributePatch, hasOwn } from '@tickmesh/shared/internal'

type Attributes = Readonly<Record<string, unknown>>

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
  let isSame = keys.length === Object.keys(before).length
  for (const [at, key] of keys.entries()) {
    parts[key] = moved[at] ?? shareUnchanged(before[key], parts[key])
    if (parts[key] !== before[key]) isSame = false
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

/** Returns undefined if the patch changes an object that does not exist. */
function afterPatch(before: Attributes, { unset = [], set = {}, in: inside = {} }: AttributePatch) {
  const removed = unset.filter((key) => hasOwn(before, key))
  const changed: Record<string, unknown> = {}
  for (const [key, value] of Object.entries(set)) {
    const now = shareUnchanged(before[key], value)
    if (now !== before[key]) changed[key] = now
  }
  for (const [key, inner] of Object.entries(inside)) {
    const there = hasOwn(before, key) ? before[key] : undefined
    const now: Attributes | undefined = isNested(there) && !Array.isArray(there) ? afterPatch(there, inner) : undefined
    if (now === undefined) return undefined
    if (now !== there) changed[key] = now
  }
  if (removed.length === 0 && Object.keys(changed).length === 0) return before
  const after: Record<string, unknown> = { ...before, ...changed }
  for (const key of removed) delete after[key]
  return after
}
