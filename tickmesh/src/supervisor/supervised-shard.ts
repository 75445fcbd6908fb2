/** Runs `tickmesh start` as a shard that a supervisor has started: reports to it, obeys it, and ends with it. */

import type { EventEmitter } from 'node:events'
import { Socket } from 'node:net'
import { setTimeout as wait } from 'node:timers/promises'
import type { Authority, Log, Server, Variables } from '@tickmesh/server'
import { announceHangLimit, DEFAULT_HANG_MS, LineChannel, onHangLimit, shardSummaryOf } from '@tickmesh/server/internal'
import { Impairment, impairLink, type Link, messageOf } from '@tickmesh/shared/internal'
import { realTime } from '../platform/real-time.ts'
import { ProcessRpc } from '../processes/process-rpc.ts'
import type { GameModule } from '../project/game-module.ts'
import { startOptions } from '../project/load-built-game.ts'
import { pageUrl } from '../project/page-url.ts'
import { startBuilt } from '../project/start-built-game.ts'
import { explained } from '../project/user-error-text.ts'
import {
  PIPE_FD,
  type ShardCalls,
  type ShardMessage,
  type ShardRole,
  SUPERVISED,
  type SupervisorCalls,
  type SupervisorMessage,
} from './ipc-messages.ts'
import { leadsToMachines, sharePort, sharingOptions, withSharedJournals } from './port-sharing.ts'

const PULSE_MS = 250
const AUTHORITY_MS = 2_000
const DATABASE_MS = 60_000
const SAME_WARNING_MS = 10_000

export async function runSupervised(args: readonly string[]): Promise<number> {
  const role: ShardRole = JSON.parse(process.env[SUPERVISED] ?? '')
  delete process.env[SUPERVISED]
  process.once('disconnect', () => process.exit(1))
  if (!process.connected) return 1
  // Some tools send the supervisor's signal to all its processes.
  process.on('SIGHUP', () => {})
  const own: ShardCalls = { metrics: async () => '' }
  const control = role.sharing === undefined ? process : new LineChannel(new Socket({ fd: PIPE_FD }))
  const supervisor = new ProcessRpc<SupervisorCalls>(control, own, messageOf)
  let keepsMatches = false
  const supervisorKey = restoreOperatorKey(role)
  const settings = async (module: GameModule) => {
    const { options: given, page } = module
    const hasOtherMachines =
      role.sharing !== undefined && leadsToMachines(given, args, { ...process.env, ...supervisorKey })
    if (!hasOtherMachines) Object.assign(process.env, supervisorKey)
    const read =
      role.sharing === undefined
        ? { log: warningsOnly(), ...startOptions(given, args, process.env) }
        : await sharePort(
            await withSharedJournals(sharingOptions(given, args, process.env), supervisor),
            page,
            role,
            supervisor,
            own,
          )
    const supervisorFolder = await supervisor.ask('folder', null, DATABASE_MS)
    // Other machines cannot reach the supervisor's database or its authority, and they take the matches when it stops.
    if (hasOtherMachines) return { ...read, supervisorFolder }
    const hasJournals = read.cluster?.standby?.journalDir !== undefined
    // The shards of `tickmesh cluster` get folders of their own only with --journal-dir.
    keepsMatches = hasJournals
    const shareDatabase = (where: string) => supervisor.ask('shareDatabase', { where, hasJournals }, DATABASE_MS)
    const distance = role.trial && { wrapLink: delayed(role.trial.rttMs, read.wrapLink) }
    const options = { ...read, ...distance, keepMatches: keepsMatches, shareDatabase, supervisorFolder }
    if (!role.usesAuthority || options.cluster === undefined) return options
    return { ...options, cluster: { ...options.cluster, authority: authorityOf(supervisor) } }
  }
  try {
    const local = { regionPorts: role.trial?.ports, scratchDatabase: role.scratchDatabase }
    obey(await startBuilt(role.build, settings, local), role, control, keepsMatches)
  } catch (error) {
    await say({ t: 'failed', problem: explained(error) ?? ((error instanceof Error && error.stack) || String(error)) })
    return 1
  }
  return await new Promise<never>(() => {})
}

/**
 * A cluster of several machines needs the operator's key, which the supervisor's key would hide, also in a `.env` file.
 * Returns the variable as the supervisor has set it.
 */
function restoreOperatorKey({ sharing, operatorKey }: ShardRole): Variables {
  if (sharing === undefined) return {}
  const { TICKMESH_CLUSTER_KEY } = process.env
  if (operatorKey === null) delete process.env.TICKMESH_CLUSTER_KEY
  else process.env.TICKMESH_CLUSTER_KEY = operatorKey
  return { TICKMESH_CLUSTER_KEY }
}

/** Adds the round trip to each player's connection, as `tickmesh dev --rtt` does. */
function delayed(rttMs: number, wrapLink = (link: Link) => link): (link: Link) => Link {
  const direction = () => new Impairment({ delayMs: rttMs / 2 })
  return (link) => wrapLink(impairLink(link, realTime, { out: direction(), in: direction() }))
}

function obey(server: Server, { build, sharing }: ShardRole, control: EventEmitter, keepsMatches: boolean): void {
  const { cluster: shard, url, drainMs } = server
  if (shard === undefined) throw new Error('A supervised server needs the flag --cluster.')
  const page = pageUrl(url, build.page)
  let hangMs = DEFAULT_HANG_MS
  const pulse = (): void => {
    const { rooms, players, held = 0, tickLatenessP99Ms } = server.stats
    const both = { page, address: shard.address, players }
    const cluster = sharing === undefined ? shard.status() : undefined
    if (cluster !== undefined) {
      void say({ t: 'report', ...both, url, cluster, rooms, tickLatenessP99Ms })
      server.resetLateness()
    }
    const { shardId, hasLease, knownMembers, version, release } = shardSummaryOf(shard)
    const maySleep = server.maySleep?.() === true
    void say({
      t: 'pulse',
      ...both,
      life: shardId,
      hasLease,
      knownMembers,
      drainMs,
      keepsMatches,
      maySleep,
      limitsMemory: server.limitsMemory === true,
      activeChecks: server.parking?.activeChecks ?? 0,
      held,
      version,
      release,
      hangMs,
    })
  }
  onHangLimit((limitMs) => {
    hangMs = limitMs
    pulse()
  })
  setInterval(() => {
    announceHangLimit()
    pulse()
  }, PULSE_MS)
  const exit = () => process.exit(server.hasUnstoredMatches?.() === true ? 1 : 0)
  control.on('message', (message: SupervisorMessage) => {
    if (message.t === 'ended') shard.endProven(message.life)
    else if (message.t === 'active') server.parking?.postpone()
    else if (message.t === 'drain' && message.allStop && keepsMatches) void server.close().then(exit)
    else if (message.t === 'drain') void server.drain({ timeoutMs: message.timeoutMs ?? drainMs }).then(exit)
  })
}

function say(message: ShardMessage): Promise<unknown> {
  return new Promise((resolve) => process.send?.(message, resolve))
}

function authorityOf(supervisor: ProcessRpc<SupervisorCalls>): Authority {
  // A cluster's generation is the second of its start, and must be greater than that of the journals on disk.
  const nextSecond = wait(Math.max(0, 1_010 - (performance.timeOrigin % 1_000) - performance.now()))
  return {
    name: 'supervisor',
    isLossless: true,
    read: () => nextSecond.then(() => supervisor.ask('readAuthority', undefined, AUTHORITY_MS)),
    replace: (before, value) => supervisor.ask('replaceAuthority', { before, value }, AUTHORITY_MS),
  }
}

/** For the few lines beneath the live table. Each kind of warning appears at most every ten seconds. */
function warningsOnly(): Log {
  const printedMs = new Map<string, number>()
  return ({ level, event, message }) => {
    const sinceMs = performance.now() - (printedMs.get(event) ?? Number.NEGATIVE_INFINITY)
    if ((level === 'info' && event !== 'database') || (level === 'warn' && sinceMs < SAME_WARNING_MS)) return
    printedMs.set(event, performance.now())
    console.error(message)
  }
}
