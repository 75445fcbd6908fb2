/** The child process with the real clients of one framework. It measures its own CPU time and its sockets. */
import { subscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { setTimeout as wait } from 'node:timers/promises'
import { sum } from '../../figures.ts'
import { startDicePlayers } from '../dice/dice-players.ts'
import { startDrivingPlayers } from '../driving/driving-players.ts'
import type { PlayersFigures, PlayersOrder, PlayersReport, PlayersSetup } from './players.ts'

/** An act that a player has not seen this long after the measurement counts as lost. */
const LAST_ACTS_MS = 5000

const setup = JSON.parse(process.argv[2] ?? '{}') as PlayersSetup
const report = (message: PlayersReport) => process.send?.(message)
process.on('disconnect', () => process.exit(0))

// Node counts the bytes of each socket anyway, so this is the same for all clients, and costs them nothing.
const sockets: Socket[] = []
subscribe('net.client.socket', (message) => sockets.push((message as { socket: Socket }).socket))

let failure: string | undefined
const start = setup.workload === 'waiting' ? startDicePlayers : startDrivingPlayers
const players = await start(setup, (why) => {
  failure ??= why
})

function totals() {
  const { user, system } = process.cpuUsage()
  return {
    atMs: performance.now(),
    cpuMicros: user + system,
    bytesDown: sum(sockets.map(({ bytesRead }) => bytesRead)),
    bytesUp: sum(sockets.map(({ bytesWritten }) => bytesWritten)),
    states: sum(players.watches.map(({ states }) => states)),
  }
}

async function figuresSince(before: ReturnType<typeof totals>): Promise<PlayersFigures> {
  const after = totals()
  const seen = () => players.watches.map((watch) => watch.between(before.atMs, after.atMs))
  while (seen().some(({ unseen }) => unseen > 0) && performance.now() < after.atMs + LAST_ACTS_MS) await wait(100)
  const rooms = seen()
  return {
    wallMs: after.atMs - before.atMs,
    cpuMicros: after.cpuMicros - before.cpuMicros,
    bytesDown: after.bytesDown - before.bytesDown,
    bytesUp: after.bytesUp - before.bytesUp,
    states: after.states - before.states,
    acts: sum(rooms.map(({ acts }) => acts)),
    agesMs: rooms.flatMap(({ agesMs }) => agesMs),
    unseen: sum(rooms.map(({ unseen }) => unseen)),
    failure,
  }
}

let atStart = totals()
process.on('message', async ({ order }: PlayersOrder) => {
  if (order === 'calm down') players.calmDown?.()
  else if (order === 'start') atStart = totals()
  else if (order === 'tell') report({ report: 'figures', figures: await figuresSince(atStart) })
  else process.exit(0)
})
report({ report: 'joined' })
