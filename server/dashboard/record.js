// @ts-check
/** The audit log tab, and what all tabs about players share. */
import { watch } from './calls.js'
import { button } from './controls.js'
import { html } from './lit-html.js'
import { accountLink } from './names.js'
import { date, href, LOADING, panel, table } from './parts.js'
import { redraw } from './redraw.js'

const PAGE_ENTRIES = 100

/** @param {string[]} parts */
export function recordView([skipped]) {
  const skip = Number(skipped) || 0
  if (watch('record', { skip }, 3_000) === null)
    return noDatabase('Audit log', 'audit log. The server log has a line "operator-action" for each action')
  const content = recordTable({ skip }, (to) => location.assign(href('record', to)))
  return panel('Audit log', content, {
    wide: true,
    note: 'The last 10,000 operator actions. Erasing an account removes it from them.',
  })
}

/**
 * @param {{ account?: string, skip: number }} which
 * @param {(skip: number) => void} turnTo
 */
export function recordTable(which, turnTo) {
  /** @type {import('../src/store/admin-api.ts').AuditLogEntry[] | undefined} */
  const entries = watch('record', which, 3_000)
  if (!entries) return LOADING
  const rows = entries.map(({ atMs, by, action, account, detail }) => [
    date(atMs),
    by,
    action,
    account && accountLink(account),
    detail,
  ])
  const turn = (/** @type {number} */ by) => () => {
    turnTo(Math.max(0, which.skip + by))
    redraw()
  }
  const [isFirst, isLast] = [which.skip === 0, entries.length < PAGE_ENTRIES]
  const pages = html`<p class="row">${button('Newer', turn(-PAGE_ENTRIES), { disabled: isFirst })}
    ${button('Older', turn(PAGE_ENTRIES), { disabled: isLast })}</p>`
  return [table(['When', 'Who', 'Action', 'Account', 'Detail'], rows, { id: 'record' }), isFirst && isLast ? '' : pages]
}

/** @param {string} title @param {string} lacks */
export function noDatabase(title, lacks) {
  return panel(
    title,
    html`<p>This server has no database, so it has no ${lacks}. To give it one, start it with --database.</p>`,
    { wide: true },
  )
}
