/** The server of the links bench. It has one room for each kind of link, which is named after it. */
import { type Player, type Server, serve } from '@tickmesh/server'
import { type Duel, duel, duelRules } from '../lab/duel.ts'
import { answerParent } from '../parent.ts'
import { machineMs } from '../shards/machine-ms.ts'

export interface RoomReport {
  /** When each tick ran, by `machineMs`. */
  readonly ticksMs: readonly number[]
  readonly players: ReadonlyMap<number, Player<Duel>['stats']>
}

export type ServerReport = ReturnType<typeof report>
export type LinksServer = typeof functions

const ticksMs: Readonly<Record<string, number[]>> = { websocket: [], webrtc: [] }
let server: Server<Duel> | undefined

function onTick({ id, tick }: { readonly id: string; readonly tick: number }): void {
  const ofRoom = ticksMs[id]
  if (ofRoom !== undefined) ofRoom[tick] = machineMs()
}

async function listen(host: string): Promise<string> {
  server = await serve<Duel>(duel, { ...duelRules, onTick }, { host, webrtc: true, development: false, log: () => {} })
  return `ws://${host}:${server.port}${new URL(server.url).pathname}`
}

function roomReport(id: string): RoomReport {
  const players = [...(server?.rooms.get(id)?.players.values() ?? [])]
  return { ticksMs: ticksMs[id] ?? [], players: new Map(players.map(({ seat, stats }) => [seat, { ...stats }])) }
}

/** The lateness of ticks counts from the previous report. */
function report() {
  const tickLatenessP99Ms = server?.stats.tickLatenessP99Ms ?? Number.NaN
  server?.resetLateness()
  return { tickLatenessP99Ms, websocket: roomReport('websocket'), webrtc: roomReport('webrtc') }
}

const functions = answerParent({ ready() {}, listen, report }, async () => server?.close())
