/** The game in a dev server: replaces its server after each edit, and tells the terminal and the pages. */
import type { Log, LogLine } from '@tickmesh/server'
import { type CrashReport, type DevMatches, loadDevMatches } from '@tickmesh/server/internal'
import { NetError } from '@tickmesh/shared'
import type { EnvironmentModuleNode, Plugin, ViteDevServer } from 'vite'
import { type GameModule, liveGameModule, withStandIns } from '../project/game-module.ts'
import { isolated } from '../project/isolated-game.ts'
import { BrowserLogBridge } from './browser-log-bridge.ts'
import { describeResumed, describeSavedLevels } from './describe-edit.ts'
import { devOptions } from './env-and-settings.ts'
import { type ExplainedError, explainError } from './explain-error.ts'
import { FileReadTracker } from './file-read-tracker.ts'
import { GameReloader } from './game-reloader.ts'
import { LoopBreaker } from './loop-breaker.ts'
import { networkOptions } from './network-conditioner.ts'
import { type Edit, type EditPlan, keepsMatches, planEdit } from './plan-edit.ts'
import { isStartedByCommand, projectFolder } from './project-folder.ts'
import { ReplacedVersions } from './replaced-versions.ts'
import { gameEnvironmentOf, importGame } from './server-environment.ts'
import { serverLog } from './server-log.ts'
import { type RunningGame, startBehindVite } from './start-behind-vite.ts'
import { suspectedRenames } from './suspected-renames.ts'

/** What `tickmesh dev` adds to plain Vite. */
export interface DevCommand {
  readonly crash?: { readonly report: CrashReport; readonly seat: number | undefined } | undefined
  /** Called whenever a server starts whose matches the keys control. */
  needsKeys(): void
}

export const DEV_COMMAND = 'tickmesh:dev-command'
/** How long an editor may take to write a file. */
export const SAVING_MS = 200
const OUTCOMES = {
  passed: 'The tick has run without an error.',
  failed: 'The tick has thrown.',
  'not-paused': 'The match is not paused.',
}
const UNCAUGHT =
  'No code caught this error, so it would end "tickmesh start". If it stays after you fix it, a timer of the old code still runs: restart "tickmesh dev".'

export class DevGame {
  readonly reloader: GameReloader<GameModule, RunningGame>
  readonly pages: BrowserLogBridge
  readonly dataFiles: FileReadTracker
  edit: Edit = {}
  /** How often the open pages had to reload. */
  pageReloads = 0
  readonly #vite: ViteDevServer
  readonly #inner: { port: number }
  readonly #command: DevCommand | undefined
  readonly #print: Log
  readonly #loops: LoopBreaker
  readonly #replaced = new ReplacedVersions()
  #hangMs = 0
  #matches: DevMatches | undefined
  /** Set while one server replaces another. */
  #plan: EditPlan | undefined
  #failure: ExplainedError | undefined
  /** False if the open pages have played on an earlier server. */
  #arePagesNew = true

  /** `inner` has the port of the game's server, which stays when Vite restarts, so that an open console goes on. */
  constructor(vite: ViteDevServer, inner: { port: number }) {
    const { logger, root } = vite.config
    const plugins: readonly Plugin<DevCommand>[] = vite.config.plugins
    this.#vite = vite
    this.#inner = inner
    this.#command = plugins.find(({ name }) => name === DEV_COMMAND)?.api
    this.pages = new BrowserLogBridge(vite, () =>
      this.reloader.running().then(() => (this.reloader.hasFailed ? this.#failure : undefined)),
    )
    const project = projectFolder(vite.config)
    // Outside of its root, Vite watches only the files that it has loaded, and would miss a new one.
    if (project !== root) vite.watcher.add(`${project}/src`)
    this.#print = serverLog(logger, project)
    this.dataFiles = new FileReadTracker(root, (file) => vite.watcher.add(file))
    this.#loops = new LoopBreaker({
      root: project,
      hasEdit: () => this.dataFiles.hasStaleFile(),
      hangMs: () => this.#hangMs,
      warn: (line) => logger.warn(line, { timestamp: true }),
      onStop: () => {
        // A page may have given up on its connection.
        this.edit.reachesPages = true
        // The stopped loop needs a new id, even if the fix is in another file.
        this.dataFiles.outdateScripts()
      },
    })
    this.reloader = new GameReloader({
      load: () => this.#loadSaved(),
      start: (module) => this.#start(module),
      onReplace: (next, old) => this.#replace(old, next),
      onFailure: (error) => this.#failed(error),
    })
  }

  async close(): Promise<void> {
    await this.reloader.close().finally(() => this.#loops.close())
  }

  /** Ends all matches, or opens the crash file again. */
  startAfresh(): void {
    this.edit.isAfresh = true
    this.dataFiles.outdateScripts()
    void this.reloader.reload()
  }

  /** Runs the match of the crash file. */
  async playCrash(): Promise<void> {
    await this.reloader.running()
    const outcome = await this.#matches?.replay?.play()
    if (outcome !== undefined) this.#say(`${OUTCOMES[outcome]} Press r to go back to the paused match.`)
  }

  /** Reports an error that no code has caught. */
  uncaught(error: unknown): void {
    const { stack = String(error) } = error instanceof Error ? error : {}
    const message = `${String(error)}\n${UNCAUGHT}`
    if (this.pages.isNew(stack)) this.#log({ level: 'error', event: 'uncaught', message, stack })
  }

  /**
   * Editors may write a file in several steps, and Vite reports only the first of those that follow each other closely. So
   * code that fails is read once more.
   */
  async #loadSaved(): Promise<GameModule> {
    const environment = gameEnvironmentOf(this.#vite)
    const importAnew = async () => {
      const { moduleGraph } = environment
      const kept = this.dataFiles.forgetVersions()
      const seen = new Set<EnvironmentModuleNode>()
      for (const [id, module] of moduleGraph.idToModuleMap)
        if (!kept.has(id)) moduleGraph.invalidateModule(module, seen)
      return await importGame(environment, await this.dataFiles.evaluator(), liveGameModule)
    }
    const loaded = await importAnew().catch(async () => {
      await new Promise((end) => setTimeout(end, SAVING_MS))
      this.dataFiles.outdateScripts()
      return await importAnew()
    })
    const module = { ...loaded, options: devOptions(loaded.options) }
    return this.#isLive ? module : this.#forTool(module)
  }

  /** Only `tickmesh dev` and plain Vite run the real game. Any other command, and a crash file, get an isolated one. */
  get #isLive(): boolean {
    return this.#command === undefined ? !isStartedByCommand(this.#vite.config) : this.#command.crash === undefined
  }

  #forTool(live: GameModule): GameModule {
    const skip = (name: string): void =>
      this.#log({ level: 'warn', event: 'effect-skipped', message: `rules.effects.${name} would run now.` })
    const module = isolated(withStandIns(live, skip))
    if (this.#command?.crash === undefined) return module
    // The match has failed in production, where these checks are off.
    return { ...module, options: { ...module.options, development: false, syncTest: false } }
  }

  #replace(old: GameModule | undefined, next: GameModule): void {
    const plan = planEdit(old, next, this.edit)
    this.#plan = plan
    if (old !== undefined) this.#replaced.add(old)
    this.edit = {}
    this.#arePagesNew = false
    if (plan.matches === 'end' && this.#command?.crash === undefined) this.#say(plan.line)
    for (const warning of old === undefined ? [] : suspectedRenames(old, next))
      this.#vite.config.logger.warn(warning, { timestamp: true })
    if (plan.matches !== 'resume') this.#reloadPages()
  }

  async #start(module: GameModule): Promise<RunningGame> {
    const crash = this.#command?.crash
    const isKept = crash !== undefined || keepsMatches(module)
    const matches = isKept ? (this.#matches ?? new (await loadDevMatches())(crash?.report)) : undefined
    const plan = this.#plan
    this.#matches = matches
    this.#plan = undefined
    if (isKept) this.#command?.needsKeys()
    this.pages.serverReplaced()
    this.#loops.codeReplaced()
    this.#hangMs = module.options.ops?.hangMs ?? 0
    if (plan?.matches === 'upgrade') matches?.outdate()
    const game = await this.#listen(module, matches).catch((error: unknown) => {
      // The old code starts again, and the pages have the new one.
      this.edit.reachesPages = true
      throw error
    })
    const close = (): Promise<void> => {
      if (matches !== undefined) matches.keeps = (this.#plan?.matches ?? 'end') !== 'end'
      return game.close()
    }
    if (matches !== undefined && plan !== undefined && plan.matches !== 'end') await this.#resume(matches, plan, module)
    const savedLevels = plan && crash === undefined && describeSavedLevels(module)
    if (savedLevels) this.#say(savedLevels)
    await this.#openCrash().catch((error: unknown) => close().then(() => Promise.reject(error)))
    return { ...game, close }
  }

  async #listen(module: GameModule, devMatches: DevMatches | undefined): Promise<RunningGame> {
    const { logger, plugins, server } = this.#vite.config
    const { host = false } = server
    const inner = this.#inner
    const exposed = host !== false && host !== 'localhost' && { udpHost: host === true ? '0.0.0.0' : host }
    const log: Log = (line) =>
      this.#replaced.explains(line, module) ? module.options.log?.(line) : this.#log(line, module.options.log)
    const startAt = (port: number) =>
      startBehindVite(module, { ...networkOptions(plugins), ...exposed, port, log, devMatches })
    const game = await startAt(inner.port).catch((error: unknown) => {
      if (inner.port !== 0 && error instanceof NetError && error.code === 'PORT_IN_USE') return startAt(0)
      throw error
    })
    if (game.port !== inner.port) logger.info(`  Console: http://127.0.0.1:${game.port}/dashboard\n`)
    inner.port = game.port
    return game
  }

  async #resume(matches: DevMatches, { line }: EditPlan, module: GameModule): Promise<void> {
    const hasNewLevel = !this.#arePagesNew && matches.hasNewLevel
    if (hasNewLevel) matches.outdate()
    const outcome = await matches.resume()
    const isRunning = outcome.resumed.length > 0
    // Under plain Vite, its own shortcut restarts the dev server.
    const key = this.#command === undefined ? 'r and Enter' : 'r'
    for (const text of isRunning ? describeResumed(outcome, module, key) : [line]) this.#say(text)
    if (hasNewLevel || !isRunning) this.#reloadPages()
    else this.pages.hide()
  }

  async #openCrash(): Promise<void> {
    const [crash, replay] = [this.#command?.crash, this.#matches?.replay]
    if (crash === undefined || replay === undefined) return
    const seats = await replay.open(crash.seat)
    const { keyframe } = crash.report
    const joining =
      seats.length === 0
        ? ''
        : ` The first page takes ${crash.seat === undefined ? 'one' : `seat ${crash.seat}`} of the seats ${seats.join(', ')}.`
    this.#say(`The match is paused before tick ${keyframe.tick + 1}.${joining} Press c to continue.`)
  }

  #failed(error: unknown): void {
    const { logger } = this.#vite.config
    const { message, stack } = explainError(error, projectFolder(this.#vite.config))
    this.#failure = { message: `The game's server does not start.\n${message}`, stack }
    logger.error(`${this.#failure.message}\n${stack}`, { timestamp: true })
    this.pages.show(this.#failure)
    this.#matches?.pause()
  }

  #log(line: LogLine, own = this.#print): void {
    // A page that is not in a match may never join again by itself.
    if (line.event === 'match-not-resumed') this.#reloadPages()
    if (line.event === 'join-rule-failed') this.edit.reachesPages = true
    this.pages.log(line)
    return own(line)
  }

  #reloadPages(): void {
    if (this.#arePagesNew) return
    this.#vite.ws.send({ type: 'full-reload' })
    this.pageReloads++
    this.#arePagesNew = true
  }

  #say(line: string): void {
    this.#vite.config.logger.info(line, { timestamp: true })
  }
}
