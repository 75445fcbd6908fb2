/** Reads the cells of tile layers, from lists or base64, whole or in chunks. */
import { Gunzip, gzipSync, Unzlib, zlibSync } from 'fflate'
import { decoders } from '#tiled-decoders'
import { checkKeys } from './format-names.ts'
import { type JsonReader, mapError, SAVE_AGAIN, shown } from './json-reader.ts'
import type { Cells } from './tiled-map.ts'

/** For all layers of a map together. */
const MAX_CELLS = 2 ** 24
/** Compressed data is inflated in pieces of this many bytes. Each gives about 1 MB at most. */
const PIECE = 1024
const ANY = Number.NEGATIVE_INFINITY
const OTHER_FORMAT = 'In Tiled, choose Map > Map Properties > Tile Layer Format > "Base64 (zlib compressed)" or "CSV".'

type Area = Omit<Cells, 'cells'>

/** The smallest area that contains all `areas`. */
export function areaAround(areas: readonly Area[]): Area {
  const used = areas.filter(({ width, height }) => width * height > 0)
  if (used.length === 0) return { left: 0, top: 0, width: 0, height: 0 }
  const min = (of: (area: Area) => number) => used.reduce((low, area) => Math.min(low, of(area)), -ANY)
  const left = min((area) => area.left)
  const top = min((area) => area.top)
  const right = -min((area) => -area.left - area.width)
  const bottom = -min((area) => -area.top - area.height)
  return { left, top, width: right - left, height: bottom - top }
}

/** Serves one map. It counts cells before it makes room for them, so a small file cannot fill the memory. */
export class CellReader {
  #decoded = 0
  #kept = 0

  read(layer: JsonReader): Cells {
    if (!layer.has('chunks')) {
      const whole = this.#block(layer, layer)
      this.#kept = counted(this.#kept, whole, layer)
      return whole
    }
    const chunks = layer.parts('chunks', 'chunk').map((chunk) => this.#block(checkKeys(chunk, 'chunk'), layer))
    const area = areaAround(chunks.map(usedArea))
    this.#kept = counted(this.#kept, area, layer)
    const cells = new Array<number>(area.width * area.height).fill(0)
    for (const { left, top, width, cells: part } of chunks) {
      part.forEach((cell, index) => {
        const row = top + Math.floor(index / width) - area.top
        if (cell !== 0) cells[row * area.width + left + (index % width) - area.left] = cell
      })
    }
    return { ...area, left: area.left + layer.integer('x', ANY, 0), top: area.top + layer.integer('y', ANY, 0), cells }
  }

  #block(block: JsonReader, layer: JsonReader): Cells {
    const area = {
      left: block.integer('x', ANY, 0),
      top: block.integer('y', ANY, 0),
      width: block.integer('width', 0),
      height: block.integer('height', 0),
    }
    this.#decoded = counted(this.#decoded, area, layer)
    const { data } = block.values
    const count = area.width * area.height
    if (data === undefined) return { ...area, cells: new Array<number>(count).fill(0) }
    if (typeof data === 'string') return { ...area, cells: fromBase64(data, count, block.place, layer) }
    if (!Array.isArray(data)) throw block.wrong('data', 'a list or a string')
    // Tiled lets a list of XML elements end early.
    const minLength = layer.values.encoding === 'xml' ? 0 : count
    if (data.length < minLength || data.length > count) throw wrongLength(block.place, data.length, count)
    const wrong = data.findIndex((cell) => typeof cell !== 'number' || cell !== cell >>> 0)
    if (wrong >= 0)
      throw mapError(`Cell ${wrong} of ${block.place} is ${shown(data[wrong])}, which is no tile.`, SAVE_AGAIN)
    return { ...area, cells: new Array<number>(count).fill(0).map((_, index) => data[index] >>> 0) }
  }
}

function counted(before: number, { width, height }: Area, layer: JsonReader): number {
  const count = before + width * height
  if (count <= MAX_CELLS) return count
  throw mapError(
    `With ${width} × ${height} cells of ${layer.place}, the tile layers have more than ${MAX_CELLS} cells together.`,
    'Split the map. In an infinite map, erase tiles that lie far from the others.',
  )
}

function usedArea({ left, top, width, cells }: Cells): Area {
  const first = cells.findIndex((cell) => cell !== 0)
  if (first < 0) return { left, top, width: 0, height: 0 }
  const firstRow = Math.floor(first / width)
  const lastRow = Math.floor(cells.findLastIndex((cell) => cell !== 0) / width)
  const from = cells.reduce((low, cell, index) => (cell === 0 ? low : Math.min(low, index % width)), width)
  const to = cells.reduce((high, cell, index) => (cell === 0 ? high : Math.max(high, index % width)), 0)
  return { left: left + from, top: top + firstRow, width: to - from + 1, height: lastRow - firstRow + 1 }
}

const wrongLength = (place: string, found: number | string, count: number) =>
  mapError(`The data of ${place} has ${found} cells, but its width and height make ${count}.`, SAVE_AGAIN)

function fromBase64(data: string, count: number, place: string, layer: JsonReader): number[] {
  const compression = layer.text('compression', '')
  if (!['', 'zlib', 'gzip', 'zstd'].includes(compression))
    throw mapError(`The compression ${shown(compression)} of ${layer.place} is not supported.`, OTHER_FORMAT)
  const packed = bytesOf(data, place)
  let bytes = packed
  if (compression === 'zstd') bytes = fromZstd(packed, count, place)
  else if (compression !== '') bytes = inflated(packed, compression === 'gzip', count, place)
  if (bytes.length !== 4 * count) throw wrongLength(place, bytes.length / 4, count)
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  const cells: number[] = []
  for (let index = 0; index < count; index++) cells.push(view.getUint32(4 * index, true))
  return cells
}

function bytesOf(base64: string, place: string): Uint8Array {
  let text: string
  try {
    text = atob(base64)
  } catch {
    throw mapError(`The data of ${place} is no valid base64.`, SAVE_AGAIN)
  }
  return new Uint8Array(text.length).map((_, index) => text.charCodeAt(index))
}

const damaged = (place: string, why: string) =>
  mapError(`The compressed data of ${place} is damaged or cut off (${why}).`, SAVE_AGAIN)

function fromZstd(packed: Uint8Array, count: number, place: string): Uint8Array {
  if (decoders.unzstd === undefined)
    throw mapError(`The compression "zstd" of ${place} cannot be read in a browser.`, OTHER_FORMAT)
  try {
    return decoders.unzstd(packed, 4 * count)
  } catch (error) {
    if (error instanceof RangeError) throw wrongLength(place, `more than ${count}`, count)
    throw mapError(`The data in "zstd" of ${place} is damaged or cut off (${String(error)}).`, OTHER_FORMAT)
  }
}

/** Stops as soon as the data is longer than it should be. */
function inflated(packed: Uint8Array, isGzip: boolean, count: number, place: string): Uint8Array {
  const space = new Uint8Array(4 * count)
  let length = 0
  const stream = isGzip ? new Gunzip() : new Unzlib()
  stream.ondata = (chunk) => {
    if (length + chunk.length <= space.length) space.set(chunk, length)
    length += chunk.length
  }
  try {
    for (let at = 0; at < packed.length && length <= space.length; at += PIECE)
      stream.push(packed.subarray(at, at + PIECE), at + PIECE >= packed.length)
  } catch (error) {
    throw damaged(place, String(error))
  }
  if (length > space.length) throw wrongLength(place, `more than ${count}`, count)
  const bytes = space.subarray(0, length)
  // fflate does not test checksums. But it computes them when it packs, which is quick without compression.
  const ending = isGzip ? gzipSync(bytes, { level: 0 }).subarray(-8) : zlibSync(bytes, { level: 0 }).subarray(-4)
  if (ending.some((byte, at) => byte !== packed.at(at - ending.length))) throw damaged(place, 'wrong checksum')
  return bytes
}
