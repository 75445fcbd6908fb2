// @ts-check
/** The audit log tab, and what all tabs about players share. */
import { watch } from './calls.js'
import { button } from './controls.js'
import { html } from './lit-html.js'
import { date, href, LOADING, panel, table, text } from './parts.js'

const PAGE_ENTRIES = 100

/** @param {string[]} parts */
export function recordView([skipped]) {
  const skip = Number(skipped) || 0
  const entries = watch('record', { skip }, 3_000)
  if (entries === null)
    return noDatabase('Audit log', 'audit log. The server log has a line "operator-action" for each action')
  const turn = (/** @type {string} */ label, /** @type {number} */ to, /** @type {boolean} */ disabled) =>
    button(label, () => location.assign(href('record', Math.max(0, to))), { disabled })
  const isLast = !Array.isArray(entries) || entries.length < PAGE_ENTRIES
  const pages = html`<p class="row">${turn('Newer', skip - PAGE_ENTRIES, skip === 0)}${turn('Older', skip + PAGE_ENTRIES, isLast)}</p>`
  return panel('Audit log', html`${recordTable({ skip })}${pages}`, {
    wide: true,
    note: 'The last 10,000 operator actions.',
  })
}

/** @param {{ account: string } | { skip: number }} which */
export function recordTable(which) {
  /** @type {import('../src/store/admin-api.ts').AuditLogEntry[] | undefined} */
  const entries = watch('record', which, 3_000)
  const rows = entries?.map(({ atMs, by, action, account, detail }) => [
    date(atMs),
    by,
    action,
    account && accountLink(account),
    detail,
  ])
  return rows ? table(['When', 'Who', 'Action', 'Account', 'Detail'], rows, { id: 'record' }) : LOADING
}

/** @param {string} account */
export function accountLink(account) {
  return html`<a class="mono" href=${href('players', account)}>${text(account)}</a>`
}

/** @param {string} title @param {string} lacks */
export function noDatabase(title, lacks) {
  return panel(
    title,
    html`<p>This server has no database, so it has no ${lacks}. To give it one, start it with --database.</p>`,
    { wide: true },
  )
}
