// @ts-check
/** The list of rooms, and the way into one of them. */
import { watch } from './calls.js'
import { html, nothing } from './lit-html.js'
import { count, href, LOADING, panel, table, text } from './parts.js'
import { redraw } from './redraw.js'
import { roomView } from './room.js'

/** @typedef {import('../src/operations/dashboard/overview-actions.ts').RoomList} RoomList */

const STYLES = { held: 'bad', failing: 'warn', idle: 'dim', running: 'good' }

let search = ''

/** @param {string[]} parts */
export function roomsView([id]) {
  if (id) return roomView(id)
  /** @type {RoomList | undefined} */
  const list = watch('rooms', { search }, 1_000, { keepsLast: true })
  const find = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
    search = target.value
    redraw()
  }
  return html`<div class="title"><h1>Rooms</h1>
      <input type="search" aria-label="Find a room" placeholder="Find a room" value=${search} @input=${find} />
    </div>${list === undefined ? LOADING : roomPanel(list)}`
}

/** @param {RoomList} list */
function roomPanel({ count: all, rooms, missing }) {
  // In the order of their ids, rooms do not jump from under the pointer when players come and go.
  const rows = rooms
    .toSorted((a, b) => a.id.localeCompare(b.id))
    .map((room) => [
      html`<a href=${href('rooms', room.id)}>${text(room.id)}</a>`,
      room.players,
      room.bots,
      room.seats,
      room.spectators,
      stateBadge(room),
      room.game,
      room.shard,
    ])
  const heads = ['room', 'players', 'bots', 'seats', 'spectators', 'state', 'game', 'shard']
  const empty = search === '' ? 'No room is open. One opens when a player joins.' : 'No room id matches.'
  const gaps = missing.map(
    ({ shard, error }) => html`<p class="bad">The rooms of ${text(shard)} are missing: ${text(error)}</p>`,
  )
  const title = `${count(all)} ${all === 1 ? 'room' : 'rooms'}`
  const note = rooms.length < all ? `Showing ${rooms.length}: held and failing rooms, and the fullest.` : ''
  const id = search.trim()
  const sleeping =
    id === ''
      ? html`<p class="dim">To see the kicks of a room that sleeps, type its whole id.</p>`
      : html`<p><a href=${href('rooms', id)}>Look for a sleeping room with the id ${text(id)}</a></p>`
  const isListed = rooms.some((room) => room.id === id)
  return panel(title, [gaps, table(heads, rows, { id: 'room-list', empty }), isListed ? nothing : sleeping], {
    wide: true,
    note,
  })
}

/** @param {RoomList['rooms'][number]} room */
function stateBadge({ trouble, isResting }) {
  const state = trouble ?? (isResting ? 'idle' : 'running')
  return html`<span class="badge ${STYLES[state]}">${state}</span>`
}
