// @ts-check
/** The tab Leaderboards. */
import { watch } from './calls.js'
import { act, ask, button, form } from './controls.js'
import { html, nothing } from './lit-html.js'
import { accountLink, who } from './names.js'
import { count, href, LOADING, panel, table, text } from './parts.js'
import { noDatabase } from './record.js'

/** @typedef {import('../src/database/leaderboards.ts').Leaderboard} Leaderboard */

/** The server lists no more. */
const MAX_BOARDS = 1_000

/** @param {string[]} parts */
export function boardsView([chosen]) {
  /** @type {Leaderboard[] | null | undefined} */
  const all = watch('boards', {}, 5_000)
  if (!all) return all === null ? noDatabase('Leaderboards', 'leaderboards') : LOADING
  const rows = all.map(({ board, season, countsGain, isPast }) => [
    html`<a href=${href('boards', board)}>${text(board)}</a>`,
    isPast ? 'ended' : `${season}${countsGain ? ', counts gains' : ''}`,
  ])
  const shown = all.find(({ board }) => board === chosen)
  return [
    panel('Leaderboards', table(['Name', 'Season'], rows, { id: 'boards' }), {
      wide: !shown || shown.isPast,
      note: all.length < MAX_BOARDS ? '' : `Only the first ${count(MAX_BOARDS)} by name.`,
    }),
    shown && !shown.isPast ? seasonPanel(shown) : nothing,
    chosen ? entriesPanel(chosen) : nothing,
  ]
}

/** @param {Leaderboard} present */
function seasonPanel({ board, season, countsGain, isUnfinished }) {
  const next = isUnfinished ? season : season + 1
  const begin = async (/** @type {Record<string, string>} */ { gain }) => {
    const question = html`Start season ${next} of ${text(board)}? This cannot be undone.`
    if (await ask(question, 'Start'))
      await act('board.newSeason', { board, season: next, countsGain: gain === 'on' }, `Season ${next} has started.`)
  }
  const field = html`<label>Rank by <select name="gain">
    <option value="">total score, such as a high score</option>
    <option value="on" ?selected=${countsGain}>gain during the season, such as kills</option></select></label>`
  const content = html`<p>All entries move into ${text(`${board}@${next - 1}`)}. Ratings are reset. A character returns when its score changes.</p>
    ${isUnfinished ? html`<p class="warn">Some entries are not archived yet. If this persists, start the season again.</p>` : nothing}
    ${form(`Start season ${next}`, field, begin, { needs: 'change', danger: true })}`
  return panel('New season', content)
}

/** @param {string} board */
function entriesPanel(board) {
  /** @type {Awaited<ReturnType<import('../src/database/accounts.ts').Accounts['board']>> | undefined} */
  const entries = watch('board', { board }, 3_000)
  if (!entries) return LOADING
  const rows = [...entries.top, ...entries.removed].map(({ name, account, score }, at) => {
    const isRemoved = at >= entries.top.length
    return [
      isRemoved ? 'removed' : at + 1,
      name,
      count(score),
      scoreButton(board, account, isRemoved, name),
      accountLink(account, ''),
    ]
  })
  const note = 'The top 100, and at most 100 removed entries. Banned accounts are left out.'
  return panel(text(board), table(['Rank', 'Name', 'Score', '', 'Account'], rows, { id: 'entries' }), {
    wide: true,
    note,
  })
}

/** @param {string} board @param {string} account @param {boolean} isRemoved @param {string} [name] */
export function scoreButton(board, account, isRemoved, name) {
  const args = { board, account }
  if (isRemoved) return button('Restore', () => act('board.restore', args, 'Restored.'), { needs: 'change' })
  const question = html`Remove ${who(account, name)} from ${text(board)}? It stays hidden until you restore it.`
  const remove = async () => (await ask(question, 'Remove')) && act('board.remove', args, 'Removed.')
  return button('Remove', remove, { needs: 'change', danger: true })
}
