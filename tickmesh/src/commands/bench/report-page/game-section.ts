/** The report on an author's game: advice, costs, a heat map for each figure, and the details of one network. */
import { COST_FIGURES, FIGURE_GROUPS, NO_ADVICE, notesOn } from '../network-grid/game-metrics.ts'
import type { GameResult } from '../network-grid/game-result.ts'
import { formatValue, withUnit } from './format.ts'
import { gridSection } from './grid-section.ts'
import { pageHead } from './page-head.ts'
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
  const notes = notesOn(result).map((note) => html`<p class="notice">${note}</p>`)
  return html`${pageHead({ title: `${game} on bad networks`, facts, below: notes })}
<section id="advice"><h2>What would help</h2>
${rows.length === 0 ? html`<p>${NO_ADVICE}</p>` : html`<table class="list"><tbody>${rows}</tbody></table>`}</section>
<section id="costs"><h2>What the game costs</h2><p class="lead">On the machine that ran the bench.</p>
<dl class="facts">${COST_FIGURES.map(({ name, read, digits, unit }) => fact(name, withUnit(formatValue(read(costs), digits), unit)))}</dl></section>`
}

export function gameSection(result: GameResult): SafeHtml {
  return html`${gridSection(result, { title: 'What players feel', groups: FIGURE_GROUPS })}
<section><h2>The network</h2><ul>${result.networkModel.map((line) => html`<li>${line}</li>`)}</ul></section>`
}
