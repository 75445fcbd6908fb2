/** A map as `readTiled` returns it: plain data, which survives JSON and can be a room's level. No runtime code. */

/** Colours and file paths are strings, an object reference is the object's id, and a class is a nested object. */
export type TiledValue = string | number | boolean | readonly TiledValue[] | TiledProperties

/** Custom properties by name. `propertyOf` reads a property with its type. */
export interface TiledProperties {
  readonly [name: string]: TiledValue
}

export interface TiledMap {
  readonly orientation: 'orthogonal' | 'isometric' | 'oblique' | 'staggered' | 'hexagonal'
  readonly infinite: boolean
  /** The first column and row. Both are 0, except in an infinite map, whose bounds follow its tiles. */
  readonly left: number
  readonly top: number
  /** In tiles. */
  readonly width: number
  readonly height: number
  /** In pixels. */
  readonly tileWidth: number
  readonly tileHeight: number
  /** Grid rendering settings, with Tiled's names: `renderorder`, `hexsidelength`, `staggeraxis` and so on. */
  readonly layout: { readonly [name: string]: string | number }
  /** `#rrggbb`, `#aarrggbb`, or empty. */
  readonly background: string
  readonly class: string
  readonly properties: TiledProperties
  /** All layers, back to front, with groups flattened. */
  readonly layers: readonly TiledLayer[]
  readonly tilesets: readonly TiledTileset[]
}

/** Properties common to all layers. Each value includes the effect of the layer's parent groups. */
export interface LayerBase {
  /** 0 in maps from before Tiled 1.2. */
  readonly id: number
  readonly name: string
  /** The layer's name, prefixed with its parent groups: `'cave/walls'`. */
  readonly path: string
  readonly class: string
  readonly visible: boolean
  readonly opacity: number
  /** `#aarrggbb`, or empty. */
  readonly tint: string
  /** Tiled's name, such as `'add'` or `'multiply'`. Missing for normal blending. */
  readonly blendMode?: string
  /** In pixels. */
  readonly offsetX: number
  readonly offsetY: number
  readonly parallaxX: number
  readonly parallaxY: number
  readonly properties: TiledProperties
}

/** A rectangle of cells. */
export interface Cells {
  /** The first column and row. */
  readonly left: number
  readonly top: number
  readonly width: number
  readonly height: number
  /** In row-major order. The top four bits of a cell are flip flags, so read cells with `tileAt` and `flipsAt`. */
  readonly cells: readonly number[]
}

export interface TiledTileLayer extends LayerBase, Cells {
  readonly kind: 'tiles'
}

export interface TiledObjectLayer extends LayerBase {
  readonly kind: 'objects'
  /** If set, Tiled draws the objects in the order of the list. Otherwise it sorts them by `y`. */
  readonly drawOrder?: 'index'
  readonly objects: readonly TiledObject[]
}

export interface TiledImageLayer extends LayerBase {
  readonly kind: 'image'
  /** The image path, relative to the map's folder. */
  readonly image: string
  /** In pixels. Missing if the file does not have them. */
  readonly imageWidth?: number
  readonly imageHeight?: number
  /** The colour of the image that is drawn as transparent, such as `#ff00ff`. */
  readonly transparentColour?: string
  readonly repeatX: boolean
  readonly repeatY: boolean
}

export type TiledLayer = TiledTileLayer | TiledObjectLayer | TiledImageLayer

export interface Point {
  readonly x: number
  readonly y: number
}

export interface TiledFlips {
  /** Swaps x and y, before the other two flips apply. In a hexagonal map, rotates the tile by 60° instead. */
  readonly diagonal: boolean
  readonly horizontal: boolean
  readonly vertical: boolean
  /** Only in a hexagonal map. */
  readonly turned120: boolean
}

/** Positions are in map pixels, and include the layer's offset. An isometric map keeps the positions that Tiled saved. */
export interface TiledObject {
  readonly id: number
  readonly name: string
  /** Class in Tiled, or Type before 1.9. If unset, it is inherited from the object's template or tile. */
  readonly class: string
  readonly shape: 'rectangle' | 'ellipse' | 'capsule' | 'point' | 'polygon' | 'polyline' | 'text' | 'tile'
  /**
   * The origin and rotation pivot: the top left corner. For a tile object, it is the bottom left corner, unless the
   * tileset sets another alignment.
   */
  readonly x: number
  readonly y: number
  /** The centre, regardless of origin and rotation. Spawn entities here. */
  readonly centre: Point
  readonly width: number
  readonly height: number
  /** In radians, from +x towards +y. */
  readonly angle: number
  readonly visible: boolean
  readonly opacity: number
  /** Custom properties, including those inherited from the object's template and tile. */
  readonly properties: TiledProperties
  /** The vertices of a polygon or polyline, with position and rotation applied. */
  readonly points?: readonly Point[]
  readonly tile?: number
  readonly flips?: TiledFlips
  readonly text?: string
  /** The style of a text object, with Tiled's names: `pixelsize`, `color`, `halign` and so on. */
  readonly style?: TiledProperties
}

export interface TiledTile {
  /** The global tile id (GID). */
  readonly tile: number
  readonly class: string
  readonly properties: TiledProperties
  /** The shapes from Tiled's collision editor, in pixels from the tile's top left corner. */
  readonly shapes: readonly TiledObject[]
  readonly animation: readonly { readonly tile: number; readonly durationMs: number }[]
  /** The image path, relative to the map's folder, and the tile's source rectangle in that image. */
  readonly image: string
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

export interface TiledTileset {
  readonly name: string
  readonly class?: string
  /** The global id of the tileset's first tile in this map. */
  readonly firstTile: number
  /** The file path, relative to the map's folder. Empty for an embedded tileset. */
  readonly source: string
  /** False if the tileset's file was not supplied. Only the ids of its tiles are available then. */
  readonly loaded: boolean
  /**
   * Only in a level that 0.8.0 has stored: its tile objects have inherited nothing from this tileset.
   * @internal
   */
  readonly ignoredByObjects?: boolean
  /** Empty for an image collection, where each tile has its own image. */
  readonly image: string
  readonly imageWidth: number
  readonly imageHeight: number
  /** The colour of the image that is drawn as transparent, such as `#ff00ff`. */
  readonly transparentColour?: string
  readonly tileWidth: number
  readonly tileHeight: number
  readonly columns: number
  readonly count: number
  readonly margin: number
  readonly spacing: number
  /** The drawing offset of the tiles, in pixels. */
  readonly offsetX: number
  readonly offsetY: number
  /** The origin of its tile objects, such as `'center'` or `'bottomleft'`. */
  readonly alignment: string
  /** The size of a cell, if the collision shapes of its tiles lie on an isometric grid. */
  readonly isometricGrid?: { readonly width: number; readonly height: number }
  /** How a tile layer scales its tiles to the map's cells. */
  readonly fit: 'none' | 'stretch' | 'contain'
  readonly properties: TiledProperties
  /** Only the tiles that have metadata in the file. Use `tileOf` to look up any tile. */
  readonly tiles: readonly TiledTile[]
}
