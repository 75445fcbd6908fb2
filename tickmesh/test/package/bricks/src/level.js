export const TILE = 32
/** Indices into the tileset. Phaser marks an empty cell with -1. */
export const [EMPTY, GROUND, BRICK, LEDGE] = [-1, 0, 1, 2]

const ROWS = [
  '                        ',
  '                        ',
  '                        ',
  '                        ',
  '             BB         ',
  'BBB    ---        ---   ',
  '                        ',
  '         o   o   o    o ',
  '########################',
]

export const TILES = ROWS.map((row) => [...row].map((letter) => '#B-'.indexOf(letter)))
export const COINS = ROWS.flatMap((row, y) =>
  [...row.matchAll(/o/g)].map(({ index }) => ({ x: (index + 0.5) * TILE, y: (y + 0.5) * TILE })),
)
export const WIDTH = TILES[0].length * TILE
export const HEIGHT = TILES.length * TILE
export const START = { x: 144, y: 241 }
