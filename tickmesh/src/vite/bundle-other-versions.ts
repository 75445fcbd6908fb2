/**
 * The server's build contains the code of workspace packages, but Node resolves their imports from `dist`. If the game
 * has another version of such an import, server and client would run different code. So the build includes that import,
 * unless it needs files from its own folder.
 */

import { readdirSync, readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { dirname, isAbsolute, join } from 'node:path'
import * as vite from 'vite'
import { findPackage, PACKAGE_NAME } from '../project/find-package.ts'
import { readPackageFile } from '../project/package-file.ts'
import { projectFolder } from './project-folder.ts'
import { IN_FRAMEWORK } from './server-environment.ts'

const OWN_PATH = /\b(__dirname|__filename|import\.meta\.(url|dirname|filename))\b/

export function bundleOtherVersions(config: vite.ResolvedConfig): vite.Plugin {
  const project = projectFolder(config)
  // Without `noExternal`, Vite 8 returns a package's name instead of its file.
  const resolve = vite.createIdResolver(config, { noExternal: true })
  const decisions = new Map<string, boolean>()

  function shouldBundle(name: string, folder: string, ofGame: string): boolean {
    const [wanted, found] = [folder, ofGame].map((one) => readPackageFile(one).version)
    if (wanted === found) return false
    if (!needsItsFolder(folder)) return true
    config.logger.warn(
      `A library imports ${name} ${wanted}, but the built server will load the game's ${found}, because ${name} may need files that a bundle lacks. Use one version for both. If it needs none, list it in environments.game.resolve.noExternal.`,
    )
    return false
  }

  return {
    name: 'tickmesh:other-versions',
    resolveId: {
      order: 'pre',
      async handler(id, importer = '', options) {
        const name = PACKAGE_NAME.exec(id)?.[0]
        if (name === undefined || IN_FRAMEWORK.test(id) || isBuiltin(id) || !isAbsolute(importer)) return undefined
        const { external, noExternal } = this.environment.config.resolve
        if ([external, noExternal].flat().includes(name)) return undefined
        const [folder, ofGame] = [dirname(importer), project].map((from) => findPackage(name, from))
        if (folder === undefined || ofGame === undefined) return undefined
        if (!decisions.has(folder)) decisions.set(folder, shouldBundle(name, folder, ofGame))
        const file = decisions.get(folder) ? await resolve(this.environment, id, importer) : undefined
        // Rollup's CommonJS plugin must still see the import.
        return file === undefined ? undefined : await this.resolve(file, importer, options)
      },
    },
  }
}

/** Whether a package or one of its dependencies has a native addon, or code that asks for its own path. */
function needsItsFolder(first: string): boolean {
  // The loop also visits the folders that it adds.
  const folders = new Set([first])
  for (const folder of folders) {
    if (hasUnbundlableFile(folder)) return true
    const { dependencies, optionalDependencies } = readPackageFile(folder)
    const names = Object.keys({ ...dependencies, ...optionalDependencies })
    for (const found of names.flatMap((name) => findPackage(name, folder) ?? [])) folders.add(found)
  }
  return false
}

function hasUnbundlableFile(folder: string): boolean {
  return readdirSync(folder, { withFileTypes: true }).some((entry) => {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return entry.name !== 'node_modules' && hasUnbundlableFile(path)
    return path.endsWith('.node') || (/\.[cm]?js$/.test(path) && OWN_PATH.test(readFileSync(path, 'utf8')))
  })
}
