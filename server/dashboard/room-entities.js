// @ts-check
/** The entities of a moment with all their fields: a page of one type, and the picked entity in full. */
import { button } from './controls.js'
import { html, nothing } from './lit-html.js'
import { count, facts, panel, table, text } from './parts.js'
import { fieldForm } from './room-controls.js'
import { typeColour } from './room-map.js'

/** @typedef {import('../src/features/console/tick-inspection.ts').TickInspection} Moment */
/** @typedef {{ type?: string, from?: number, entity?: number, seat?: number, firstSeat?: number }} Query */
/** @typedef {(change: Query) => void} Choose */

const CELL_LENGTH = 40
const WHO_GETS = { public: '', owner: ' (owner)', team: ' (team)', server: ' (server)' }

/**
 * @param {Moment} moment
 * @param {Query} query
 * @param {Choose} choose
 */
export function entitiesPanel({ types, table: page }, { from, seat }, choose) {
  if (page === undefined) return nothing
  const tabs = types.map(
    ({ name, count: all, max, got }, index) => html`<button aria-pressed=${name === page.type}
      title="at most ${max}" @click=${() => choose({ type: name, from: 0 })}>
      <b .style=${`color: var(${typeColour(index)})`}>●</b> ${text(name)}
      ${seat ? `${count(got)} of ` : ''}${count(all)}</button>`,
  )
  const heads = ['id', 'owner', ...page.fields.map(({ name, visibility }) => name + WHO_GETS[visibility])]
  const rows = page.rows.map(({ id, owner, values, gets }) => [
    button(id, () => choose({ entity: id })),
    owner || '',
    ...values.map((value, at) => {
      const whole = typeof value === 'number' ? String(Math.round(value * 1000) / 1000) : JSON.stringify(value)
      return marked(whole.length > CELL_LENGTH ? `${whole.slice(0, CELL_LENGTH)}…` : whole, gets[at])
    }),
  ])
  const paging = html`<div class="row">${button('First', () => choose({ from: 0 }), { disabled: !from })}
    ${button('Next', () => choose({ from: page.next ?? 0 }), { disabled: !page.next })}</div>`
  const content = [html`<div class="row">${tabs}</div>`, table(heads, rows, { id: 'room-entities' })]
  const note = seat ? `Struck-out values are not replicated to seat ${seat}.` : ''
  return panel('Entities', [content, from || page.next ? paging : nothing], { wide: true, note })
}

/**
 * @param {Moment} moment
 * @param {string | undefined} room Undefined for a moment of the past, which cannot be changed.
 */
export function pickedPanel({ picked }, room) {
  const row = picked?.rows[0]
  if (picked === undefined || row === undefined) return nothing
  const values = picked.fields.map(({ name, visibility }, at) => [
    name + WHO_GETS[visibility],
    marked(JSON.stringify(row.values[at]), row.gets[at]),
  ])
  const note = `${row.owner ? `owned by seat ${row.owner}` : 'no owner'}${row.asleep ? ', asleep' : ''}`
  const content = html`<div id="room-picked" class="scroll">${facts(values)}</div>${room && fieldForm(room, row.id, picked.fields, row.values)}`
  return panel(html`${text(picked.type)} ${row.id}`, content, { note })
}

/**
 * @param {string} value
 * @param {boolean | undefined} isGot
 */
function marked(value, isGot) {
  return isGot ? text(value) : html`<s class="dim">${text(value)}</s>`
}
