// @ts-check
/** The tab Bans. */
import { watch } from './calls.js'
import { act, ask, button, form } from './controls.js'
import { html, nothing } from './lit-html.js'
import { count, LOADING, panel, table, text } from './parts.js'
import { accountLink } from './record.js'
import { redraw } from './redraw.js'

/** @typedef {import('../src/store/store-api.ts').Ban & { isOfLobby?: true }} Ban */

const HOUR_MS = 3_600_000
let search = ''

export function bansView() {
  /** @type {{ hasDatabase: boolean, count: number, bans: Ban[] } | undefined} */
  const list = watch('bans', { search }, 5_000, { keepsLast: true })
  if (!list) return LOADING
  const rows = list.bans.map((ban) => [accountLink(ban.subject), banText(ban), unbanButton(ban)])
  const filter = form(
    'Filter',
    html`<label>Contains <input name="search" type="search" value=${search} /></label>`,
    (values) => {
      search = values.search ?? ''
      redraw()
    },
  )
  const lack = html`<p>This server has no database. Its first ban creates the file data/tickmesh.db.</p>`
  const note = `${count(rows.length)} of ${count(list.count)}`
  return [
    panel('New ban', html`${list.hasDatabase ? nothing : lack}${banForm()}`, { wide: true }),
    panel('Bans', html`${filter}${table(['Account or address', 'Banned', ''], rows, { id: 'bans' })}`, {
      wide: true,
      note,
    }),
  ]
}

/** @param {Ban} ban */
export function banText({ ms, reason, isOfLobby }) {
  const time = ms === null ? 'permanently' : `for ${count(Math.max(0.1, ms / HOUR_MS))} more hours`
  return html`${isOfLobby ? 'by the lobby, and in no database' : time}${reason && html`: ${text(reason)}`}`
}

/** @param {Ban} ban */
export function unbanButton({ subject, isOfLobby }) {
  return button('Unban', () => act(isOfLobby ? 'lobby.unban' : 'unban', { subject }, 'Unbanned.'), { needs: 'change' })
}

/** @param {string} [account] Without it, the form asks whom to ban. */
export function banForm(account) {
  const fields = html`${account ? nothing : html`<label>Account or address <input name="subject" required maxlength="200" /></label>`}
    <label>Hours <input name="hours" type="number" min="0.01" step="any" placeholder="permanent" /></label>
    <label>Reason (shown to the player) <input name="reason" maxlength="200" /></label>`
  const ban = async (/** @type {Record<string, string>} */ { subject = '', hours, reason }) => {
    const args = { subject: account ?? subject.trim(), reason, ms: hours ? Number(hours) * HOUR_MS : undefined }
    const question = html`Ban ${text(args.subject)} ${hours ? `for ${hours} h` : 'permanently'}? Online players are kicked immediately.`
    if (await ask(question, 'Ban')) await act('ban', args, 'Banned.')
  }
  return form('Ban', fields, ban, { needs: 'change', danger: true })
}
