/** What tables, heat maps and comparisons need to know about a figure of a result. */
import { formatValue, withUnit } from './format.ts'

/**
 * Describes one figure of a result. Comparisons ignore changes below `minChange`, or below `minRatio` times the old
 * value.
 */
export interface Figure<Cell> {
  readonly id: string
  readonly name: string
  readonly unit: string
  readonly better: 'lower' | 'higher'
  readonly digits: number
  readonly minChange: number
  readonly minRatio: number
  read(cell: Cell): number | undefined
}

export interface TargetScope<Cell> {
  readonly limit: number
  readonly where: string
  covers(cell: Cell): boolean
}

/** A figure that has a heat map. */
export interface MappedFigure<Cell> extends Figure<Cell> {
  readonly about: string
  readonly target?: TargetScope<Cell>
  /** The best possible value, such as 100 %. Set only if higher values are better. */
  readonly best?: number
}

type NumberKey<Of> = { [Key in keyof Of]: Of[Key] extends number | null ? Key : never }[keyof Of] & string

/** Describes the figure in a result's `field`. Lower values are better. With the unit kB/s, the field is in bytes. */
export function fieldFigure<Of>(
  field: NumberKey<Of>,
  name: string,
  unit: string,
  digits: number,
  [minChange, minRatio]: readonly [minChange: number, minRatio: number],
): Figure<Of> {
  const read = (of: Of): number | undefined => {
    const value = of[field]
    if (typeof value !== 'number') return undefined
    return unit === 'kB/s' ? value / 1000 : value
  }
  return { id: field, name, unit, digits, better: 'lower', minChange, minRatio, read }
}

export function keepsLimit<Cell>(figure: Figure<Cell>, value: number, limit: number): boolean {
  return figure.better === 'lower' ? value <= limit : value >= limit
}

/**
 * Formats a value with its unit. It rounds down if higher values are better, so that 99.99 % never looks like a perfect
 * 100 %.
 */
export function figureText<Cell>(figure: MappedFigure<Cell>, value: number | undefined): string {
  const { best, digits, unit } = figure
  if (typeof value !== 'number' || best === undefined || value >= best)
    return withUnit(formatValue(value, digits), unit)
  const scale = 10 ** digits
  return withUnit(formatValue(Math.floor(value * scale) / scale, digits), unit)
}

/** Returns false if no network condition has a value for this figure. */
export function isMeasured<Cell>(figure: Figure<Cell>, cells: readonly Cell[]): boolean {
  return cells.some((cell) => Number.isFinite(figure.read(cell) ?? Number.NaN))
}
