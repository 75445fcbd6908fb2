/** The report on a load test: the verdict, and each step with a bar for the server's CPU time. */
import { type LoadResult, STEP_COLUMNS, serverText, verdictOf } from '../load/load-result.ts'
import { pageHead } from './page-head.ts'
import { fact, html, type SafeHtml } from './safe-html.ts'

export function loadSection(result: LoadResult): SafeHtml {
  const { game, roomSize, playedBy, secondsPerStep, steps, end } = result
  const facts = [
    fact('server', serverText(result)),
    fact('rooms', `${roomSize} ${playedBy}`),
    fact('time per step', `${secondsPerStep} s`),
  ]
  const rows = steps.map((step) => {
    const cells = STEP_COLUMNS.map(([, text]) => html`<td class="number">${text(step)}</td>`)
    const bar = step.serverCpuPct === null ? undefined : html`<meter max="100" value="${step.serverCpuPct}"></meter>`
    return html`<tr class="${step.problem === null ? 'met' : 'missed'}">${cells}<td>${bar}</td></tr>`
  })
  const heads = STEP_COLUMNS.map(([name]) => html`<th scope="col" class="number">${name}</th>`)
  const verdict = html`<p class="verdict">${verdictOf(result)}</p><p class="lead">What ended the search: ${end}</p>`
  return html`${pageHead({ title: `${game} under load`, verdict, facts })}
<section id="steps"><h2>The steps</h2><div class="wide"><table class="list"><thead><tr>${heads}<th scope="col">share of a core</th></tr></thead><tbody>${rows}</tbody></table></div></section>`
}
