// @ts-check
/** One room, live: its map and entities, its players, what it keeps, and what it sends. */
import { stalenessOf, watch } from './calls.js'
import { button } from './controls.js'
import { html, nothing } from './lit-html.js'
import { bytes, count, facts, href, LOADING, milliseconds, panel, table, text } from './parts.js'
import { redraw } from './redraw.js'
import { noticePanel, playerButtons, playerName, roomButtons } from './room-controls.js'
import { entitiesPanel, pickedPanel } from './room-entities.js'
import { kicksPanel, watchKicks } from './room-kicks.js'
import { roomMap } from './room-map.js'
import { pastMoment, pastPanel, shotPanel } from './room-past.js'

/** @typedef {import('../src/features/console/room-report.ts').RoomReport} RoomReport */

/** @type {Record<string, string>} */
const STATES = { resting: 'idle', away: 'disconnected' }
const POLL_MS = 250
/** Less would show as 0. */
const MIN_BYTES = 0.05

/** What the operator has chosen in the room that is shown. @type {{ room: string } & import('./room-entities.js').Query} */
let query = { room: '' }
/** The room of the newest report. @type {string | undefined} */
let liveRoom

/** @type {import('./room-entities.js').Choose} */
function choose(change) {
  query = { ...query, ...change }
  redraw()
}

/** @param {string} room */
export function roomView(room) {
  if (query.room !== room) query = { room }
  const kicks = watchKicks(room)
  // The page of a room that has just fallen asleep stays, because its replay buffer can still be downloaded.
  if (kicks !== undefined && kicks.state !== 'running' && liveRoom !== room) return sleepingView(kicks)
  /** @type {RoomReport | undefined} */
  const live = watch('room.view', query, POLL_MS, { keepsLast: true })
  liveRoom = live?.id
  if (live?.id !== room) return html`<div class="title"><h1>${text(room)}</h1></div>${LOADING}`
  const { levelKey, chosen } = live
  const staleness = stalenessOf('room.view')
  const state = staleness ?? live.state
  const past = pastMoment(query)
  const { moment } = past ?? live
  const shown = { ...query, seat: past ? 0 : (chosen?.seat ?? 0) }
  const onPick = (/** @type {number} */ entity) => choose({ entity })
  const map = roomMap(moment, { room, levelKey, seat: chosen?.seat, onPick, ...past?.onMap })
  const note = seatNote(chosen?.seat, past !== undefined)
  const notices = live.notices.map(({ to, ...notice }) => ({ ...notice, room: to === 'room' ? room : null }))
  return html`<div class="title"><h1>${text(room)}</h1>
      <span id="room-state" class="badge ${state === 'running' ? 'good' : staleness || state === 'held' ? 'bad' : 'dim'}">${STATES[state] ?? state}</span>
      <small>${text(live.game)}, tick <span id="room-tick">${live.tick}</span></small>
      ${staleness ? nothing : roomButtons(live)}
    </div>
    ${pastPanel(past, query)}${map === undefined ? nothing : panel('Map', map, { note })}
    <div class="stack">${shotPanel(past)}${roomPanel(live)}${pickedPanel(moment, past ? undefined : room)}</div>
    ${playersPanel(live)}${kicksPanel(kicks)}${entitiesPanel(moment, shown, choose)}
    ${bytesPanel(live)}${messagesPanel(live)}${attributesPanel(live)}${statePanel(live)}${timersPanel(live)}${noticePanel(notices, notices.length, room)}`
}

/** @param {import('./room-kicks.js').KickPage} kicks */
function sleepingView(kicks) {
  return html`<div class="title"><h1>${text(kicks.room)}</h1>
      <span id="room-state" class="badge dim">${kicks.state === 'asleep' ? 'asleep' : 'not running here'}</span>
    </div>${kicksPanel(kicks)}`
}

/** @param {number | undefined} seat @param {boolean} isPast */
function seatNote(seat, isPast) {
  if (!seat) return ''
  if (!isPast) return `Dimmed entities are not replicated to seat ${seat}.`
  return html`<span class="warn">The replay does not record what seat ${seat} received. This is the server's whole world.</span>`
}

/** @param {RoomReport} live */
function roomPanel({ stats, bots = 0, tickRate, awake, state }) {
  const late = milliseconds(stats.tickLatenessP99Ms)
  const awakeText = awake && html`Because ${text(awake.because)}.<br /><small>${awake.remedy}</small>`
  const content = facts([
    ['players', `${stats.players - bots}, with ${stats.away} disconnected`],
    ['others', `${bots} bots, ${stats.spectators} spectators`],
    ['ticks', `${tickRate} Hz, mean duration ${milliseconds(stats.tickDurationMeanMs)}, p99 lateness ${late}`],
    ['awake', html`<span id="room-awake">${awakeText ?? (state === 'resting' ? 'No, the room is idle.' : '')}</span>`],
  ])
  return panel('Room', content)
}

/** @param {RoomReport} live */
function playersPanel(live) {
  const heads = ['seat', 'name', '', 'account', 'team', 'state', 'transport', 'RTT', 'jitter', 'loss', 'input margin']
  const rows = live.players.map((player) => playerRow(live, player))
  const paging = html`<div class="row">${button('First', () => choose({ firstSeat: 0 }), { disabled: !query.firstSeat })}
    ${button('Next', () => choose({ firstSeat: live.nextSeat ?? 0 }), { disabled: !live.nextSeat })}</div>`
  const content = table([...heads, 'late inputs', 'downstream', 'attributes'], rows, { id: 'room-players' })
  const note = 'Choose a seat to see what is replicated to it.'
  return panel('Players', [content, query.firstSeat || live.nextSeat ? paging : nothing], { wide: true, note })
}

/**
 * @param {RoomReport} live
 * @param {RoomReport['players'][number]} player
 */
function playerRow(live, player) {
  const { seat, account, team, state, link, loss, stats, attributes } = player
  const isChosen = seat === live.chosen?.seat
  return [
    html`<button aria-pressed=${isChosen} @click=${() => choose({ seat: isChosen ? 0 : seat })}>${seat}</button>`,
    playerName(player),
    playerButtons(live, player),
    account === undefined ? '' : html`<a href=${href('players', account)}>${text(account)}</a>`,
    team || '',
    html`<span class="badge ${state === 'away' ? 'warn' : state === 'playing' ? 'good' : 'dim'}">${STATES[state] ?? state}</span>`,
    link,
    milliseconds(stats.rttMs),
    milliseconds(stats.jitterMs),
    loss === undefined ? '' : `${count(100 * loss)} %`,
    html`<span class=${stats.marginMs < 0 ? 'bad' : ''}>${milliseconds(stats.marginMs)}</span>`,
    count(stats.lateInputs),
    `${bytes(stats.bytesPerSecond)}/s`,
    html`<span class="mono line">${text(attributes)}</span>`,
  ]
}

/** @param {RoomReport} live */
function bytesPanel({ bytes: all, chosen }) {
  const parts = all.filter((part) => part.bytes >= MIN_BYTES)
  const sumOf = (/** @type {typeof parts} */ some) => some.reduce((sum, part) => sum + part.bytes, 0)
  const total = sumOf(all)
  const types = [...new Set(parts.map(({ name }) => name.split('.')[0]))]
  const groups = types.map((type) => ({ type, own: parts.filter(({ name }) => name.split('.')[0] === type) }))
  const rows = groups
    .sort((a, b) => sumOf(b.own) - sumOf(a.own))
    .map(({ type, own }) => {
      const fields = own.map((part) => `${part.name.split('.')[1] ?? '(which)'}\u00a0${count(part.bytes)}`)
      const meter = html`<meter max=${total} value=${sumOf(own)}></meter>`
      return [type, meter, bytes(sumOf(own)), own.some(({ name }) => name !== type) ? fields.join(', ') : '']
    })
  const note = total > 0 ? `${bytes(total)} per snapshot${chosen ? ` for seat ${chosen.seat}` : ''}, sampled` : ''
  const empty = 'No snapshot was measured yet. Idle players get none.'
  return panel('Bandwidth', table(['type', '', 'bytes', 'by field'], rows, { id: 'room-bytes', empty }), { note })
}

/** @param {RoomReport} live */
function messagesPanel({ messages }) {
  const rows = messages.map((one) => [one.tick, `${one.way} ${one.who}`, one.name, one.text])
  const empty = 'None since you opened this room.'
  return panel('Messages', table(['tick', 'seat', 'name', 'values'], rows, { id: 'room-messages', empty }), {
    note: rows.length > 0 ? `The newest ${rows.length}.` : '',
  })
}

/** @type {(values: object, owner: string) => string[][]} */
const rowsOf = (values, owner) => Object.entries(values).map(([name, value]) => [owner, name, JSON.stringify(value)])

/** @param {RoomReport} live */
function statePanel({ privateState, chosen }) {
  if (privateState === undefined) return ''
  const rows = [...rowsOf(privateState, 'server'), ...rowsOf(chosen?.view ?? {}, `seat ${chosen?.seat}`)]
  return panel('Private state', table(['seen by', 'name', 'value'], rows, { id: 'room-private-state' }))
}

/** @param {RoomReport} live */
function attributesPanel({ attributes, chosen }) {
  const rows = [...rowsOf(attributes, 'room'), ...rowsOf(chosen?.allAttributes ?? {}, `seat ${chosen?.seat}`)]
  return panel('Attributes', table(['owner', 'name', 'value'], rows, { id: 'room-attributes' }))
}

/** @param {RoomReport} live */
function timersPanel({ timers, timerCount }) {
  const seconds = (/** @type {number} */ ms) => `${count(ms / 1000)} s`
  const rows = timers.map(({ name, inMs, everyMs, data }) => [
    seconds(inMs),
    everyMs ? seconds(everyMs) : '',
    `${name} ${data}`,
  ])
  const note = timerCount > timers.length ? `the next ${timers.length} of ${count(timerCount)}` : ''
  return panel('Timers', table(['due in', 'every', 'function and data'], rows, { id: 'room-timers' }), { note })
}
