/** Draws the README's chart from the published table, so that the two cannot disagree. */

export interface Peer {
  readonly name: string
  /** The numbers in the server's row, by the heading of their column. */
  readonly figures: ReadonlyMap<string, number>
}

export const CPU_COLUMN = 'CPU per client and tick, µs'

const PANELS = [
  { column: 'bytes per client and second', title: 'Bytes/s per client' },
  { column: CPU_COLUMN, title: 'CPU per client and tick, µs' },
  { column: 'memory, MB', title: 'Server memory, MB' },
]
const NAMES_WIDTH = 150
const PANEL_WIDTH = 200
const BAR_WIDTH = 135
const ROW_HEIGHT = 26
const TOP = 42

/** Reads the table in the section "Other frameworks" of benchmarks/servers.md. */
export function peersOf(markdown: string): Peer[] {
  const [section = ''] = (markdown.split('\n## Other frameworks\n')[1] ?? '').split('\n## ')
  const [headings, , ...rows] = (section.match(/^\|.*/gm) ?? []).map((line) => line.split('|').slice(1, -1))
  if (headings === undefined) throw new Error('The section "Other frameworks" has no table.')
  return rows.map(([name = '', ...cells]) => ({
    name: name.trim().replaceAll('`', ''),
    figures: new Map(cells.map((cell, at) => [headings[at + 1]?.trim() ?? '', Number(cell.replaceAll(',', ''))])),
  }))
}

export function figureOf({ name, figures }: Peer, column: string): number {
  const figure = figures.get(column) ?? Number.NaN
  if (!(figure > 0)) throw new Error(`The row "${name}" has no positive number in the column "${column}".`)
  return figure
}

/** Returns an SVG with one panel of bars per column. Every bar starts at zero. */
export function peersChart(peers: readonly Peer[]): string {
  const width = NAMES_WIDTH + PANELS.length * PANEL_WIDTH
  const height = TOP + peers.length * ROW_HEIGHT + 32
  const names = peers.map(
    ({ name }, row) => `<text x="${NAMES_WIDTH - 10}" y="${topOf(row) + 14}" text-anchor="end">${name}</text>`,
  )
  const parts = [
    '<title>Tickmesh compared with other servers</title>',
    `<rect width="${width}" height="${height}" rx="8" fill="#f6f8fa"/>`,
    ...names,
    ...PANELS.flatMap(({ column, title }, at) => panel(peers, column, title, NAMES_WIDTH + at * PANEL_WIDTH)),
    `<text x="${NAMES_WIDTH}" y="${height - 12}" fill="#57606a">One workload, measured on real sockets. Shorter is better.</text>`,
  ]
  const font = 'font-family="Arial, Helvetica, sans-serif" font-size="13" fill="#1f2328"'
  const size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} ${font}>\n  ${parts.join('\n  ')}\n</svg>\n`
}

function panel(peers: readonly Peer[], column: string, title: string, left: number): string[] {
  const largest = Math.max(...peers.map((peer) => figureOf(peer, column)))
  const bars = peers.flatMap((peer, row) => {
    const figure = figureOf(peer, column)
    const length = Math.round((BAR_WIDTH * figure) / largest)
    const colour = peer.name.startsWith('Tickmesh') ? '#17703a' : '#8c959f'
    return [
      `<rect x="${left}" y="${topOf(row)}" width="${length}" height="18" fill="${colour}"/>`,
      `<text x="${left + length + 6}" y="${topOf(row) + 14}">${figure.toLocaleString('en-US')}</text>`,
    ]
  })
  return [`<text x="${left}" y="28" font-weight="bold">${title}</text>`, ...bars]
}

function topOf(row: number): number {
  return TOP + row * ROW_HEIGHT
}
