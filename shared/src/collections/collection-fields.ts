/** Field types that hold more than one number: lists, records and texts. */

import type { List } from '../blocks/collection-types.ts'
import type { BlockFieldHooks } from '../fields/block-field-hooks.ts'
import { type AnyField, type Field, type FieldKind, int } from '../fields/field.ts'
import type { ValueOf } from '../game/inferred-types.ts'
import type { MessageCoding, MessageField, MessageFields } from '../game/message-field.ts'
import { ListBlockType } from '../wire/blocks/list-block-type.ts'
import type { ItemPart } from '../wire/blocks/list-item-codec.ts'
import { listCoding, recordCoding, textCoding } from '../wire/messages/field-codecs.ts'
import { defineList } from './list-view.ts'
import { defineRecord } from './record-view.ts'
import { defineText } from './text-view.ts'

/** A field whose column holds the handles of blocks. */
export interface BlockField<Value> extends Field<Value, 'public'> {
  /** @internal */
  readonly block: BlockFieldHooks
}

type ItemOf<Item> = Item extends RecordField<infer F> ? { readonly [K in keyof F]: ValueOf<F[K]> } : ValueOf<Item>

export interface ListField<Item = unknown> extends BlockField<List<ItemOf<Item>>> {
  readonly kind: 'list'
  readonly item: Item
  readonly max: number
  /** @internal */
  readonly coding: MessageCoding
}

export interface RecordField<F = Record<string, unknown>>
  extends BlockField<{ -readonly [K in keyof F]: ValueOf<F[K]> }> {
  readonly kind: 'record'
  readonly fields: F
  /** @internal */
  readonly coding: MessageCoding
}

export function blockField<Kind extends FieldKind>(
  kind: Kind,
  block: BlockFieldHooks,
): BlockField<never> & { kind: Kind } {
  return { kind, visibility: 'public', rawMin: 0, rawMax: 0, step: 1, initial: 0, smooth: false, names: [], block }
}

/** `defineGame` checks the parts, because it knows whether they belong to an entity or to a message. */
function partsOf(fields: object): ItemPart[] {
  return Object.entries(fields ?? {}).map(([name, field]) => ({ name, field }))
}

/**
 * A list of at most `max` items, empty in a new entity. In an entity, an item is one value or a record of values:
 *
 *     fields: {
 *       path: list(int(0, 4095), 256),
 *       bag: ownerOnly(list(record({ kind: int(0, 500), count: int(1, 99) }), 40)),
 *     }
 *
 * In a message, a list is a plain array, and its items can be strings, bytes and other lists, too.
 */
export function list<const Item extends { readonly kind: string }>(item: Item, max: number): ListField<Item> {
  const { kind, fields }: { kind?: string; fields?: object } = item ?? {}
  const parts = kind === 'record' ? partsOf(fields ?? {}) : [{ name: '', field: item as unknown as AnyField }]
  const coding = listCoding(item as unknown as MessageField, max)
  return { ...blockField('list', new ListBlockType(parts, 0, max, defineList)), item, max, coding }
}

/**
 * Several values with names, as an item of a list or as one field.
 *
 *     fields: { home: record({ x: int(0, 99), y: int(0, 99) }) }
 */
export function record<const F extends Record<string, { readonly kind: string }>>(fields: F): RecordField<F> {
  const coding = recordCoding((fields ?? {}) as unknown as MessageFields)
  return { ...blockField('record', new ListBlockType(partsOf(fields), 1, 1, defineRecord)), fields, coding }
}

/** A string in a field of an entity, with at most `maxLength` UTF-16 code units (1 to 4,096): `name: textField(24)`. */
export function textField(maxLength: number): BlockField<string> {
  const block = new ListBlockType([{ name: '', field: int(0, 0xffff) }], 0, maxLength, defineText)
  const inMessages = { maxLength, coding: textCoding(maxLength) }
  return { ...blockField('textField', block), ...inMessages }
}
