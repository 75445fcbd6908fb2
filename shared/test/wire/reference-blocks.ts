/** Implements the changes of blocks in section 19 of PROTOCOL.md without any code of the project. */
import { finish, Stream, step } from './reference-entropy.ts'
import {
  at,
  type BlockModels,
  type BlockShape,
  bitsFor,
  type ChunkShape,
  type Field,
  type ItemsShape,
  inRange,
  need,
  packedModels,
} from './reference-game.ts'

/** The words of a block. */
export type Block = readonly number[]

/** Reads `value[models]`, as section 11 describes it. */
export type ValueReader = (field: Field, models: number, expected: number) => number

export function hashOfBlock(block: Block): number {
  return finish(block.reduce(step, 0), 4 * block.length)
}

function cellBits({ cell }: ChunkShape): { b: number; c: number } {
  const b = bitsFor(cell.rawMax - cell.rawMin + 1)
  return { b, c: [1, 2, 4, 8].find((c) => c >= b) ?? 16 }
}

export function cellsOfBlock(shape: ChunkShape, block: Block): number[] {
  const { c } = cellBits(shape)
  return block.flatMap((word) => Array.from({ length: 32 / c }, (_, n) => (word >>> (n * c)) & (2 ** c - 1)))
}

function blockOfCells(shape: ChunkShape, cells: readonly number[]): Block {
  const { c } = cellBits(shape)
  const words = new Int32Array((cells.length * c) / 32)
  cells.forEach((value, n) => {
    const place = Math.floor((n * c) / 32)
    words[place] = at(words, place) | (value << ((n * c) % 32))
  })
  return [...words]
}

/** The block of a new entity. */
export function firstBlock(shape: BlockShape): Block {
  if ('parts' in shape) return shape.kind === 'record' ? shape.parts.map(({ field }) => field.initial) : []
  return blockOfCells(shape, new Array<number>(4 ** shape.s).fill(shape.cell.initial - shape.cell.rawMin))
}

export class ChangeReader {
  private readonly stream: Stream
  private readonly models: BlockModels
  private readonly value: ValueReader
  private readonly tell: (form: string) => void
  private last = -1

  /** `tell` gets the name of each form of a change that occurs. */
  constructor(stream: Stream, models: BlockModels, value: ValueReader, tell: (form: string) => void) {
    this.stream = stream
    this.models = models
    this.value = value
    this.tell = tell
  }

  read(shape: BlockShape, old: Block): Block {
    if ('parts' in shape) return this.items(shape, old)
    if (this.stream.bit(this.models.packed) === 0) return this.chunk(shape, old)
    this.tell('packed')
    need(old.join() === firstBlock(shape).join(), 'a packed change of a chunk that is not new')
    const bytes = Uint8Array.from({ length: this.stream.direct(14) }, () => this.stream.direct(8))
    const { models, start } = packedModels()
    const stream = new Stream(bytes, start)
    need(stream.bit(models.packed) === 0, 'a packed change in another')
    const block = new ChangeReader(stream, models, this.value, () => {}).chunk(shape, old)
    need(stream.exact, 'the length of a packed change')
    return block
  }

  private items({ kind, max, parts }: ItemsShape, block: Block): Block {
    const { stream, models } = this
    const width = parts.length
    const m = block.length / width
    const old = Array.from({ length: m }, (_, j) => block.slice(j * width, (j + 1) * width))
    const n = m + stream.residual(models.length)
    need(n >= (kind === 'record' ? 1 : 0) && n <= max, 'the length of a list')
    const items: Block[] = []
    let j = 0
    while (items.length < n) {
      const run = this.run(Math.min(n - items.length, m - j))
      items.push(...old.slice(j, j + run))
      j += run
      if (items.length === n) break
      if (m > 0 && stream.bit(models.jumps) === 1) {
        this.tell('jump')
        j += stream.nonzero(models.distance)
        items.push(at(old, j))
      } else {
        const isNear = j < m && stream.bit(models.nearOld) === 1
        this.tell(isNear ? 'item near the old one' : 'item')
        items.push(this.item(parts, isNear ? at(old, j) : items.at(-1)))
      }
      if (j < m) j++
    }
    return items.flat()
  }

  private run(max: number): number {
    const { stream, models } = this
    if (max === 0 || stream.bit(models.runEnds) === 0) return max
    if (stream.bit(models.runBegins) === 0) return 0
    this.tell('run')
    const run = stream.direct(bitsFor(max))
    need(run < max, 'a run')
    return run
  }

  private item(parts: ItemsShape['parts'], expected: Block | undefined): Block {
    return parts.map(({ field }, p) => {
      const raw = this.value(field, at(this.models.parts, Math.min(p, 3)), expected?.[p] ?? field.initial)
      need(inRange(field, raw), 'a part of an item')
      return raw
    })
  }

  private chunk(shape: ChunkShape, old: Block): Block {
    const cells = cellsOfBlock(shape, old)
    this.last = -1
    if (this.stream.bit(this.models.picture) === 0) {
      this.tell('single cells')
      this.singleCells(shape, cells)
      return blockOfCells(shape, cells)
    }
    this.tell('picture')
    return blockOfCells(
      shape,
      this.picture(shape).map((value, n) => (value === -1 ? at(cells, n) : value)),
    )
  }

  private singleCells(shape: ChunkShape, cells: number[]): void {
    const { stream, models } = this
    let before = -1
    do {
      const n = stream.direct(2 * shape.s)
      need(n > before, 'the order of cells')
      before = n
      const near = neighbours(shape, cells, n)
      const guesses = [near(-1, 0), near(0, -1), near(1, 0), near(0, 1), this.last === -1 ? undefined : this.last]
      cells[n] = this.guessed(shape, models.cellGuesses, guesses, at(cells, n))
    } while (stream.bit(models.moreCells) === 1)
  }

  private picture(shape: ChunkShape): number[] {
    const { stream, models } = this
    const size = 4 ** shape.s
    const cells: number[] = []
    const predicted = () => {
      const near = neighbours(shape, cells, cells.length)
      const [l, a, d] = [near(-1, 0) ?? -1, near(0, -1) ?? -1, near(-1, -1) ?? -1]
      return a === d ? l : a
    }
    for (let gap = stream.residual(models.missGap); gap !== 0; gap = stream.residual(models.missGap)) {
      need(gap > 0 && cells.length + gap <= size, 'a gap in a picture')
      for (let n = 1; n < gap; n++) cells.push(predicted())
      const near = neighbours(shape, cells, cells.length)
      const guesses = [near(-1, 0), near(0, -1), near(1, -1), -1, this.last]
      cells.push(this.guessed(shape, models.missGuesses, guesses, predicted()))
    }
    while (cells.length < size) cells.push(predicted())
    return cells
  }

  private guessed(shape: ChunkShape, flags: number, guesses: readonly (number | undefined)[], wrong: number): number {
    const list = [...new Set(guesses)].filter((guess) => guess !== undefined && guess !== wrong)
    const right = list.find((_, k) => this.stream.bit(flags + k) === 1)
    if (right !== undefined) return right
    this.last = this.stream.direct(cellBits(shape).b)
    need(this.last <= shape.cell.rawMax - shape.cell.rawMin, 'the value of a cell')
    return this.last
  }
}

/** Returns a function that gives a neighbour of cell `n`, or undefined outside of the chunk. */
function neighbours({ s }: ChunkShape, cells: readonly number[], n: number) {
  const side = 2 ** s
  return (dx: number, dy: number): number | undefined => {
    const [x, y] = [(n % side) + dx, Math.floor(n / side) + dy]
    return x < 0 || y < 0 || x >= side || y >= side ? undefined : cells[y * side + x]
  }
}
