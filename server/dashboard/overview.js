// @ts-check
/** The first page: whether the players of all shards are fine. */
import { watch } from './calls.js'
import { html, nothing } from './lit-html.js'
import { count, LOADING, panel, table, text, time } from './parts.js'
import { noticePanel } from './room-controls.js'

/** @typedef {import('../src/operations/dashboard/overview-actions.ts').Overview} Overview */

const VERDICTS = {
  fine: ['good', 'Players are fine'],
  warn: ['warn', 'Something needs attention'],
  bad: ['bad', 'Players are affected'],
}
const DATABASES = { none: ['dim', 'none'], ok: ['good', 'connected'], away: ['bad', 'unreachable'] }

export function overviewView() {
  /** @type {Overview | undefined} */
  const all = watch('overview')
  if (all === undefined) return LOADING
  const [style, verdict] = VERDICTS[all.verdict]
  const [databaseStyle, database] = DATABASES[all.database]
  const troubled = all.held + all.failing > 0 ? `${all.held}\u00a0held, ${all.failing}\u00a0failing. ` : ''
  const figures = [
    [
      'players',
      count(all.players),
      `${all.away}\u00a0disconnected, ${all.bots}\u00a0bots, ${all.spectators}\u00a0spectators`,
    ],
    ['rooms', count(all.rooms), html`${troubled}<a href="#/rooms">View rooms</a>`],
    ['late inputs', count(all.lateInputs), 'in the last minute'],
    ['corrections', count(all.corrections), 'late inputs that differed from the predicted input'],
    ['errors', count(all.errors), 'in the last minute', all.errors > 0 ? 'bad' : ''],
    ['database', database, '', databaseStyle],
  ].map(
    ([label, value, note, colour]) =>
      html`<section class=${label}><h2>${label}</h2><b class=${colour ?? ''}>${value}</b><small>${note}</small></section>`,
  )
  const shards = all.shards.map(({ shard, players, rooms, error }) =>
    error === undefined ? [shard, players, rooms, ''] : [shard, '', '', html`<span class="bad">${text(error)}</span>`],
  )
  const events = all.events.map(({ atMs, level, event, message, times, shard }) => [
    time(atMs),
    html`<p><span class=${level === 'error' ? 'bad' : 'warn'}>${text(event)}${times > 1 ? ` × ${times}` : ''}</span>
      <small>${text(shard)}</small><br />${text(message)}</p>`,
  ])
  const wide = true
  return [
    html`<section id="verdict" class="wide ${style}">
      <h1>${verdict}</h1>${all.reasons.map((reason) => html`<p>${text(reason)}</p>`)}
    </section>`,
    html`<div id="figures" class="wide">${figures}</div>`,
    shards.length > 1 ? panel('Shards', table(['shard', 'players', 'rooms', ''], shards), { wide }) : nothing,
    noticePanel(all.notices, all.noticeCount),
    panel('Recent warnings and errors', table(['time', 'event'], events), {
      wide,
      note: 'The newest 20. The server log has all.',
    }),
  ]
}
