/** Draws a chart from the same figures as the table of other frameworks. */
import type { CostFigure, CostRow } from '../peers/workloads/cost-table.ts'
import { NO_FIGURE, numberText } from './cells.ts'
import { costSpread, serversOf } from './peer-tables.ts'
import type { Sources } from './sources.ts'

const PANELS = [
  { name: 'bytesDown', title: 'Bytes/s to a player' },
  { name: 'serverMicros', title: 'Server CPU per player, µs/s' },
  { name: 'rssMb', title: 'Server memory, MB' },
] as const
const NAMES_WIDTH = 270
const PANEL_WIDTH = 200
const BAR_WIDTH = 135
const ROW_HEIGHT = 26
const TOP = 42

/** Returns an SVG with one panel of bars per figure. Every bar starts at zero. */
export function peersChart(sources: Sources): string {
  const peers = serversOf(sources, 'peers')
  const width = NAMES_WIDTH + PANELS.length * PANEL_WIDTH
  const height = TOP + peers.length * ROW_HEIGHT + 50
  const names = peers.map(
    ({ title, problems }, row) =>
      `<text x="${NAMES_WIDTH - 10}" y="${topOf(row) + 14}" text-anchor="end">${title}${problems.length > 0 ? '*' : ''}</text>`,
  )
  const captions = [
    'One workload, on real sockets. Bars are medians, and lines span the rounds. Shorter is better.',
    `${sources.machine}.${sources.invalid.size > 0 ? ' * Invalid rounds are left out.' : ''}`,
  ]
  const parts = [
    '<title>Tickmesh compared with other servers</title>',
    `<rect width="${width}" height="${height}" rx="8" fill="#f6f8fa"/>`,
    ...names,
    ...PANELS.flatMap(({ name, title }, at) => panel(peers, name, title, NAMES_WIDTH + at * PANEL_WIDTH)),
    ...captions.map((text, at) => `<text x="16" y="${height - 30 + 18 * at}" fill="#57606a">${text}</text>`),
  ]
  const font = 'font-family="Arial, Helvetica, sans-serif" font-size="13" fill="#1f2328"'
  const size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} ${font}>\n  ${parts.join('\n  ')}\n</svg>\n`
}

function panel(peers: readonly CostRow[], name: CostFigure, title: string, left: number): string[] {
  const largest = Math.max(1, ...peers.map((peer) => costSpread(peer, name)?.max ?? 0))
  const lengthOf = (value: number) => Math.round((BAR_WIDTH * value) / largest)
  const bars = peers.flatMap((peer, row) => {
    const spread = costSpread(peer, name)
    const top = topOf(row)
    if (spread === undefined) return `<text x="${left}" y="${top + 14}" fill="#57606a">${NO_FIGURE}</text>`
    const colour = peer.id.startsWith('tickmesh') ? '#2da44e' : '#8c959f'
    const right = left + lengthOf(spread.max)
    return [
      `<rect x="${left}" y="${top}" width="${lengthOf(spread.value)}" height="18" fill="${colour}"/>`,
      `<path d="M${left + lengthOf(spread.min)} ${top + 9}H${right}" stroke="#1f2328" stroke-width="2"/>`,
      `<text x="${right + 6}" y="${top + 14}">${numberText(spread.value)}</text>`,
    ]
  })
  return [`<text x="${left}" y="28" font-weight="bold">${title}</text>`, ...bars]
}

function topOf(row: number): number {
  return TOP + row * ROW_HEIGHT
}
