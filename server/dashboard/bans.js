// @ts-check
/** The tab Bans. */
import { watch } from './calls.js'
import { act, ask, button, form, pager, report } from './controls.js'
import { html, nothing } from './lit-html.js'
import { accountLink, who } from './names.js'
import { count, href, LOADING, panel, table, text } from './parts.js'
import { redraw } from './redraw.js'

/** @typedef {import('../src/store/store-api.ts').Ban & { isOfLobby?: boolean }} Ban */
/** @typedef {import('../src/operations/dashboard/search-actions.ts').SearchPage} SearchPage */

const HOUR_MS = 3_600_000
let search = ''
let skip = 0

export function bansView() {
  /** @type {import('../src/operations/dashboard/player-actions.ts').BanPage | undefined} */
  const list = watch('bans', { search, skip }, 5_000, { keepsLast: true })
  if (!list) return LOADING
  const rows = list.bans.map((ban) => [accountLink(ban.subject), banText(ban), unbanButton(ban)])
  const filter = form(
    'Filter',
    html`<label>Name, id or reason <input name="search" type="search" maxlength="200" value=${search} /></label>`,
    (values) => {
      search = values.search ?? ''
      skip = 0
      redraw()
    },
  )
  const lack = html`<p>This server has no database. Its first ban creates the file data/tickmesh.db.</p>`
  const note = list.isCut ? 'Too many players have such a name to check them all. Type more of it.' : count(list.count)
  const pages = pager(list, skip, (to) => {
    skip = to
  })
  return [
    panel('New ban', html`${list.hasDatabase ? nothing : lack}${banForm()}`, { wide: true }),
    panel('Bans', html`${filter}${table(['Account or address', 'Banned', ''], rows, { id: 'bans' })}${pages}`, {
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
  const unban = () => act(isOfLobby ? 'lobby.unban' : 'unban', { subject }, html`${who(subject)} has no ban now.`)
  return button('Unban', unban, { needs: 'change' })
}

/** @param {string} [account] Without it, the form asks whom to ban. */
export function banForm(account, isKnown = false) {
  const fields = html`${account ? nothing : html`<label>Name, account or address <input name="subject" required maxlength="200" /></label>`}
    <label>Hours <input name="hours" type="number" min="0.01" step="any" placeholder="permanent" /></label>
    <label>Reason (shown to the player) <input name="reason" maxlength="200" /></label>
    ${isKnown ? nothing : html`<label><input type="checkbox" name="force" /> force, for an id that is not known here</label>`}`
  const ban = async (/** @type {Record<string, string>} */ { subject = '', hours, reason, force }) => {
    const typed = subject.trim()
    const target = account || force ? { account: account ?? typed, name: undefined } : await targetOf(typed)
    if (target === undefined) return
    const whom = who(target.account, target.name)
    const question = html`Ban ${whom} ${hours ? `for ${hours} h` : 'permanently'}? Online players are kicked immediately.`
    const args = { subject: target.account, reason, ms: hours ? Number(hours) * HOUR_MS : undefined, force: !!force }
    const done = force ? html`The ban of the id ${whom} is stored.` : html`Banned ${whom}.`
    if (await ask(question, 'Ban')) await act('ban', args, done)
  }
  return form('Ban', fields, ban, { needs: 'change', danger: true })
}

/**
 * Turns a name into its account. Undefined if the operator has to choose one.
 * @param {string} typed
 * @returns {Promise<{ account: string, name: string } | undefined>}
 */
async function targetOf(typed) {
  /** @type {SearchPage | undefined} */
  const page = await act('account.find', { text: typed })
  if (page === undefined) return undefined
  const { only } = page
  // A player may have an address as its name, which must not divert the ban of that address.
  const isAddress = /^(\d+(\.\d+){3}|[\da-f]*:[\da-f]*:[\da-f:.]*(\/64)?)$/i.test(typed)
  // The server refuses what is neither an address nor an account.
  if (isAddress || page.count === 0) return { account: typed, name: '' }
  if (only) return { account: only.account, name: only.isNameUnverified ? `${only.name} (unverified)` : only.name }
  const choose = html`<a href=${href('players', '', typed)}>Choose the player</a>`
  report(html`No one was banned: ${text(typed)} does not name exactly one account. ${choose}.`, 'bad')
  return undefined
}
