// @ts-check
/** The tab Players: finds accounts, and shows one. */
import { banForm, banText, unbanButton } from './bans.js'
import { scoreButton } from './boards.js'
import { access, refresh, watch } from './calls.js'
import { characterPanels } from './character.js'
import { act, ask, button, download, form, pager, report } from './controls.js'
import { html, nothing } from './lit-html.js'
import { accountLink, rememberName, who } from './names.js'
import { count, date, facts, href, LOADING, panel, table, text } from './parts.js'
import { noDatabase, recordTable } from './record.js'

/** @typedef {import('../src/database/accounts.ts').Accounts} Accounts */
/** @typedef {import('../src/operations/dashboard/search-actions.ts').SearchPage} SearchPage */
/** @typedef {Awaited<ReturnType<Accounts['get']>>} Account */
/** @typedef {NonNullable<Account['deliveries']>[number]} Delivery */

/** `#/players//TEXT` is the address of a search. */
let search = { text: '', skip: 0 }
/** How many of an account's audit log entries are newer than those shown. */
let audit = { account: '', skip: 0 }

/** @param {string[]} parts */
export function playersView([account, typed]) {
  if (account) return access.session?.hasDatabase ? accountView(account) : onlyBanView(account)
  if (typed !== undefined && typed !== search.text) search = { text: typed, skip: 0 }
  /** @type {SearchPage | undefined} */
  const page = search.text === '' ? undefined : watch('account.find', search, Infinity)
  const field = html`<label>Id, name or login <input name="text" type="search" maxlength="200" .value=${search.text} /></label>`
  const find = form('Find', field, (values) => {
    location.assign(href('players', '', values.text?.trim() ?? ''))
    refresh()
  })
  const list = page ? foundTable(page) : search.text === '' ? nothing : LOADING
  const note = access.session?.hasDatabase
    ? "A name prefix is enough. A login is the user's id at its provider."
    : 'This server has no database, so only online players are found.'
  return panel('Players', html`${find}${list}`, { wide: true, note })
}

/** @param {SearchPage} page */
function foundTable(page) {
  const rows = page.found.map(({ account, name, isNameUnverified, by, rooms, lastSeenMs }) => [
    html`${accountLink(account, name)}${isNameUnverified ? html`<span class="badge warn">unverified</span>` : nothing}
      ${by === 'login' ? html`<span class="badge">by login</span>` : nothing}`,
    roomLinks(rooms),
    rooms.length > 0 ? html`<span class="good">online</span>` : html`${lastSeenMs ? date(lastSeenMs) : 'not recorded'}`,
  ])
  const gaps = [
    ...page.missing.map(({ shard, error }) => `The online players of ${shard} are missing: ${error}`),
    ...(page.isCut ? ['More accounts may match than these. Type more of the name.'] : []),
  ]
  return [
    gaps.map((gap) => html`<p class="warn">${text(gap)}</p>`),
    table(['Player', 'Room', 'Last visit'], rows, { id: 'found', empty: 'No account was found.' }),
    pager(page, search.skip, (skip) => {
      search = { ...search, skip }
    }),
  ]
}

/** @param {readonly string[]} rooms */
function roomLinks(rooms) {
  return rooms.map((id) => html`<a href=${href('rooms', id)}>${text(id)}</a> `)
}

/** @param {string} account */
function onlyBanView(account) {
  return [noDatabase('Account', 'saved accounts'), panel(html`Ban ${who(account)}`, banForm(account), { wide: true })]
}

/** @param {string} account */
function accountView(account) {
  /** @type {Account | undefined} */
  const data = watch('account.get', { account }, 3_000)
  if (!data) return LOADING
  const { names = [], scores, logins, rooms, ban, characters, deliveries = [] } = data
  const allNames = [...new Set([...names, ...scores.map(({ name }) => name)])].filter((name) => name !== '')
  rememberName(account, allNames[0] ?? '')
  if (audit.account !== account) audit = { account, skip: 0 }
  const turnAudit = (/** @type {number} */ skip) => {
    audit = { account, skip }
  }
  const isEmpty = characters.length + scores.length + logins.length + names.length === 0
  const about = facts([
    ['Id', account],
    ['Names', allNames.map((name) => html`<div>${text(name)}</div>`)],
    ['Room', rooms.length === 0 ? 'none' : roomLinks(rooms)],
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
    panel('Ban', ban ? html`<p class="bad">Banned ${banText(ban)}</p>${unbanButton(ban)}` : banForm(account, !isEmpty)),
    panel('Scores', table(['Leaderboard', 'Score', ''], scoreRows, { id: 'scores' }), { wide: true }),
    deliveries.length > 0 ? deliveriesPanel(deliveries) : nothing,
    characters.map(({ name }) => characterPanels(account, name)),
    panel('Audit log', recordTable(audit, turnAudit), { wide: true }),
  ]
}

/** @param {readonly Delivery[]} deliveries */
function deliveriesPanel(deliveries) {
  const rows = deliveries.map((one) => [
    html`${text(one.id)}`,
    html`${text(one.handler ?? 'edit')} <span class="mono">${text(JSON.stringify(one.data))}</span>`,
    html`${one.state} ${text(one.problem ?? '')}`,
    date(Date.now() - one.ageMs),
    button('Drop', () => dropDelivery(one), { needs: 'change', danger: true }),
  ])
  return panel('Deliveries', table(['Id', 'Content', 'State', 'Sent', ''], rows, { id: 'deliveries' }), { wide: true })
}

/** @param {Delivery} delivery */
async function dropDelivery({ account, id }) {
  if (!(await ask(html`Drop the delivery ${text(id)}? ${who(account)} will never get it.`, 'Drop'))) return
  if ((await act('delivery.drop', { account, id })) !== undefined) report('Dropped.', 'good')
}

/** @param {string} account */
async function exportAccount(account) {
  const data = await act('account.export', { account })
  if (data !== undefined) download(`${account}.json`, JSON.stringify(data, null, 2), 'application/json')
}

/** @param {string} account */
async function erase(account) {
  const question = html`Erase the characters, earlier saves, names, scores and logins of ${who(account)}?
    Not even a restored backup brings them back. A ban stays, and pending effects are still delivered.`
  if (!(await ask(question, 'Erase'))) return
  /** @type {{ hadData: boolean } | undefined} */
  const answer = await act('account.delete', { account })
  if (answer?.hadData) report('Erased.', 'good')
  else if (answer) report('This id had no characters, names, scores or logins to erase.', 'bad')
}
