/** Joins the writes to a room's private state, attributes and characters to its transactions. */
import { AssignedObjects } from './assigned-objects.ts'
import { isPlainContainer } from './containers.ts'
import { Draft, type DraftEditor, type DraftTree, draftOf, treeOf } from './draft.ts'
import { Edit } from './edit.ts'

/** The room's `Transaction`. */
interface EditTransaction {
  onUndo(undo: () => void): void
  beforeEnd(finisher: () => void): void
}

export class Editor implements DraftEditor {
  readonly assigned = new AssignedObjects()
  readonly #transaction: EditTransaction
  #edit: Edit | undefined = undefined

  constructor(transaction: EditTransaction) {
    this.#transaction = transaction
  }

  /** The running edit. It begins with a write, and ends when its transaction commits, or an inner one begins. */
  get edit(): Edit {
    return this.#edit ?? this.#begin()
  }

  isRunning(edit: Edit): boolean {
    return edit === this.#edit
  }

  /** What a slot of `parent` keeps for a value. What is no plain data stays as it is, until the commit refuses it. */
  slotFor(value: unknown, parent: Draft): unknown {
    const known = draftOf(value)
    if (known?.tree.editor === this) return known
    if (!isPlainContainer(value)) return value
    const tree = treeOf(parent)
    return this.#edit?.draftFor(value, tree) ?? new Draft(tree, undefined, value)
  }

  #begin(): Edit {
    const edit = new Edit()
    this.#edit = edit
    this.#transaction.onUndo(() => {
      this.#edit = undefined
      edit.undo()
    })
    this.#transaction.beforeEnd(() => this.#finish(edit))
    return edit
  }

  /** The rules can catch an error of this if they begin an inner call. Their own call must still not commit. */
  #finish(edit: Edit): void {
    const versions = new Map<DraftTree, object>()
    try {
      for (const tree of edit.trees) versions.set(tree, tree.prepare())
    } catch (error) {
      this.#transaction.beforeEnd(() => this.#finish(edit))
      throw error
    }
    try {
      edit.advance(versions)
    } catch (error) {
      this.#failForGood(error)
    }
    this.#edit = undefined
    for (const tree of edit.trees) tree.finished()
    this.assigned.add(edit.loans)
  }

  #failForGood(error: unknown): never {
    this.#transaction.beforeEnd(() => this.#failForGood(error))
    throw error
  }
}
