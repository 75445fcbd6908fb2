/**
 * The Tickmesh Vite plugin. It runs the game server in the dev server's process, on the same port. When server code
 * or a file that it reads changes, the plugin replaces the game server: see dev-game.ts.
 */

import { relative } from 'node:path'
import type { DevEnvironment, HotUpdateOptions, Plugin, UserConfig, ViteDevServer } from 'vite'
import { GAME_FILES } from '../project/game-module.ts'
import { ownClient } from '../project/own-client.ts'
import { firstUseInBuild, prepareFirstUse } from './await-physics.ts'
import { consoleScript } from './browser-log-bridge.ts'
import { bundleOtherVersions } from './bundle-other-versions.ts'
import { loadChunk } from './client-bundle.ts'
import { clientModeInBuild, prebundleOptions, resolveClientImport, SUBPATH_IMPORT } from './client-mode.ts'
import { proxyConnections } from './connection-proxy.ts'
import { DeterministicMathHoister } from './deterministic-math-hoister.ts'
import { DevGame, SAVING_MS } from './dev-game.ts'
import { sendPageHeaders, withNonces } from './dev-headers.ts'
import { answerAsBuilt } from './dev-url-fallback.ts'
import { keepEnvLoaded, loadEnvForBuild } from './env-and-settings.ts'
import { extractRapier } from './extract-rapier.ts'
import { hideSecrets } from './hide-secrets.ts'
import { withHookFilters } from './hook-filters.ts'
import { buildName } from './inject-build-name.ts'
import { markLoops } from './mark-loops.ts'
import { copyToDist, pageOutput } from './out-dir.ts'
import { loadPhaserMath } from './phaser-server-shim.ts'
import { precompress } from './precompress.ts'
import { preloadRapier } from './preload-rapier.ts'
import { projectFolder } from './project-folder.ts'
import { requireRapier } from './require-rapier.ts'
import { SCRIPT } from './resolve-asset-paths.ts'
import { serveOwnClient } from './serve-own-client.ts'
import { filesInBuild, filesInDev } from './server-assets.ts'
import { dropClientChunks, environments, GAME_ENVIRONMENT, gameEnvironmentOf } from './server-environment.ts'
import {
  allowNodeImports,
  importGuardInBuild,
  refuseServerEntry,
  SERVER_ENTRY,
  throwIfRefused,
} from './server-import-guard.ts'
import { checkViteVersion, VITE_MAJOR } from './vite-version.ts'
import { writeCodeHash } from './write-code-hash.ts'
import { writeManifest } from './write-manifest.ts'

const NAME = 'tickmesh'

/** A dev server that listens also needs `otherMachinesPlugin`. */
export function tickmesh(): Plugin {
  checkViteVersion()
  let game: DevGame | undefined
  let math: DeterministicMathHoister | undefined
  /** When Vite restarts, it makes the new server before it closes the old one. */
  const devGames = new WeakMap<object, DevGame>()
  /** False if the project's configuration has this plugin already, and a command has added it once more. */
  let isFirst = true
  /** The configuration as the author wrote it. */
  let own: UserConfig = {}
  const inner = { port: 0 }
  /** The hooks of a build. Vite warns if a plugin from `applyToEnvironment` has others, such as `config`. */
  const building: Plugin = { name: NAME, ...requireRapier }
  const plugin: Plugin = {
    ...building,
    resolveId: resolveInDev(() => game !== undefined),
    api: () => game,
    async config(config, { command }) {
      const plugins: readonly unknown[] = config.plugins ?? []
      isFirst = plugins.flat(Number.POSITIVE_INFINITY).find(isTickmesh) === plugin
      if (!isFirst) return undefined
      own = config
      math = new DeterministicMathHoister(projectFolder(config))
      return addedConfig(config, command)
    },
    configEnvironment(name, options, { command }) {
      if (command !== 'build') return isFirst && name === 'client' ? prebundleOptions() : undefined
      if (name === GAME_ENVIRONMENT) dropClientChunks(options)
      return math?.buildOptions(name)
    },
    configResolved(config) {
      if (isFirst && config.command === 'build') loadEnvForBuild(config)
    },
    applyToEnvironment: ({ name, config }) =>
      !isFirst ||
      config.command !== 'build' ||
      [
        building,
        buildName(config),
        firstUseInBuild,
        math?.inBuild(),
        name === 'client' && [clientModeInBuild, extractRapier(), preloadRapier, precompress],
        writeManifest,
        copyToDist(own),
        ...filesInBuild(name, config),
        writeCodeHash,
        name === 'client' && importGuardInBuild(),
        name === 'client' && VITE_MAJOR < 8 && allowNodeImports,
        name === GAME_ENVIRONMENT && bundleOtherVersions(config),
      ]
        .flat()
        .map((one) => one && withHookFilters(one)),
    load(id) {
      throwIfRefused(this.environment as DevEnvironment, id)
      if (this.environment.name === GAME_ENVIRONMENT) game?.dataFiles.noteModule(id)
      return loadChunk(id) ?? loadPhaserMath(id, 'require')
    },
    async transform(given, id) {
      if (!isFirst) return undefined
      const withMath = await math?.transform(this, given, id)
      const code = withMath?.code ?? given
      if (this.environment.name !== GAME_ENVIRONMENT) return prepareFirstUse(this, code, id) ?? withMath
      game?.dataFiles.noteNamedFiles(this, code, id)
      const withFiles = filesInDev(this, code, id) ?? withMath
      return (game && markLoops(this, withFiles?.code ?? code, id)) ?? withFiles
    },
    configureServer(vite) {
      if (isFirst) keepEnvLoaded(vite)
      // Without an HTTP server, as in Vitest, there are no players.
      if (!isFirst || vite.httpServer === null) return undefined
      game = new DevGame(vite, inner)
      const games = game.reloader
      devGames.set(gameEnvironmentOf(vite), game)
      proxyConnections(vite, () => games.running())
      sendPageHeaders(vite, async () => (await games.running())?.page)
      vite.httpServer.once('listening', () => void games.reload())
      const client = ownClient(projectFolder(vite.config))
      return client === undefined ? answerAsBuilt(vite, own.base ?? '/') : serveOwnClient(vite, client)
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
      await devGames.get(this.environment)?.close()
    },
  }
  return plugin
}

/** Resolves a page's imports of Tickmesh under the dev server. */
function resolveInDev(hasGame: () => boolean): NonNullable<Plugin['resolveId']> {
  return {
    order: 'pre',
    // Before 6.3, Vite ignores the filter, so both functions test the id, too.
    filter: { id: [SERVER_ENTRY, SUBPATH_IMPORT] },
    handler(id, importer, options) {
      if (this.environment.name !== 'client') return undefined
      const refused = hasGame() ? refuseServerEntry(id, importer) : undefined
      return refused ?? resolveClientImport(this, id, importer, options)
    },
  }
}

async function addedConfig(config: UserConfig, command: 'build' | 'serve'): Promise<UserConfig> {
  const server = command === 'serve' && (await hideSecrets(config)).server
  // Vite then prints the errors of pages in the terminal.
  const forwarding = config.server?.forwardConsole === undefined && { forwardConsole: true }
  return {
    ...(server && { server: { ...forwarding, ...server } }),
    // The polyfill only lets Safari 16 fetch chunks a little earlier.
    ...(config.build?.modulePreload === undefined ? { build: { modulePreload: { polyfill: false } } } : {}),
    environments: environments(config, command, pageOutput(config, command)),
  }
}

/** Vite calls this once for each environment. An empty list keeps it from updating the pages. */
function fileChanged(game: DevGame, { file, server, type, modules }: HotUpdateOptions, environment: string) {
  const { reloader, pages, dataFiles } = game
  // A new file can change what an import resolves to, and a plugin may compile other files into a script.
  if (type !== 'update' || !SCRIPT.test(file)) dataFiles.outdateScripts()
  // A page can cause an error of the server, too, by what it sends.
  if (modules.length > 0) pages.forget()
  const isEntry = type !== 'update' && GAME_FILES.some((name) => `${projectFolder(server.config)}/${name}` === file)
  const isCode = isEntry || gameEnvironmentOf(server).moduleGraph.getModulesByFile(file) !== undefined
  const isOurs = isCode || dataFiles.needsRestart(file, type)
  // Any new file may be the file that was missing.
  if (!isOurs && !reloader.hasFailed) return undefined
  if (environment === GAME_ENVIRONMENT) {
    const isData = isOurs && !isEntry && !dataFiles.isScript(file) && !dataFiles.isCurrent(file)
    if (isData) game.edit.dataFile = relative(projectFolder(server.config), file)
    // A page may fetch a file without importing it.
    const isImported = server.environments.client.moduleGraph.getModulesByFile(file) !== undefined
    if (isImported || (isData && !isCode) || file.endsWith('.html')) game.edit.reachesPages = true
    // An event can arrive after a reload has already read the change.
    if (isCode || (isOurs && !dataFiles.isCurrent(file))) void reloader.reload()
    else if (reloader.hasFailed) void reloader.retry()
    // For 50 ms after an event, Vite drops those of the same file. So the reload may read a half-written file.
    const { edit } = game
    const reloadIfStale = (): void => {
      if (!dataFiles.isStale(file)) return
      Object.assign(game.edit, edit)
      void reloader.reload()
    }
    if (isOurs) setTimeout(reloadIfStale, SAVING_MS).unref()
  }
  // If the pages have to reload, they do so when the new server is there.
  return []
}

/** Returns the game that the dev server runs now. Vite makes a new one when it restarts. */
export function devGameOf(vite: ViteDevServer): DevGame | undefined {
  return vite.config.plugins.find(isTickmesh)?.api()
}

function isTickmesh(plugin: unknown): boolean {
  return typeof plugin === 'object' && plugin !== null && 'name' in plugin && plugin.name === NAME
}
