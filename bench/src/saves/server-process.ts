/** A single server, with the coin game or the market. */

import { type ServeOptions, serve } from '@tickmesh/server'
import { cpuMicros } from '../cpu-time.ts'
import { grown } from '../figures.ts'
import { TickMeter } from '../load/tick-meter.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import { coinGame, coinRules } from './coins/coin-game.ts'
import { market } from './market.ts'
import { SERVING, type ServerSetup } from './messages.ts'

const { database, port = 0, marketHz, guestsOf, connections } = setupFromParent<ServerSetup>()
const { authenticate, ...serving } = SERVING
const options: ServeOptions = {
  ...serving,
  ...(guestsOf === undefined ? { authenticate } : { region: guestsOf }),
  ...(connections !== undefined && { databaseConnections: connections }),
  ...(database !== undefined && { database }),
  port,
  log: ({ level, message }) => void (level === 'error' && console.error(message)),
}
const meter = new TickMeter(1000 / (marketHz ?? coinGame.tickRate))
const traded = marketHz === undefined ? undefined : market(marketHz, database !== undefined, meter)
const server = await (traded === undefined
  ? serve(coinGame, coinRules(), options)
  : serve(traded.game, traded.rules, { ...options, lobby: true }))
const totals = () => ({ ms: performance.now(), micros: cpuMicros(), trades: traded?.counts.trades ?? 0 })
let before = totals()

function start(): void {
  meter.start()
  before = totals()
}

function figures() {
  const { ms, micros, trades } = grown(before, totals())
  return {
    latenessP50Ms: meter.lateness(0.5),
    latenessP99Ms: meter.lateness(0.99),
    /** The CPU time of all threads, as a share of one core. */
    cpu: micros / 1000 / ms,
    tradesPerSecond: (1000 * trades) / ms,
  }
}

const address = () => ({ url: server.url, port: server.port })
const calls = answerParent({ address, start, figures }, () => server.close())

export type SavingServer = typeof calls
