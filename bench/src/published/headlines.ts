/**
 * The README's headlines: one figure each, with its baseline and its price. They are read from the pages, so they need
 * no raw results, and follow whichever part was measured last.
 */
import { NO_FIGURE, tableText } from './cells.ts'
import { findCell } from './page-table.ts'
import { LEFT_OUT } from './sources.ts'

/** Returns a page of docs/benchmarks, or only one of its blocks. */
type ReadPage = (page: string, block?: string) => string

/** What a player feels, against Colyseus. The last row is a network on which Tickmesh loses. */
export function feelTable(read: ReadPage): string {
  const page = read('networks')
  function figure(row: string, column: string, table?: string): string {
    const value = findCell(page, row, column, table)?.split(' (')[0]
    if (value === undefined) throw new Error(`The README quotes "${column}" of "${row}", which networks.md lacks.`)
    return value
  }
  const simulated = (network: string) =>
    ['Tickmesh', 'Colyseus, 100', 'Colyseus, 50'].map((who) => {
      const row = `\`${network}\` | ${who}`
      return `${figure(row, 'key to other screen, mean, ms')} ms, ${figure(row, 'hits, %')} %`
    })
  const replayed = (recording: string) =>
    ['Tickmesh', 'Colyseus, 100 ms', 'Colyseus, 50 ms'].map((who) =>
      figure(`\`${recording}\``, who, 'recording').replace(/(.*) at (.*)/, '$2, $1'),
    )
  const upload = (who: string) => figure(`\`clean\` | ${who}`, 'up')
  const guessed = (network: string) =>
    `${figure(`\`${network}\` | Tickmesh`, 'misplaced hits, %')} % of hits strike an extrapolated position`
  const rows = [
    [
      'clean, 40 ms round trip',
      ...simulated('clean'),
      `${upload('Tickmesh')} B/s of upload, not ${upload('Colyseus')}`,
    ],
    ['2 % packet loss', ...simulated('loss'), guessed('loss')],
    ['LTE', ...simulated('lte'), guessed('lte')],
    [
      'outages of seconds',
      ...replayed('5g-rural'),
      '[stalls of over 2 s lose their inputs](docs/benchmarks/networks.md#where-tickmesh-loses)',
    ],
  ]
  return tableText(['network', 'Tickmesh', 'Colyseus', 'Colyseus, with half its buffer', 'what it costs'], rows)
}

export function headlinesTable(read: ReadPage): string {
  const machines = new Set<string>()
  const figuresOf = (page: string, block?: string, table?: string) => {
    const text = read(page, block)
    if (block) for (const [machine] of text.matchAll(/\d+ cores of .*?(?=, Node)/g)) machines.add(machine)
    const isIncomplete = block !== undefined && text.includes(LEFT_OUT)
    return (row: string, column: string, unit: string) => {
      const cell = findCell(text, row, column, table) ?? (isIncomplete ? NO_FIGURE : undefined)
      const value = cell?.split(' (')[0]
      if (value === undefined) throw new Error(`The README quotes "${column}" of "${row}", which ${page}.md lacks.`)
      return `${value === NO_FIGURE ? value : `${value} ${unit}`.trim()}${isIncomplete ? '†' : ''}`
    }
  }
  const held = figuresOf('starters', 'starters', 'high load')
  const peers = figuresOf('servers', 'peers')
  const load = figuresOf('servers', 'load')
  const kills = figuresOf('cluster', 'shard-kills')
  const failover = figuresOf('cluster', 'failover')
  const setups = figuresOf('cluster', 'setups')
  const size = (client: string) => figuresOf('servers')(client, 'kB, gzipped', 'kB')
  const rows = [
    [
      '[Players on one core](docs/benchmarks/starters.md) in the shooter `strike`, with crash recovery, and a third of them on WebRTC',
      held('`strike`', 'players', ''),
      `the starter \`crates\`, with 3D physics: ${held('`crates`', 'players', '')}`,
      `${held('`strike`', 'memory, MB', 'MB')}, at ${held('`strike`', '% of a core', '%')} of the core`,
    ],
    [
      '[Players on one core](docs/benchmarks/servers.md#against-a-server-written-by-hand) in a bare game, with a snapshot every tick',
      load('Tickmesh on ws', 'players on one core', ''),
      `hand-written: ${load('hand-written on ws', 'players on one core', '')}, and more [on uWebSockets.js](docs/benchmarks/servers.md#ws-or-uwebsocketsjs)`,
      `${load('Tickmesh on ws', 'memory, MB', 'MB')} against ${load('hand-written on ws', 'memory, MB', '')}`,
    ],
    [
      '[Download per player](docs/benchmarks/servers.md#other-frameworks) in an action game, on a WebSocket',
      peers('Tickmesh on ws', 'bytes down', 'B/s'),
      `Colyseus: ${peers('Colyseus', 'bytes down', 'B/s')}`,
      'you declare ranges and a `motion`',
    ],
    [
      '[Median pause when a shard is killed](docs/benchmarks/cluster.md)',
      kills('a shard is killed', 'pause, median, ms', 'ms'),
      `if its machine vanishes: ${failover('a shard stops responding', 'pause, median, ms', 'ms')}`,
      `${setups('as deployed, with `--shards 2`', 'memory, MB', 'MB')} for two shards, ${setups('as deployed |', 'memory, MB', '')} for one process`,
    ],
    [
      '[A minimal client](docs/benchmarks/servers.md#the-size-of-the-client), gzipped',
      size('minimal'),
      `Colyseus with prediction: ${size("Colyseus' SDK with ")}`,
      `prediction is always in; Colyseus without it: ${size("Colyseus' SDK without")}`,
    ],
  ]
  const table = tableText(
    ['what', 'Tickmesh', 'compared with', 'what it costs'],
    rows.map(([what = '', figure, ...rest]) => [what, `**${figure}**`, ...rest]),
  )
  const incomplete = table.includes('†') ? ' † Some runs were invalid: see the page.' : ''
  const all = '[The benchmarks](docs/benchmarks/index.md) have all figures, with their ranges, methods and commands.'
  return `${table}\n\n${all} These servers ran without [a TLS proxy](docs/operations/sizing.md#the-tls-proxy), on ${[...machines].join(' or ')}.${incomplete}`
}
