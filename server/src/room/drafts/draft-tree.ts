/** Lets the rules change frozen data as if it were ordinary objects. The data itself never changes. */
import { isObject } from '@tickmesh/shared/internal'
import { type Container, DraftNode, type Edit, isContainer, isNodeProxy, type NodeOwner, nodeOf } from './draft-node.ts'
import { letStructuredCloneCopyDrafts } from './structured-clone-of-drafts.ts'

/** Runs each write of the rules, and may refuse it. */
export type WriteGate = <Result>(run: () => Result) => Result

const atOnce: WriteGate = (run) => run()

export class DraftTree implements NodeOwner {
  readonly name: string
  readonly root: DraftNode
  readonly write: WriteGate
  #edit: Edit | undefined = undefined

  /** Without `write`, the tree is only a copy, and the caller reads from it what the rules have written. */
  constructor(name: string, data: object, write = atOnce) {
    letStructuredCloneCopyDrafts()
    this.name = name
    this.write = write
    this.root = new DraftNode(this, data as Container)
  }

  get edit(): Edit {
    this.#edit ??= { nodes: new Map(), assigned: [] }
    return this.#edit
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
  if (node?.owner.write === atOnce) node.isLocked = true
  if (isNodeProxy(value) || !(Array.isArray(value) || isObject(value))) return
  for (const inner of Object.values(Object.freeze(value))) lock(inner, seen)
}
