/** A single server, with the coin game or the market. */
import { type ServeOptions, serve } from '@tickmesh/server'
import { TickMeter } from '../load/tick-meter.ts'
import { coinGame, coinRules } from './coins/coin-game.ts'
import { market } from './market.ts'
import { type Order, SERVING, type ServerFigures, type ServerReport, type ServerSetup } from './messages.ts'

const { database, port = 0, marketHz } = JSON.parse(process.argv[2] ?? '{}') as ServerSetup
const options: ServeOptions = {
  ...SERVING,
  ...(database !== undefined && { database }),
  port,
  log: ({ level, message }) => void (level === 'error' && console.error(message)),
}
const meter = new TickMeter(1000 / (marketHz ?? coinGame.tickRate))
const traded = marketHz === undefined ? undefined : market(marketHz, database !== undefined, meter)
const server = await (traded === undefined
  ? serve(coinGame, coinRules(), options)
  : serve(traded.game, traded.rules, { ...options, lobby: true }))
const report = (what: ServerReport) => process.send?.(what)
const totals = () => ({ ms: performance.now(), cpu: process.cpuUsage(), trades: traded?.counts.trades ?? 0 })
let before = totals()

function figures(): ServerFigures {
  const seconds = (performance.now() - before.ms) / 1000
  const { user, system } = process.cpuUsage(before.cpu)
  return {
    latenessP50Ms: meter.lateness(0.5),
    latenessP99Ms: meter.lateness(0.99),
    cpu: (user + system) / 1e6 / seconds,
    tradesPerSecond: (totals().trades - before.trades) / seconds,
  }
}

process.on('message', (order: Order) => {
  if (order === 'stop') void server.close().then(() => process.exit(0))
  else if (order === 'tell') report({ report: 'figures', figures: figures() })
  else {
    meter.start()
    before = totals()
    report({ report: 'started' })
  }
})
process.on('disconnect', () => process.exit(0))
report({ report: 'listening', url: server.url, port: server.port })
