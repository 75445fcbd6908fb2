// @ts-check
/** Goes back in time: the slider, the download, and shots. The first drag holds the past, so that it stays put. */
import { call, messageOf, watch } from './calls.js'
import { act, button, download, report } from './controls.js'
import { html, nothing } from './lit-html.js'
import { count, cssColour, facts, milliseconds, panel, table, text } from './parts.js'
import { redraw } from './redraw.js'

/** @typedef {import('../src/features/console/replay-buffer-controller.ts').ReplaySpan} ReplaySpan */
/** @typedef {import('../src/operations/dashboard/replay-actions.ts').ReplayClip} ReplayClip */
/** @typedef {import('../src/operations/dashboard/replay-actions.ts').ReplayTick} ReplayTick */
/** @typedef {import('./room-entities.js').Query & { room: string }} Query */

/** Asking again tells the server that the clip is still in use. */
const KEEP_MS = 20_000
/** The server keeps no more. */
const MAX_SHOTS = 1_000
const SHORTER = {
  young: 'The match started then.',
  arrived: 'The buffer was reset by a live migration, a failover or a wake-up.',
  unwatched: 'The room records only while you inspect it. Use --console-past to always record.',
  memory: 'The buffer has reached its memory limit.',
  'too-large': 'The world is too large to record.',
  failed: 'Recording failed. See the server log.',
}

/**
 * `ago` is the place of the slider, in ticks before the end of the past. It is undefined while the match is live.
 * @type {{ room: string, ago?: number, clip?: ReplayClip, file?: Promise<Blob | undefined>, shot?: number | undefined, isSaving?: boolean }}
 */
let state = { room: '' }
// An operator who comes back to a room expects to see it live.
addEventListener('hashchange', () => {
  state = { room: '' }
})

/**
 * The moment under the slider, with the options that draw its shot on the map. Undefined while the match is live.
 * @param {Query} query
 */
export function pastMoment(query) {
  if (state.room !== query.room) state = { room: query.room }
  const { clip, ago = 0, shot } = state
  if (clip === undefined) return undefined
  const args = { ...query, clip: clip.lastTick, tick: Math.max(clip.firstTick, clip.lastTick - ago), shot }
  /** @type {ReplayTick | undefined} */
  const past = watch('past.moment', args, KEEP_MS, { keepsLast: true })
  return past && { ...past, onMap: { ghost: past.shot?.ghost, overlay: drawQueries.bind(undefined, past) } }
}

/**
 * @param {ReplayTick | undefined} past
 * @param {Query} query
 */
export function pastPanel(past, { room, seat }) {
  /** @type {ReplaySpan | undefined} */
  const live = watch('past.span', { room })
  const { clip, ago } = state
  const span = clip ?? live
  if (span === undefined) return nothing
  const { firstTick, lastTick, tickRate, shorter } = span
  const ticks = lastTick - firstTick
  const seconds = (/** @type {number} */ some) => `${count(some / tickRate)} s`
  const drag = (/** @type {{ target: HTMLInputElement }} */ { target }) => goBack(-target.valueAsNumber)
  const toLive = () => {
    state = { room }
    redraw()
  }
  const content = html`<input id="past-slider" type="range" aria-label="Replay position" min=${-ticks} max="0"
      .value=${String(-(ago ?? 0))} ?disabled=${ticks === 0} @input=${drag} />
    <div class="row">
      ${ago === undefined ? button('Freeze', () => goBack(0), { disabled: ticks === 0 }) : button('Back to live', toLive)}
      ${button(state.isSaving ? 'Downloading …' : 'Download', save, { disabled: ticks === 0 || state.isSaving === true })}
      ${clip && shotButtons(clip, seat)}
      <span id="past-time" class=${past ? 'warn' : 'dim'}>${
        past
          ? `The map and the entities show tick ${past.moment.tick}, ${seconds(lastTick - past.moment.tick)} before the end of the buffer.`
          : 'Drag the slider, or freeze the buffer to inspect shots.'
      }</span>
    </div>
    ${past && html`<details><summary>Attributes at this tick</summary>${attributeFacts(past)}</details>`}`
  const note = `${ticks > 0 ? `The last ${seconds(ticks)}.` : 'Empty.'} ${shorter ? SHORTER[shorter] : ''}`
  return panel('Replay buffer', content, { wide: true, note: html`<span id="past-span">${note}</span>` })
}

/**
 * @param {number} ago
 * @param {number} [shot]
 */
async function goBack(ago, shot) {
  const own = state
  const isLive = own.ago === undefined
  Object.assign(own, { ago, shot })
  redraw()
  if (!isLive) return
  /** @type {ReplayClip | undefined} */
  const clip = await act('past.hold', { room: own.room })
  // The server drops the clip with its room, which ends when the last player is kicked. So fetch the file now.
  Object.assign(own, clip ? { clip, file: fetchFile(own.room, clip).catch(() => undefined) } : { ago: undefined })
  redraw()
}

async function save() {
  const own = state
  const { room } = own
  own.isSaving = true
  redraw()
  /** @type {ReplayClip | undefined} */
  const clip = own.clip ?? (await act('past.hold', { room }))
  try {
    if (clip !== undefined)
      download(
        `${room.replace(/[^\w-]/g, '_')}-${clip.lastTick}.tickmesh`,
        (await own.file) ?? (await fetchFile(room, clip)),
      )
  } catch (error) {
    report(messageOf(error), 'bad')
  }
  own.isSaving = false
  redraw()
}

/** @param {string} room @param {ReplayClip} clip */
async function fetchFile(room, { lastTick }) {
  const parts = []
  for (let from = 0; ;) {
    /** @type {{ base64: string, next?: number }} */
    const { base64, next } = await call('past.file', { room, clip: lastTick, from })
    parts.push(Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)))
    if (next === undefined) return new Blob(parts)
    from = next
  }
}

/**
 * A shot is shown on the world at the beginning of its tick. With a chosen seat, only its shots are listed.
 * @param {ReplayClip} clip
 * @param {number | undefined} seat
 */
function shotButtons({ shots, lastTick, tickRate }, seat) {
  const all = shots.map((shot, index) => ({ ...shot, index, ago: lastTick - shot.tick + 1 }))
  const listed = all.filter((shot) => !seat || shot.seat === seat)
  if (listed.length === 0) return nothing
  const { ago = 0, shot: chosen } = state
  const earlier = listed.findLast((shot) => (chosen === undefined ? shot.ago >= ago : shot.index < chosen))
  const later = listed.find((shot) => (chosen === undefined ? shot.ago < ago : shot.index > chosen))
  const show = (/** @type {typeof earlier} */ shot) => shot && goBack(shot.ago, shot.index)
  const options = listed.map(
    (shot) => html`<option value=${shot.index} .selected=${shot.index === chosen}>
      ${count(-shot.ago / tickRate)} s, seat ${shot.seat}${shot.isHit ? ', hit' : ''}</option>`,
  )
  const pick = (/** @type {{ target: HTMLSelectElement }} */ { target }) => show(all[Number(target.value)])
  return html`${button('Earlier shot', () => show(earlier), { disabled: !earlier })}
    <select aria-label="Shot" @change=${pick}>
      <option value="-1" .selected=${chosen === undefined}>Shots: ${listed.length}${shots.length < MAX_SHOTS ? '' : ', the newest'}</option>${options}</select>
    ${button('Later shot', () => show(later), { disabled: !later })}`
}

/** @param {ReplayTick | undefined} past */
export function shotPanel(past) {
  if (past?.shot === undefined || state.clip === undefined) return nothing
  const { tick, seenTick, seat, by, targets } = past.shot
  const { tickRate } = state.clip
  const hasHeight = targets.some(({ seen, real }) => seen[2] !== 0 || (real?.[2] ?? 0) !== 0)
  const short = (/** @type {number} */ value) => Number(value.toFixed(2))
  const place = (/** @type {readonly number[]} */ values) =>
    values
      .slice(0, hasHeight ? 3 : 2)
      .map(short)
      .join(', ')
  const rows = targets.map(({ type, id, hit, seen, real }) => [
    `${type} ${id}`,
    hit === undefined ? '' : html`<span class="badge bad">hit ${text(hit)}</span>`,
    place(seen),
    real ? place(real) : 'despawned',
    real ? short(Math.hypot(...seen.map((value, axis) => value - (real[axis] ?? 0)))) : '',
  ])
  const lag = milliseconds((1000 * (tick - seenTick)) / tickRate)
  const heads = ['target', '', 'seen at', 'server position', 'distance']
  const content = html`<p id="past-shot">Seat ${seat} shot with ${text(by.type)} ${by.id} in tick ${tick}. Its screen showed the
      others ${lag} earlier. On the map, <span class="warn">dashes</span> show where it saw them.</p>
    ${table(heads, rows, { id: 'past-targets', empty: 'No entity was near the shot.' })}`
  return panel('Shot', content)
}

/** @param {ReplayTick} past */
function attributeFacts({ attributes, players }) {
  return facts([['room', attributes], ...players.map(([seat, values]) => [`seat ${seat}`, values])])
}

/**
 * Draws the rays and circles of a shot.
 * @param {ReplayTick} past
 * @param {CanvasRenderingContext2D} context
 * @param {number} pixel
 */
function drawQueries({ shot, moment }, context, pixel) {
  const second = moment.axes === 'x, z' ? 2 : 1
  Object.assign(context, { strokeStyle: cssColour('--bad'), globalAlpha: 1 })
  for (const { from, direction, length } of shot?.queries ?? []) {
    // A canvas draws no line that is nearly endless.
    const far = Math.min(length, 1e5 * pixel)
    context.beginPath()
    if (direction.every((part) => part === 0)) context.arc(from[0], from[second], Math.max(0, far), 0, 2 * Math.PI)
    else {
      context.moveTo(from[0], from[second])
      context.lineTo(from[0] + direction[0] * far, from[second] + direction[second] * far)
    }
    context.stroke()
  }
}
