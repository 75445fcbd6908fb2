// @ts-check
/** Draws a moment of any game from above: its level, its grids, and the outlines of its entities. */
import { watch } from './calls.js'
import { button } from './controls.js'
import { html, nothing } from './lit-html.js'
import { count, cssColour, text } from './parts.js'
import { afterDraw, redraw } from './redraw.js'

/** @typedef {import('../src/features/console/tick-inspection.ts').TickInspection} Moment */
/** @typedef {import('../src/features/console/minimap-entity-outlines.ts').Outline} Outline */
/** @typedef {import('../src/features/console/minimap-level-outlines.ts').LevelOutlines} Level */
/**
 * @typedef {object} MapOptions
 * @property {string} room
 * @property {number} levelKey
 * @property {number | undefined} [seat] The entities of this seat get a ring.
 * @property {(id: number) => void} [onPick]
 * @property {Moment | undefined} [ghost] Its entities are drawn in dashes.
 * @property {(context: CanvasRenderingContext2D, pixel: number) => void} [overlay] Draws in the game's units.
 */

const MAX_ZOOM = 64
/** In CSS pixels. */
const MIN_SIZE = 5
const PICK_DISTANCE = 16

/** The area only grows, so that the picture stands still. `at` is where the operator has clicked last. */
const newCamera = (key = '') => ({ key, area: [Infinity, Infinity, -Infinity, -Infinity], zoom: 1, at: [NaN, NaN] })
let camera = newCamera()

/**
 * Returns undefined if the game has nothing that has a place.
 * @param {Moment} moment
 * @param {MapOptions} options
 */
export function roomMap(moment, options) {
  const { room, levelKey, onPick } = options
  /** @type {Level} */
  const level = {
    walls: [],
    shapes: [],
    isCut: false,
    ...watch('room.level', { room, levelKey }, Infinity),
  }
  if (camera.key !== `${levelKey} ${room}`) camera = newCamera(`${levelKey} ${room}`)
  const figures = moment.types.flatMap((type) => type.figures)
  for (const outline of [...level.walls, ...level.shapes]) include(outline)
  for (const [, , , ...outline] of figures) include(outline)
  for (const { columns, rows, size } of moment.grids)
    include([(columns * size) / 2, (rows * size) / 2, columns * size, rows * size, 0, 0])
  if (camera.area[0] === Infinity) return undefined
  afterDraw(() => paint(moment, level, options))

  const pick = (/** @type {MouseEvent & { target: HTMLCanvasElement }} */ { target, offsetX, offsetY }) => {
    const matrix = matrixOf(target, moment)
    const { x, y } = matrix.inverse().transformPoint({ x: offsetX, y: offsetY })
    const gap = (/** @type {typeof figures[number]} */ one) => Math.hypot(one[3] - x, one[4] - y)
    const near = figures.filter((one) => gap(one) <= PICK_DISTANCE / matrix.a + Math.min(one[5], one[6]) / 2)
    const [nearest] = near.sort((a, b) => gap(a) - gap(b))
    camera.at = [x, y]
    onPick?.(nearest?.[0] ?? 0)
  }
  const zoomBy = (/** @type {number} */ factor) => () => {
    camera.zoom *= factor
    redraw()
  }
  const [x = NaN, y = NaN] = camera.at
  const cells = moment.grids.map(({ name, columns, size, stride, cells, names, step }) => {
    const [column, row] = [Math.floor(x / size), Math.floor(y / size)]
    const raw = column >= 0 && column < columns ? cells[row * columns + column] : undefined
    const value = raw !== undefined && `${column * stride}, ${row * stride}: ${names[raw] ?? raw * step}`
    return value ? html`<small>${text(name)} ${text(value)}</small>` : nothing
  })
  const isCut = moment.types.some((type) => type.isCut)
  return html`<canvas id="room-map" role="img" aria-label="The room from above" @click=${pick}></canvas>
    <div class="row">
      ${button('Zoom in', zoomBy(2), { disabled: camera.zoom >= MAX_ZOOM })}
      ${button('Zoom out', zoomBy(0.5), { disabled: camera.zoom <= 1 })}
      <small>${Number.isNaN(x) ? 'Click an entity or a cell.' : `${moment.axes}: ${count(x)}, ${count(y)}`}</small>${cells}
      ${isCut ? html`<small class="warn">The map shows only ${count(figures.length)} shapes.</small>` : nothing}
      ${level.isCut ? html`<small class="warn">The level is too large to draw in full.</small>` : nothing}
      ${moment.omittedGrids > 0 ? html`<small class="warn">Grids that are not drawn: ${moment.omittedGrids}.</small>` : nothing}
      ${level.walls.length > 0 ? html`<small>Grey areas are solid.</small>` : nothing}
      ${level.shapes.length > 0 ? html`<small>Grey outlines are shapes in the level's data, which need not be solid.</small>` : nothing}
    </div>`
}

/** The colour of the entity type with this index, as the name of a CSS variable. @param {number} index */
export function typeColour(index) {
  return `--c${index % 8}`
}

/** @param {Outline} outline */
function include([x, y, width, height, , angle]) {
  const [cos, sin] = [Math.abs(Math.cos(angle)), Math.abs(Math.sin(angle))]
  const [dx, dy] = [(width * cos + height * sin) / 2, (width * sin + height * cos) / 2]
  const [left = 0, top = 0, right = 0, bottom = 0] = camera.area
  camera.area = [Math.min(left, x - dx), Math.min(top, y - dy), Math.max(right, x + dx), Math.max(bottom, y + dy)]
}

/**
 * From the game's units to CSS pixels. A zoomed map follows the picked entity, or else has the last click in its middle.
 * @param {HTMLCanvasElement} canvas
 * @param {Moment} moment
 */
function matrixOf({ clientWidth, clientHeight }, { types, picked, isYUp }) {
  const { area, zoom, at } = camera
  const [left = 0, top = 0, right = 0, bottom = 0] = area
  const followed = types.flatMap((type) => type.figures).find(([id]) => id === picked?.rows[0]?.id)
  const middle = [(left + right) / 2, (top + bottom) / 2]
  const [x = 0, y = 0] = zoom === 1 ? middle : (followed?.slice(3) ?? (Number.isNaN(at[0]) ? middle : at))
  const scale = (zoom * 0.94) / (Math.max((right - left) / clientWidth, (bottom - top) / clientHeight) || 1)
  return new DOMMatrix()
    .translate(clientWidth / 2, clientHeight / 2)
    .scale(scale, isYUp ? -scale : scale)
    .translate(-x, -y)
}

/**
 * @param {Moment} moment
 * @param {Level} level
 * @param {MapOptions} options
 */
function paint(moment, level, { seat, ghost, overlay }) {
  const canvas = document.getElementById('room-map')
  const context = canvas instanceof HTMLCanvasElement ? canvas.getContext('2d') : null
  if (!(canvas instanceof HTMLCanvasElement) || context === null) return
  canvas.width = canvas.clientWidth * devicePixelRatio
  canvas.height = canvas.clientHeight * devicePixelRatio
  const matrix = matrixOf(canvas, moment)
  const pixel = 1 / matrix.a
  context.setTransform(new DOMMatrix().scale(devicePixelRatio).multiply(matrix))
  context.lineWidth = pixel
  /** @type {(outlines: Outline[], colour: string, fill: number, stroke: number, min?: number) => void} */
  const draw = (outlines, colour, fill, stroke, min = 0) => {
    const path = new Path2D()
    for (const [x, y, width, height, corner, angle] of outlines) {
      const [one, isDot] = [new Path2D(), Math.max(width, height) < min * pixel]
      if (isDot) one.arc(0, 0, (min * pixel) / 2, 0, 2 * Math.PI)
      else one.roundRect(-width / 2, -height / 2, width, height, Math.max(0, corner))
      path.addPath(one, new DOMMatrix().translate(x, y).rotate((angle * 180) / Math.PI))
    }
    Object.assign(context, { fillStyle: cssColour(colour), strokeStyle: cssColour(colour), globalAlpha: fill })
    context.fill(path)
    context.globalAlpha = stroke
    context.stroke(path)
  }
  /** @type {(types: Moment['types'], test: (id: number, owner: number, isGot: number) => unknown) => Outline[]} */
  const outlines = (types, test) =>
    types
      .flatMap(({ figures }) => figures)
      .flatMap(([id, owner, isGot, ...one]) => (test(id, owner, isGot) ? [one] : []))

  draw(level.walls, '--dim', 0.3, 0.35)
  draw(level.shapes, '--dim', 0, 0.6)
  for (const [index, { columns, size, cells, initial, hidden }] of moment.grids.entries()) {
    context.globalAlpha = 0.5
    for (const [at, raw] of cells.entries()) {
      if (raw === initial) continue
      // Steps of the golden angle give neighbouring values very different colours.
      context.fillStyle = `hsl(${(raw + 3 * index) * 137.5} 55% 55%)`
      context.fillRect((at % columns) * size, Math.floor(at / columns) * size, size, size)
    }
    const [width, height] = [columns * size, (cells.length / columns) * size]
    draw([[width / 2, height / 2, width, height, 0, 0]], '--dim', 0, 0.6)
    draw(hidden, '--page', 0.75, 0)
  }
  for (const [index, type] of moment.types.entries()) {
    draw(
      outlines([type], (_id, _owner, isGot) => !isGot),
      typeColour(index),
      0,
      0.35,
      MIN_SIZE,
    )
    draw(
      outlines([type], (_id, _owner, isGot) => isGot),
      typeColour(index),
      0.7,
      1,
      MIN_SIZE,
    )
  }
  context.lineWidth = 2 * pixel
  draw(
    outlines(moment.types, (_id, owner) => owner === seat),
    '--accent',
    0,
    1,
    3 * MIN_SIZE,
  )
  draw(
    outlines(moment.types, (id) => id === moment.picked?.rows[0]?.id),
    '--ink',
    0,
    1,
    2 * MIN_SIZE,
  )
  overlay?.(context, pixel)
  context.setLineDash([4 * pixel, 3 * pixel])
  draw(
    outlines(ghost?.types ?? [], () => true),
    '--warn',
    0,
    1,
    2 * MIN_SIZE,
  )
}
