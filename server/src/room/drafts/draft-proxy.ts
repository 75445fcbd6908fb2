/** The proxy through which the rules read and change a draft. A read allocates only the first time. */
import { NetError } from '@tickmesh/shared'
import { equalPlain, getOwn, printAsPlain, setOwn } from '@tickmesh/shared/internal'
import { type Container, isContainer, isPlainContainer, type Key } from './containers.ts'
import { DRAFT, Draft, draftOf, pathOf, treeOf } from './draft.ts'

/** The targets of the proxies are empty. Node prints a target without asking its proxy, so they print themselves. */
class ObjectTarget {
  readonly draft: Draft
  /** Set once the draft has a newer proxy: the properties that this one still shows. */
  shown: Container | undefined = undefined

  constructor(draft: Draft) {
    this.draft = draft
  }
}
class ArrayTarget extends Array<never> {
  readonly draft: Draft
  declare shown: undefined

  constructor(draft: Draft) {
    super()
    this.draft = draft
  }
}
type Target = ObjectTarget | ArrayTarget
printAsPlain(ObjectTarget.prototype)
printAsPlain(ArrayTarget.prototype)

const TARGET = Symbol('target')

export function proxyOf(draft: Draft): Container {
  if (draft.proxy !== undefined) return draft.proxy
  const proxy = Array.isArray(draft.content)
    ? new Proxy<Target>(new ArrayTarget(draft), ARRAY_TRAPS)
    : new Proxy<Target>(new ObjectTarget(draft), OBJECT_TRAPS)
  draft.proxy = proxy as object as Container
  return draft.proxy
}

/** Gives the draft of an object a new proxy. The old one goes on showing the properties of this moment. Returns the undo. */
export function renewProxy(draft: Draft): () => void {
  const proxy = proxyOf(draft)
  const target = proxy[TARGET] as ObjectTarget
  const shown: Container = Object.create(null)
  for (const key of Object.keys(draft.content)) shown[key] = itemOf(draft, key)
  target.shown = shown
  draft.proxy = undefined
  return () => {
    target.shown = undefined
    draft.proxy = proxy
  }
}

function itemsOf({ draft, shown }: Target): Container {
  return shown ?? draft.loan?.object ?? draft.open()
}

/** An object inherits nothing here, or a player's word such as "constructor" would find a function. */
function itemOf(draft: Draft, key: Key): unknown {
  const { loan } = draft
  const item = loan === undefined ? draft.open()[key] : getOwn(loan.object, key as string)
  if (!isContainer(item)) return item
  if (item instanceof Draft) return proxyOf(item)
  const child = treeOf(draft).editor.slotFor(item, draft)
  if (!(child instanceof Draft)) return item
  if (loan === undefined) draft.open()[key] = child
  // Each place of a frozen object has its own draft, which only that place can remember.
  else if (child.loan === undefined && child.proxy !== item) store(draft, key, proxyOf(child))
  return proxyOf(child)
}

/** What the rules get for an item that has been taken out of `draft`. */
function takenOut(item: unknown, draft: Draft): unknown {
  const slot = treeOf(draft).editor.slotFor(item, draft)
  return slot instanceof Draft ? proxyOf(slot) : slot
}

/** What `draft` keeps for a value. The rules can read an object on loan directly, so it gets no bare draft. */
function kept(value: unknown, draft: Draft): unknown {
  if (!isContainer(value)) return value
  const slot = treeOf(draft).editor.slotFor(value, draft)
  if (slot instanceof Draft) slot.loan?.inheritNothing()
  return draft.loan === undefined ? slot : (draftOf(value)?.loan?.object ?? value)
}

function announce(draft: Draft, key?: Key): void {
  const tree = treeOf(draft)
  tree.beforeWrite(draft, true)
  if (draft.loan === undefined) tree.editor.edit.touch(draft, key)
}

function store(draft: Draft, key: Key, value: unknown): void {
  if (draft.loan === undefined) draft.open()[key] = kept(value, draft)
  else storeInLoan(draft, key, kept(value, draft))
}

function storeInLoan({ loan }: Draft, key: Key, item: unknown): void {
  loan?.write((object) => setOwn(object, key, item))
}

function set(target: Target, key: string | symbol, value: unknown): boolean {
  const { draft, shown } = target
  if (typeof key === 'symbol') refuseKey(draft, String(key), 'Use a string as the key.')
  if (shown !== undefined) refuseOutdated(draft, shown, key)
  // Rules may set the same value in each tick. That changes nothing, but is allowed only where a write is.
  if (value !== undefined && draft.loan === undefined && draft.open()[key] === value)
    treeOf(draft).beforeWrite(draft, false)
  else {
    announce(draft, key)
    store(draft, key, value)
  }
  if (shown !== undefined) shown[key] = itemOf(draft, key)
  return true
}

function refuseKey(draft: Draft, key: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', `${pathOf(draft)} cannot keep the key ${key}. The write would be lost.`, remedy)
}

function refuseOutdated(draft: Draft, shown: Container, key: string): void {
  if (shown[key] === itemOf(draft, key)) return
  const name = pathOf(draft)
  const problem = `the rules wrote to an outdated "${key}", which they had read before a setAttributes, from ${name}.`
  throw new NetError('BAD_STATE', `${problem} The write would be lost.`, `Read it from ${name} again.`)
}

const asText = () => '[object Object]'

const OBJECT_TRAPS = {
  get(target: Target, key: string | symbol): unknown {
    const { draft, shown } = target
    if (typeof key === 'string') return shown === undefined ? itemOf(draft, key) : shown[key]
    if (key === DRAFT) return shown === undefined ? draft : undefined
    if (key === TARGET) return target
    return key === Symbol.toPrimitive ? asText : undefined
  },
  has: (target, key) => key === DRAFT || Object.hasOwn(itemsOf(target), key),
  ownKeys: (target) => Object.keys(itemsOf(target)),
  getOwnPropertyDescriptor(target, key) {
    if (typeof key === 'symbol' || !Object.hasOwn(itemsOf(target), key)) return undefined
    const isLength = key === 'length' && Array.isArray(target)
    const value = target.shown === undefined ? itemOf(target.draft, key) : target.shown[key]
    return { value, writable: true, enumerable: !isLength, configurable: !isLength }
  },
  getPrototypeOf: () => Object.prototype,
  set,
  deleteProperty({ draft, shown }, key) {
    if (typeof key === 'symbol') return true
    if (shown !== undefined) refuseOutdated(draft, shown, key)
    announce(draft, key)
    if (shown !== undefined) delete shown[key]
    return draft.loan?.write((object) => delete object[key]) ?? delete draft.open()[key]
  },
  defineProperty(target, key, descriptor) {
    return 'value' in descriptor && this.set?.(target, key, descriptor.value, undefined) === true
  },
  setPrototypeOf: () => false,
  preventExtensions({ draft }): never {
    throw new NetError('BAD_ARGUMENT', `${pathOf(draft)} cannot be frozen.`, 'Freeze a `structuredClone` of it.')
  },
} satisfies ProxyHandler<Target>

function isIndex(key: string): boolean {
  return `${Number(key) >>> 0}` === key && key !== '4294967295'
}

const ARRAY_TRAPS: ProxyHandler<Target> = {
  ...OBJECT_TRAPS,
  get(target, key) {
    if (key === DRAFT) return target.draft
    const first = typeof key === 'string' ? key.charCodeAt(0) : 0
    // A key that begins with a digit is no method.
    if (first >= 0x30 && first <= 0x39) return itemOf(target.draft, key as string)
    if (key === 'length') return target.draft.content.length
    return key === '__proto__' ? undefined : (METHODS.get(key) ?? Reflect.get(Array.prototype, key))
  },
  has: (target, key) => key === DRAFT || key in itemsOf(target),
  ownKeys: (target) => [...Object.keys(itemsOf(target)), 'length'],
  getPrototypeOf: () => Array.prototype,
  set(target, key, value) {
    if (typeof key === 'string' && key !== 'length' && !isIndex(key))
      refuseKey(target.draft, JSON.stringify(key), 'An array has only indexes from 0. For other keys, use an object.')
    return set(target, key, value)
  },
}

type Moving = 'push' | 'pop' | 'shift' | 'unshift' | 'splice' | 'reverse'
type Searching = 'indexOf' | 'lastIndexOf' | 'includes'

/** As one write, and without a proxy for each item that moves. */
function move(draft: Draft, name: Moving, args: unknown[]): unknown {
  announce(draft)
  const given = args.map((arg) => kept(arg, draft))
  const apply = (items: Container): unknown => Reflect.apply(Array.prototype[name], items, given)
  const result = draft.loan === undefined ? apply(draft.open()) : draft.loan.write(apply)
  if (name === 'reverse') return proxyOf(draft)
  return name === 'splice' ? (result as unknown[]).map((item) => takenOut(item, draft)) : takenOut(result, draft)
}

/** Finds an object by its proxy, and in the call that has assigned it, also by itself. */
function search(draft: Draft, name: Searching, [wanted, ...rest]: unknown[]): unknown {
  const items = (draft.loan?.object ?? draft.open()) as object as unknown[]
  if (!isPlainContainer(wanted)) return Reflect.apply(Array.prototype[name], items, [wanted, ...rest])
  const asDraft = draftOf(wanted)
  const object = asDraft === undefined ? wanted : asDraft.loan?.object
  const isWanted = (item: unknown): boolean => {
    const other = draftOf(item)
    if (other === undefined) return item === object && object !== undefined
    return other === asDraft || (object !== undefined && other.origin === object)
  }
  const matches = items.map(isWanted)
  if (object !== undefined && !matches.includes(true)) refuseSearchForOriginal(draft, name, object)
  return Reflect.apply(Array.prototype[name], matches, [true, ...rest])
}

/** On ordinary objects, the search might find it. After a restart, only equal content is left to suggest that. */
function refuseSearchForOriginal(draft: Draft, name: Searching, object: Container): void {
  const { assigned } = treeOf(draft).editor
  const at = (draft.content as object as unknown[]).findIndex((item) => {
    const copy = draftOf(item)
    return copy?.base !== undefined && (equalPlain(copy.base, object) || assigned.isCopyOf(copy, object))
  })
  if (at < 0) return
  throw new NetError(
    'BAD_ARGUMENT',
    `\`${name}\` cannot find the rules' own object: ${pathOf(draft, at)} is only a copy of it, or equals it.`,
    'Search by a value, as in `findIndex(({ id }) => id === card.id)`.',
  )
}

function method<Name extends Moving | Searching>(
  name: Name,
  run: (draft: Draft, name: Name, args: unknown[]) => unknown,
): [Name, unknown] {
  function onDraft(this: unknown, ...args: unknown[]): unknown {
    const draft = Array.isArray(this) ? draftOf(this) : undefined
    return draft === undefined ? Reflect.apply(Array.prototype[name], this, args) : run(draft, name, args)
  }
  return [name, onDraft]
}

const METHODS = new Map<PropertyKey, unknown>([
  ...(['push', 'pop', 'shift', 'unshift', 'splice', 'reverse'] as const).map((name) => method(name, move)),
  ...(['indexOf', 'lastIndexOf', 'includes'] as const).map((name) => method(name, search)),
])
