// @ts-check
/** The tab Effects: what waits in the outbox, and in rooms. */
import { watch } from './calls.js'
import { act, ask, button, download, report } from './controls.js'
import { html, nothing } from './lit-html.js'
import { accountLink } from './names.js'
import { count, href, LOADING, panel, table, text } from './parts.js'
import { noDatabase } from './record.js'

/** @typedef {import('../src/operations/dashboard/effect-actions.ts').OutboxPage} OutboxPage */
/** @typedef {OutboxPage['effects'][number]} Effect */
/** @typedef {ReturnType<typeof import('../src/operations/effect-metrics.ts').effectsInRooms>} InRooms */

const PAGE_EFFECTS = 100
const STYLES = { waiting: '', running: 'good', parked: 'bad', answered: 'dim' }

/** @param {string[]} parts */
export function effectsView([skipped]) {
  return [outboxPanel(Number(skipped) || 0), roomsPanel()]
}

/** @param {number} skip */
function outboxPanel(skip) {
  /** @type {OutboxPage | null | undefined} */
  const page = watch('effects', { skip }, 3_000)
  if (!page) return page === null ? noDatabase('Outbox', 'outbox') : LOADING
  const { effects, totals } = page
  const turn = (/** @type {string} */ label, /** @type {number} */ to, /** @type {boolean} */ disabled) =>
    button(label, () => location.assign(href('effects', Math.max(0, to))), { disabled })
  const heads = ['Effect', 'State', 'Age', 'Attempts', '', 'Data and last error']
  const content = html`${table(heads, effects.map(rowOf), { id: 'outbox', empty: 'No effect waits in the outbox.' })}
    <p class="row">${turn('Older', skip - PAGE_EFFECTS, skip === 0)}${turn('Newer', skip + PAGE_EFFECTS, effects.length < PAGE_EFFECTS)}
      ${button('Retry all', () => retry({ all: true }), { needs: 'change', disabled: totals?.pending === 0 })}</p>`
  const note = totals && `${count(totals.pending)} pending, of which ${count(totals.parked)} parked. The oldest first.`
  return panel('Outbox', content, { wide: true, note })
}

/** @param {Effect} effect */
function rowOf(effect) {
  const { id, name, game, account, state, ageMs, attempts, data, error } = effect
  const disabled = state === 'answered'
  return [
    html`${text(name)} <small>${text(game)}</small><br /><small class="mono">${text(id)}</small>
      ${account === undefined ? nothing : html`<br />${accountLink(account)}`}`,
    html`<span class=${STYLES[state]}>${state}</span>`,
    age(ageMs),
    attempts,
    html`${button('Retry', () => retry({ id }), { needs: 'change', disabled: disabled || state === 'running' })}
      ${button('Download', async () => save(await act('effects.get', { id })))}
      ${button('Drop', () => drop(effect), { needs: 'change', danger: true, disabled })}`,
    html`<span class="mono">${text(data)}</span>${error ? html`<br /><span class="warn">${text(error)}</span>` : nothing}`,
  ]
}

/** @param {{ id: string } | { all: true }} which */
async function retry(which) {
  /** @type {string[] | undefined} */
  const ids = await act('effects.retry', which)
  if (ids === undefined) return
  if ('id' in which && ids.length > 0) return report('The effect is due now.', 'good')
  if ('id' in which) return report('The effect was not retried, because it is running or has just ended.', 'bad')
  const rest = 'This leaves out running effects, and those that are parked for another reason than a crash.'
  report(`Effects that are due now: ${count(ids.length)}. ${rest}`, ids.length > 0 ? 'good' : 'bad')
}

/** @param {Effect} effect */
async function drop({ id, name, owner, answer }) {
  const question = html`Drop ${text(name)} (${text(id)})? No server will call it again, but an earlier call may have reached
    your backend. ${owner === undefined || answer !== undefined ? nothing : "The rules get a refusal as the effect's answer."} You get its data as a file.`
  if (!(await ask(question, 'Drop'))) return
  const dropped = await act('effects.drop', { id })
  save(dropped)
  if (dropped) report(html`Dropped ${text(id)}.`, 'good')
}

/** @param {unknown} effect Undefined if the action has failed. */
function save(effect) {
  if (effect) download('effect.json', JSON.stringify(effect, null, 2), 'application/json')
}

function roomsPanel() {
  /** @type {import('../src/operations/dashboard/admin-action.ts').ShardAnswer<InRooms>[] | undefined} */
  const shards = watch('effects.rooms', {}, 3_000)
  if (!shards) return nothing
  const rows = shards
    .flatMap(({ shard, result }) => result?.oldest.map((effect) => ({ ...effect, shard })) ?? [])
    .sort((a, b) => b.ageMs - a.ageMs)
    .map(({ name, ageMs, failures, id, shard }) => [
      name,
      age(ageMs),
      failures,
      html`<span class="mono">${text(id)}</span> <small>${text(shard)}</small>`,
    ])
  const pending = shards.reduce((sum, { result }) => sum + (result?.pending ?? 0), 0)
  const content = html`${table(['Effect', 'Age', 'Failures', 'Id'], rows, { id: 'room-effects', empty: 'No effect waits in a room.' })}
    ${shards.map(({ error }) => (error === undefined ? nothing : html`<p class="warn">${text(error)}</p>`))}`
  const cut = rows.length < pending ? ` Showing ${rows.length}: the oldest of each shard.` : ''
  return panel('In rooms', content, { wide: true, note: `${count(pending)} pending. Their rooms retry them.${cut}` })
}

/** @param {number} ms */
function age(ms) {
  const seconds = Math.floor(ms / 1000)
  if (seconds < 120) return `${seconds} s`
  return seconds < 7_200 ? `${Math.floor(seconds / 60)} min` : `${count(Math.floor(seconds / 3_600))} h`
}
