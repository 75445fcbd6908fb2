/** Tiles: which tile is in a cell, how it is flipped, and what its tileset says about it. */
import { mapError, shown } from './json-reader.ts'
import type { TiledFlips, TiledMap, TiledTile, TiledTileLayer, TiledTileset } from './tiled-map.ts'

export const TILE_BITS = 0x0fffffff

export const flipsOf = (cell: number): TiledFlips => ({
  horizontal: (cell & 0x80000000) !== 0,
  vertical: (cell & 0x40000000) !== 0,
  diagonal: (cell & 0x20000000) !== 0,
  turned120: (cell & 0x10000000) !== 0,
})

export const cellOf = (tile: number, { horizontal, vertical, diagonal, turned120 }: TiledFlips) =>
  tile + (8 * +horizontal + 4 * +vertical + 2 * +diagonal + +turned120) * 2 ** 28

/** The place of a cell in `cells`, or -1. */
function indexOf(layer: TiledTileLayer, column: number, row: number): number {
  const x = Math.floor(column) - layer.left
  const y = Math.floor(row) - layer.top
  return x >= 0 && x < layer.width && y >= 0 && y < layer.height ? y * layer.width + x : -1
}

/**
 * Returns the global tile id in a cell, or 0 if the cell is empty or outside the layer. Rounds coordinates down.
 *
 *     tileAt(tileLayer(map, 'ground'), hero.x / map.tileWidth, hero.y / map.tileHeight)
 */
export function tileAt(layer: TiledTileLayer, column: number, row: number): number {
  const index = indexOf(layer, column, row)
  return index < 0 ? 0 : (layer.cells[index] as number) & TILE_BITS
}

/** Returns a cell's flip flags, for rendering. */
export function flipsAt(layer: TiledTileLayer, column: number, row: number): TiledFlips {
  return flipsOf(layer.cells[indexOf(layer, column, row)] ?? 0)
}

/** `tilesets` are sorted by their first tile. */
export function tilesetOf(tilesets: readonly TiledTileset[], tile: number): TiledTileset | undefined {
  for (let index = tilesets.length - 1; index >= 0; index--) {
    const tileset = tilesets[index] as TiledTileset
    if (tileset.firstTile <= tile) return tileset
  }
  return undefined
}

/** A tile about which its tileset says nothing. */
export function plainTile(tileset: TiledTileset, tile: number): TiledTile {
  const { image, tileWidth: width, tileHeight: height, margin, spacing, columns } = tileset
  const index = columns > 0 ? tile - tileset.firstTile : 0
  const x = margin + (index % (columns || 1)) * (width + spacing)
  const y = margin + Math.floor(index / (columns || 1)) * (height + spacing)
  return { tile, class: '', properties: {}, shapes: [], animation: [], image, x, y, width, height }
}

const knownTiles = /* @__PURE__ */ new WeakMap<TiledTileset, Map<number, TiledTile>>()

/** Allocates only when it is asked for a tile for the first time. */
export function tileIn(tileset: TiledTileset, tile: number): TiledTile {
  let known = knownTiles.get(tileset)
  if (known === undefined) {
    known = new Map()
    for (const described of tileset.tiles) known.set(described.tile, described)
    knownTiles.set(tileset, known)
  }
  let found = known.get(tile)
  if (found === undefined) {
    found = plainTile(tileset, tile)
    if (tile < tileset.firstTile + tileset.count) known.set(tile, found)
  }
  return found
}

export function missingTileset({ source }: TiledTileset): Error {
  return mapError(
    `The tileset ${shown(source)} is needed, but readTiled did not get its file.`,
    'Pass the file in the option `files`. Or press "Embed Tileset" below the tileset in Tiled.',
  )
}

/**
 * Returns a tile's metadata: class, properties, collision shapes, animation and image rectangle. Returns `undefined`
 * for 0, the empty cell. Throws if the tileset's file was not passed to `readTiled`.
 */
export function tileOf(map: TiledMap, tile: number): TiledTile | undefined {
  const tileset = tilesetOf(map.tilesets, tile & TILE_BITS)
  if (tileset === undefined) return undefined
  if (!tileset.loaded) throw missingTileset(tileset)
  return tileIn(tileset, tile & TILE_BITS)
}
