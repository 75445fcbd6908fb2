/** `join`: connects to a server and resolves to a room to play in, with the real clock, timers, sockets and display. */

import { type Game, type LobbyPlace, NetError, type NetErrorCode, type Shape } from '@tickmesh/shared'
import { checkOptions, IN_DEVELOPMENT, type Link } from '@tickmesh/shared/internal'
import { joinCancelled } from '../connection/join-cancelled.ts'
import {
  type ConnectionRoute,
  DEFAULT_TIMEOUT_MS,
  enterRoom,
  type HandshakeOptions,
  helloOf,
  rejoinOptions,
} from '../room/join-handshake.ts'

// These come after the room, so that similar code stays together in a bundle, which then compresses better.

import type { JoinOptions, PlaceOptions } from '../api/join-options.ts'
import { isPlace, type Regions } from '../api/regions-api.ts'
import type { Room } from '../api/room.ts'
import { realHost } from '../browser/system-host.ts'
import type { DialOptions } from '../connection/dial.ts'
import { importWebRtc } from '../connection/import-webrtc.ts'
import { withRefusalReason } from '../connection/refusal-reason.ts'
import { serverUrl } from '../connection/server-url.ts'
import { predictionWithDiagnostics, reportToConsole } from '../diagnostics/prediction-diagnostics.ts'
import { waitUntil } from '../platform/abortable-timer.ts'
import type { ClientHost } from '../platform/client-host.ts'
import { CLIENT_PARTS } from '../regions/injected-client-functions.ts'
import { diagnoseInput } from '../room/input-diagnostics.ts'
import { joinOverride } from '../room/join-dev-override.ts'
import type { JoinedRoom } from '../room/joined-room.ts'
import { guestSecretStoreOf } from '../session/guest-identity.ts'
import { JOIN_CALL, newJoinCall } from '../session/join-call.ts'
import { joinReservation, VISITORS } from '../session/join-reservation.ts'
import { playerSuffix } from '../session/local-player.ts'
import { MAX_FULL_ROOMS, nextOverflowRoom } from '../session/overflow-room.ts'
import type { Redial } from '../session/reconnect-attempt.ts'
import { joinWithRetry } from '../session/rejoin.ts'
import { retryResumeOf } from '../session/resume-retry-policy.ts'
import { RoomFailoverAddresses } from '../session/room-failover-addresses.ts'
import { SavedSession, type Taken } from '../session/saved-session.ts'
import { isVersionMismatch } from '../session/version-mismatch.ts'

/** Wait before another attempt, for example when a cluster cannot say yet which shard runs the room. */
const AGAIN_MS = 500
/** Time limit of one dial while there are other addresses to try. A dead machine does not answer at all. */
const ONE_OF_SOME_MS = 3_000
const MOMENT_MS = 1_000
let joinCalls = 0

/**
 * Joins a room at a server's URL, or takes a seat that the lobby reserved. A URL without a host, such as `/tickmesh`,
 * refers to the server that served the page. Resolves once there is something to draw. Rejects with a NetError, such as
 * CONNECT_FAILED, ROOM_FULL or SCHEMA_MISMATCH; `retryOf(error.code)` of `tickmesh` says whether to try again. With
 * `retryMs`, `join` retries automatically. You can reuse a lobby reservation, but it guarantees a seat only the first
 * time. With a list of regions, the client joins in the nearest one that is neither down nor full.
 *
 *     const room = await join(game, '/tickmesh', { room: 'final', sample: () => ({ move }) })
 *     room.onFrame((view) => draw(view))
 */
export function join<S extends Shape>(game: Game<S>, url: string | Regions, options?: JoinOptions<S>): Promise<Room<S>>
export function join<S extends Shape>(game: Game<S>, place: LobbyPlace, options?: PlaceOptions<S>): Promise<Room<S>>
export async function join<S extends Shape>(
  game: Game<S>,
  where: string | Regions | LobbyPlace,
  options: JoinOptions<S> = {},
): Promise<Room<S>> {
  checkOptions('join', options)
  const asked = withPlace(where, options)
  const full = await withSyncTest(withJoinOrder(asked))
  return joinWithRetry(realHost(), asked, () => joinAnywhere(game, where, full))
}

/** Adds the option that a place from the hall brings. */
export function withPlace<Options extends object>(where: string | Regions | LobbyPlace, options: Options): Options {
  return isPlace(where) && where.create === false ? { ...options, create: false } : options
}

export function withJoinOrder<S extends Shape>(options: JoinOptions<S>): HandshakeOptions<S> {
  return { ...newJoinCall(), ...options, joinOrder: ++joinCalls }
}

/** The code for regions is loaded only by pages that have them. */
const loadRegions = () => import('../regions/join-regions.ts')

/** The region for a new invite link to a room. */
export async function regionForLink(regions: Regions, room: string): Promise<string> {
  return (await loadRegions()).regionOfNewLink(regions, room, CLIENT_PARTS)
}

export function joinAnywhere<S extends Shape>(
  game: Game<S>,
  where: string | Regions | LobbyPlace,
  options: HandshakeOptions<S>,
): Promise<Room<S>> {
  const inRegions = async (regions: Regions, place?: LobbyPlace) =>
    (await loadRegions()).joinInRegions(game, regions, place, options, joinAt, CLIENT_PARTS)
  if (typeof where === 'string') return joinAt(game, where, options)
  if (!isPlace(where)) return inRegions(where)
  return where.regions ? inRegions(where.regions, where) : joinAt(game, where, options)
}

function joinAt<S extends Shape>(
  game: Game<S>,
  place: string | LobbyPlace,
  options: HandshakeOptions<S>,
): Promise<Room<S>> {
  if (typeof place === 'string') return joinFromPage(game, place, options)
  const { url, lobby, others = [] } = place
  const urls = lobby === undefined ? [] : [serverUrl(url), lobby, ...others]
  const who = VISITORS.get(place) ?? {
    keeper: guestSecretStoreOf(realHost(), [lobby ?? serverUrl(url)], options),
  }
  // Players of a lobby want this very room, also when its ticket is used up.
  return joinReservation(place, (seat) =>
    joinFromPage(game, url, { ...who, ...options, ...seat, urls, overflow: false }),
  )
}

/** Joins at a URL that may lack its host. If the server refuses the page, the error says why. */
async function joinFromPage<S extends Shape>(
  game: Game<S>,
  where: string,
  options: HandshakeOptions<S>,
): Promise<Room<S>> {
  if (IN_DEVELOPMENT && joinOverride.join) return joinOverride.join(game, options)
  const url = serverUrl(where)
  const again: HandshakeOptions<S>['again'] = (next, changes) => {
    const asked = rejoinOptions(options, changes)
    const joining = joinFromPage(next, url, asked)
    return options.orAtHome?.(joining, next, asked) ?? joining
  }
  const { link = 'auto', resumeAfterReload = true } = options
  // A spectator has no seat to keep, and stays on a WebSocket unless it asks for another transport.
  const chosen = options.spectate ? options : { ...options, link, resumeAfterReload }
  const room = await withRefusalReason((open) =>
    connectAndJoin(
      game,
      url,
      { ...chosen, again, script: scriptOfPage(), loadAdvisor: importWebRtc },
      realHost(),
      open,
    ),
  )
  if (IN_DEVELOPMENT && options.development === true && options.spectate === undefined)
    diagnoseInput(game, room as unknown as JoinedRoom, options.sample !== undefined, realHost(), globalThis.document)
  // Not awaited, so that the page has the room at once and misses no event.
  if (options.development === true) {
    void import('../room/devtools-rooms.ts').then((devtools) =>
      devtools.exposeToDevtools(room, realHost().warn, options.localPlayer),
    )
  }
  return room
}

/** Undefined in Node, and if the script comes from another server, or stands in the page itself. */
function scriptOfPage(): string | undefined {
  if (typeof document === 'undefined') return undefined
  // A program in Node may have defined a small `document` of its own.
  const source = document.querySelector?.('script[type=module][src]:not([src*=":"])')?.getAttribute('src')
  return source
    ?.replace(/[?#].*/, '')
    .split('/')
    .pop()
    ?.slice(0, 128)
}

/** Adds the checks of `development` and `syncTestTicks`. Their code is loaded only if an option asks for it. */
export async function withSyncTest<S extends Shape>(options: JoinOptions<S>): Promise<HandshakeOptions<S>> {
  const { development = IN_DEVELOPMENT, syncTestTicks = development ? 1 : 0 } = options
  if (!development && syncTestTicks <= 0) return options
  const syncTest = await import('../prediction/client-sync-test.ts')
  // Pages often sample values slightly out of range, such as a mouse beside the window. By default they are clamped, as
  // in a build.
  const checked = {
    ...options,
    development,
    strictInputs: options.development === true,
    SyncTest: syncTest.ClientSyncTest,
  }
  // A build drops this code. If it were imported on demand, the build would still write its chunk.
  if (IN_DEVELOPMENT && development)
    return { ...checked, prediction: predictionWithDiagnostics(reportToConsole(realHost())) }
  return checked
}

/** @internal Opens a link. Real clients use `dial`, tests their own function. */
export type Dial = (url: string, options: DialOptions) => Promise<Link>

/** Connects and joins, after a reload as the same player, if `resumeAfterReload` asked for that. */
export async function connectAndJoin<S extends Shape>(
  game: Game<S>,
  url: string,
  options: HandshakeOptions<S>,
  host: ClientHost,
  open: Dial,
): Promise<Room<S>> {
  const { link, iceServers, signal, keeper = guestSecretStoreOf(host, [url], options) } = options
  // The download of Rapier does not count against the time limit, and the server does not wait for it.
  const loading = game.physics?.loading()
  if (loading) await loading
  if (signal?.aborted) throw joinCancelled()
  const { timeoutMs: patienceMs = DEFAULT_TIMEOUT_MS } = options
  const untilMs = host.now() + patienceMs
  // A page that stood still may find that the time is over. The server then still gets a moment to answer.
  const leftMs = () => Math.max(untilMs - host.now(), Math.min(MOMENT_MS, patienceMs))
  const dialling = { scheduler: host, ...(link && { link }), ...(iceServers && { iceServers }) }
  const where = new RoomFailoverAddresses(url)
  where.seek(options.urls ?? [])
  const redial: Redial = ({ url, better, back, signal }) =>
    open(url, {
      ...dialling,
      ...((better || back || where.lacksWebRtc) && { link: better ? 'webrtc' : 'websocket' }),
      signal,
    })
  // A spectator must not take the seat of a player whose page was left in the same tab.
  const role = options.spectate ? 'spectator ' : ''
  const key = `${game.id} ${options.room ?? 'main'}${playerSuffix(options)}`
  const saved =
    options.saved ?? (host.page && new SavedSession(host.page, `${role}${url} ${key}`, role + key, options.joinOrder))
  const again: ConnectionRoute<S>['again'] =
    options.again ?? ((next, changes) => connectAndJoin(next, url, rejoinOptions(options, changes), host, open))
  const call = options[JOIN_CALL]
  // A retry begins in the overflow room that may have its seat.
  let room = (options.overflow && call?.repeats && call.room) || options.room
  let fullRooms = 0
  const attempt = async (before?: Taken): Promise<Room<S>> => {
    if (call) call.room = room
    const created = options.created ?? saved?.created
    const asked = { ...options, keeper, created, ...(room && { room }) }
    const hello = await helloOf(game, asked, before, where)
    const url = where.next()
    const openMs = Math.min(leftMs(), where.hasOthers ? ONE_OF_SOME_MS : Number.POSITIVE_INFINITY)
    const first = await open(url, { ...dialling, ...(signal && { signal }), timeoutMs: openMs })
    const way = { ...options, keeper, redial, saved, hello, shown: before?.secret, where, url, again }
    return enterRoom(game, first, host, { ...way, timeoutMs: leftMs() })
  }
  /** `notReady` is the server's answer to the attempt before, if it was NOT_READY. */
  const connect = (before?: Taken, notReady?: unknown): Promise<Room<S>> =>
    attempt(before).catch((error: unknown) => {
      const code = codeOf(error)
      if (code === 'ROOM_FULL' && options.overflow === true && ++fullRooms < MAX_FULL_ROOMS) {
        room = nextOverflowRoom(room)
        // The other room has epochs of its own, and may be on yet another server.
        where.epoch = undefined
        where.rest()
        return connect(before)
      }
      // A server waits for seconds before it says NOT_READY, so the time mostly runs out within an attempt.
      if (code === 'TIMED_OUT') throw notReady || error
      const isMoved = code === 'MOVED'
      const isCluster = code === 'STALE_EPOCH' || code === 'NOT_READY' || (code === 'CONNECT_FAILED' && where.hasOthers)
      const againMs = host.now() + (isMoved ? 0 : AGAIN_MS)
      if (!(isMoved || isCluster) || signal?.aborted || againMs > untilMs) throw error
      return waitUntil(host, againMs, signal).then(() => connect(before, code === 'NOT_READY' && error))
    })
  const before = saved?.take()
  /** True if this page was refused for its version. The seat then stays for the next page. */
  let keepsSeat = false
  const connectAnew = (): Promise<Room<S>> =>
    connect().catch((error: unknown) => {
      if (keepsSeat || saved?.created !== undefined) saved?.giveBack(signal?.aborted)
      throw error
    })
  if (saved === undefined || before === undefined) return connectAnew()
  where.epoch = before.epoch
  where.seek(before.urls)
  // The page may be reloaded again before the player is back.
  const stopHide = host.page?.onHide(() => saved.giveBack())
  const stopReturn = host.page?.onReturn(() => saved.remove())
  try {
    const room = await connect(before)
    if (options.resumeAfterReload === true || saved.wasRefused) return room
    // The browser did not keep the page that had this player, or the page was opened anew.
    await room.leave()
  } catch (error) {
    const code = codeOf(error)
    keepsSeat = isVersionMismatch(code)
    // A match that moves on may fit this page a moment later. A new join would then get a second seat.
    if (keepsSeat ? saved.wasRefused : code === 'LEFT' || retryResumeOf(code) !== 'never') {
      saved.giveBack(signal?.aborted)
      throw error
    }
  } finally {
    stopHide?.()
    stopReturn?.()
  }
  return connectAnew()
}

function codeOf(error: unknown): NetErrorCode {
  return error instanceof NetError ? error.code : 'LEFT'
}
