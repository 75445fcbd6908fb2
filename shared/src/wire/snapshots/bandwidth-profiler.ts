/**
 * Says which fields take the bytes of a snapshot. It encodes the snapshot once more, and charges the information in each bit to
 * what the bit's model belongs to.
 */
import { BLOCK_MODELS } from '../../blocks/block-entropy-models.ts'
import { type BitSink, type ModelTable, modelProbability } from '../../bytes/bit-model.ts'
import { RangeEncoder } from '../../bytes/range-coder.ts'
import type { CompiledEntity } from '../../game/compiled-game.ts'
import type { BodyInput } from './encoder-input.ts'
import { encodePrivateFields, hasPrivateChanges } from './private-state-codec.ts'
import { AGE_CLASSES, type SnapshotLayout } from './snapshot-layout.ts'
import { SnapshotWriter } from './snapshot-writer.ts'

/** In place of a part. All public lists, texts and grids share their bit models, and so do all private ones. */
const PUBLIC_BLOCK = -1
const PRIVATE_BLOCK = -2
const REST = 0
/** The range coder takes no bit for less likely than this. */
const MIN_CHANCE = 2 ** -15

export class BandwidthProfiler implements BitSink {
  /** Names such as `hero.x`. `hero` is for the ids, owners and flags of that type, and for which of them have changed. */
  readonly parts = ['(heads and checks)']
  readonly #layout: SnapshotLayout
  readonly #writer: SnapshotWriter
  /** Only adapts the bit models. It has no memory to write to. */
  readonly #range = new RangeEncoder()
  readonly #partOfModel: Int16Array
  readonly #blockParts: readonly number[]
  readonly #bits: Float64Array
  #part = REST
  #blockColumn = 0
  #lastDirectBits = 0

  constructor(layout: SnapshotLayout) {
    const { game, sharedModels, tailModels, ageModels } = layout
    this.#layout = layout
    this.#writer = new SnapshotWriter(layout)
    const partOf = (name: string) => (this.parts.includes(name) ? this.parts.indexOf(name) : this.parts.push(name) - 1)
    const fieldAt = ({ name, fields }: CompiledEntity, at: number) =>
      partOf(`${name}.${fields.find(({ offset }) => offset === at)?.name}`)

    // The bit models of a part stand together, so it is enough to know where they begin.
    const starts: [model: number, part: number][] = []
    const shared = (model: number, part: number) => starts.push([model, part])
    const tail = (model: number, part: number) => shared(sharedModels + model, part)
    const aged = (model: number, part: number) => {
      for (let age = 0; age < AGE_CLASSES; age++) tail(tailModels + age * ageModels + model, part)
    }
    for (const { type, fields, ownerFields, key, anyRemoved } of layout.types) {
      for (const { fresh, offset } of fields) shared(fresh, fieldAt(type, offset))
      for (const { moved, offset } of fields) aged(moved, fieldAt(type, offset))
      for (const { fresh, offset } of ownerFields) tail(fresh, fieldAt(type, offset))
      shared(key.keyed, partOf(type.name))
      aged(anyRemoved, partOf(type.name))
    }
    const [inputs, events] = [partOf('(inputs)'), partOf('(events)')]
    for (const { toNeutral } of layout.levels) shared(toNeutral, inputs)
    for (const { changed } of layout.levels) aged(changed, inputs)
    for (const first of layout.tailPresses) tail(first, inputs)
    for (const [index, { fields }] of layout.events.entries())
      for (const { fresh } of fields) shared(fresh, partOf(`(events).${game.events[index]?.name}`))
    shared(layout.seed, REST)
    shared(layout.eventIndex, events)
    aged(layout.seatChanged, inputs)
    aged(layout.moreEvents, events)
    aged(layout.trends, REST)
    tail(layout.tailAny, REST)
    if (game.blocks !== undefined) shared(layout.blocks, PUBLIC_BLOCK)
    if (game.blocks !== undefined) tail(layout.tailBlocks, PRIVATE_BLOCK)
    this.#partOfModel = new Int16Array(layout.modelCount)
    starts.sort(([a], [b]) => a - b)
    for (const [at, [model, part]] of starts.entries()) this.#partOfModel.fill(part, model, starts[at + 1]?.[0])
    const columns = game.blocks?.columns.filter(({ isPublic }) => isPublic) ?? []
    this.#blockParts = columns.map(({ table, offset }) => fieldAt(game.entities[table] as CompiledEntity, offset))
    this.#bits = new Float64Array(this.parts.length)
  }

  /** Returns the bytes of each of `parts` in a snapshot of `frameBytes` that the player in `seat` has got. */
  measure(input: BodyInput, prior: Uint8Array | undefined, seat: number, frameBytes: number): Float64Array {
    const { baseline, current, blocks } = input
    this.#bits.fill(0)
    this.#blockColumn = 0
    this.#range.start(new Uint8Array(0))
    this.#writer.writeBody(this, input, prior)
    this.#forgetCheck()
    if (hasPrivateChanges(this.#layout, seat, baseline, current)) {
      encodePrivateFields(this, this.#writer.models, this.#layout, seat, baseline, current, blocks)
      this.#forgetCheck()
    }
    const bytes = this.#bits.map((bits, part) => (part === REST ? 0 : bits / 8))
    bytes[REST] = Math.max(0, frameBytes - bytes.reduce((sum, one) => sum + one))
    return bytes
  }

  /** Body and tail end with a check, which belongs to no field. */
  #forgetCheck(): void {
    this.encodeDirect(0, -this.#lastDirectBits)
  }

  encodeBit(models: ModelTable, index: number, bit: number): void {
    const part = this.#partOfModel[index] ?? REST
    // A private block follows a bit of its field. The public ones come field by field, and a gap of 0 ends each field.
    if (part !== PRIVATE_BLOCK) this.#part = part === PUBLIC_BLOCK ? (this.#blockParts[this.#blockColumn] ?? 0) : part
    if (part === PUBLIC_BLOCK && index === this.#layout.blocks + BLOCK_MODELS.rowGap && bit === 0) this.#blockColumn++
    const ofOne = modelProbability(models[index] ?? 0)
    this.#bits[this.#part] = (this.#bits[this.#part] ?? 0) - Math.log2(Math.max(MIN_CHANCE, bit ? ofOne : 1 - ofOne))
    this.#range.encodeBit(models, index, bit)
  }

  encodeZeros(models: ModelTable, index: number, count: number): void {
    for (let n = 0; n < count; n++) this.encodeBit(models, index, 0)
  }

  encodeOnes(models: ModelTable, first: number, count: number): void {
    for (let n = 0; n < count; n++) this.encodeBit(models, first + n, 1)
  }

  encodeDirect(_value: number, bitCount: number): void {
    this.#lastDirectBits = bitCount
    this.#bits[this.#part] = (this.#bits[this.#part] ?? 0) + bitCount
  }
}
