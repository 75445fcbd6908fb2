/** Converts lists, records, texts and grids to another version of the game: items by their fields' names, cells by their coordinates. */
import type { Block } from '../blocks/block.ts'
import type { BlockStore } from '../blocks/block-store.ts'
import { tooLong } from '../blocks/field-access.ts'
import type { GridView } from '../blocks/grid-view.ts'
import type { ListType } from '../blocks/list-type.ts'
import { NetError } from '../error.ts'
import type { AnyField } from '../game/field.ts'
import { fromRaw } from '../game/quantize.ts'
import { wellFormed } from '../wire/messages/well-formed.ts'
import { carryValue, fieldText } from './carry-value.ts'
import { UpgradeRefusal } from './upgrade-rules.ts'

/** A block as plain data that the author's functions may change: a string, an object, or an array. */
export function plainOf({ kind }: AnyField, { type, words, length }: Block): unknown {
  if (kind === 'textField') return String.fromCharCode(...words.subarray(0, length))
  const { items, width } = type as ListType
  const all = Array.from({ length: length / width }, (_, index) => {
    const values = items.parts.map(({ name, field }, at) => [name, fromRaw(field, words[index * width + at] ?? 0)])
    return items.isRecord ? Object.fromEntries(values) : values[0]?.[1]
  })
  return kind === 'record' ? all[0] : all
}

/** The reverse of `plainOf`. Returns a handle. Throws a NetError that names `place` if the value does not fit. */
export function handleOf(store: BlockStore, { kind, block }: AnyField, value: unknown, place: string): number {
  const type = block as ListType
  const isText = kind === 'textField'
  if (kind !== 'record' && (isText ? typeof value !== 'string' : !Array.isArray(value)))
    throw new NetError(
      'OUT_OF_RANGE',
      `${place} is ${String(value)}, but must be ${isText ? 'a string' : 'an array'}.`,
      '',
    )
  const all = isText ? codeUnits(String(value)) : kind === 'record' ? [value] : (value as unknown[])
  if (all.length > type.max)
    tooLong({ world: { strict: true } }, { place, type, offset: 0 }, all.length, isText ? 'UTF-16 code units' : 'items')
  const words = all.flatMap((item) => [...type.items.convert(item, true, place)])
  return storeWords(store, type, words)
}

function codeUnits(text: string): number[] {
  return wellFormed(text)
    .split('')
    .map((unit) => unit.charCodeAt(0))
}

function storeWords(store: BlockStore, type: ListType, words: readonly number[]): number {
  const draft = store.copy(type.blank)
  store.resize(draft, words.length)
  draft.words.set(words)
  return store.finish(draft)
}

/** Returns the handle in `store` that means in `to` what `old` means in `from`, or undefined if there is none. */
export function carryBlock(store: BlockStore, from: AnyField, to: AnyField, old: Block): number | undefined {
  if (from.kind !== to.kind) return undefined
  const [before, now] = [from.block as ListType, to.block as ListType]
  const count = old.length / before.width
  if (count > now.max || (count > 0 && before.items.isRecord !== now.items.isRecord)) return undefined
  const sources = now.items.parts.map((part) => before.items.parts.findIndex(({ name }) => name === part.name))
  const words: number[] = []
  for (let index = 0; index < count; index++) {
    for (const [at, { field }] of now.items.parts.entries()) {
      const source = sources[at] ?? -1
      const was = before.items.parts[source]?.field
      const raw =
        was === undefined ? field.initial : carryValue(was, field, old.words[index * before.width + source] ?? 0)
      if (raw === undefined) return undefined
      words.push(raw)
    }
  }
  return storeWords(store, now, words)
}

/** Throws UpgradeRefusal rather than lose a cell that was set. */
export function upgradeGrid(name: string, old: GridView, next: GridView): void {
  const { chunk, definition } = old
  const { cell, shift } = chunk
  const to = next.chunk.cell
  const carried = Array.from({ length: chunk.values }, (_, stored) => carryValue(cell, to, stored + cell.rawMin))
  const initial = cell.initial - cell.rawMin
  for (let index = 0; index < old.chunks; index++) {
    const block = old.chunkAt(index) ?? chunk.blank
    if (block === chunk.blank && carried[initial] === to.initial) continue
    for (let n = 0; n < chunk.cells; n++) {
      const x = ((index % definition.across) << shift) + (n & ((1 << shift) - 1))
      const y = (Math.floor(index / definition.across) << shift) + (n >> shift)
      const stored = chunk.read(block.words, n)
      const raw = next.has(x, y) ? carried[stored] : undefined
      if (!old.has(x, y) || (raw === undefined && stored === initial)) continue
      if (raw === undefined) {
        const cause = next.has(x, y)
          ? `${fieldText(to)} cannot hold`
          : `is outside of ${next.width} × ${next.height} cells`
        throw new UpgradeRefusal(`the cell ${x}, ${y} of ${name} is ${JSON.stringify(old.get(x, y))}, which ${cause}`)
      }
      next.set(x, y, fromRaw(to, raw))
    }
  }
}
