/** Answers `/healthz` (is the process alive?) and `/readyz` (may new players be sent here?), for load balancers. */
import type { IncomingMessage } from 'node:http'
import type { AuthorityStatus } from '../cluster/membership/tie-breaker-api.ts'
import type { HttpRoute } from '../connections/http-route.ts'
import { isOverloaded, type TickHealth } from '../host/tick-health.ts'
import type { Database } from '../store/database.ts'
import { lossText } from '../tick/dropped-tick-monitor.ts'
import { answerPlainly, type ProtectedRoute } from './protected-route.ts'

export interface ReadinessSource extends TickHealth {
  readonly phase: 'starting' | 'serving' | 'draining' | 'closed'
  readonly connections: number
  readonly maxConnections: number
  /** On a shard of a cluster: whether another shard has time for new players. */
  readonly hasCalmOthers?: boolean | undefined
  /** On a shard of a cluster: time until its lease expires, in ms. */
  readonly leaseLeftMs?: number | undefined
  /** On a shard without a lease: what it waits for, in words. */
  readonly waitsFor?: string | undefined
  /** On a shard with an authority. Its state never makes the shard unready. */
  readonly authority?: AuthorityStatus | undefined
  /** The database's state never makes the server unready, because players must still be able to come back to their seats. */
  readonly database?: Pick<Database, 'awayMs' | 'problem'> | undefined
  /** Rooms that wait for a rollback. They keep no player out, so the server stays ready. */
  readonly held?: number | undefined
  /** Why the release counts as failing, if it does. */
  readonly releaseFailure?: string | undefined
  /** Whether a load balancer can send this server's players to a shard that runs another release, and has time for them. */
  readonly hasFallback?: boolean | undefined
  /** Whether the prober wants this shard to prove its release first, as `/readyz?trial=45` does for 45 s after the start. */
  readonly isOnTrial?: boolean
  /** On a port that shards share: which of them are not ready or have suspended rooms, in words. */
  readonly otherShards?: string | undefined
}

/** Returns why no new players should be sent here, or undefined if the server is ready. */
export function notReady(source: ReadinessSource): string | undefined {
  const { phase, connections, maxConnections, leaseLeftMs = 1, waitsFor, stalls, hasCalmOthers } = source
  if (phase !== 'serving') return phase
  if (leaseLeftMs <= 0) return `not in the cluster: no lease${waitsFor === undefined ? '' : ` (${waitsFor})`}`
  if (connections >= maxConnections) return `full: ${connections} connections`
  // A failing server stays ready unless another release can take its players, who could not reconnect otherwise.
  if (source.releaseFailure !== undefined && source.hasFallback === true) return failingText(source.releaseFailure)
  if (source.isOnTrial === true && source.hasFallback === true) return 'on trial: other shards run another release'
  // If all shards are busy, a load balancer must still have a shard to send players to.
  if (hasCalmOthers === false) return undefined
  if (isOverloaded(source)) return overloadText(source)
  if (stalls > 0 && hasCalmOthers) return `unsteady: the process stood still ${stalls} times in the last minute`
  return undefined
}

function overloadText({ isFull, lacksMemory, lostShare, overloadedRooms, playedRooms }: TickHealth): string {
  if (lostShare > 0) return `overloaded: played rooms lost ${lossText(lostShare)}`
  if (lacksMemory === true) return 'overloaded: no memory for more rooms'
  return isFull === true
    ? 'overloaded: no time for more players'
    : `overloaded: ${overloadedRooms} of ${playedRooms} rooms`
}

/** The answer of a server that is ready. Only operators get the details, which name addresses inside the cluster. */
export function readyText(source: ReadinessSource, withDetails: boolean): string {
  const { authority, held: suspended = 0, releaseFailure, otherShards = '' } = source
  const troubles = [
    suspended > 0 ? suspendedText(suspended) : '',
    releaseFailure === undefined ? '' : failingText(releaseFailure),
    tickTrouble(source),
    authorityTrouble(authority, withDetails),
    databaseTrouble(source, withDetails),
    otherShards,
  ].filter((text) => text !== '')
  return troubles.length === 0 ? 'ready' : `ready, but ${troubles.join('; ')}`
}

export function suspendedText(rooms: number): string {
  return `${rooms === 1 ? '1 room is' : `${rooms} rooms are`} held for a rollback`
}

function failingText(why: string): string {
  return `the release is failing: ${why}`
}

function tickTrouble(health: TickHealth): string {
  if (isOverloaded(health))
    return `${overloadText(health)}, and no other shard has ${health.lacksMemory ? 'capacity' : 'time'}`
  // Players run first, so new ones are still served well.
  return health.emptyLostShare > 0 ? `empty rooms lost ${lossText(health.emptyLostShare)}` : ''
}

function databaseTrouble({ database }: ReadinessSource, withDetails: boolean): string {
  if (database?.problem === undefined) return ''
  return `the database has been away for ${Math.ceil(database.awayMs / 1_000)} s${withDetails ? ` (${database.problem})` : ''}`
}

function authorityTrouble(authority: AuthorityStatus | undefined, withDetails: boolean): string {
  if (authority === undefined || (authority.awayMs === 0 && authority.problem === undefined)) return ''
  const { name, awayMs, problem } = authority
  const state = awayMs > 0 ? `has been away for ${Math.ceil(awayMs / 1_000)} s` : 'cannot vote'
  if (!withDetails) return `the authority ${state}`
  return `the authority ${state} (${problem === undefined ? name : `${name}: ${problem}`})`
}

/** `access` says who gets the details. */
export function healthRoute(readiness: () => ReadinessSource, access: ProtectedRoute): HttpRoute {
  return (request, response, path) => {
    if (path === '/healthz') answerPlainly(request, response, 200, 'ok')
    else if (path === '/readyz' || isDefaultCheck(request, path)) {
      const trialSeconds = Number(new URLSearchParams(request.url?.split('?')[1]).get('trial'))
      const { waitsFor, ...source } = { ...readiness(), isOnTrial: process.uptime() < trialSeconds }
      // `waitsFor` names other shards, often by their addresses inside the cluster.
      const isOperator = access.isTrusted(request) || access.refusal(request) === undefined
      const reason = notReady(isOperator ? { ...source, waitsFor } : source)
      const text = reason ?? readyText(source, isOperator)
      answerPlainly(request, response, reason === undefined ? 200 : 503, text)
    } else return false
    return true
  }
}

/** HAProxy asks `OPTIONS /` if it is told no path. Browsers ask that, too, but name the request that they want to send. */
function isDefaultCheck({ method, headers }: IncomingMessage, path: string): boolean {
  return method === 'OPTIONS' && (path === '/' || path === '*') && !('access-control-request-method' in headers)
}
