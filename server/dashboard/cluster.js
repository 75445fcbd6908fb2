// @ts-check
/** The cluster's tab: what this shard knows of members, rooms, standbys and clocks. */
import { watch } from './calls.js'
import * as rows from './cluster-tables.js'
import { colourOf, drawRing } from './draw-ring.js'
import { html } from './lit-html.js'
import { bytes, LOADING, panel, table, text } from './parts.js'
import { plotsOf } from './plots.js'
import { afterDraw } from './redraw.js'

/** @typedef {import('../src/operations/dashboard/dashboard-state.ts').DashboardState} DashboardState */

export function clusterView() {
  /** @type {DashboardState | undefined} */
  const state = watch('state.json', {}, 500)
  if (state === undefined) return LOADING
  const { cluster } = state
  const lives = (cluster.views.view?.members ?? []).map(({ life }) => life)
  const colour = (/** @type {string} */ life) => colourOf(lives.indexOf(life))
  afterDraw(() => {
    const canvas = document.getElementById('ring')
    if (canvas instanceof HTMLCanvasElement) drawRing(canvas, state, colour)
  })
  const { takenOver, replayMaxMs } = state.hosting
  const hosting =
    takenOver === 0 ? '' : `${takenOver} taken over by this shard, replayed in ${replayMaxMs.toFixed(1)} ms at most`
  const { bytesSent, bytesReceived, replaced } = cluster.standby
  const standby = `${bytes(bytesSent)} sent, ${bytes(bytesReceived)} received, ${replaced} slow standbys replaced`
  const wide = true
  return [
    html`<div class="title"><h1>${text(cluster.cluster)} · ${text(cluster.name)}</h1><p id="badges" class="row">${badges(state)}</p></div>`,
    panel('Members', tableOf('members', rows.memberRows(state, colour)), { wide }),
    panel('Game versions', tableOf('versions', rows.versionRows(state)), { wide }),
    panel('Room coordinators', html`<canvas id="ring" width="640" height="640"></canvas>`),
    panel('Last ten minutes', plotsOf(state.samples)),
    panel('Rooms', tableOf('rooms', rows.roomRows(state)), { note: `${state.roomCount} in the cluster` }),
    panel('Failovers and live migrations', tableOf('journeys', rows.journeyRows(state)), { note: hosting }),
    panel('Standbys', tableOf('standby', rows.standbyRows(state)), { wide, note: standby }),
    panel('Membership changes', tableOf('views', rows.viewRows(state))),
    panel('Clocks', tableOf('clock', rows.clockRows(state))),
    panel('Events', tableOf('events', rows.eventRows(state)), { wide }),
  ]
}

/**
 * @param {string} id
 * @param {rows.Table} content
 */
function tableOf(id, content) {
  const cell = (/** @type {rows.Cell} */ one) =>
    one.href === undefined
      ? html`<span class=${one.style ?? ''} .style=${one.colour ? `color: var(${one.colour})` : ''}>${text(one.text)}</span>`
      : html`<a href=${one.href}>${text(one.text)}</a>`
  const cells = content.rows.map((row) => row.map(cell))
  return table(content.heads, cells, { id })
}

/** @param {DashboardState} state */
function badges({ cluster, hidesSecrets }) {
  const { view, leaseLeftMs, survives, zones = [], phase, authority } = cluster.views
  const members = view?.members.length ?? 0
  /** @type {[string, string][]} */
  const all = [
    [view === undefined ? phase : `membership ${rows.viewName(view)}`, view === undefined ? 'warn' : ''],
    [
      leaseLeftMs > 0 ? `lease ${Math.round(leaseLeftMs)} ms` : 'no lease: rooms are paused',
      leaseLeftMs > 0 ? 'good' : 'bad',
    ],
    [
      `${members} ${members === 1 ? 'member' : 'members'}, ${survives} may fail at once`,
      survives > 0 ? 'good' : 'warn',
    ],
    ...zoneBadges(zones),
    ...(authority === undefined ? [] : [authorityBadge(authority)]),
    ...(cluster.versions ?? []).filter(({ isOutdated }) => isOutdated).map(outdatedBadge),
    cluster.gossip.awareness > 0 ? [`gossip slow: level ${cluster.gossip.awareness}`, 'warn'] : ['gossip healthy', ''],
    [`lobby hash ${cluster.lobby.root.slice(0, 8)}`, cluster.lobby.alarms > 0 ? 'bad' : 'dim'],
  ]
  if (hidesSecrets) all.push(['private room ids and event messages need --dashboard-token', 'dim'])
  return all.map(([words, style]) => html`<span class="badge ${style}">${text(words)}</span>`)
}

/**
 * @param {readonly import('../src/cluster/membership/api.ts').ZoneStatus[]} zones
 * @returns {[text: string, style: string][]}
 */
function zoneBadges(zones) {
  if (zones.length === 0 || zones.some(({ name }) => name === '')) return []
  const critical = zones.filter(({ isCritical }) => isCritical).map(({ name }) => name)
  if (critical.length === 0) return [[`${zones.length} zones, any one may fail`, 'good']]
  return [[`losing zone ${critical.join(' or ')} stops the cluster`, zones.length > 1 ? 'warn' : '']]
}

/**
 * @param {import('../src/cluster/node/cluster-node-api.ts').VersionStatus} version
 * @returns {[text: string, style: string]}
 */
function outdatedBadge({ name, players }) {
  return [`${players} ${players === 1 ? 'player' : 'players'} left on the outdated version ${name}`, 'warn']
}

/**
 * @param {import('../src/cluster/membership/tie-breaker-api.ts').AuthorityStatus} authority
 * @returns {[text: string, style: string]}
 */
function authorityBadge({ name, awayMs, problem }) {
  const why = problem === undefined ? '' : `: ${problem}`
  if (awayMs > 0) return [`tie-breaker ${name} unreachable for ${Math.ceil(awayMs / 1000)} s${why}`, 'bad']
  return problem === undefined
    ? [`tie-breaker ${name} can vote`, 'good']
    : [`tie-breaker ${name} cannot vote${why}`, 'warn']
}
