/** Writes each table between `<!-- figures NAME -->` and `<!-- /figures -->` on its page, and draws the chart. */
import { readFileSync, writeFileSync } from 'node:fs'
import { largeRoomTable, loadTable, setupsTable, startersTables } from './capacity-tables.ts'
import { cardsTable } from './cards-table.ts'
import { correctionsTable } from './corrections-table.ts'
import { duelSummary } from './duel-summary.ts'
import { feelTable, headlinesTable } from './headlines.ts'
import { PART_NAMES } from './parts.ts'
import { failoverTable, fullRestartTable, restartTable, shardKillsTable } from './pause-tables.ts'
import { peersTables } from './peer-tables.ts'
import { peersChart } from './peers-chart.ts'
import type { Results } from './results.ts'
import { Sources } from './sources.ts'
import { librariesTable, proxyTable } from './transport-tables.ts'

const BLOCKS: readonly (readonly [file: string, name: string, render: (sources: Sources) => string])[] = [
  ['docs/benchmarks/servers.md', 'peers', (sources) => peersTables(sources, 'peers')],
  ['docs/benchmarks/servers.md', 'large-room', largeRoomTable],
  ['docs/benchmarks/servers.md', 'restart', restartTable],
  ['docs/benchmarks/servers.md', 'full-restart', fullRestartTable],
  ['docs/benchmarks/servers.md', 'load', loadTable],
  ['docs/benchmarks/servers.md', 'libraries', librariesTable],
  ['docs/operations/sizing.md', 'proxy', proxyTable],
  ['docs/benchmarks/workloads.md', 'waiting', (sources) => peersTables(sources, 'waiting')],
  ['docs/benchmarks/workloads.md', 'cards', cardsTable],
  ['docs/benchmarks/networks.md', 'duel', duelSummary],
  ['docs/benchmarks/starters.md', 'starters', startersTables],
  [
    'docs/benchmarks/starters.md',
    'corrections',
    (sources) => correctionsTable(sources.outputs('corrections')[0]?.rows),
  ],
  ['docs/benchmarks/cluster.md', 'failover', failoverTable],
  ['docs/benchmarks/cluster.md', 'shard-kills', shardKillsTable],
  ['docs/benchmarks/cluster.md', 'setups', setupsTable],
]
const HEADLINES = ['README.md', 'headlines'] as const
const FEEL = ['README.md', 'feel'] as const
const END = '<!-- /figures -->'

/** Omits blocks that need an unmeasured part, so that `--only` in a fresh clone erases no published figure. */
export function renderBlocks(results: Results) {
  const all = BLOCKS.map(([file, name, render]) => {
    const sources = new Sources(results)
    const tables = render(sources).trim()
    const command = `, by \`npm run bench -- figures --only ${sources.parts}\``
    const text = [tables, ...sources.notes, `Measured on ${sources.machine}${command}.`].join('\n\n')
    return { file, name, text, sources }
  })
  return {
    blocks: all.filter(({ sources }) => sources.missing.length === 0),
    missing: PART_NAMES.filter((part) => results[part] === undefined),
    invalid: PART_NAMES.filter((part) => all.some(({ sources }) => sources.invalid.has(part))),
  }
}

export function writeDocs(root: URL, results: Results): void {
  for (const { file, name, text } of renderBlocks(results).blocks) writeBlock(root, file, name, text)
  if (results.peers) writeFileSync(new URL('docs/pictures/peers.svg', root), peersChart(new Sources(results)))
  const read = (page: string, block?: string) => {
    const file = `docs/benchmarks/${page}.md`
    return block === undefined ? readFileSync(new URL(file, root), 'utf8') : splitPage(root, file, block).inside
  }
  writeBlock(root, ...FEEL, feelTable(read))
  writeBlock(root, ...HEADLINES, headlinesTable(read))
}

/** Throws if a page has lost a marker. */
export function checkMarkers(root: URL): void {
  for (const [file, name] of [...BLOCKS, FEEL, HEADLINES]) splitPage(root, file, name)
}

function writeBlock(root: URL, file: string, name: string, text: string): void {
  const { before, after } = splitPage(root, file, name)
  writeFileSync(new URL(file, root), `${before}\n\n${text}\n\n${after}`)
}

function splitPage(root: URL, file: string, name: string) {
  const start = `<!-- figures ${name} -->`
  const [before, rest = '', ...more] = readFileSync(new URL(file, root), 'utf8').split(start)
  const after = rest.slice(rest.indexOf('<!--'))
  if (more.length > 0 || !after.startsWith(END)) throw new Error(`${file} must have ${start} once, followed by ${END}.`)
  return { before: `${before}${start}`, inside: rest.slice(0, -after.length), after }
}
