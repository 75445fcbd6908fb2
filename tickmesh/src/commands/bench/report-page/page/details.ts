/** Connects the heat maps and the choices of a report with the details of a network condition. */
import type { GridCell, GridResult } from '../../network-grid/grid-result.ts'
import type { MappedFigure } from '../metric.ts'
import { conditionKey } from '../network-condition-labels.ts'
import { type CellFact, cellFacts } from './cell-facts.ts'
import { element } from './dom.ts'
import { connectHeatMaps } from './heat-maps.ts'
import type { Destroy } from './plots.ts'
import { showQuality } from './quality-detail.ts'

export type Show = (host: HTMLElement, key: string, cursor: string) => Destroy | undefined
export type OpenDialog = (show: Show, key: string) => void

function required(id: string): HTMLElement {
  const found = document.getElementById(id)
  if (found === null) throw new Error(`the page has no #${id}. Create the report again.`)
  return found
}

/** Shows the details of the network condition that is chosen in `#NAME-choice`, in `#NAME-detail`. */
export function connectChoice(name: string, show: Show): void {
  const choice = required(`${name}-choice`)
  if (!(choice instanceof HTMLSelectElement)) return
  let end: Destroy | undefined
  const showChosen = (): void => {
    end?.()
    end = show(required(`${name}-detail`), choice.value, name)
  }
  choice.value = choice.dataset.first ?? choice.value
  choice.addEventListener('change', showChosen)
  if (choice.value !== '') showChosen()
}

function connectDialog(): OpenDialog {
  const dialog = required('closely')
  if (!(dialog instanceof HTMLDialogElement)) throw new Error('#closely is no dialog. Create the report again.')
  const body = element('div', {})
  const close = element('button', { type: 'button', class: 'close', 'aria-label': 'Close' }, '×')
  dialog.append(close, body)
  let end: Destroy | undefined
  close.addEventListener('click', () => dialog.close())
  dialog.addEventListener('click', ({ target }) => {
    if (target === dialog) dialog.close()
  })
  dialog.addEventListener('close', () => {
    end?.()
    end = undefined
    body.replaceChildren()
  })
  return (show, key) => {
    dialog.showModal()
    end?.()
    end = show(body, key, 'dialog')
    dialog.scrollTop = 0
  }
}

/** Connects what `gridSection` has drawn. `moreFacts` lists the values of a cell that have no heat map. */
export function connectGrid<Cell extends GridCell>(
  grid: GridResult<Cell>,
  figures: readonly MappedFigure<Cell>[],
  open: OpenDialog,
  moreFacts: (cell: Cell) => CellFact[] = () => [],
): void {
  const detailed = (cell: Cell) => ({ ...cell, facts: [...cellFacts(cell, figures), ...moreFacts(cell)] })
  const cells = new Map(grid.cells.map((cell) => [conditionKey(cell), detailed(cell)]))
  const series = new Map(grid.series.map((one) => [conditionKey(one.cell), one]))
  const show: Show = (host, key, cursor) => {
    const cell = cells.get(key)
    return cell && showQuality(host, cell, series.get(key), cursor)
  }
  connectChoice('quality', show)
  connectHeatMaps({
    tooltip: required('tooltip'),
    cellOf: (key) => cells.get(key),
    hasSeries: (key) => series.has(key),
    open: (key) => open(show, key),
  })
}

/** Calls `connect` with the data that the page contains, and then marks the page as ready. */
export function startPage<Data>(connect: (data: Data, open: OpenDialog) => void): void {
  connect(JSON.parse(required('data').textContent ?? '{}'), connectDialog())
  addEventListener('beforeprint', () => {
    for (const folded of document.querySelectorAll('details')) folded.open = true
  })
  document.documentElement.dataset.ready = 'true'
}
