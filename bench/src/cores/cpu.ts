/** What the players of a starter cost on a server that runs as deployed. */
import { rm } from 'node:fs/promises'
import { availableParallelism, totalmem } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { CompiledGame } from '@tickmesh/shared/internal'
import { freePortsInARow } from '../../../scripts/rigs/free-ports.ts'
import { busyMeter, clientsProblem } from '../../../tickmesh/src/commands/bench/client-load.ts'
import { readMetrics } from '../../../tickmesh/src/commands/bench/load/server-metrics.ts'
import { IMAGE_NODE_FLAGS } from '../../../tickmesh/src/commands/deploy/dockerfile.ts'
import { MAX_SHARDS, shardsForMachine } from '../../../tickmesh/src/supervisor/shard-count.ts'
import { grown, round } from '../figures.ts'
import { figure, tableOf } from '../markdown-table.ts'
import { problemText } from '../problem-text.ts'
import { progress } from '../report.ts'
import { LightweightClients } from './lightweight-clients.ts'
import { type Load, nearFullCore, overloadOf } from './loads.ts'
import { StartedGame } from './started-game.ts'
import type { StarterGame } from './starter-game.ts'

/** What each set-up changes in the deployed variables. */
export const SETUPS = {
  plain: { TICKMESH_SHARDS: 'off', TICKMESH_KEEP_MATCHES: 'false', TICKMESH_WEBRTC: 'false' },
  deployed: {},
  // In all others, one WebRTC player of each room loses datagrams.
  lossless: {},
  // In all others, only a share of the players uses WebRTC.
  'all-webrtc': {},
  shards: { TICKMESH_SHARDS: '2' },
  standbys: { TICKMESH_SHARDS: '2', TICKMESH_STANDBY: '1' },
} as const

export type Setup = keyof typeof SETUPS

export interface CpuPlan {
  /** The program that runs the servers. */
  readonly node: string
  /** The usual load. It is rounded up to whole rooms. */
  readonly players: number
  readonly seconds: number
  /** Each process compiles its hot code first. */
  readonly warmUpSeconds: number
  readonly usualOnly: boolean
}

export interface CpuRow extends Load {
  readonly starter: string
  readonly setup: Setup
  /** The players' transports, in words. */
  readonly link: string
  readonly shards: number
  readonly roomSize: number
  readonly load: 'usual' | 'near a full core'
}

/** About this share of the time on recorded wireless networks, `link: 'auto'` uses WebRTC. */
const WEBRTC_SHARE = 1 / 3
/** After a change of the load, empty rooms end, and new ones begin to group their ticks. */
const SETTLE_MS = 3_000
/** A direct WebRTC connection gets extra snapshots for 5 s, until the server knows its loss. */
const WEBRTC_SETTLE_MS = 7_000
/** Rooms end as soon as their players have left, and a rush of players gets in. */
const FLAGS = ['--grace-ms', '0', '--room-idle-ms', '500', '--max-busy-share', '1']

export async function measureCpu(game: StarterGame, setup: Setup, plan: CpuPlan): Promise<CpuRow[]> {
  const { factsOf } = await game.import('commands/bench/bench-player')
  const module = await game.newestBuild()
  const { roomSize } = factsOf(module, game.choices)
  const {
    TICKMESH_WEBRTC_PORT_RANGE: udpPort,
    TICKMESH_WEBRTC_BIND_ADDRESS: _allAddresses,
    ...variables
  }: Record<string, string> = { ...(await game.deployedVariables()), ...SETUPS[setup] }
  const hasWebRtc = udpPort !== undefined && variables.TICKMESH_WEBRTC !== 'false'
  if (hasWebRtc) variables.TICKMESH_WEBRTC_PORT_RANGE = String(await freePortsInARow(MAX_SHARDS))
  const fits = variables.TICKMESH_SHARDS === 'fit' && shardsForMachine(availableParallelism(), totalmem()) !== undefined
  // The players do not follow a room to another shard.
  const flags = fits || variables.TICKMESH_SHARDS === '2' ? [...FLAGS, '--no-rebalance'] : FLAGS

  const play = async (server: StartedGame): Promise<CpuRow[]> => {
    const shards = [...(await server.metric('tickmesh_rooms')).keys()].map((shard) => shard.replace('-', '='))
    const urls = shards.length === 0 ? [server.url] : shards.map((query) => `${server.url}?${query}`)
    const onWebRtc = hasWebRtc ? Math.max(1, Math.round(roomSize * (setup === 'all-webrtc' ? 1 : WEBRTC_SHARE))) : 0
    const crowd = new LightweightClients(module.game, urls, roomSize, { onWebRtc, hasLoss: setup !== 'lossless' })
    const link = hasWebRtc ? `${onWebRtc} on WebRTC` : 'WebSocket'
    const about = { starter: game.name, setup, link, shards: urls.length, roomSize } as const
    const measure = async (players: number, settleMs = hasWebRtc ? WEBRTC_SETTLE_MS : SETTLE_MS): Promise<Load> => {
      // New WebRTC players cost more at first, so all at once would overload a core that holds them later.
      const joinMs = hasWebRtc && crowd.players.length > 0 ? WEBRTC_SETTLE_MS : 0
      const load = await crowd
        .resize(players / roomSize, joinMs)
        .then(() => wait(settleMs))
        .then(() => loadOf(server.url, crowd, module.game, plan.seconds))
        .catch((error) => ({ ...UNKNOWN, players, problem: problemText(error) }))
      progress(`${setup}, ${players} players: ${round(100 * load.cpuShare, 1)} % of a core  ${load.problem ?? ''}`)
      return load
    }
    try {
      const usual = await measure(roomSize * Math.ceil(plan.players / roomSize), plan.warmUpSeconds * 1000)
      const rows: CpuRow[] = [{ ...about, load: 'usual', ...usual }]
      if (plan.usualOnly || usual.problem !== undefined) return rows
      return [...rows, { ...about, load: 'near a full core', ...(await nearFullCore(usual, roomSize, measure)) }]
    } finally {
      crowd.leave()
    }
  }
  try {
    const command = [plan.node, ...IMAGE_NODE_FLAGS, 'node_modules/.bin/tickmesh']
    return await StartedGame.during(game.folder, flags, play, command, variables)
  } finally {
    // The next server must not resume these matches.
    await rm(join(game.folder, 'data'), { recursive: true, force: true, maxRetries: 10 })
  }
}

const UNKNOWN = { cpuShare: Number.NaN, cpuShares: [], memoryMb: Number.NaN, snapshotsPerSecond: Number.NaN }

async function loadOf(url: string, crowd: LightweightClients, game: CompiledGame, seconds: number): Promise<Load> {
  const totals = async () => {
    const metrics = await readMetrics(url, undefined)
    if (metrics === undefined) throw new Error('The server did not answer at /metrics.')
    return { ...metrics, ...crowd.counts }
  }
  const before = await totals()
  const busyShare = busyMeter()
  const cpuShares: number[] = []
  let after = before
  while (cpuShares.length < 3) {
    await wait((seconds * 1000) / 3)
    const last = after
    after = await totals()
    cpuShares.push((1000 * (after.cpuSeconds - last.cpuSeconds)) / (after.atMs - last.atMs))
  }
  crowd.throwFailure()
  const { atMs, cpuSeconds, ticks, lostTicks, states, lateStates, inputs, statesPerLossyPlayer } = grown(before, after)
  const { length: players } = crowd.players
  const playerSeconds = (players * atMs) / 1000
  return {
    players,
    cpuShare: (1000 * cpuSeconds) / atMs,
    cpuShares,
    memoryMb: after.memoryBytes / 1e6,
    snapshotsPerSecond: states / playerSeconds,
    hasExtras: (1000 * statesPerLossyPlayer) / atMs > 1.2 * game.snapshotRate,
    problem:
      clientsProblem(busyShare()) ??
      overloadOf({
        ticks: ticks / (ticks + lostTicks),
        snapshots: states / playerSeconds / game.snapshotRate,
        inputsSent: inputs / playerSeconds / game.tickRate,
        inputsInTime: 1 - lateStates / states,
      }),
  }
}

export function cpuTable(rows: readonly CpuRow[]): string {
  const shown = (value: number, digits = 0) => figure(Number.isFinite(value) ? round(value, digits) : null, digits)
  return tableOf<CpuRow>(
    [
      ['starter', ({ starter, roomSize }) => `\`${starter}\`, rooms of ${roomSize}`],
      ['set-up', ({ setup, link, shards }) => `${setup}: ${link}${shards > 1 ? `, ${shards} shards` : ''}`],
      ['load', ({ load }) => load],
      ['players', ({ players }) => shown(players)],
      ['% of a core', ({ cpuShare }) => shown(100 * cpuShare)],
      ['ms per player and second', ({ cpuShare, players }) => shown((1000 * cpuShare) / players, 1)],
      ['players per core', ({ cpuShare, players }) => shown(players / cpuShare)],
      ['memory, MB', ({ memoryMb }) => shown(memoryMb)],
      ['snapshots a second', ({ snapshotsPerSecond }) => shown(snapshotsPerSecond)],
      ['check', ({ problem }) => (problem === undefined ? 'valid' : `INVALID: ${problem}`)],
    ],
    rows,
  )
}
