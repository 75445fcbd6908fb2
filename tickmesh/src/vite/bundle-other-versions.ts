/**
 * The server's build contains the code of workspace packages, but Node resolves their imports from `dist`. If the game
 * has another version of such an import, server and client would run different code. So the build includes that import.
 */

import { isBuiltin } from 'node:module'
import { dirname, isAbsolute } from 'node:path'
import * as vite from 'vite'
import { findPackage, PACKAGE_NAME } from '../project/find-package.ts'
import { readPackageFile } from '../project/package-file.ts'
import { projectFolder } from './project-folder.ts'
import { IN_FRAMEWORK } from './server-environment.ts'

export function bundleOtherVersions(config: vite.ResolvedConfig): vite.Plugin {
  const project = projectFolder(config)
  // Without `noExternal`, Vite 8 returns a package's name instead of its file.
  const resolve = vite.createIdResolver(config, { noExternal: true })
  return {
    name: 'tickmesh:other-versions',
    resolveId: {
      order: 'pre',
      async handler(id, importer = '', options) {
        const name = PACKAGE_NAME.exec(id)?.[0]
        if (name === undefined || IN_FRAMEWORK.test(id) || isBuiltin(id) || !isAbsolute(importer)) return undefined
        const [wanted, found] = [dirname(importer), project].map((from) => findPackage(name, from))
        const differs = wanted && found && readPackageFile(wanted).version !== readPackageFile(found).version
        const file = differs ? await resolve(this.environment, id, importer) : undefined
        // Rollup's CommonJS plugin must still see the import.
        return file === undefined ? undefined : await this.resolve(file, importer, options)
      },
    },
  }
}
