/** Random programs on nested data. Equal seeds do equal things to equal data, and note all that they read. */
import { SeededRandom } from '@tickmesh/shared'
import { getOwn, setOwn } from '@tickmesh/shared/internal'

export type Tree = Record<string, unknown>

/** What a program runs on: the data of a room, or ordinary objects. */
export interface Subject {
  /** True if `object[key]` is right for any key. Ordinary objects need `getOwn` and `setOwn` for that. */
  readonly hasAnyKey: boolean
  /** The private state, and an attribute of the room and of a player. */
  roots(): object[]
  readonly constants: readonly object[]
  frozenConstant(): object
  setAttributes(data: unknown[]): void
  sendMessage(): void
  /** What programs have read from the data, and keep between calls. */
  held: object[]
  /** The objects that programs have made, and keep between calls. */
  kept: object[]
}

const KEYS = ['a', 'b', 'c', '__proto__', 'constructor', 'prototype', 'toString', 'hasOwnProperty', '', '7', '2', '-1']
KEYS.push('length', 'k'.repeat(300), '\ud83d', '\ude00')
const LEAVES = [0, 1, -40, 200, -200, 70_000, -70_000, 2 ** 33, 0.5, null, true, '', 'é😀', '€'.repeat(90)]
const MAX_SHOWN_DEPTH = 12

export const makeConstants = (): object[] => [[{ rank: 1 }, { rank: 2 }, { rank: 3 }], { bag: [{ n: 1 }], gold: 5 }]

export const isPart = (value: unknown): value is object => typeof value === 'object' && value !== null
export const partsOf = (value: object): object[] => Object.values(value).filter(isPart)

function isShallow(value: unknown, levels = MAX_SHOWN_DEPTH): boolean {
  return !isPart(value) || (levels > 0 && partsOf(value).every((part) => isShallow(part, levels - 1)))
}

const show = (value: unknown): string => (isShallow(value) ? (JSON.stringify(value) ?? 'undefined') : 'deep')

/** Runs the steps of one call. `onWrite` gets each object that it writes to. */
export function runProgram(subject: Subject, seed: number, onWrite: (target: object) => void = () => {}): string[] {
  const random = new SeededRandom(seed)
  const below = (count: number) => Math.floor(random.next() * count)
  const oneOf = <Item>(items: readonly Item[]) => items[below(items.length)] as Item
  const notes: string[] = []
  const note = (value: unknown) => notes.push(show(value))
  const own: object[] = []
  const removed: object[] = []
  const takeOut = (...items: unknown[]) => note(removed.push(...items.filter(isPart)) && items)

  function fresh(): unknown {
    const value = oneOf([oneOf(LEAVES), { n: below(3) }, {}, [], [below(3), { n: 0 }, []]])
    if (isPart(value)) own.push(value)
    return value
  }

  function inData(): object {
    let node = oneOf(subject.roots())
    while (below(4) > 0) node = oneOf(partsOf(node)) ?? node
    return node
  }

  /** A frozen constant is copied to each place, so it must get only one. */
  function anyValue(mayBeFrozen = true): unknown {
    const [kind, constant] = [below(20), oneOf(subject.constants)]
    if (removed.length > 0 && kind < 14) return below(4) > 0 ? removed.pop() : { in: [removed.pop()] }
    if (kind === 14) return oneOf([inData(), oneOf(subject.held) ?? null, [inData()]])
    if (kind === 15) return Array.isArray(constant) && below(2) === 0 ? [...constant] : constant
    return kind === 16 && mayBeFrozen ? oneOf([subject.frozenConstant(), [subject.frozenConstant()]]) : fresh()
  }

  function changeArray(list: unknown[], isOwn: boolean): void {
    const at = below(list.length)
    const swap = () => Object.assign(list, { 0: list[at], [at]: list[0] })
    oneOf([
      () => note(list.push(anyValue(), fresh())),
      () => note(list.unshift(anyValue())),
      () => takeOut(list.pop()),
      () => takeOut(list.shift()),
      () => takeOut(...list.splice(at, below(3), ...[anyValue()].slice(below(2)))),
      () => list.reverse(),
      () => list.sort((a, b) => show(a).length - show(b).length),
      () => list.length > 0 && swap(),
      () => (isOwn || below(4) > 0 ? list.fill(anyValue(false), at, at + 1 + below(2)) : list.copyWithin(0, at)),
      () => (list[at] = anyValue()),
      () => (list.length = at),
    ])()
  }

  function changeObject(object: Tree, isOwn: boolean): void {
    const key = oneOf(below(2) === 0 ? KEYS : Object.keys(object)) ?? 'a'
    const isDirect = subject.hasAnyKey && !isOwn
    const read = () => (isDirect ? object[key] : getOwn(object, key))
    const write = <Value>(value: Value): Value => {
      if (isDirect) object[key] = value
      else setOwn(object, key, value)
      return value
    }
    // A part that is read directly from the program's own object may be a constant, which it must not change.
    const rewrite = () => {
      const part = read()
      if (isOwn) write(fresh())
      else write(Array.isArray(part) ? part.filter(() => below(4) > 0) : isPart(part) ? { ...part } : 1)
    }
    const pushToNew = () => {
      const list = isOwn ? write([]) : (read() ?? write([]))
      if (!Array.isArray(list)) return
      onWrite(list)
      list.push(anyValue())
    }
    const remove = () => [isOwn || takeOut(read()), delete object[key]]
    oneOf([() => write(anyValue()), () => write(anyValue()), rewrite, pushToNew, remove])()
    note([Object.keys(object), isDirect ? key in object : Object.hasOwn(object, key)])
  }

  function change(target: object, isOwn: boolean): void {
    onWrite(target)
    const removedBefore = removed.length
    if (Array.isArray(target)) changeArray(target, isOwn)
    else changeObject(target as Tree, isOwn)
    if (isOwn) removed.length = Math.min(removed.length, removedBefore)
    note(target)
  }

  function search(): void {
    const list = inData()
    if (!Array.isArray(list)) return
    if (below(2) === 0) {
      onWrite(list)
      list.push(fresh())
    }
    const wanted = oneOf([oneOf(list), own.at(-1), oneOf(subject.held), oneOf(removed), oneOf(LEAVES), { n: below(7) }])
    note([list.indexOf(wanted), list.lastIndexOf(wanted), list.includes(wanted, 1)])
  }

  function setAttributes(): void {
    const value = below(2) === 0 ? inData() : fresh()
    if (isShallow([value, subject.roots()])) subject.setAttributes([value])
  }

  for (let left = 1 + below(8); left > 0; left--) {
    const kind = below(20)
    if (kind < 9) change(inData(), false)
    else if (kind < 11) change(oneOf(removed) ?? oneOf(subject.held) ?? inData(), false)
    else if (kind < 14) change(oneOf(own) ?? {}, true)
    else if (kind < 16) subject.held.push(inData())
    else if (kind < 18) search()
    else if (kind < 19) subject.sendMessage()
    else if (below(2) === 0) setAttributes()
    else if (isShallow(subject.roots())) note(structuredClone(inData()))
  }
  subject.kept.push(...own)
  return notes
}

/** Writes to an object that an earlier call has made. */
export function writeToKept({ kept }: Subject, seed: number): string[] {
  const object = kept[seed % kept.length]
  if (Array.isArray(object)) object.push(seed)
  else if (object !== undefined) Object.assign(object, { late: seed })
  return []
}
