/**
 * Writes the entities of a selection (see selection.ts). The bits are those that `SnapshotWriter` writes for worlds that
 * contain only these entities; `server/test/interest/direct-view.test.ts` compares the two.
 */
import { FIRST_KEYED_ID } from '../../world/world.ts'
import type { ModelTable } from '../bytes/bit-model.ts'
import type { RangeEncoder } from '../bytes/range-coder.ts'
import { encodeResidual } from '../bytes/residual-coder.ts'
import type { BodyInput } from './body-input.ts'
import { RowScripts } from './row-scripts.ts'
import type { SelectedRows, Selection } from './selection.ts'
import { SelectionCheck } from './selection-check.ts'
import { encodeKey, type KeyScope } from './snapshot-keys.ts'
import type { SnapshotLayout, TypePlan } from './snapshot-layout.ts'
import { encodeFresh } from './snapshot-rows.ts'

export class SelectionWriter {
  private readonly layout: SnapshotLayout
  private readonly table: ModelTable
  private readonly scopes: readonly KeyScope[]
  /** 1 for each seat whose held inputs have changed since the baseline. */
  private readonly stirred: Uint8Array
  private readonly scripts: RowScripts
  private readonly check: SelectionCheck
  /** The room and the tick for which `scripts` and `check` are prepared. */
  private selection: Selection | undefined
  private tick = -1

  constructor(layout: SnapshotLayout, table: ModelTable, scopes: readonly KeyScope[], stirred: Uint8Array) {
    this.layout = layout
    this.table = table
    this.scopes = scopes
    this.stirred = stirred
    this.scripts = new RowScripts(layout)
    this.check = new SelectionCheck(layout)
  }

  /** Writes the entities and the check. `startHash` is the hash of the snapshot's tick and events. */
  write(range: RangeEncoder, age: number, input: BodyInput, selection: Selection, startHash: number): void {
    const { entities, types } = selection
    if (selection !== this.selection || input.tick !== this.tick) {
      this.selection = selection
      this.tick = input.tick
      this.scripts.forget()
      this.check.begin(input.current)
    }
    for (let index = 0; index < types.length; index++) {
      const plan = this.layout.types[index]
      const selected = types[index]
      if (plan === undefined || selected === undefined) continue
      const entered = selected.end - selected.start - (selected.known - selected.removedCount)
      if (selected.known > 0) this.writeRemoved(range, age, plan, selected)
      encodeResidual(range, this.table, age + plan.entered, entered)
      if (entered > 0) this.writeIds(range, plan, input, entities, selected)
      this.writeRows(range, age, plan, input, entities, selected)
    }
    range.encodeDirect(this.check.hash(startHash, input.current, selection), 32)
  }

  /** Each entity of the baseline has a bit that says whether it was removed. After a 1, it has another bit model. */
  private writeRemoved(range: RangeEncoder, age: number, plan: TypePlan, selected: SelectedRows): void {
    const { table } = this
    const { known, removed, removedCount } = selected
    const model = age + plan.removed
    range.encodeBit(table, age + plan.anyRemoved, removedCount > 0 ? 1 : 0)
    if (removedCount === 0) return
    let next = 0
    for (let n = 0; n <= removedCount; n++) {
      const at = n < removedCount ? (removed[n] ?? 0) : known
      let previous = n > 0 ? 1 : 0
      if (at > next) {
        range.encodeBit(table, model + previous, 0)
        range.encodeZeros(table, model, at - next - 1)
        previous = 0
      }
      if (at < known) range.encodeBit(table, model + previous, 1)
      next = at + 1
    }
  }

  private writeIds(
    range: RangeEncoder,
    plan: TypePlan,
    { current, tick }: BodyInput,
    entities: Int32Array,
    selected: SelectedRows,
  ): void {
    const { first, notable, sources, notableCount } = selected
    const scope = this.scopes[plan.index]
    let before = 0
    for (let n = 0; n < notableCount && scope !== undefined; n++) {
      if ((sources[n] ?? -1) >= 0) continue
      const id = current[plan.ids + (entities[notable[n] ?? 0] ?? 0) - first] ?? 0
      encodeKey(range, this.table, scope, id, before, tick)
      if (id < FIRST_KEYED_ID) before = id
    }
  }

  private writeRows(
    range: RangeEncoder,
    age: number,
    plan: TypePlan,
    input: BodyInput,
    entities: Int32Array,
    { first, start, end, notable, sources, notableCount }: SelectedRows,
  ): void {
    const { table, scripts } = this
    const { current } = input
    const model = age + plan.differs
    let previousOwner = 0
    let previousDiffers = 0
    let next = start
    for (let n = 0; n <= notableCount; n++) {
      const at = n < notableCount ? (notable[n] ?? 0) : end
      // Each entity between two notable ones takes a 0.
      if (at > next) {
        if (previousDiffers === 1) range.encodeBit(table, model + 1, 0)
        range.encodeZeros(table, model, at - next - previousDiffers)
        previousDiffers = 0
      }
      if (at === end) return
      next = at + 1
      const row = (entities[at] ?? 0) - first
      const from = sources[n] ?? -1
      const owner = current[plan.owners + row] ?? 0
      if (from < 0) {
        encodeFresh(range, table, plan, current, row, previousOwner)
        previousOwner = owner
        continue
      }
      const stirred = (this.stirred[owner] ?? 0) * 2
      if (!scripts.find(first + row, input, stirred)) scripts.record(first + row, input, stirred, age, plan, row, from)
      const differs = scripts.end > scripts.start ? 1 : 0
      range.encodeBit(table, model + stirred + previousDiffers, differs)
      range.play(table, scripts.script.steps, scripts.start, scripts.end)
      previousDiffers = differs
    }
  }
}
