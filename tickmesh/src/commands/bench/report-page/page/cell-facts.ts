/** Lists all figures of a network condition as text, for its tooltip and its details. */
import { figureText, keepsLimit, type MappedFigure } from '../metric.ts'

export interface CellFact {
  readonly name: string
  readonly text: string
  /** Set if a target applies to the figure under this network condition. */
  readonly verdict?: 'met' | 'missed'
}

export function cellFacts<Cell>(cell: Cell, figures: readonly MappedFigure<Cell>[]): CellFact[] {
  return figures.map((figure) => {
    const { name, target } = figure
    const value = figure.read(cell)
    const text = figureText(figure, value)
    if (value === undefined || !target?.covers(cell)) return { name, text }
    const isMet = keepsLimit(figure, value, target.limit)
    return { name, text: `${text} ${isMet ? '✓' : '✗'}`, verdict: isMet ? 'met' : 'missed' }
  })
}
