// @ts-check
/** The tab Players: finds accounts, and shows one. */
import { banForm, banText, unbanButton } from './bans.js'
import { scoreButton } from './boards.js'
import { access, refresh, watch } from './calls.js'
import { characterPanels } from './character.js'
import { act, ask, button, download, form } from './controls.js'
import { html, nothing } from './lit-html.js'
import { count, facts, href, LOADING, panel, table, text } from './parts.js'
import { accountLink, noDatabase, recordTable } from './record.js'
import { redraw } from './redraw.js'

/** @typedef {import('../src/database/accounts.ts').Accounts} Accounts */
/** @typedef {Awaited<ReturnType<Accounts['get']>>} Account */

let search = ''

/** @param {string[]} parts */
export function playersView([account]) {
  if (!access.session?.hasDatabase) return noDatabase('Players', 'accounts')
  return account ? accountView(account) : searchView()
}

function searchView() {
  /** @type {Awaited<ReturnType<Accounts['find']>> | undefined} */
  const found = search === '' ? undefined : watch('account.find', { text: search }, Infinity)
  const rows = found?.map(({ account, name, by }) => [name, accountLink(account), by])
  const field = html`<label>Id, name or login <input name="text" type="search" maxlength="200" value=${search} /></label>`
  const find = form('Find', field, (values) => {
    search = values.text?.trim() ?? ''
    redraw()
    if (search !== '') refresh()
  })
  const list = rows && table(['Name', 'Account', 'Found by'], rows, { id: 'found', empty: 'No account was found.' })
  const note = "A name prefix is enough. A login is the user's id at its provider."
  return panel('Players', html`${find}${list ?? (search === '' ? nothing : LOADING)}`, { wide: true, note })
}

/** @param {string} account */
function accountView(account) {
  /** @type {Account | undefined} */
  const data = watch('account.get', { account }, 3_000)
  if (!data) return LOADING
  const { names = [], scores, logins, rooms, ban, characters } = data
  const allNames = [...new Set([...names, ...scores.map(({ name }) => name)])].filter((name) => name !== '')
  const isEmpty = characters.length + scores.length + logins.length + names.length === 0
  const about = facts([
    ['Id', account],
    ['Names', allNames.map((name) => html`<div>${text(name)}</div>`)],
    ['Room', rooms.length === 0 ? 'none' : rooms.map((id) => html`<a href=${href('rooms', id)}>${text(id)}</a> `)],
    [
      'Logins',
      logins.length === 0 ? 'none' : logins.map((one) => html`<div>${text(one.subject)} at ${text(one.issuer)}</div>`),
    ],
  ])
  const buttons = html`<p class="row">${button('Export', () => exportAccount(account), { needs: 'change' })}
    ${button('Erase', () => erase(account), { needs: 'change', danger: true })}</p>`
  const scoreRows = scores.map(({ board, score, isRemoved = false }) => [
    html`<a href=${href('boards', board)}>${text(board)}</a>`,
    count(score),
    scoreButton(board, account, isRemoved),
  ])
  return [
    html`<div class="title"><h1>${text(allNames[0] ?? account)}</h1></div>`,
    panel('Account', html`${about}${buttons}`, { note: isEmpty ? 'Nothing is saved about this account.' : '' }),
    panel('Ban', ban ? html`<p class="bad">Banned ${banText(ban)}</p>${unbanButton(ban)}` : banForm(account)),
    panel('Scores', table(['Leaderboard', 'Score', ''], scoreRows, { id: 'scores' }), { wide: true }),
    characters.map(({ name }) => characterPanels(account, name)),
    panel('Audit log', recordTable({ account }), { wide: true }),
  ]
}

/** @param {string} account */
async function exportAccount(account) {
  const data = await act('account.export', { account })
  if (data !== undefined) download(`${account}.json`, JSON.stringify(data, null, 2), 'application/json')
}

/** @param {string} account */
async function erase(account) {
  const question = html`Erase the characters, earlier saves, names, scores and logins of ${text(account)}?
    Not even a restored backup brings them back. A ban stays, and pending effects are still delivered.`
  if (await ask(question, 'Erase')) await act('account.delete', { account }, 'Erased.')
}
