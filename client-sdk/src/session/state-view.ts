/** This client's view of the room's private state. Each change makes a new object, in which unchanged parts stay the same. */
import type { AttributePatch, CompiledGame } from '@tickmesh/shared/internal'
import { Listeners } from '../api/listeners.ts'
import { frozen } from '../platform/read-only.ts'
import { patched, shareUnchanged } from '../platform/structural-sharing.ts'

type Values = Readonly<Record<string, unknown>>

export class StateView {
  readonly listeners = new Listeners<[]>()
  now: Values = frozen({})
  /** True while the first view is still to come. */
  isAwaited: boolean
  readonly #declared: CompiledGame['state']

  constructor(declared: CompiledGame['state'], welcome: { readonly sendsView?: boolean }) {
    this.#declared = declared
    this.isAwaited = welcome.sendsView === true
  }

  /** Returns false if the message is malformed. */
  receive(bytes: Uint8Array): boolean {
    const before = this.now
    const read = this.#declared?.unpack(before, bytes)
    if (read === undefined) return false
    const patch: AttributePatch = read.patch
    const now = read.isWhole ? shareUnchanged(before, patch.set ?? {}) : withSortedKeys(patched(before, patch), patch)
    this.now = frozen(now)
    this.isAwaited = false
    if (this.now !== before) this.listeners.call()
    return true
  }
}

/** A patch adds keys at the end. Sorted, they are in the same order as after a reload. This changes the new objects in `value`. */
function withSortedKeys(value: Values, { set = {}, in: inside = {} }: AttributePatch): Values {
  // The patch has left this part as it was.
  if (!Object.isExtensible(value)) return value
  const parts: Record<string, unknown> = value
  for (const [key, inner] of Object.entries(inside)) parts[key] = withSortedKeys(parts[key] as Values, inner)
  if (Array.isArray(value) || Object.keys(set).length === 0) return value
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
}
