/**
 * The Tickmesh Vite plugin. It runs the game server in the dev server's process, on the same port. When server code
 * or a file that it reads changes, the plugin restarts the game server and reloads the clients.
 */

import type { Log } from '@tickmesh/server/authors'
import type { InnerOptions } from '@tickmesh/server/internal'
import { NetError } from '@tickmesh/shared/authors'
import { checkOptions } from '@tickmesh/shared/internal'
import {
  type DevEnvironment,
  type HotUpdateOptions,
  normalizePath,
  type Plugin,
  type UserConfig,
  type ViteDevServer,
} from 'vite'
import { findGameFile, GAME_FILES, type GameModule } from '../project/game-module.ts'
import { serveGame } from '../project/serve-game.ts'
import { framedBy, type PageOptions } from '../static-page/page-headers.ts'
import { firstUseInBuild, prepareFirstUse } from './await-physics.ts'
import { BrowserLogBridge, consoleScript } from './browser-log-bridge.ts'
import { proxyConnections, type ServedGame } from './connection-proxy.ts'
import { DeterministicMathHoister } from './deterministic-math-hoister.ts'
import { sendPageHeaders, withNonces } from './dev-headers.ts'
import { answerAsBuilt } from './dev-url-fallback.ts'
import { debuggerOptions, devOptions, keepEnvLoaded, loadEnvForBuild } from './env-and-settings.ts'
import { type ExplainedError, explainError } from './explain-error.ts'
import { FileReadTracker } from './file-read-tracker.ts'
import { GameReloader } from './game-reloader.ts'
import { hideSecrets } from './hide-secrets.ts'
import { buildName } from './inject-build-name.ts'
import { networkOptions } from './network-conditioner.ts'
import { copyToDist, pageOutput } from './out-dir.ts'
import { loadPhaserMath } from './phaser-server-shim.ts'
import { requireRapier } from './require-rapier.ts'
import { filesInBuild, filesInDev } from './server-assets.ts'
import { environments, GAME_ENVIRONMENT, gameEnvironmentOf, importGame } from './server-environment.ts'
import { importGuardInBuild, importGuardInDev, throwIfRefused } from './server-import-guard.ts'
import { serverLog } from './server-log.ts'
import { writeCodeHash } from './write-code-hash.ts'
import { writeManifest } from './write-manifest.ts'

interface RunningGame extends ServedGame {
  readonly page: PageOptions
  close(): Promise<void>
}

/** The game in a dev server. */
export interface DevGame {
  readonly reloader: GameReloader<GameModule, RunningGame>
  readonly pages: BrowserLogBridge
  readonly dataFiles: FileReadTracker
  /** Reports an error that no code has caught. */
  uncaught(error: unknown): void
}

export interface PluginOptions {
  /** @deprecated Has no effect: a build always contains the same client as `tickmesh dev`. */
  readonly shrink?: boolean
}

const NAME = 'tickmesh'
const UNCAUGHT =
  'No code caught this error, so it would end "tickmesh start". If it stays after you fix it, a timer of the old code still runs: restart "tickmesh dev".'
/** How long an editor may take to write a file. */
const SAVING_MS = 200

/** Runs your game server inside Vite's dev server. `tickmesh dev` adds this plugin automatically. */
export function tickmesh(options: PluginOptions = {}): Plugin {
  checkOptions('tickmesh', options)
  let game: DevGame | undefined
  let math: DeterministicMathHoister | undefined
  /** When Vite restarts, it makes the new server before it closes the old one. */
  const reloaders = new WeakMap<object, { close(): Promise<void> }>()
  /** False if the project's configuration has this plugin already, and a command has added it once more. */
  let isFirst = true
  /** The configuration as the author wrote it. */
  let own: UserConfig = {}
  /** The port of the game's server. It stays over reloads and restarts, so that an open console goes on. */
  const inner = { port: 0 }
  /** The hooks of a build. Vite warns if a plugin from `applyToEnvironment` has others, such as `config`. */
  const building: Plugin = { name: NAME, ...requireRapier }
  const plugin: Plugin = {
    ...building,
    resolveId: importGuardInDev(() => game !== undefined),
    api: () => game,
    async config(config, { command }) {
      const plugins: readonly unknown[] = config.plugins ?? []
      isFirst = plugins.flat(Number.POSITIVE_INFINITY).find(isTickmesh) === plugin
      if (!isFirst) return undefined
      own = config
      math = new DeterministicMathHoister(config.root ?? process.cwd())
      return addedConfig(config, command)
    },
    configEnvironment: (name, _options, { command }) => (command === 'build' ? math?.buildOptions(name) : undefined),
    configResolved(config) {
      if (isFirst && config.command === 'build') loadEnvForBuild(config)
    },
    applyToEnvironment: ({ name, config }) =>
      !isFirst ||
      config.command !== 'build' || [
        building,
        buildName(config),
        firstUseInBuild,
        math?.inBuild(),
        writeManifest,
        copyToDist(own),
        ...filesInBuild(name, config),
        writeCodeHash,
        name === 'client' && importGuardInBuild(),
      ],
    load(id) {
      throwIfRefused(this.environment as DevEnvironment, id)
      if (this.environment.name === GAME_ENVIRONMENT) game?.dataFiles.noteVersion(id)
      return loadPhaserMath(id, 'require')
    },
    async transform(given, id) {
      if (!isFirst) return undefined
      const withMath = await math?.transform(this, given, id)
      const code = withMath?.code ?? given
      if (this.environment.name !== GAME_ENVIRONMENT) return prepareFirstUse(this, code, id) ?? withMath
      game?.dataFiles.noteNamedFiles(this, code, id)
      return filesInDev(this, code, id) ?? withMath
    },
    configureServer(vite) {
      if (isFirst) keepEnvLoaded(vite)
      // Without an HTTP server, as in Vitest, there are no players.
      if (!isFirst || vite.httpServer === null) return undefined
      game = gameIn(vite, inner)
      const games = game.reloader
      reloaders.set(gameEnvironmentOf(vite), games)
      proxyConnections(vite, () => games.running())
      sendPageHeaders(vite, async () => (await games.running())?.page)
      vite.httpServer.once('listening', () => void games.reload())
      return answerAsBuilt(vite, own.base ?? '/')
    },
    transformIndexHtml: {
      order: 'post',
      handler(html, { server }) {
        if (game === undefined || server === undefined) return undefined
        return { html: withNonces(html), tags: [consoleScript(server.config.base)] }
      },
    },
    hotUpdate(update) {
      if (this.environment.name === 'client') math?.fileChanged(update)
      return game && fileChanged(game, update, this.environment.name)
    },
    async closeBundle() {
      await reloaders.get(this.environment)?.close()
    },
  }
  return plugin
}

async function addedConfig(config: UserConfig, command: 'build' | 'serve'): Promise<UserConfig> {
  const server = command === 'serve' && (await hideSecrets(config)).server
  // Vite then prints the errors of pages in the terminal.
  const forwarding = config.server?.forwardConsole === undefined && { forwardConsole: true }
  return {
    ...(server && { server: { ...forwarding, ...server } }),
    // The polyfill only lets Safari 16 fetch chunks a little earlier.
    ...(config.build?.modulePreload === undefined ? { build: { modulePreload: { polyfill: false } } } : {}),
    environments: environments(
      command === 'build' ? findGameFile(config.root ?? process.cwd()) : undefined,
      pageOutput(config, command),
    ),
  }
}

/** Vite calls this once for each environment. An empty list keeps it from updating the pages. */
function fileChanged(game: DevGame, { file, server, type, modules }: HotUpdateOptions, environment: string) {
  const { reloader, pages, dataFiles } = game
  // A page can cause an error of the server, too, by what it sends.
  if (modules.length > 0) pages.forget()
  const isCode =
    gameEnvironmentOf(server).moduleGraph.getModulesByFile(file) !== undefined ||
    (type !== 'update' && GAME_FILES.some((name) => normalizePath(`${server.config.root}/${name}`) === file))
  const isOurs = isCode || dataFiles.needsRestart(file, type)
  // Any new file may be the file that was missing.
  if (!isOurs && !reloader.hasFailed) return undefined
  if (environment === GAME_ENVIRONMENT) {
    // An event can arrive after a reload has already read the change.
    if (isCode || (isOurs && !dataFiles.isCurrent(file))) void reloader.reload()
    else if (reloader.hasFailed) void reloader.retry()
    // For 50 ms after an event, Vite drops those of the same file. So the reload may read a half-written file.
    if (isOurs) setTimeout(() => dataFiles.isStale(file) && reloader.reload(), SAVING_MS).unref()
  }
  // The pages reload when the new server is there.
  return []
}

/** Returns the game that the dev server runs now. Vite makes a new one when it restarts. */
export function devGameOf(vite: ViteDevServer): DevGame | undefined {
  return vite.config.plugins.find(isTickmesh)?.api()
}

function isTickmesh(plugin: unknown): boolean {
  return typeof plugin === 'object' && plugin !== null && 'name' in plugin && plugin.name === NAME
}

function gameIn(vite: ViteDevServer, inner: { port: number }): DevGame {
  const { logger, root, plugins, server } = vite.config
  const { host = false } = server
  const exposed = host !== false && host !== 'localhost' && { udpHost: host === true ? '0.0.0.0' : host }
  let failure: ExplainedError | undefined
  const pages = new BrowserLogBridge(vite, () =>
    reloader.running().then(() => (reloader.hasFailed ? failure : undefined)),
  )
  const print = serverLog(logger, root)
  const logTo =
    (own: Log): Log =>
    (line) => {
      pages.log(line)
      return own(line)
    }
  const dataFiles = new FileReadTracker(root, (file) => vite.watcher.add(file))
  const reloader: DevGame['reloader'] = new GameReloader({
    load: () => loadSaved(gameEnvironmentOf(vite), dataFiles),
    async start(module) {
      // The old server has stopped, and may have logged errors on the way.
      pages.forget()
      const startAt = (port: number) =>
        startBehindVite(module, logTo(module.options.log ?? print), { ...networkOptions(plugins), ...exposed, port })
      const game = await startAt(inner.port).catch((error: unknown) => {
        if (inner.port !== 0 && error instanceof NetError && error.code === 'PORT_IN_USE') return startAt(0)
        throw error
      })
      if (game.port !== inner.port) logger.info(`  Console: http://127.0.0.1:${game.port}/dashboard\n`)
      inner.port = game.port
      return game
    },
    onReplace() {
      logger.info('The game has changed: starting its server anew.', { timestamp: true })
      vite.ws.send({ type: 'full-reload' })
    },
    onFailure(error) {
      const { message, stack } = explainError(error, root)
      failure = { message: `The game's server does not start.\n${message}`, stack }
      logger.error(`${failure.message}\n${stack}`, { timestamp: true })
      pages.show(failure)
    },
  })
  const uncaught = (error: unknown): void => {
    const { stack = String(error) } = error instanceof Error ? error : {}
    const message = `${String(error)}\n${UNCAUGHT}`
    if (pages.isNew(stack)) logTo(print)({ level: 'error', event: 'uncaught', message, stack })
  }
  return { reloader, pages, dataFiles, uncaught }
}

/**
 * Loads the game after a change. Editors may write a file in several steps, and Vite reports only the first of those that
 * follow each other closely. So code that fails is read once more.
 */
async function loadSaved(environment: DevEnvironment, fileReadTracker: FileReadTracker): Promise<GameModule> {
  try {
    return await importAnew(environment, fileReadTracker)
  } catch {
    await new Promise((resolve) => setTimeout(resolve, SAVING_MS))
    return await importAnew(environment, fileReadTracker)
  }
}

function importAnew(environment: DevEnvironment, fileReadTracker: FileReadTracker): Promise<GameModule> {
  environment.moduleGraph.invalidateAll()
  fileReadTracker.forgetVersions()
  return importGame(environment, fileReadTracker)
}

async function startBehindVite(module: GameModule, log: Log, network: InnerOptions): Promise<RunningGame> {
  // If the pages use TLS, they speak it with Vite.
  const { tls: _tls, trustedProxies = [], path = '/tickmesh', ...options } = devOptions(module.options)
  const inner: InnerOptions = {
    host: '127.0.0.1',
    path,
    trustedProxies: [...trustedProxies, 'loopback'],
    // Here Vite is the proxy. It sets X-Forwarded-For, and passes on any X-Real-IP that a client sends.
    trustRealIp: false,
    // An edit of the rules should start a new match.
    keepMatches: false,
    isUnderDev: true,
  }
  const page = framedBy(module.page, options.frameAncestors)
  const server = await serveGame(
    { ...module, options: { ...debuggerOptions(), ...options, log } },
    { ...inner, ...network },
  )
  return { path, page, port: server.port, close: () => server.close() }
}
