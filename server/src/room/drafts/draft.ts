/**
 * One array or object of plain data, as the rules change it. It keeps its identity from version to version, wherever they
 * move it. They use it through the proxy of `draft-proxy.ts`.
 */
import { type Container, copyOf, isContainer, type Key, pathText } from './containers.ts'
import type { DataFormat } from './data-format.ts'
import type { Loan } from './loan.ts'

/** What drafts need of their room's `Editor`. */
export interface DraftEditor {
  readonly edit: { touch(draft: Draft, key?: Key): void }
  readonly assigned: { isCopyOf(draft: Draft, object: object): boolean }
  slotFor(value: unknown, parent: Draft): unknown
}

/** The owner of a root draft: a private state, a set of attributes, or a character within one `change`. */
export interface DraftTree {
  readonly root: Draft
  readonly format: DataFormat
  readonly editor: DraftEditor
  /** True if a draft that has left the tree belongs to the rules. Otherwise, a write to it is refused as lost. */
  readonly givesAwayDrafts: boolean
  /** False once the drafts no longer stand for data of the room, as those of a player who has left. */
  readonly isCurrent: boolean
  /** Runs before each write, and may refuse it. `isChange` is false if it sets the value that is there. */
  beforeWrite(draft: Draft, isChange: boolean): void
  /** Returns the version that has all writes. Throws if that is not allowed, which fails the call. */
  prepare(): object
  /** The edit has ended with the prepared version. */
  finished(): void
}

/** A proxy returns its draft for this key. */
export const DRAFT = Symbol('draft')

export class Draft {
  /** Use `treeOf`. This one is outdated if the draft has moved along with its parent. */
  tree: DraftTree
  /** Its part of the last version. Undefined if it has none, or has changed outside the tree. */
  base: Container | undefined
  /** Its place as of the last edit. A draft that has been removed keeps that place, but its parent no longer has it. */
  parent: Draft | undefined = undefined
  key: Key = ''
  /** The object that the rules have assigned, until a version has a copy of it. */
  origin: Container | undefined
  /** Set while the items are those of `origin` itself. */
  loan: Loan | undefined = undefined
  /** The items, with a draft for each array or object that has one. Made when they are first needed. */
  slots: Container | undefined = undefined
  /** The slots before the running edit, for its undo: all of an array, or an object's changed ones. Unset if nothing in it has changed. */
  replaced: unknown[] | Map<Key, unknown> | undefined = undefined
  proxy: Container | undefined = undefined

  constructor(tree: DraftTree, base: Container | undefined, origin?: Container) {
    this.tree = tree
    this.base = base
    this.origin = origin
  }

  /** Its items as they are now. They may be drafts, proxies, or other objects. */
  get content(): Container {
    return (this.slots ?? this.origin ?? this.base) as Container
  }

  /** The version that it equals, if the running edit has not changed it. */
  get unchanged(): Container | undefined {
    return this.replaced === undefined ? this.base : undefined
  }

  open(): Container {
    if (this.slots !== undefined) return this.slots
    const slots = copyOf(this.content)
    this.slots = slots
    if (this.origin !== undefined) return slots
    if (Array.isArray(slots)) for (let at = 0; at < slots.length; at++) this.#draftPart(slots, at)
    else for (const key in slots) this.#draftPart(slots, key)
    return slots
  }

  #draftPart(slots: Container, key: Key): void {
    const part = slots[key]
    if (!isContainer(part)) return
    const child = new Draft(this.tree, part)
    child.parent = this
    child.key = key
    slots[key] = child
  }

  /** Continues with other data. The drafts of its parts stay at their keys. */
  rebase(base: Container): void {
    const before = this.slots
    this.base = base
    this.slots = undefined
    if (before === undefined) return
    const slots = this.open()
    for (const key of Object.keys(slots)) {
      const [child, part] = [before[key], base[key]]
      if (!(child instanceof Draft && isContainer(part)) || Array.isArray(part) !== Array.isArray(child.base)) continue
      slots[key] = child
      child.rebase(part)
    }
  }
}

/** The draft that `value` is, or whose proxy it is. */
export function draftOf(value: unknown): Draft | undefined {
  if (!isContainer(value)) return undefined
  if (!(DRAFT in value)) return value instanceof Draft ? value : undefined
  return value[DRAFT] as Draft | undefined
}

export function treeOf(draft: Draft): DraftTree {
  let top = draft
  while (top.parent !== undefined) top = top.parent
  return top.tree
}

/** Whether a tree has the draft at its place. This is exact only between two edits. */
export function isAttached(draft: Draft): boolean {
  const { parent } = draft
  if (parent === undefined) return draft === draft.tree.root
  return parent.slots?.[draft.key] === draft && isAttached(parent)
}

/** The path of the draft, or of a key within it. */
export function pathOf(draft: Draft, ...inner: Key[]): string {
  const { parent, key, tree } = draft
  return parent === undefined ? pathText(tree.format.name, inner) : pathOf(parent, key, ...inner)
}
