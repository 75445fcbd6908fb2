/** The project's folder has `src/server.ts`, `dist` and `data`. Vite's `root` has the HTML, and may be another folder. */
import { existsSync, realpathSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { type InlineConfig, normalizePath, type Plugin, type PluginOption, type UserConfig } from 'vite'
import { GAME_FILES } from '../project/game-module.ts'
import { findViteConfig, type Script } from '../project/vite-config-file.ts'

const NAME = 'tickmesh:project'

/** The options with which a command starts Vite. They have no `root`, which would override the author's. */
export function inProject(folder: string, script: Script, plugins: readonly PluginOption[]): InlineConfig {
  const real = realpathSync(folder)
  const project: Plugin = {
    name: NAME,
    api: normalizePath(real),
    config: { order: 'pre', handler: ({ root = '.' }) => ({ root: resolve(real, root) }) },
  }
  // Without a name, Vite looks in the working directory, and does so again when it restarts.
  const configFile = findViteConfig(real, script) ?? (real === process.cwd() ? undefined : false)
  return { ...(configFile !== undefined && { configFile }), plugins: [project, ...plugins] }
}

/** Under plain Vite or Vitest, no command names the folder. It is then `root`, or else the package that contains `root`. */
export function projectFolder(config: { readonly root?: string; readonly plugins?: readonly unknown[] }): string {
  const root = resolve(config.root ?? '.')
  const named = config.plugins?.find(isProjectPlugin)?.api
  const hasGame = (folder: string) => GAME_FILES.some((file) => existsSync(join(folder, file)))
  return normalizePath(
    (named === undefined ? [root, packageAround(root)] : [named, root]).find(hasGame) ?? named ?? root,
  )
}

/** A path of the project, relative to `root`. Some plugins append `build.outDir` to `root`, so it must not be absolute. */
export function fromRoot(config: UserConfig, path: string): string {
  return normalizePath(relative(config.root ?? '.', join(projectFolder(config), path)))
}

/** False under plain Vite. */
export function isStartedByCommand(config: { readonly plugins: readonly unknown[] }): boolean {
  return config.plugins.some(isProjectPlugin)
}

function isProjectPlugin(plugin: unknown): plugin is Plugin<string> {
  return typeof plugin === 'object' && plugin !== null && 'name' in plugin && plugin.name === NAME
}

export function packageAround(folder: string): string {
  return existsSync(join(folder, 'package.json')) || dirname(folder) === folder
    ? folder
    : packageAround(dirname(folder))
}
