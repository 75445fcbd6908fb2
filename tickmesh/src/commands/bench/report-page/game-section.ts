/** The report on an author's game: advice, costs, a heat map for each figure, and the details of one network. */
import { COST_FIGURES, GAME_FIGURES, NO_ADVICE, notesOn } from '../network-grid/game-metrics.ts'
import type { GameResult } from '../network-grid/game-result.ts'
import { runSection } from './condition-picker-section.ts'
import { formatValue, withUnit } from './format.ts'
import { heatMap } from './heat-map.ts'
import { isMeasured } from './metric.ts'
import { fact, html, type SafeHtml } from './safe-html.ts'

export function gameHead(result: GameResult): SafeHtml {
  const { game, roomSize, playedBy, secondsPerCell, tickRate, snapshotRate, seed, costs, advice } = result
  const facts = [
    fact('players', `${roomSize} ${playedBy}`),
    fact('networks', `${result.cells.length}, ${secondsPerCell} s each`),
    fact('ticks · snapshots', `${tickRate} · ${snapshotRate} Hz`),
    ...(result.cells.some(({ device }) => device) ? [fact('device', 'slow')] : []),
    fact('seed', String(seed)),
    ...(result.roomOptions === null ? [] : [fact('room options', JSON.stringify(result.roomOptions))]),
  ]
  const rows = advice.map(
    ({ setting, text }) => html`<tr><th scope="row"><code>${setting}</code></th><td>${text}</td></tr>`,
  )
  return html`<header class="head"><p class="brand">Tickmesh bench</p><h1>${game} on bad networks</h1>
<dl class="facts">${facts}</dl>${notesOn(result).map((note) => html`<p class="notice">${note}</p>`)}</header>
<section id="advice"><h2>What would help</h2>
${rows.length === 0 ? html`<p>${NO_ADVICE}</p>` : html`<table class="list"><tbody>${rows}</tbody></table>`}</section>
<section id="costs"><h2>What the game costs</h2><p class="lead">On the machine that ran the bench.</p>
<dl class="facts">${COST_FIGURES.map(({ name, read, digits, unit }) => fact(name, withUnit(formatValue(read(costs), digits), unit)))}</dl></section>`
}

export function gameSection(result: GameResult): SafeHtml {
  const { cells, networkModel } = result
  const maps = GAME_FIGURES.filter((figure) => isMeasured(figure, cells)).map((figure) => heatMap(figure, cells))
  return html`<section id="quality"><h2>What players feel</h2>
<p class="lead">An <i>ordered</i> link is a WebSocket, and a <i>datagram</i> link is WebRTC. Rows: round trip in ms, or profile. Columns: loss, grouped by jitter. <span class="hint">Point at a cell to see all its figures, click it for plots.</span></p>
${maps}</section>${runSection(cells, result.series)}
<section><h2>The network</h2><ul>${networkModel.map((line) => html`<li>${line}</li>`)}</ul></section>`
}
