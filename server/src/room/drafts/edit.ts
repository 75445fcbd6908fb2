/** The writes to all plain data of a room that lead from its versions to the next ones. They succeed or fail together. */
import { NetError } from '@tickmesh/shared'
import { getOwn } from '@tickmesh/shared/internal'
import { type Container, copyOf, isContainer, type Key } from './containers.ts'
import { Draft, type DraftTree, draftOf, isAttached, pathOf, treeOf } from './draft.ts'
import { inTwoPlaces } from './frozen-versions.ts'
import { Loan } from './loan.ts'

type Replaced = NonNullable<Draft['replaced']>

/** What a draft was before the edit. */
interface Earlier extends Readonly<Pick<Draft, 'tree' | 'base' | 'parent' | 'key' | 'origin'>> {
  readonly draft: Draft
}

/** A draft that has got a place, and another place that had it at that moment. */
interface Move {
  readonly draft: Draft
  readonly from: Draft
  readonly key: Key
}

export class Edit {
  /** The trees that have been written. */
  readonly trees: DraftTree[] = []
  /** The drafts of the objects that the rules have assigned, unless those are frozen. */
  readonly loans = new Map<Container, Draft>()
  /** `order` has the keys that the draft had, in their order. */
  readonly #written: (readonly [draft: Draft, replaced: Replaced, order: Container])[] = []
  /** The drafts of `#written` that an earlier edit had removed, and those of them that the rules have written themselves. */
  readonly #removed = new Set<Draft>()
  readonly #strays = new Set<Draft>()
  readonly #moves: Move[] = []
  readonly #earlier: Earlier[] = []
  readonly #open: Loan[] = []

  /** What a slot of `tree` keeps for an array or object. */
  draftFor(value: Container, tree: DraftTree): Draft {
    const known = draftOf(value)
    if (known?.tree.editor === tree.editor) return known
    // Neither a frozen object nor the data of another room can take our writes, so each place gets a copy.
    if (known !== undefined || Object.isFrozen(value)) return new Draft(tree, undefined, value)
    let draft = this.loans.get(value)
    if (draft !== undefined) return draft
    draft = new Draft(tree, undefined, value)
    draft.loan = new Loan(value)
    this.#open.push(draft.loan)
    this.loans.set(value, draft)
    return draft
  }

  /** Keeps what a write to `key` will replace. An array keeps all its slots. */
  touch(draft: Draft, key: Key = ''): void {
    this.#mark(draft, key)
    if (this.#removed.size > 0 && this.#removed.has(draft)) this.#strays.add(draft)
  }

  #mark(draft: Draft, key: Key): void {
    const slots = draft.open()
    if (draft.replaced === undefined) {
      draft.replaced = Array.isArray(slots) ? slots.slice() : new Map()
      this.#written.push([draft, draft.replaced, draft.base ?? copyOf(slots)])
      const { parent } = draft
      const isHeld = parent !== undefined && slotBefore(parent, draft.key) === draft
      if (isHeld) this.#mark(parent, draft.key)
      const isRemoved = isHeld ? this.#removed.has(parent) : draft.origin === undefined && draft !== draft.tree.root
      if (isRemoved) this.#removed.add(draft)
    }
    const { replaced } = draft
    if (replaced instanceof Map && !replaced.has(key)) replaced.set(key, slots[key])
  }

  /** `versions` has the next version of each tree. If this throws, the edit can only be undone. */
  advance(versions: ReadonlyMap<DraftTree, object>): void {
    // The trees of leaving players come first, so that an object which two trees share ends up in the one that stays.
    for (const isCurrent of [false, true])
      for (const [tree, version] of versions)
        if (tree.isCurrent === isCurrent) this.#follow(tree.root, version as Container, tree)
    for (const move of this.#moves) this.#checkMove(move)
    for (const stray of this.#strays) if (!isAttached(stray) && !treeOf(stray).givesAwayDrafts) throw lostWrite(stray)
    for (const [draft] of this.#written) if (draft.replaced !== undefined) this.#outdate(draft)
    for (const draft of this.loans.values()) if (draft.loan !== undefined) this.#keepItems(draft)
    this.#endLoans()
  }

  undo(): void {
    this.#endLoans()
    for (const { draft, ...earlier } of this.#earlier.toReversed()) Object.assign(draft, earlier)
    for (const [draft, replaced, order] of this.#written) {
      draft.slots = replaced instanceof Map ? slotsBefore(draft, replaced, order) : (replaced as object as Container)
      draft.replaced = undefined
    }
  }

  /** Makes `version` the base of the draft, and records the places of its parts. */
  #follow(draft: Draft, version: Container, tree: DraftTree): void {
    if (draft.unchanged === version) return
    this.#remember(draft)
    const replaced = draft.base !== undefined && draft.tree === tree ? draft.replaced : undefined
    const hasParts = draft.slots !== undefined || (draft.origin !== undefined && draft.origin !== version)
    const slots = hasParts ? draft.open() : undefined
    draft.tree = tree
    draft.base = version
    draft.origin = undefined
    draft.loan = undefined
    draft.replaced = undefined
    if (slots === undefined) return
    if (Array.isArray(slots)) {
      const before = Array.isArray(replaced) ? replaced : []
      for (let at = 0; at < slots.length; at++) {
        const slot: unknown = slots[at]
        const isSame = slot === before[at] && !(slot instanceof Draft && slot.unchanged !== version[at])
        if (!isSame) this.#followPart(draft, slots, at, version[at])
      }
    } else
      for (const key of replaced instanceof Map ? replaced.keys() : Object.keys(slots))
        this.#followPart(draft, slots, key, getOwn(version, key as string))
  }

  #followPart(parent: Draft, slots: Container, key: Key, part: unknown): void {
    const slot = slots[key]
    if (part === undefined) delete slots[key]
    else if (!isContainer(part)) slots[key] = part
    else {
      const draft = this.draftFor(isContainer(slot) ? slot : part, parent.tree)
      slots[key] = draft
      if (draft === draft.tree.root) return void this.#moves.push({ draft, from: parent, key })
      if (draft.parent !== parent || draft.key !== key) this.#place(draft, parent, key)
      this.#follow(draft, part, parent.tree)
    }
  }

  #place(draft: Draft, parent: Draft, key: Key): void {
    const from = draft.parent
    if (from?.slots?.[draft.key] === draft) this.#moves.push({ draft, from, key: draft.key })
    this.#remember(draft)
    draft.parent = parent
    draft.key = key
  }

  #checkMove({ draft, from, key }: Move): void {
    if (from.slots?.[key] !== draft || (draft.parent === from && draft.key === key)) return
    const tree = treeOf(from)
    // What an earlier call's `change` has handed out can only be read, so it is no second place.
    const isInUse = tree.isCurrent && (!tree.givesAwayDrafts || this.trees.includes(tree))
    if (isAttached(from) && (isInUse || draft === draft.tree.root)) throw inTwoPlaces(pathOf(from, key), pathOf(draft))
    // It has left the data, but still has the draft, and will not learn of writes to it.
    let holder: Draft | undefined = from
    while (holder?.base !== undefined) {
      this.#outdate(holder)
      holder = holder.parent?.slots?.[holder.key] === holder ? holder.parent : undefined
    }
  }

  /** The draft is outside the data, and no longer equals its last version. */
  #outdate(draft: Draft): void {
    this.#remember(draft)
    draft.base = undefined
    draft.replaced = undefined
    // Otherwise a removed draft that the rules keep would keep all later lists of its items in memory.
    for (const slot of Object.values(draft.open())) {
      if (!(slot instanceof Draft) || slot.parent !== draft) continue
      this.#remember(slot)
      slot.tree = treeOf(draft)
      slot.parent = undefined
    }
  }

  /** For an object that was assigned, and removed again. Its proxy goes on showing the writes that it has got. */
  #keepItems(draft: Draft): void {
    const slots = draft.open()
    for (const key of Object.keys(slots)) slots[key] = this.loans.get(slots[key] as Container) ?? slots[key]
  }

  #endLoans(): void {
    for (const draft of this.loans.values()) draft.loan = undefined
    for (const loan of this.#open.splice(0)) loan.end()
  }

  #remember(draft: Draft): void {
    const { tree, base, parent, key, origin } = draft
    this.#earlier.push({ draft, tree, base, parent, key, origin })
  }
}

function slotBefore({ slots, replaced }: Draft, key: Key): unknown {
  if (Array.isArray(replaced)) return replaced[key as number]
  return replaced?.has(key) === true ? replaced.get(key) : slots?.[key]
}

/** A deleted key returns to its position. */
function slotsBefore(draft: Draft, replaced: ReadonlyMap<Key, unknown>, order: Container): Container {
  const now = draft.open()
  const slots = copyOf(order)
  for (const key of Object.keys(slots)) slots[key] = now[key]
  for (const [key, slot] of replaced) {
    if (slot === undefined) delete slots[key]
    else slots[key] = slot
  }
  return slots
}

function lostWrite(stray: Draft): NetError {
  const { name } = treeOf(stray).format
  return new NetError(
    'BAD_STATE',
    `the rules wrote to an object that is no longer a part of ${name}. The write would be lost.`,
    `Read it from ${name} again. To change a copy, make one with \`structuredClone\`.`,
  )
}
