/**
 * Nested plain data that the rules change in place, as a part of their call's transaction. All other code sees only
 * committed versions. These never change, so it can keep one, and find what differs in a later one by identity.
 */
import { NetError } from '@tickmesh/shared'
import { type Container, isContainer } from './containers.ts'
import type { DataFormat } from './data-format.ts'
import { Draft, type DraftTree } from './draft.ts'
import { proxyOf, renewProxy } from './draft-proxy.ts'
import type { Editor } from './editor.ts'
import type { Version } from './frozen-versions.ts'
import { letStructuredCloneCopyDrafts } from './structured-clone-of-drafts.ts'

/** The room's `Transaction`. */
interface StateTransaction {
  readonly editor: Editor
  onUndo(undo: () => void): void
  onCommit(action: () => void): void
  beforeMessage(flusher: () => void): void
}

export interface StateParts<V extends Version> {
  readonly format: DataFormat
  readonly transaction: StateTransaction
  /** If true, no version shows the middle of a call. A message that follows the call's first write comes after all its changes. */
  readonly showsOnlyResults?: boolean
  /** Runs before each write, and may refuse it. */
  enter(): void
  /** True once the data's owner is leaving the room. Its objects may then be put elsewhere without being removed. */
  isLeaving?(): boolean
  /** Returns the version for `data`, which contains drafts. Throws if that is not allowed, which fails the call. */
  next(data: object, before: V): V
}

export class PlainState<V extends Version> implements DraftTree {
  committed: V
  readonly root: Draft
  readonly format: DataFormat
  readonly editor: Editor
  readonly givesAwayDrafts = false
  readonly #parts: StateParts<V>
  /** The newest version. Only an open transaction can have a newer one than `committed`. */
  #latest: V
  #prepared: V
  #isEditing = false
  /** Set from a write until it is checked. It then gets the version that the commit shows. */
  #publish: ((version: V) => void) | undefined = undefined

  constructor(initial: V, parts: StateParts<V>) {
    letStructuredCloneCopyDrafts()
    this.committed = initial
    this.#latest = initial
    this.#prepared = initial
    this.#parts = parts
    this.format = parts.format
    this.editor = parts.transaction.editor
    this.root = new Draft(this, initial.value)
  }

  /** The data for the rules to read and change. */
  get draft(): Container {
    return proxyOf(this.root)
  }

  /** The same for code that only reads. It is frozen, and has no proxies, unless the running call has changed it. */
  get current(): object {
    return this.#isEditing ? this.draft : this.#latest.value
  }

  get isCurrent(): boolean {
    return this.#parts.isLeaving?.() !== true
  }

  /** Replaces the properties in `patch` with copies; undefined removes one. If this throws, it has changed nothing. */
  merge(patch: Readonly<Record<string, unknown>>): void {
    const { root, editor } = this
    this.beforeWrite(root, true)
    const slots = root.open()
    const version = this.#parts.next({ ...slots, ...patch }, this.#latest)
    // Rules may compare the root that they have read before with the new one.
    if (root.proxy !== undefined) this.#parts.transaction.onUndo(renewProxy(root))
    for (const [key, given] of Object.entries(patch)) {
      const slot = slots[key]
      if (isContainer(given) && slot instanceof Draft && slot.proxy === given) continue
      editor.edit.touch(root, key)
      if (given === undefined) delete slots[key]
      else slots[key] = editor.slotFor(version.value[key], root)
    }
    this.#checked(version)
  }

  /** Continues with other data. Call this outside of the rules' calls. */
  replace(version: V): void {
    this.committed = version
    this.#latest = version
    this.root.rebase(version.value)
  }

  beforeWrite(_draft: Draft, isChange: boolean): void {
    this.#parts.enter()
    if (isChange && this.#publish === undefined) this.#beginWrites()
  }

  #beginWrites(): void {
    const { transaction, showsOnlyResults } = this.#parts
    if (!this.#isEditing) {
      const before = this.#latest
      this.#isEditing = true
      this.editor.edit.trees.push(this)
      transaction.onUndo(() => this.#discard(before))
    }
    this.#publish = this.#reservePublication()
    if (showsOnlyResults !== true) transaction.beforeMessage(() => this.#flush())
  }

  prepare(): object {
    this.#prepared = this.#parts.next(this.root, this.#latest)
    return this.#prepared.value
  }

  finished(): void {
    // The rules may have changed an assigned object since the last write that came through here.
    if (this.#prepared !== this.#latest) this.#publish ??= this.#reservePublication()
    this.#checked(this.#prepared)
    this.#isEditing = false
  }

  /** A change keeps its place among the call's output, so that clients have it before a message that follows it. */
  #reservePublication(): (version: V) => void {
    let reserved: V | undefined
    let isCommitted = false
    this.#parts.transaction.onCommit(() => {
      isCommitted = true
      this.committed = reserved ?? this.committed
    })
    return (version) => {
      reserved = version
      if (isCommitted) this.committed = version
    }
  }

  #checked(version: V): void {
    this.#latest = version
    this.#publish?.(version)
    this.#publish = undefined
  }

  #flush(): void {
    if (this.#publish === undefined) return
    try {
      this.#checked(this.#parts.next(this.root, this.#latest))
    } catch (error) {
      // Only the end of the call must be within the limits. The message then comes with the version of that end.
      if (!(error instanceof NetError)) throw error
    }
  }

  #discard(before: V): void {
    this.#latest = before
    this.#isEditing = false
    this.#publish = undefined
  }
}
