/** The code for presses with values. `press` brings it, so that pages without presses do not load it. */

import type { AnyField } from '../fields/field.ts'
import { fromRaw } from '../fields/quantize.ts'
import type { PressValuesCode } from './compiled-press.ts'
import { PendingPressPreview } from './pending-press-preview.ts'
import { PressPayloadHistory } from './press-payload-history.ts'
import { PressPayloadQueues } from './press-payload-queues.ts'

const emptyValues = (length: number) => Object.freeze(Array.from({ length }, () => ({})))

export const PRESS_VALUES: PressValuesCode = {
  place(presses, seatRows) {
    let column = presses.length
    return presses.map(({ name, index, values, perTick }) => {
      if (values === undefined) return { name, index }
      const fields = Object.entries(values as Readonly<Record<string, AnyField>>)
      const columns = perTick ?? 1
      const placed = fields.map(([name, field], n) => ({ name, field, offset: (column + n * columns) * seatRows }))
      column += fields.length * columns
      return { name, index, values: placed, perTick }
    })
  },
  read({ values, perTick }, pressed, seat, count, kept) {
    // There is a list of each length, because changing the length of a list would allocate.
    const lists = kept as (readonly Record<string, unknown>[])[]
    while (lists.length <= count) lists.push(emptyValues(lists.length))
    const list = lists[count] as readonly Record<string, unknown>[]
    for (let n = 0; values !== undefined && n < count; n++) {
      const read = list[n] as Record<string, unknown>
      const at = seat * (perTick ?? 1) + n
      for (const { name, field, offset } of values) read[name] = fromRaw(field, pressed[offset + at] ?? 0)
    }
    return perTick === undefined ? count > 0 && list[0] : list
  },
  log: (presses, capacity) => new PressPayloadHistory(presses, capacity),
  queues: (presses, strict) => new PressPayloadQueues(presses, strict),
  preview: (sim, inputs, steps) => new PendingPressPreview(sim, inputs, steps),
}
