/**
 * Nested plain data that the rules change in place, as a part of their call's transaction. All other code sees only
 * committed versions. These never change, so it can keep one, and find what differs in a later one by identity.
 */
import { NetError } from '@tickmesh/shared'
import { type Container, isContainer, type WriteGate } from './draft-node.ts'
import { DraftTree } from './draft-tree.ts'

export interface Version {
  /** Made by `nextVersion`. */
  readonly value: Readonly<Record<string, unknown>>
}

/** The room's `Transaction`. */
interface StateTransaction {
  onUndo(undo: () => void): void
  onCommit(action: () => void): void
  beforeEnd(finisher: () => void): void
  beforeMessage(flusher: () => void): void
}

export interface StateParts<V extends Version> {
  /** What the rules call the data, such as `room.attributes`. */
  readonly name: string
  readonly transaction: StateTransaction
  /** If true, no version shows the middle of a call. A message that follows the call's first write comes after all its changes. */
  readonly showsOnlyResults?: boolean
  /** Runs before each write, and may refuse it. */
  enter(): void
  /** Returns the version for `data`, which contains drafts. Throws if that is not allowed, which fails the call. */
  next(data: Readonly<Record<string, unknown>>, before: V): V
}

export class PlainState<V extends Version> implements WriteGate {
  committed: V
  readonly #parts: StateParts<V>
  /** The newest version. Only an open transaction can have a newer one than `committed`. */
  #latest: V
  #tree: DraftTree | undefined = undefined
  #isEditing = false
  #isWriting = false
  /** Whether the rules have got the newest proxy of the root. */
  #isShown = false
  /** Set from a write until it is checked. It then gets the version that the commit shows. */
  #publish: ((version: V) => void) | undefined = undefined

  constructor(initial: V, parts: StateParts<V>) {
    this.committed = initial
    this.#latest = initial
    this.#parts = parts
  }

  /** The data for the rules to read and change. */
  get draft(): Container {
    this.#isShown = true
    return this.#drafts.root.proxy
  }

  /** The same for code that only reads. It is frozen, and has no proxies, unless the running call has changed it. */
  get current(): object {
    return this.#isEditing ? this.draft : this.#latest.value
  }

  get #drafts(): DraftTree {
    this.#tree ??= new DraftTree(this.#parts.name, this.#latest.value, this)
    return this.#tree
  }

  /** Replaces the properties in `patch` with copies; undefined removes one. If this throws, it has changed nothing. */
  merge(patch: Readonly<Record<string, unknown>>): void {
    const hasObject = (key: string) => isContainer(patch[key]) || isContainer(this.#latest.value[key])
    if (!this.#isEditing && !Object.keys(patch).some(hasObject)) return this.#mergeValues(patch)
    this.write(() => {
      const { root } = this.#drafts
      const version = this.#parts.next({ ...root.proxy, ...patch }, this.#latest)
      // Rules may compare the root that they have read before with the new one.
      if (this.#isShown) this.#parts.transaction.onUndo(this.#renewRoot())
      const draft = root.proxy
      for (const [key, given] of Object.entries(patch)) {
        if (given === undefined) delete draft[key]
        else if (!isContainer(given) || given !== draft[key]) draft[key] = version.value[key]
        this.#drafts.release(given)
      }
      this.#checked(version)
    })
  }

  /** The usual patch changes only numbers, strings and booleans, and so needs no draft. */
  #mergeValues(patch: Readonly<Record<string, unknown>>): void {
    const { transaction } = this.#parts
    this.enter()
    const before = this.#latest
    const version = this.#parts.next({ ...before.value, ...patch }, before)
    if (this.#isShown) transaction.onUndo(this.#renewRoot())
    transaction.onUndo(this.#drafts.advance(version.value))
    this.#latest = version
    transaction.onUndo(() => this.#discard(before))
    transaction.onCommit(() => {
      this.committed = version
    })
  }

  #renewRoot(): () => void {
    const undo = this.#drafts.root.renewProxy()
    this.#isShown = false
    return () => {
      undo()
      this.#isShown = true
    }
  }

  /** Continues with other data. Call this outside of the rules' calls. */
  replace(version: V): void {
    this.committed = version
    this.#latest = version
    this.#tree?.advance(version.value)
  }

  enter(): void {
    if (!this.#isWriting) this.#parts.enter()
  }

  write<Result>(run: () => Result): Result {
    if (this.#isWriting) return run()
    this.enter()
    const { transaction } = this.#parts
    if (!this.#isEditing) {
      const before = this.#latest
      this.#isEditing = true
      transaction.onUndo(() => this.#discard(before))
      transaction.beforeEnd(() => this.#finish())
    }
    if (this.#publish === undefined) {
      this.#publish = this.#reservePublication()
      if (this.#parts.showsOnlyResults !== true) transaction.beforeMessage(() => this.#flush())
    }
    this.#isWriting = true
    try {
      return run()
    } finally {
      this.#isWriting = false
    }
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
      this.#checked(this.#parts.next(this.#drafts.root.proxy, this.#latest))
    } catch (error) {
      // Only the end of the call must be within the limits. The message then comes with the version of that end.
      if (!(error instanceof NetError)) throw error
    }
  }

  #finish(): void {
    const version = this.#versionOfDraft()
    // The rules may have changed an assigned object since the last write that came through here.
    this.#publish ??= this.#reservePublication()
    this.#checked(version)
    this.#parts.transaction.onUndo(this.#drafts.advance(version.value))
    this.#isEditing = false
  }

  #versionOfDraft(): V {
    try {
      return this.#parts.next(this.#drafts.root.proxy, this.#latest)
    } catch (error) {
      // The call must not commit, even if it catches this error.
      this.#parts.transaction.beforeEnd(() => this.#finish())
      throw error
    }
  }

  #discard(before: V): void {
    this.#latest = before
    this.#tree?.discard()
    this.#isEditing = false
    this.#publish = undefined
  }
}
