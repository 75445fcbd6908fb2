/** Formats numbers the same way in the report, on its page and on the terminal. */

/**
 * Formats a number with a fixed number of digits. It never writes "-0". A missing value, which JSON stores as null,
 * becomes a dash.
 */
export function formatValue(value: number | null | undefined, digits: number): string {
  if (typeof value !== 'number' || !Number.isFinite(value)) return '–'
  const text = value.toFixed(digits)
  return (Number(text) === 0 ? (0).toFixed(digits) : text).replace('-', '−')
}

/** Formats a number for a small table cell: with about three significant digits, and without trailing zeros. */
export function formatShort(value: number | null | undefined, digits: number): string {
  if (typeof value !== 'number' || !Number.isFinite(value)) return '–'
  if (Math.abs(value) >= 10_000) return `${formatShort(value / 1000, 1)}k`
  const size = Math.abs(value)
  const kept = size >= 100 ? 0 : size >= 10 ? Math.min(digits, 1) : digits
  const text = formatValue(value, kept)
  return text.includes('.') ? text.replace(/\.?0+$/, '') : text
}

export function withUnit(text: string, unit: string): string {
  if (unit === '' || text === '–') return text
  if (unit.startsWith('/')) return `${text}${unit}`
  return `${text} ${text === '1' && unit === 'frames' ? 'frame' : unit}`
}
