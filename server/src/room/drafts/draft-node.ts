/**
 * One object or array of a `DraftTree`, and the proxy through which the rules use it.
 *
 * A draft of mutative lasts for one edit, and reading it allocates. So the rules get this proxy instead. It reads frozen
 * data, asks for a draft only when it is written, and follows its object into the next version.
 */
/// <reference path="./mutative-production.d.ts" />
import { NetError } from '@tickmesh/shared'
import { isObject, printAsPlain } from '@tickmesh/shared/internal'
import { create, current, isDraft, original } from 'mutative/dist/mutative.esm.production.min.mjs'

/** An object or an array. */
export type Container = Record<PropertyKey, unknown>

/** The writes that lead from one version to the next. */
export interface Edit {
  /** The nodes that have a draft in this edit. The key is that draft. */
  readonly nodes: Map<object, DraftNode>
  /** The objects that the rules have assigned. They are frozen when the edit ends. */
  readonly assigned: Set<object>
}

export interface WriteGate {
  /** Announces a write, and may refuse it. */
  enter(): unknown
  /** Announces a write, and runs it. */
  write<Result>(run: () => Result): Result
}

export interface NodeOwner {
  /** What the rules call the data, such as `room.attributes`. */
  readonly name: string
  readonly root: DraftNode
  readonly edit: Edit
  /** Set once the data has been taken from the drafts: their roots. A later write to a part of them could only get lost. */
  readonly endedRoots: readonly object[] | undefined
  /** Undefined if the data is only a copy, which any write may change. */
  readonly gate: WriteGate | undefined
}

/** Keeps mutative out of an object of the rules, which they may still change until the edit ends. */
class Assigned {
  readonly value: object

  constructor(value: object) {
    this.value = value
  }
}

/** The targets of the proxies are empty. Node prints a target without asking its proxy, so they print themselves. */
class ObjectTarget {
  /** Set once the node has a newer proxy: the properties that this one still shows. */
  shown: Container | undefined = undefined
}
class ArrayTarget extends Array<never> {
  declare shown: undefined
}
type Target = ObjectTarget | ArrayTarget
printAsPlain(ObjectTarget.prototype)
printAsPlain(ArrayTarget.prototype)

const NODE = Symbol('draft node')

export class DraftNode implements ProxyHandler<Target> {
  /** Each of these is one write, and mutative moves the items without a draft for each. */
  static readonly #METHODS = new Map<PropertyKey, unknown>(
    (['push', 'pop', 'shift', 'unshift', 'splice', 'reverse', 'sort', 'fill', 'copyWithin'] as const).map((name) => [
      name,
      function (this: unknown, ...args: unknown[]) {
        const node = nodeOf(this)
        return node === undefined ? Reflect.apply(Array.prototype[name], this, args) : node.#callMethod(name, args)
      },
    ]),
  )

  proxy: Container
  /** Set if a write could only get lost, because other data has taken a copy of this object. */
  isLocked = false
  readonly owner: NodeOwner
  #target: Target
  /** The object in the last version. */
  #base: Container
  #parent: DraftNode | undefined
  #key: PropertyKey
  /** The nodes of `#base`'s objects that have been read. */
  #children: Map<PropertyKey, DraftNode> | undefined = undefined
  /** A node that an edit has removed keeps both, so that it can still be read. */
  #draft: Container | undefined = undefined
  #edit: Edit | undefined = undefined
  /** True if the edit has written to this object itself, so that `#base` and `#children` are out of date. */
  #isWritten = false
  /** Only for a written object: the keys that were set or deleted, or have a draft. New ones are in their order. */
  #touched: Set<PropertyKey> | undefined = undefined
  /** True if a key of `#base` was deleted and set again, which moves it to the end. */
  #isReordered = false

  constructor(owner: NodeOwner, base: Container, parent?: DraftNode, key: PropertyKey = '') {
    this.owner = owner
    this.#base = base
    this.#parent = parent
    this.#key = key
    this.#target = Array.isArray(base) ? new ArrayTarget() : new ObjectTarget()
    this.proxy = new Proxy(this.#target, this) as object as Container
  }

  /** The data as it is now. Unchanged parts are those of the last version. Pass its parts through `contentOf`. */
  get content(): Container {
    return this.#draft === undefined ? this.#base : current(this.#draft)
  }

  /** If the running edit makes this object from `before`: the only keys whose values may differ. Unlike `content`, it copies nothing. */
  keysChangedFrom(before: unknown): PropertyKey[] | undefined {
    if (before !== this.#base || this.#isReordered) return undefined
    // A write to an array itself may move all its items.
    if (this.#isWritten && Array.isArray(before)) return undefined
    if (this.#edit === undefined || this.#edit !== this.owner.edit) return undefined
    if (this.#touched !== undefined) return [...this.#touched]
    const keys: PropertyKey[] = []
    for (const [key, child] of this.#children ?? []) if (child.#edit !== undefined) keys.push(key)
    return keys
  }

  get(target: Target, key: PropertyKey): unknown {
    if (target.shown !== undefined) return target.shown[key]
    if (key === NODE) return this
    const base = this.#base
    const value = this.#source(target)[key]
    if (typeof value === 'function' && Array.isArray(base)) return DraftNode.#METHODS.get(key) ?? Reflect.get(base, key)
    if (!isContainer(value)) return value
    this.#touched?.add(key)
    if (this.#isWritten || value instanceof Assigned) return this.#fromDraft(value)
    return this.#children?.get(key)?.proxy ?? (Object.hasOwn(base, key) ? this.#addChild(key, value).proxy : value)
  }

  has(target: Target, key: PropertyKey): boolean {
    return key === NODE || key in this.#source(target)
  }

  ownKeys(target: Target): (string | symbol)[] {
    return Reflect.ownKeys(this.#source(target))
  }

  getOwnPropertyDescriptor(target: Target, key: PropertyKey): PropertyDescriptor | undefined {
    if (!Object.hasOwn(this.#source(target), key)) return undefined
    const isLength = key === 'length' && Array.isArray(target)
    return { value: this.get(target, key), writable: true, enumerable: !isLength, configurable: !isLength }
  }

  getPrototypeOf(target: Target): object {
    return Array.isArray(target) ? Array.prototype : Object.prototype
  }

  set(target: Target, key: PropertyKey, value: unknown): boolean {
    // Rules may set the same value in each tick. That changes nothing, but is allowed only where a write is.
    if (this.#hasLeaf(target, key, value) && this.owner.endedRoots === undefined) this.owner.gate?.enter()
    else this.#assign(target, key, value)
    return true
  }

  #hasLeaf(target: Target, key: PropertyKey, value: unknown): boolean {
    return (
      value !== undefined && !isContainer(value) && target.shown === undefined && this.#source(target)[key] === value
    )
  }

  #assign(target: Target, key: PropertyKey, value: unknown): void {
    this.#write(() => {
      this.#checkCurrent(target, key)
      const draft = this.#writable()
      const given = this.#forDraft(value)
      if (this.#touched?.has(key) === true && Object.hasOwn(this.#base, key) && !Object.hasOwn(draft, key))
        this.#isReordered = true
      draft[key] = given
      this.#touched?.add(key)
    })
    if (target.shown !== undefined) target.shown[key] = this.proxy[key]
  }

  deleteProperty(target: Target, key: PropertyKey): boolean {
    this.#write(() => {
      this.#checkCurrent(target, key)
      delete this.#writable()[key]
      if (Object.hasOwn(this.#base, key)) this.#touched?.add(key)
      else this.#touched?.delete(key)
    })
    if (target.shown !== undefined) delete target.shown[key]
    return true
  }

  defineProperty(target: Target, key: PropertyKey, descriptor: PropertyDescriptor): boolean {
    return 'value' in descriptor && this.set(target, key, descriptor.value)
  }

  setPrototypeOf(): boolean {
    return false
  }

  preventExtensions(): never {
    throw new NetError('BAD_ARGUMENT', `${this.owner.name} cannot be frozen.`, 'Freeze a `structuredClone` of it.')
  }

  /** Gives the node a new proxy. The old one goes on showing the properties of this moment. Returns the undo. */
  renewProxy(): () => void {
    const [target, proxy] = [this.#target, this.proxy]
    target.shown = { ...proxy }
    this.#target = new ObjectTarget()
    this.proxy = new Proxy(this.#target, this) as object as Container
    return () => {
      target.shown = undefined
      this.#target = target
      this.proxy = proxy
    }
  }

  /** Ends the edit: `base` is this object in the next version. Adds to `undos` how to go back to the last one. */
  follow(base: Container, undos: (() => void)[], parent?: DraftNode, key: PropertyKey = ''): void {
    const before = [this.#base, this.#parent, this.#key, this.#children] as const
    const children = this.#edit === undefined && base === this.#base ? undefined : this.#childrenIn(base)
    undos.push(() => {
      ;[this.#base, this.#parent, this.#key, this.#children] = before
    })
    this.#base = base
    this.#parent = parent
    this.#key = key
    this.dropDraft()
    if (children === undefined) return
    this.#children = new Map()
    for (const [at, child, hadDraft] of children) {
      const inner = base[at]
      // An object that the edit has put into two places follows only one of them.
      if (!isContainer(inner) || (hadDraft && child.#edit === undefined)) continue
      this.#children.set(at, child)
      if (hadDraft || child.#base !== inner) child.follow(inner, undos, this, at)
    }
  }

  dropDraft(): void {
    this.#draft = undefined
    this.#edit = undefined
    this.#isWritten = false
    this.#touched = undefined
    this.#isReordered = false
  }

  #write<Result>(run: () => Result): Result {
    const { gate, endedRoots, name } = this.owner
    // An object that the rules have taken out is their own.
    if (endedRoots?.some((root) => contains(root, this.proxy))) {
      const problem = `the rules wrote to ${name} after its \`change\` had ended. The write would be lost.`
      throw new NetError('BAD_STATE', problem, 'Make all writes inside the function that you pass to `change`.')
    }
    return gate === undefined ? run() : gate.write(run)
  }

  #childrenIn(base: Container): (readonly [key: PropertyKey, child: DraftNode, hasDraft: boolean])[] {
    const draft = this.#draft
    if (!this.#isWritten || draft === undefined)
      return [...(this.#children ?? [])].map(([key, child]) => [key, child, child.#edit !== undefined])
    return [...(this.#touched ?? Object.keys(base))].flatMap((key) => {
      // Unlike a read, this makes no draft of an item that has none.
      const child = isContainer(base[key]) && this.#edit?.nodes.get(Object.getOwnPropertyDescriptor(draft, key)?.value)
      return child && child.#edit !== undefined && !child.#staysBeside(this) ? [[key, child, true] as const] : []
    })
  }

  /** Whether the object is still where it was, and `other` has it in addition. */
  #staysBeside(other: DraftNode): boolean {
    const parent = this.#parent
    return parent !== undefined && parent !== other && !parent.#isWritten && parent.#children?.get(this.#key) === this
  }

  #source({ shown }: Target): Container {
    return shown ?? (this.#isWritten ? this.#draft : undefined) ?? this.#base
  }

  #addChild(key: PropertyKey, value: Container): DraftNode {
    const child = new DraftNode(this.owner, value, this, key)
    this.#children ??= new Map()
    this.#children.set(key, child)
    return child
  }

  #fromDraft(value: unknown): unknown {
    if (value instanceof Assigned) return value.value
    const edit = this.#edit
    if (edit === undefined || !isContainer(value) || !isDraft(value)) return value
    const known = edit.nodes.get(value)
    if (known !== undefined) return known.proxy
    const node = new DraftNode(this.owner, original(value), this)
    node.#bind(value, edit)
    return node.proxy
  }

  #forDraft(value: unknown): unknown {
    if (!isContainer(value)) return value
    const node = nodeOf(value)
    if (node?.owner === this.owner && node.#isLive) return node.#open()
    if (node !== undefined && !node.#isLive) return draftOf(node.content)
    this.owner.edit.assigned.add(value)
    const isConstant = node === undefined && Object.isFrozen(value) && (Array.isArray(value) || isObject(value))
    return isConstant ? draftOf(value) : new Assigned(value)
  }

  #callMethod(name: keyof unknown[] & string, args: readonly unknown[]): unknown {
    return this.#write(() => {
      // These hand items to the rules, or put one into several places, so they go through the proxy.
      if (name === 'sort' || name === 'fill' || name === 'copyWithin')
        return Reflect.apply(Array.prototype[name], this.proxy, args)
      const draft = this.#writable()
      const given = args.map((arg) => this.#forDraft(arg))
      const result: unknown = Reflect.apply(draft[name] as () => unknown, draft, given)
      return name === 'splice' && Array.isArray(result)
        ? result.map((item) => this.#fromDraft(item))
        : this.#fromDraft(result)
    })
  }

  /** False if the object has left the data before the running edit. */
  get #isLive(): boolean {
    for (let node: DraftNode | undefined = this; node !== undefined; node = node.#parent)
      if (node.isLocked) return false
    return this.#isAttached
  }

  get #isAttached(): boolean {
    if (this.#edit !== undefined) return this.#edit === this.owner.edit
    const parent = this.#parent
    if (parent === undefined) return this === this.owner.root
    return parent.#children?.get(this.#key) === this && parent.#isAttached
  }

  #open(): Container {
    if (this.#draft !== undefined) return this.#draft
    const parent = this.#parent
    const draft = parent === undefined ? draftOf(this.#base) : (parent.#open()[this.#key] as Container)
    this.#bind(draft, this.owner.edit)
    return draft
  }

  #bind(draft: Container, edit: Edit): void {
    this.#draft = draft
    this.#edit = edit
    edit.nodes.set(draft, this)
  }

  #writable(): Container {
    if (!this.#isLive) throw this.#outdated('an object that is no longer a part of')
    const draft = this.#open()
    if (this.#isWritten) return draft
    // From now on, the children may move. Only their drafts tell where to.
    for (const child of this.#children?.values() ?? []) child.#open()
    if (!Array.isArray(this.#base)) this.#touched = new Set(this.#children?.keys())
    this.#isWritten = true
    return draft
  }

  #checkCurrent({ shown }: Target, key: PropertyKey): void {
    if (shown !== undefined && shown[key] !== this.proxy[key])
      throw this.#outdated(`an outdated "${String(key)}", which they had read before a setAttributes, from`)
  }

  #outdated(what: string): NetError {
    const { name } = this.owner
    const remedy = `Read it from ${name} again. To change a copy, make one with \`structuredClone\`.`
    return new NetError('BAD_STATE', `the rules wrote to ${what} ${name}. The write would be lost.`, remedy)
  }
}

/** No draft is ever finalized, so the option freezes nothing. It makes mutative copy frozen arrays ten times as fast. */
const OF_FROZEN_DATA = { enableAutoFreeze: true } as const

function draftOf(data: Container): Container {
  return create(data, OF_FROZEN_DATA)[0]
}

function contains(tree: unknown, part: object): boolean {
  return tree === part || (isContainer(tree) && Object.values(tree).some((inner) => contains(inner, part)))
}

export function isContainer(value: unknown): value is Container {
  return typeof value === 'object' && value !== null
}

export function isNodeProxy(value: object): boolean {
  return NODE in value
}

export function nodeOf(value: unknown): DraftNode | undefined {
  const node = isContainer(value) ? value[NODE] : undefined
  return node instanceof DraftNode ? node : undefined
}

/** Returns the data behind a proxy, or behind a part of `DraftNode.content`. Other values stay as they are. */
export function contentOf(value: unknown): unknown {
  const inner = value instanceof Assigned ? value.value : value
  return nodeOf(inner)?.content ?? inner
}
