/**
 * Finds the bytes of an SQLite file that belong to no row, and overwrites them with zeros. The layout is SQLite's
 * documented file format. No byte in use ever changes, so a write that a kill or a power cut interrupts does no harm.
 */
import { readSync, writeSync } from 'node:fs'

const [INDEX_INTERIOR, TABLE_INTERIOR, INDEX_LEAF, TABLE_LEAF] = [2, 5, 10, 13]
/** An overflow page begins with a page number. Below this number, its first byte cannot be taken for a B-tree page's type. */
const MAX_PAGES = 2 ** 25
/** SQLite keeps its locks at this offset, and never uses the page. */
const LOCK_OFFSET = 2 ** 30

/** Valid only while the write-ahead log is empty, and SQLite does not write. */
export class SqlitePages {
  readonly count: number
  readonly pageBytes: number
  reads = 0
  writes = 0
  readonly #file: number
  readonly #firstTrunk: number
  /** The distance between pointer maps, which a file has only with `auto_vacuum`. */
  readonly #mapEvery: number | undefined
  readonly #page: Buffer
  readonly #wiped: Buffer
  readonly #overflow: Buffer
  readonly #zeros: Buffer
  /** The read position in `#page`. */
  #at = 0

  constructor(file: number) {
    const header = Buffer.alloc(100)
    readSync(file, header, 0, header.length, 0)
    this.#file = file
    this.pageBytes = header.readUInt16BE(16) === 1 ? 65_536 : header.readUInt16BE(16)
    this.count = header.readUInt32BE(28)
    this.#firstTrunk = header.readUInt32BE(32)
    this.#mapEvery = header.readUInt32BE(52) === 0 ? undefined : Math.floor(this.pageBytes / 5) + 1
    if (this.count >= MAX_PAGES) throw new Error(`the file has more than ${MAX_PAGES} pages`)
    if (header[20] !== 0) throw new Error('another program has reserved a part of each page')
    this.#page = Buffer.alloc(this.pageBytes)
    this.#wiped = Buffer.alloc(this.pageBytes)
    this.#overflow = Buffer.alloc(this.pageBytes)
    this.#zeros = Buffer.alloc(this.pageBytes)
  }

  /** Returns those of `pages` that are on the freelist, each with the number of its first bytes that the list needs. */
  freeAmong(pages: ReadonlySet<number>): Map<number, number> {
    const free = new Map<number, number>()
    for (let trunk = this.#firstTrunk, trunks = 0; trunk !== 0; trunk = this.#page.readUInt32BE(0)) {
      const end = 8 + 4 * this.#read(trunk, this.#page).readUInt32BE(4)
      if (end > this.pageBytes || ++trunks > this.count) throw damaged(trunk)
      if (pages.has(trunk)) free.set(trunk, end)
      for (let at = 8; at < end; at += 4) {
        const leaf = this.#page.readUInt32BE(at)
        if (pages.has(leaf)) free.set(leaf, 0)
      }
    }
    return free
  }

  /** `free` is the result of `freeAmong`. An overflow page is wiped with the page that has its row. Page 1 has only the schema. */
  wipe(number: number, free: ReadonlyMap<number, number>): void {
    if (number < 2 || number > this.count || this.#isReserved(number)) return
    const type = this.#read(number, this.#page).readUInt8(0)
    const listBytes = free.get(number)
    if (listBytes !== undefined) this.#wipeTail(number, this.#page, listBytes)
    else if ([INDEX_INTERIOR, TABLE_INTERIOR, INDEX_LEAF, TABLE_LEAF].includes(type)) this.#wipeTreePage(number, type)
    else if (type > 1) throw damaged(number)
  }

  #isReserved(number: number): boolean {
    const lockPage = LOCK_OFFSET / this.pageBytes + 1
    const isMap = (page: number) => this.#mapEvery !== undefined && (page - 2) % this.#mapEvery === 0
    return number === lockPage || isMap(number) || (number === lockPage + 1 && isMap(lockPage))
  }

  #wipeTreePage(number: number, type: number): void {
    const page = this.#page
    const pointers = type < INDEX_LEAF ? 12 : 8
    const cells = page.readUInt16BE(3)
    const content = page.readUInt16BE(5) || 65_536
    const chains: Chain[] = []
    // Each range in use has its start in the upper half of a number, and its length in the lower half.
    const used: number[] = []
    let total = content + page.readUInt8(7)
    for (let cell = 0; cell < cells; cell++) {
      const start = page.readUInt16BE(pointers + 2 * cell)
      const length = Math.max(4, this.#cellEnd(type, start, chains) - start)
      used.push(start * 65_536 + length)
      total += length
    }
    for (let block = page.readUInt16BE(1); block !== 0 && total <= page.length; block = page.readUInt16BE(block)) {
      used.push(block * 65_536 + 4)
      total += Math.max(4, page.readUInt16BE(block + 2))
    }
    // Nothing is written unless cells, free blocks and fragments account for every byte.
    if (total !== page.length) throw damaged(number)
    this.#wiped.set(page)
    let end = pointers + 2 * cells
    for (const range of new Uint32Array(used).sort()) {
      const start = range >>> 16
      if (start < end) throw damaged(number)
      if (start > end) this.#wiped.fill(0, end, start)
      end = start + (range & 0xffff)
    }
    if (!this.#wiped.fill(0, end).equals(page)) this.#write(number, this.#wiped)
    for (const chain of chains) this.#wipeChain(chain)
  }

  /** Adds the cell's overflow pages to `chains`. */
  #cellEnd(type: number, start: number, chains: Chain[]): number {
    const size = this.pageBytes
    this.#at = type < INDEX_LEAF ? start + 4 : start
    const payload = type === TABLE_INTERIOR ? 0 : this.#varint()
    if (type === TABLE_INTERIOR || type === TABLE_LEAF) this.#varint()
    const maxLocal = type === TABLE_LEAF ? size - 35 : Math.floor(((size - 12) * 64) / 255) - 23
    if (payload <= maxLocal) return this.#at + payload
    const minLocal = Math.floor(((size - 12) * 32) / 255) - 23
    const filling = minLocal + ((payload - minLocal) % (size - 4))
    const local = filling <= maxLocal ? filling : minLocal
    // With `filling`, the last overflow page is full.
    if (local !== filling) chains.push({ first: this.#page.readUInt32BE(this.#at + local), bytes: payload - local })
    return this.#at + local + 4
  }

  #varint(): number {
    let value = 0
    for (let length = 1; length < 9; length++) {
      const byte = this.#page.readUInt8(this.#at++)
      value = value * 128 + (byte & 127)
      if (byte < 128) return value
    }
    return value * 256 + this.#page.readUInt8(this.#at++)
  }

  #wipeChain({ first, bytes }: Chain): void {
    const perPage = this.pageBytes - 4
    let [last, left] = [first, bytes]
    if (bytes > this.count * perPage) throw damaged(first)
    for (; left > perPage; left -= perPage) last = this.#read(last, this.#overflow).readUInt32BE(0)
    if (this.#read(last, this.#overflow).readUInt32BE(0) !== 0) throw damaged(last)
    this.#wipeTail(last, this.#overflow, 4 + left)
  }

  #wipeTail(number: number, page: Buffer, from: number): void {
    if (!page.subarray(from).equals(this.#zeros.subarray(from))) this.#write(number, page.fill(0, from))
  }

  #read(number: number, page: Buffer): Buffer {
    if (number < 2 || number > this.count) throw damaged(number)
    this.reads++
    // A free page at the file's end may never have been written.
    return page.fill(0, readSync(this.#file, page, 0, page.length, (number - 1) * page.length))
  }

  #write(number: number, page: Buffer): void {
    this.writes++
    if (writeSync(this.#file, page, 0, page.length, (number - 1) * page.length) < page.length)
      throw new Error(`the disk took only a part of page ${number}`)
  }
}

/** The part of a row that does not fit into its B-tree page. */
interface Chain {
  readonly first: number
  readonly bytes: number
}

function damaged(page: number): Error {
  return new Error(`page ${page} of the file is damaged`)
}
