/** Loads a server over real sockets, step by step: the built server, or a server that runs already. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import pTimeout from 'p-timeout'
import { ProjectError } from '../../../project/project-error.ts'
import { IMAGE_NODE_FLAGS, IMAGE_VARIABLES } from '../../deploy/dockerfile.ts'
import { OPENING_MS, type PlayChoices } from '../bench-player.ts'
import { gameWorker } from '../game-worker.ts'
import { ProgressMeter } from '../progress-meter.ts'
import { CapacitySearch, type End } from './capacity-search.ts'
import { ClientPool } from './client-pool.ts'
import { explainRefusal } from './explain-refusal.ts'
import type { Features, LoadResult } from './load-result.ts'
import { readMetrics } from './server-metrics.ts'
import type { ServerTasks } from './server-process.ts'

export interface LoadPlan {
  readonly choices: PlayChoices
  readonly maxPlayers: number
  readonly maxSeconds: number
  readonly secondsPerStep: number
  /** Undefined: the bench starts the built server. */
  readonly url: string | undefined
  readonly metricsToken: string | undefined
  /** False for what the command line turns off. */
  readonly allowed: Features
}

interface Target {
  readonly url: string
  readonly token: string | undefined
  /** Throws if the server's game has thrown, or if its process has ended. */
  check(): Promise<unknown>
}

const MAX_PROCESSES = 16
const SERVER_TIMEOUT_MS = 30_000
/** New players send their first messages, and rooms that were left end. */
const SETTLE_MS = OPENING_MS
/** Leaves time for the newest players to switch to WebRTC, and for their rooms to resume tick batching. */
const WEBRTC_SETTLE_MS = SETTLE_MS + 2_000
const LEAVE_MS = 2_000

export async function runLoad(plan: LoadPlan): Promise<LoadResult> {
  const { choices, url, metricsToken, allowed } = plan
  const processes = Math.max(1, Math.min(MAX_PROCESSES, availableParallelism() - 1))
  const clientPool = new ClientPool(processes, choices, allowed.hasWebRtc ? 'auto' : 'websocket')
  if (url !== undefined) return await load(plan, clientPool, { url, token: metricsToken, check: async () => {} })
  // As on a host, the author's own variables override those of the image.
  const server = gameWorker<ServerTasks>('server', import.meta.url, IMAGE_NODE_FLAGS, {
    ...IMAGE_VARIABLES,
    ...process.env,
  })
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-bench-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }))
  try {
    const token = randomBytes(16).toString('hex')
    const own = await server.ask('start', { choices, token, allowed, folder }, SERVER_TIMEOUT_MS)
    const check = () => server.ask('check', undefined, SERVER_TIMEOUT_MS)
    return { ...(await load(plan, clientPool, { url: own.url, token, check })), ...own.features }
  } finally {
    clientPool.end()
    server.end()
  }
}

async function load(plan: LoadPlan, clientPool: ClientPool, target: Target): Promise<LoadResult> {
  const { maxPlayers, secondsPerStep, url = null } = plan
  try {
    const asked = await clientPool.facts()
    const facts = { ...asked, roomSize: await seatsOf(clientPool, target, Math.min(asked.roomSize, maxPlayers), plan) }
    const search = new CapacitySearch({ ...facts, maxPlayers, hasOneCore: url === null })
    const end = await takeSteps(plan, clientPool, target, search, facts.roomSize)
    // Players say goodbye, so that the server does not keep their seats.
    await pTimeout(clientPool.resize(target.url, 0, 1, LEAVE_MS), { milliseconds: LEAVE_MS }).catch(() => {})
    const { steps } = search
    return { kind: 'load', version: 1, ...facts, url, secondsPerStep, steps, ...search.outcome(end), ...end }
  } finally {
    clientPool.end()
  }
}

/** Fills the first room, to which the rules may give fewer seats than the game has. Throws if no player gets in. */
async function seatsOf(clientPool: ClientPool, target: Target, roomSize: number, plan: LoadPlan): Promise<number> {
  const { players, refusal } = await clientPool.resize(target.url, roomSize, roomSize, plan.maxSeconds * 1000)
  await target.check()
  if (refusal !== undefined && players === 0) throw new ProjectError(explainRefusal(refusal, 0, plan.maxPlayers))
  return refusal?.code === 'ROOM_FULL' ? players : roomSize
}

async function takeSteps(
  plan: LoadPlan,
  clientPool: ClientPool,
  target: Target,
  search: CapacitySearch,
  roomSize: number,
): Promise<End> {
  const { maxPlayers, maxSeconds, secondsPerStep } = plan
  const stepMs = SETTLE_MS + secondsPerStep * 1000
  const untilMs = performance.now() + maxSeconds * 1000
  const timeUp: End = { endedBy: 'time', end: `The ${maxSeconds} s of --max-seconds were over. Allow more.` }
  const meter = new ProgressMeter(Math.floor((maxSeconds * 1000) / stepMs))
  meter.untilMs = untilMs
  try {
    for (let next = search.next(); ; next = search.next()) {
      if (typeof next !== 'number') return next
      const joinMs = untilMs - stepMs - performance.now()
      if (joinMs <= 0) return timeUp
      meter.begin(`${next} players`)
      const { players, refusal } = await clientPool.resize(target.url, next, roomSize, joinMs)
      await target.check()
      if (refusal === undefined && players < next) return timeUp
      // The players who got in before a refusal are a step, too.
      if (refusal === undefined || players > (search.steps.at(-1)?.players ?? 0)) {
        const { onWebRtc } = await clientPool.measure(SETTLE_MS)
        const spareMs = Math.max(0, untilMs - secondsPerStep * 1000 - performance.now())
        if (onWebRtc > 0) await wait(Math.min(WEBRTC_SETTLE_MS - SETTLE_MS, spareMs))
        const before = await readMetrics(target.url, target.token)
        const figures = await clientPool.measure(secondsPerStep * 1000)
        const after = await readMetrics(target.url, target.token)
        await target.check()
        search.add({ rooms: Math.ceil(players / roomSize), players, figures, before, after })
      }
      if (refusal !== undefined) return { endedBy: 'refusal', end: explainRefusal(refusal, players, maxPlayers) }
      meter.advance()
    }
  } finally {
    meter.end()
  }
}
