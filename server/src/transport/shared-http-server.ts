/**
 * Shares the HTTP server of an app with games. Node calls all listeners of an event, and libraries for WebSockets end
 * handshakes that are not theirs. So the games take their requests out of `emit`, before any listener hears them.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { Server as TlsServer } from 'node:tls'
import { NetError } from '@tickmesh/shared'
import type { EmbeddedUrlMatcher } from './embedded-url-matcher.ts'
import type { ListenerOptions } from './listener.ts'

export interface AttachedGame extends Pick<ListenerOptions, 'hasRoute'> {
  readonly paths: EmbeddedUrlMatcher
  onRequest(request: IncomingMessage, response: ServerResponse): void
  onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void
}

/** `@types/node` has this function only as an option. */
type UpgradingServer = Server & { shouldUpgradeCallback: (request: IncomingMessage) => boolean }

const shared = new WeakMap<Server, SharedHttpServer>()

/** Returns a function that gives the game's paths back to the app. Throws BAD_ARGUMENT if another game has them. */
export function attachGame(http: Server, game: AttachedGame): () => void {
  const server = shared.getOrInsertComputed(http, () => new SharedHttpServer(http as UpgradingServer))
  server.add(game)
  return () => server.remove(game)
}

class SharedHttpServer {
  readonly #http: Server
  #games: readonly AttachedGame[] = []
  #isChangingListeners = false

  /** The changes to `http` stay, because other code may have wrapped them since. Without games they do nothing. */
  constructor(http: UpgradingServer) {
    this.#http = http
    const emit: (event: string, ...given: unknown[]) => boolean = http.emit.bind(http)
    http.emit = (event: string, ...given: unknown[]) => this.#takes(event, given) || emit(event, ...given)
    const shouldUpgrade = http.shouldUpgradeCallback.bind(http)
    http.shouldUpgradeCallback = (request) =>
      this.#gameFor('upgrade', request) !== undefined || (!this.#standsIn && shouldUpgrade(request))
    http.on('newListener', (event) => {
      if (event === 'upgrade') this.#standIn(false)
    })
    http.on('removeListener', (event) => {
      if (event === 'upgrade') this.#standInIfNeeded()
    })
  }

  add(game: AttachedGame): void {
    if (this.#games.some(({ paths }) => paths.base === game.paths.base)) {
      const problem = `another game is attached to this server at the path ${game.paths.base || '/'}.`
      throw new NetError('BAD_ARGUMENT', problem, "Give each game its own, such as path: '/boats/tickmesh'.")
    }
    this.#games = [...this.#games, game]
    this.#standInIfNeeded()
  }

  remove(game: AttachedGame): void {
    this.#games = this.#games.filter((each) => each !== game)
    if (this.#games.length === 0) this.#standIn(false)
  }

  /** Returns false for events that the app gets. */
  #takes(event: string, given: readonly unknown[]): boolean {
    if (event === 'request') {
      const [request, response] = given as [IncomingMessage, ServerResponse]
      const game = this.#gameFor(event, request)
      game?.onRequest(request, response)
      return game !== undefined
    }
    if (event !== 'upgrade') return false
    const [request, socket, head] = given as [IncomingMessage, Duplex, Buffer]
    const game = this.#gameFor(event, request)
    if (game !== undefined) game.onUpgrade(request, socket, head)
    else if (this.#standsIn) readAsPlainRequest(this.#http, request, socket, head)
    else return false
    return true
  }

  #gameFor(event: 'request' | 'upgrade', request: IncomingMessage): AttachedGame | undefined {
    let best: AttachedGame | undefined
    let bestFit = 0
    for (const game of this.#games) {
      const fit = game.paths.fit(event, request.url ?? '')
      if (fit > bestFit) [best, bestFit] = [game, fit]
    }
    return best ?? (event === 'request' ? this.#games.find((game) => game.hasRoute?.(request)) : undefined)
  }

  /**
   * Node reports handshakes only if `upgrade` has a listener. This listener is attached only while the app has none, because
   * libraries count the listeners: Hono refuses a handshake only if its own listener is the only one.
   */
  readonly #listener = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    // Reached only by code that has kept the earlier `emit`, such as Fastify's second server for localhost.
    this.#takes('upgrade', [request, socket, head])
  }

  get #standsIn(): boolean {
    return this.#http.listeners('upgrade').includes(this.#listener)
  }

  #standInIfNeeded(): void {
    if (this.#games.length > 0 && this.#http.listenerCount('upgrade') === 0) this.#standIn(true)
  }

  #standIn(isWanted: boolean): void {
    if (this.#isChangingListeners) return
    this.#isChangingListeners = true
    if (isWanted) this.#http.on('upgrade', this.#listener)
    else this.#http.off('upgrade', this.#listener)
    this.#isChangingListeners = false
  }
}

/**
 * An app without WebSockets expects requests with `Upgrade` as plain ones. Java's HTTP client and `curl --http2` send
 * them. If one arrives as a handshake anyway, as from Fastify's second server, the server reads it again, without the
 * `Connection` header that asks for the upgrade.
 */
function readAsPlainRequest(http: Server, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  const { method, url, httpVersion, rawHeaders } = request
  const lines = [`${method} ${url} HTTP/${httpVersion}`, 'Connection: close']
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at] ?? ''
    if (!/^(proxy-)?connection$/i.test(name)) lines.push(`${name}: ${rawHeaders[at + 1]}`)
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), head]))
  http.emit(http instanceof TlsServer ? 'secureConnection' : 'connection', socket)
}
