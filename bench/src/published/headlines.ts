/**
 * The README's headlines: one figure each, with its baseline and its price. They are read from the pages, so they need
 * no raw results, and follow whichever part was measured last.
 */
import { NO_FIGURE, tableText } from './cells.ts'
import { findCell } from './page-table.ts'
import { LEFT_OUT } from './sources.ts'

/** Returns a page of docs/benchmarks, or only one of its blocks. */
type ReadPage = (page: string, block?: string) => string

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
  const networks = figuresOf('networks')
  const size = (client: string) => figuresOf('servers')(client, 'kB, gzipped', 'kB')
  const latency = (row: string) => networks(row, 'key to other screen, mean, ms', 'ms')
  const upload = (row: string) => networks(row, 'up', 'B/s')
  const onLte = (who: string) => `${latency(`\`lte\` | ${who}`)}, ${networks(`\`lte\` | ${who}`, 'hits, %', '%')}`
  const misplaced = networks('`lte` | Tickmesh', 'misplaced hits, %', '%')
  const rows = [
    [
      "[From a key to a rival's screen](docs/benchmarks/networks.md#against-colyseus) on a clean network",
      latency('`clean` | Tickmesh'),
      `Colyseus: ${latency('`clean` | Colyseus, 100')}, tuned ${latency('`clean` | Colyseus, 50')}`,
      `${upload('`clean` | Tickmesh')} of upload against ${upload('`clean` | Colyseus, 100')}`,
    ],
    [
      '[The same on LTE](docs/benchmarks/networks.md#against-colyseus), and the shots that hit',
      onLte('Tickmesh'),
      `Colyseus: ${onLte('Colyseus, 100')}; tuned ${onLte('Colyseus, 50')}`,
      `${misplaced} of hits strike a guessed position. [Outages of seconds](docs/benchmarks/networks.md#where-tickmesh-loses) favour Colyseus`,
    ],
    [
      '[Players on one core](docs/benchmarks/starters.md): the shooter `strike`, as deployed',
      held('`strike`', 'players', ''),
      `\`crates\`, with 3D physics: ${held('`crates`', 'players', '')}`,
      `${held('`strike`', 'memory, MB', 'MB')}, at ${held('`strike`', '% of a core', '%')} of the core`,
    ],
    [
      '[Players on one core](docs/benchmarks/servers.md#against-a-server-written-by-hand): a bare game, a snapshot every tick',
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
    ['what', 'Tickmesh', 'compared with', 'the price'],
    rows.map(([what = '', figure, ...rest]) => [what, `**${figure}**`, ...rest]),
  )
  const incomplete = table.includes('†') ? ' † Some runs were invalid: see the page.' : ''
  return `${table}\n\nThe networks are simulated, and Tickmesh's buffers were tuned on them. Servers ran without [a TLS proxy](docs/operations/sizing.md#the-tls-proxy), on ${[...machines].join(' or ')}.${incomplete}`
}
