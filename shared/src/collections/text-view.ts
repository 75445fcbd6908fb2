/** The property through which game code reads and writes a text field, as a string. */
import { FULL_TEXTS } from '#texts'
import type { RowView } from '../fields/row-view.ts'
import type { ListColumn } from '../wire/blocks/list-block-type.ts'
import { cutText } from '../wire/messages/well-formed-unicode.ts'
import { blockOf, draftOf, misuse, tooLong } from './field-block-lookup.ts'

export function defineText(proto: object, name: string, column: ListColumn): void {
  const { place, type } = column
  const read = (view: RowView): string => {
    const block = blockOf(view, column)
    block.text ??= String.fromCharCode(...block.words.subarray(0, block.length))
    return block.text
  }
  Object.defineProperty(proto, name, {
    enumerable: true,
    get(this: RowView) {
      return read(this)
    },
    set(this: RowView, value: unknown) {
      if (!this.locked && value === read(this)) return
      if (typeof value !== 'string')
        return misuse(this, place, FULL_TEXTS && [`${place} was set to ${String(value)}.`, 'Give a string.'])
      if (value.length > type.max && !column.saturates) tooLong(this, column, value.length, 'UTF-16 code units')
      const text = cutText(value, type.max)
      const draft = draftOf(this, column, text.length)
      if (draft === undefined) return
      for (let at = 0; at < text.length; at++) draft.words[at] = text.charCodeAt(at)
      draft.text = text
    },
  })
}
