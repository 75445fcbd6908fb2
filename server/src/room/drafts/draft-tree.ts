/** Lets the rules change frozen data as if it were ordinary objects. The data itself never changes. */
import { isObject } from '@tickmesh/shared/internal'
import {
  type Container,
  contentOf,
  DraftNode,
  type Edit,
  isContainer,
  isNodeProxy,
  type NodeOwner,
  nodeOf,
  type WriteGate,
} from './draft-node.ts'
import { letStructuredCloneCopyDrafts } from './structured-clone-of-drafts.ts'

export class DraftTree implements NodeOwner {
  readonly name: string
  readonly root: DraftNode
  readonly gate: WriteGate | undefined
  endedRoots: readonly object[] | undefined = undefined
  #edit: Edit | undefined = undefined

  /** Without a gate, the tree is only a copy, and the caller reads from it what the rules have written. */
  constructor(name: string, data: object, gate?: WriteGate) {
    letStructuredCloneCopyDrafts()
    this.name = name
    this.gate = gate
    this.root = new DraftNode(this, data as Container)
  }

  get edit(): Edit {
    this.#edit ??= { nodes: new Map(), assigned: new Set() }
    return this.#edit
  }

  /** The rules have asked for a copy of `value`, which is plain data. So their own objects in it stay writable. */
  release(value: unknown): void {
    const content = contentOf(value)
    if (!isContainer(content) || Object.isFrozen(content)) return
    this.edit.assigned.delete(content)
    for (const inner of Object.values(content)) this.release(inner)
  }

  /** Forgets all writes since the last version. */
  discard(): void {
    for (const node of this.#edit?.nodes.values() ?? []) node.dropDraft()
    this.#edit = undefined
  }

  /** `data` is the frozen result of all writes so far, and becomes the last version. Returns the undo. */
  advance(data: object): () => void {
    const { edit } = this
    const undos: (() => void)[] = []
    this.root.follow(data as Container, undos)
    this.#edit = undefined
    const seen = new Set<object>()
    for (const value of edit.assigned) lock(value, seen)
    return () => {
      for (const node of edit.nodes.values()) node.dropDraft()
      for (const undo of undos.toReversed()) undo()
    }
  }
}

/** The version has a copy of each assigned object. A later write to the original must throw, because it would be lost. */
function lock(value: unknown, seen: Set<object>): void {
  if (!isContainer(value) || seen.has(value)) return
  seen.add(value)
  const node = nodeOf(value)
  if (node !== undefined && node.owner.gate === undefined) node.isLocked = true
  if (isNodeProxy(value) || !(Array.isArray(value) || isObject(value))) return
  for (const inner of Object.values(Object.freeze(value))) lock(inner, seen)
}
