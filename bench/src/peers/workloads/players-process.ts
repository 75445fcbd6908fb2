/** The child process with the real clients of one framework. It measures its own CPU time and its sockets. */

import { setTimeout as wait } from 'node:timers/promises'
import { busyMeter } from '../../../../tickmesh/src/commands/bench/client-load.ts'
import { cpuMicros } from '../../cpu-time.ts'
import { grown, sum } from '../../figures.ts'
import { countSockets } from '../../harness/clients.ts'
import { codeBytes } from '../../harness/compiled-code.ts'
import { answerParent, setupFromParent } from '../../parent.ts'
import { startDicePlayers } from '../dice/dice-players.ts'
import { startDrivingPlayers } from '../driving/driving-players.ts'
import type { PlayersFigures, PlayersSetup } from './players.ts'

/** An act that a player has not seen this long after the measurement counts as lost. */
const LAST_ACTS_MS = 5000
/** Long enough for a goodbye to pass the longest round trip's delay. */
const LEAVE_MS = 150

const setup = setupFromParent<PlayersSetup>()

const sockets = countSockets()

let failure: string | undefined
const start = setup.workload === 'waiting' ? startDicePlayers : startDrivingPlayers
const players = await start(setup, (why) => {
  failure ??= why
})

const timings = () => players.timings?.() ?? []
const onWebRtc = () => players.onWebRtc?.() ?? 0

function totals() {
  return {
    ...sockets(),
    ...(setup.link === 'webrtc' && { bytesDown: Number.NaN, bytesUp: Number.NaN }),
    cpuMicros: cpuMicros(),
    states: sum(players.watches.map(({ states }) => states)),
    lateInputs: sum(timings().map(({ lateInputs }) => lateInputs)),
  }
}

async function figuresSince(before: ReturnType<typeof totals>): Promise<PlayersFigures> {
  const after = totals()
  const atEnd = { busyShare: busyShare(), onWebRtc: Math.max(onWebRtcAtStart, onWebRtc()) }
  const timingsAtEnd = timings()
  const seen = () => players.watches.map((watch) => watch.between(before.wallMs, after.wallMs))
  while (seen().some(({ unseen }) => unseen > 0) && performance.now() < after.wallMs + LAST_ACTS_MS) await wait(100)
  const rooms = seen()
  return {
    ...grown(before, after),
    ...atEnd,
    acts: sum(rooms.map(({ acts }) => acts)),
    agesMs: rooms.flatMap(({ agesMs }) => agesMs),
    unseen: sum(rooms.map(({ unseen }) => unseen)),
    timings: [...timingsAtStart, ...timingsAtEnd],
    failure,
  }
}

let atStart = totals()
let timingsAtStart = timings()
let onWebRtcAtStart = 0
let busyShare = busyMeter()
const calls = answerParent({
  codeBytes,
  calmDown: () => players.calmDown?.(),
  start() {
    timingsAtStart = timings()
    onWebRtcAtStart = onWebRtc()
    busyShare = busyMeter()
    atStart = totals()
  },
  async leave() {
    players.leave?.()
    await wait(LEAVE_MS)
  },
  figures: () => figuresSince(atStart),
})

export type PlayersProcess = typeof calls
