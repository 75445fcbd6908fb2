// @ts-check
/** The buttons and forms that act on running rooms. */
import { may } from './calls.js'
import { act, ask, button, form, report } from './controls.js'
import { html, nothing } from './lit-html.js'
import { count, href, panel, table, text, visible } from './parts.js'
import { resetInputs, valueInput } from './value-input.js'

/** @typedef {import('../src/features/console/room-report.ts').RoomReport} RoomReport */
/** @typedef {import('../src/operations/dashboard/admin-action.ts').ShardAnswer<{ rooms: number }>} NoticeAnswer */

/** @type {{ needs: 'dev' }} */
const DEV = { needs: 'dev' }
/** @type {{ needs: 'change' }} */
const CHANGE = { needs: 'change' }

/** @param {RoomReport} live */
export function roomButtons({ id: room, state }) {
  const addBot = async () => {
    /** @type {{ waits: boolean } | undefined} */
    const answer = await act('room.add-bot', { room })
    if (answer) report(answer.waits ? 'The bot joins when `mayChange` of the bots allows it.' : 'A bot joins.', 'good')
  }
  const close = async () => {
    const reason = await askReason(
      html`Close ${text(room)}? It is saved, and all its players are disconnected.`,
      'Close',
    )
    if (reason !== undefined && (await act('room.close', { room, reason }, 'The room is closed.')) !== undefined)
      location.hash = '#/rooms'
  }
  const isPaused = state === 'paused'
  return [
    button(isPaused ? 'Resume' : 'Pause', () => act(isPaused ? 'room.go-on' : 'room.pause', { room }), DEV),
    button('Step', () => act('room.step', { room }), DEV),
    button('Add a bot', addBot, DEV),
    button('Close room', close, { ...CHANGE, danger: true }),
  ]
}

/** @param {Pick<RoomReport['players'][number], 'id' | 'name' | 'isNameUnverified'>} player */
export function playerName({ id, name, isNameUnverified }) {
  const badge = html` <span class="badge warn" title="The client chose this name.">unverified</span>`
  return [text(name ?? id), name && isNameUnverified ? badge : nothing]
}

/**
 * @param {RoomReport} live
 * @param {RoomReport['players'][number]} target
 */
export function playerButtons({ id: room, isPersistent }, target) {
  const { id: player, seat, account = 'none', isBot, state } = target
  const kick = async () => {
    const until = isPersistent ? '' : ', or until the room ends, as it does when it is empty'
    const outcome = isBot ? 'Another bot may join.' : `The player stays out until you lift the kick${until}.`
    const question = html`Kick ${playerName(target)} (seat ${seat}, account ${text(account)})? ${outcome}`
    const reason = await askReason(question, 'Kick')
    if (reason !== undefined) await act('room.kick', { room, player, reason }, html`Kicked ${playerName(target)}.`)
  }
  const drop = () => act('room.drop-link', { room, player }, 'Disconnected for two seconds.')
  return html`<span>${button('Kick', kick, CHANGE)}
    ${isBot ? nothing : button('Disconnect', drop, { ...DEV, disabled: state === 'away' })}</span>`
}

/**
 * Resolves to undefined if the operator cancels.
 * @param {unknown} question
 * @param {string} yes
 */
async function askReason(question, yes) {
  const field = html`<label>Reason (shown to players) <input id="reason" autofocus size="28" maxlength="300" /></label>`
  const isYes = await ask(html`<p>${question}</p><p>${field}</p>`, yes)
  const input = document.querySelector('#reason')
  if (!(input instanceof HTMLInputElement)) return undefined
  const { value } = input
  input.value = ''
  return isYes ? value : undefined
}

/** The field that is being edited, and its new value. @type {{ subject: string, at: number, value?: unknown }} */
let draft = { subject: '', at: 0 }

/**
 * @param {string} room
 * @param {number} entity
 * @param {readonly ({ name: string } & import('./value-input.js').Field)[]} fields
 * @param {readonly unknown[]} values
 */
export function fieldForm(room, entity, fields, values) {
  if (!may('dev')) return nothing
  const subject = `${room} ${entity} ${fields.map(({ name }) => name)}`
  const choose = (/** @type {number} */ at) => {
    draft = { subject, at, value: structuredClone(values[at]) }
    resetInputs()
  }
  if (draft.subject !== subject) choose(0)
  const field = fields[draft.at]
  if (field === undefined) return nothing
  const pick = (/** @type {{ target: HTMLSelectElement }} */ { target }) => choose(target.selectedIndex)
  const options = fields.map((one) => html`<option ?selected=${one === field}>${visible(one.name)}</option>`)
  const inputs = html`<label>Field <select class="value" @change=${pick}>${options}</select></label>
    ${valueInput('New value', field, draft, 'value')}`
  const change = async () => {
    /** @type {{ value: unknown } | undefined} */
    const answer = await act('room.set-field', { room, entity, field: field.name, value: draft.value })
    if (answer) report(`${field.name} is now ${JSON.stringify(answer.value)}.`, 'good')
  }
  return form('Change', inputs, change, DEV)
}

/**
 * Lists the running notices, and sends one.
 * @param {readonly { message: string, ms: number, room: string | null }[]} notices Null stands for all rooms.
 * @param {number} total
 * @param {string | null} room
 */
export function noticePanel(notices, total, room = null) {
  const fields = html`<label>Text <input name="text" size="30" maxlength="300" required /></label>
    <label>Minutes <input name="minutes" type="number" value="1" min="0.1" max="1440" step="any" required /></label>`
  const send = (/** @type {Record<string, string>} */ values) =>
    sendNotice(room, { text: values.text, minutes: Number(values.minutes) })
  const rows = notices.map((one) => [
    one.room === null ? 'all rooms' : html`<a href=${href('rooms', one.room)}>${text(one.room)}</a>`,
    one.message,
    one.ms < 120_000 ? `${Math.ceil(one.ms / 1000)} s` : `${Math.ceil(one.ms / 60_000)} min`,
    button('Clear', () => sendNotice(one.room, { text: '' }), CHANGE),
  ])
  const content = [
    table(['to', 'notice', 'left', ''], rows, { id: 'notices', empty: 'No notice is running.' }),
    total > rows.length ? html`<p class="warn">Showing ${rows.length} of ${count(total)} notices.</p>` : nothing,
    form(room === null ? 'Send to all rooms' : 'Send', fields, send, CHANGE),
  ]
  return panel('Notices', content, { note: 'The status line shows them, also to late joiners.', wide: true })
}

/** @param {string | null} room @param {{ text: string | undefined, minutes?: number }} notice */
async function sendNotice(room, notice) {
  const done = notice.text === '' ? 'The notice is cleared' : 'The notice is shown'
  if (room !== null) return act('room.notice', { room, ...notice }, `${done}.`)
  /** @type {NoticeAnswer[] | undefined} */
  const answers = await act('notice.all', notice)
  if (answers === undefined) return
  const errors = answers.flatMap(({ shard, error }) =>
    error === undefined ? [] : shard ? `${shard}: ${error}` : error,
  )
  const rooms = answers.reduce((sum, { result }) => sum + (result?.rooms ?? 0), 0)
  if (errors.length === 0) return report(`${done}. Rooms: ${rooms}.`, 'good')
  const outcome = errors.length === answers.length ? 'Not confirmed:' : `${done} only on some shards.`
  report([outcome, ...errors].join(' '), 'bad')
}
