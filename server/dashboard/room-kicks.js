// @ts-check
/** The kicks of a room that runs or sleeps, and the buttons that lift them. */
import { stalenessOf, watch } from './calls.js'
import { act, ask, button, pager, report } from './controls.js'
import { html, nothing } from './lit-html.js'
import { accountLink } from './names.js'
import { count, date, panel, table, text } from './parts.js'
import { playerName } from './room-controls.js'

/** @typedef {import('../src/operations/dashboard/kick-actions.ts').KickPage} KickPage */
/** @typedef {KickPage['kicks'][number]} Kick */

const POLL_MS = 2_000
/** Each answer then reads the whole saved world. */
const SAVED_POLL_MS = 15_000
const NOTES = {
  running: '',
  asleep: 'Lifting a kick does not wake the room.',
  saved: 'As last saved. The room has just ended, or another server has it.',
}

let shown = { room: '', skip: 0, everyMs: POLL_MS }

/** Undefined until the server has answered, and once the room is gone. @param {string} room */
export function watchKicks(room) {
  if (shown.room !== room) shown = { room, skip: 0, everyMs: POLL_MS }
  /** @type {KickPage | undefined} */
  const page = watch('room.kicks', { room, skip: shown.skip }, shown.everyMs, { keepsLast: true })
  if (page?.room !== room || stalenessOf('room.kicks') === 'not running') return undefined
  shown.everyMs = page.state === 'running' ? POLL_MS : SAVED_POLL_MS
  return page
}

/** @param {KickPage | undefined} page */
export function kicksPanel(page) {
  if (page === undefined) return nothing
  const { room } = page
  const rows = page.kicks.map((kick) => [
    html`${nameOf(kick)}${kick.account === undefined ? nothing : accountLink(kick.account, '')}`,
    html`${text(kick.message)}<small>${kick.atMs === undefined ? nothing : date(kick.atMs)}</small>`,
    button('Lift', () => lift(room, kick), { needs: 'change' }),
  ])
  const pages = pager(page, shown.skip, (skip) => {
    shown.skip = skip
  })
  const content = [
    table(['player', 'message and time', ''], rows, { id: 'room-kicks', empty: 'No player is kicked.' }),
    pages,
    page.count > 1 ? html`<p>${button('Lift all', () => liftAll(room), { needs: 'change' })}</p>` : nothing,
  ]
  return panel('Kicks', content, { wide: true, note: NOTES[page.state] })
}

/** @param {Kick} kick */
function nameOf({ id, name, isNameUnverified = false, isErased, atMs }) {
  if (isErased) return html`<span class="dim">an erased account</span>`
  if (atMs === undefined) return html`<span class="dim">an unrecorded player (${text(id.slice(0, 6))})</span>`
  return playerName({ id, name, isNameUnverified })
}

/** @param {string} room @param {Kick} kick */
async function lift(room, kick) {
  // Without the question, a double click could hit the row that moves up.
  if (await ask(html`Lift the kick of ${nameOf(kick)} from ${text(room)}?`, 'Lift'))
    await act('room.lift-kick', { room, id: kick.id }, html`Lifted the kick of ${nameOf(kick)}.`)
}

/** @param {string} room */
async function liftAll(room) {
  if (!(await ask(html`Lift all kicks from ${text(room)}?`, 'Lift all'))) return
  /** @type {{ count: number } | undefined} */
  const lifted = await act('room.allow-return', { room })
  if (lifted) report(`Kicks lifted: ${count(lifted.count)}.`, 'good')
}
