/** A game server that runs in the page, and opens links to itself. */

import { type HostOptions, type LogLine, needsDatabase, RoomHost, type Rules } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared'
import { createLinkPair, IN_DEVELOPMENT, type Link } from '@tickmesh/shared/internal'
import { gamesWithBots } from '../bots/games-with-bots.ts'
import { serveBots } from '../bots/serve-bots.ts'
import { realTime } from '../platform/real-time.ts'
import type { LocalServerOptions } from './local-server-options.ts'
import { isHidden, onShown, whenShown } from './page-visibility.ts'
import { directionOf } from './simulated-network.ts'

/**
 * Browsers slow the timers of hidden tabs down, to one a minute at worst. The server must not take that for silence.
 */
const PATIENCE_MS = 86_400_000
const PATIENT = { handshakeMs: PATIENCE_MS, idleMs: PATIENCE_MS, stuckMs: PATIENCE_MS }

export function pageServer<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  { bots, games = [], network = {}, development, roomOptions }: LocalServerOptions<S>,
) {
  const all = [{ game, rules, bots }, ...games]
  const checks = development ?? IN_DEVELOPMENT
  const parts = {
    timer: { nowMs: realTime.now, wakeAt: realTime.at },
    entropy: () => crypto.getRandomValues(new Uint32Array(1))[0] ?? 0,
    log: showLine,
  }
  const hostOptions = {
    ...parts,
    wallMs: Date.now,
    limits: PATIENT,
    mayAct: () => !isHidden(),
    spectators: {},
    groupsTicks: false,
    development: checks,
    syncTest: checks,
    roomOptions,
    games,
  }
  let host: RoomHost<S> | undefined
  const start = (saving?: Partial<HostOptions>): void => {
    host = new RoomHost(game, rules, { ...hostOptions, ...saving })
    for (const one of gamesWithBots(all)) serveBots(one.game, { botDoor: host.bots }, one.bots)
  }
  const loading = all.some(({ rules }) => needsDatabase(rules))
    ? import('./in-browser-saves.ts').then(({ pageSaves }) => start(pageSaves(parts)))
    : void start()
  let accounts = 0
  const prepare = async () => {
    await loading
    for (const { game } of all) await game.physics?.loading()
    await whenShown()
    const account = `player-${++accounts}`
    return { ...common, guest: `local-guest-${account}`, ...(loading !== undefined && { auth: account }) }
  }
  const stopWatching = onShown(() => host?.runner.lease.thaw())
  let links = 0
  const connect = (): Link => {
    const seed = 2 * links++
    const [near, far] = createLinkPair(realTime, directionOf(network, seed), directionOf(network, seed + 1))
    host?.accept(far)
    return near
  }
  // Like `join`, this refuses inputs that are out of range only if the author asks for the checks.
  const strictInputs = development === true
  const common = { development: checks, strictInputs, redial: async () => connect(), timeoutMs: PATIENCE_MS }
  return {
    rooms: () => host?.rooms,
    /** Resolves, once the server can take a client, to the options with which the client joins. */
    prepare,
    connect,
    close() {
      stopWatching()
      const close = () => host?.close({ code: 'SERVER_STOPPING', message: 'the client stopped its server.' })
      close()
      // `join` reports it if the server could not start.
      loading?.then(close).then(() => host?.finished(), close)
    },
  }
}

/**
 * A page is often busy for a moment, and its server stands still while it is hidden. Clients that are dropped learn the
 * reason themselves.
 */
const NOT_SHOWN = new Set(['timeline-shifted', 'overload', 'frozen', 'peer-dropped'])

/** Shows problems in the page's console, where authors look first. */
function showLine({ level, event, message, stack }: LogLine): void {
  if (level === 'error') console.error(`[tickmesh] ${message}`, ...(stack === undefined ? [] : [`\n${stack}`]))
  if (level === 'warn' && !NOT_SHOWN.has(event)) console.warn(`[tickmesh] ${message}`)
}
