/** Finds the file of a project that has the game's server side, and checks what it exports. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Routes, Rules, ServeOptions, Server } from '@tickmesh/server'
import type { Game, Shape } from '@tickmesh/shared'
import { isRecord } from '@tickmesh/shared/internal'
import type { Bots } from '../bots/define-bots.ts'
import type { PageOptions } from '../static-page/page-headers.ts'
import { withStandInEffects } from '../testing/stand-in-effects.ts'
import { ProjectError } from './project-error.ts'

export interface ProjectGame {
  readonly game: Game
  readonly rules: Rules<Shape>
  readonly bots: Bots<Shape> | undefined
}

/** What `src/server.ts`, or else `src/game.ts`, exports. */
export interface GameModule extends ProjectGame {
  /** Further games beside `game`. */
  readonly games?: readonly ProjectGame[]
  readonly options: ServeOptions
  /** The headers of the page, under `tickmesh dev` and `tickmesh start`. */
  readonly page: PageOptions
  readonly routes?: Routes | undefined
  /** Gets the server once it listens. If it returns a function, that runs when the server has stopped. */
  readonly onServer?: ((server: Server) => unknown) | undefined
  /** Not an export: identifies the code of a built server, Tickmesh included. */
  readonly codeHash?: string | undefined
  /** Not an export: set by `liveGameModule`. Only then does a server get the game's own options. */
  readonly isLive?: true | undefined
}

/** These files are tried in this order, from the project's folder. */
export const GAME_FILES = ['src/server.ts', 'src/game.ts', 'src/server.js', 'src/game.js'] as const

/** Returns the file that exports the game and its rules, relative to the project's folder. */
export function findGameFile(root: string): string {
  const file = GAME_FILES.find((name) => existsSync(join(root, name)))
  if (file !== undefined) return file
  throw new ProjectError(
    `${root} has neither src/server.ts nor src/game.ts. Run this command in the folder of your game, or create a game with "npx tickmesh new".`,
  )
}

/** Checks the exports of a game's file, and replaces its effects by stand-ins. `file` is for error messages. */
export function gameModule(exported: Readonly<Record<string, unknown>>, file: string): GameModule {
  return withStandIns(liveGameModule(exported, file))
}

/** `onEffect` gets the name of each effect that would run. */
export function withStandIns(module: GameModule, onEffect?: (name: string) => void): GameModule {
  return { ...module, ...standInGames(module, onEffect), isLive: undefined }
}

export function standInGames(
  { rules, games }: GameModule,
  onEffect?: (name: string) => void,
): Pick<GameModule, 'rules' | 'games'> {
  const others = games?.map((one) => ({ ...one, rules: withStandInEffects(one.rules, onEffect) }))
  return { rules: withStandInEffects(rules, onEffect), ...(others && { games: others }) }
}

/** Like `gameModule`, with the real effects. It is only for servers that people play on. */
export function liveGameModule(exported: Readonly<Record<string, unknown>>, file: string): GameModule {
  const { games = [], onServer, options = {}, page = { strict: false }, routes } = exported
  const first = projectGame(exported, file)
  if (!Array.isArray(games) || !games.every((one) => isGame(one?.game) && isRules(one.rules)))
    throw missing('games', games, file, 'export const games = [{ game: cave, rules: caveRules }]')
  if (!isRecord(options)) throw missing('options', options, file, 'export const options = { maxRooms: 100 }')
  if (!isRecord(page)) throw missing('page', page, file, "export const page = { frameAncestors: ['https://itch.io'] }")
  if (onServer !== undefined && !isHook(onServer))
    throw missing('onServer', onServer, file, 'export function onServer(server: Server) { ... }')
  if (routes !== undefined && !isRoutes(routes))
    throw missing('routes', routes, file, "export const routes = { 'POST /webhook': (request) => new Response('ok') }")
  return {
    ...first,
    ...(games.length > 0 && { games: games.map((one) => projectGame(one, file)) }),
    options,
    page,
    routes,
    onServer,
    isLive: true,
  }
}

/** All games of a project, the first one first. */
export function gamesOf({ game, rules, bots, games = [] }: GameModule): ProjectGame[] {
  return [{ game, rules, bots }, ...games]
}

function projectGame({ game, rules, bots }: Readonly<Record<string, unknown>>, file: string): ProjectGame {
  if (!isGame(game)) throw missing('game', game, file, 'export const game = defineGame({ ... })')
  if (!isRules(rules)) throw missing('rules', rules, file, 'export const rules = defineRules(game, { ... })')
  if (bots !== undefined && !isBots(bots)) {
    throw missing('bots', bots, file, 'export const bots = defineBots(game, { fill: 4, play: ... })')
  }
  return { game, rules, bots }
}

function missing(name: string, value: unknown, file: string, example: string): ProjectError {
  const problem = value === undefined ? `exports no "${name}"` : `exports a "${name}" of the wrong kind`
  return new ProjectError(`${file} ${problem}. Write: ${example}`)
}

/** True for what `defineGame` returned, but not for a bare definition. */
export function isGame(value: unknown): value is Game {
  return isRecord(value) && 'schemaHash' in value
}

function isRules(value: unknown): value is Rules<Shape> {
  return isRecord(value)
}

function isHook(value: unknown): value is (server: Server) => unknown {
  return typeof value === 'function'
}

function isRoutes(value: unknown): value is Routes {
  return isRecord(value) && Object.values(value).every((route) => typeof route === 'function')
}

function isBots(value: unknown): value is Bots<Shape> {
  return isRecord(value) && typeof value.play === 'function'
}
