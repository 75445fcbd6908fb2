/** The top of every report. */
import { html, type SafeHtml } from './safe-html.ts'

interface Head {
  readonly title: string
  readonly verdict?: SafeHtml | undefined
  /** The settings of the run, each made by `fact`. */
  readonly facts: readonly SafeHtml[]
  readonly below?: readonly SafeHtml[]
}

export function pageHead({ title, verdict, facts, below }: Head): SafeHtml {
  return html`<header class="head"><p class="brand">Tickmesh bench</p><h1>${title}</h1>
${verdict}<dl class="facts">${facts}</dl>${below}</header>`
}
