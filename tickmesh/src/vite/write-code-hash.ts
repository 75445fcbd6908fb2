/**
 * Lets a server tell a deploy from a restart. Unlike the build name, this hash covers the rules: it is made from the
 * server's built scripts, its copied files, and the versions of the packages that it imports.
 */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { normalizePath, type Plugin, type Rollup } from 'vite'
import { CODE_HASH } from '../project/build-output-paths.ts'
import { findPackage, PACKAGE_NAME } from '../project/find-package.ts'
import { isFile, versionsOf } from './collect-game-modules.ts'
import { projectFolder } from './project-folder.ts'
import { GAME_ENVIRONMENT, IN_FRAMEWORK } from './server-environment.ts'

const HASH_DIGITS = 16
const COMMENT_LINE = /^\s*\/\/.*$/gm

/** Must follow the plugin that copies the server's files. */
export const writeCodeHash: Plugin = {
  name: 'tickmesh:code-hash',
  writeBundle({ dir = '' }, bundle) {
    const { name, config } = this.environment
    if (name !== GAME_ENVIRONMENT) return
    const parts = [
      ...scriptsOf(bundle),
      ...filesIn(dir, bundle),
      ...packagesAmong([...this.getModuleIds()], projectFolder(config)),
    ]
    writeFileSync(join(dir, CODE_HASH), hashOf(parts.sort().join('\n')))
  },
}

function hashOf(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex').slice(0, HASH_DIGITS)
}

/** The bundler's comments have paths from the working directory, and the scripts' file names depend on those. */
function scriptsOf(bundle: Rollup.OutputBundle): string[] {
  const chunks = Object.values(bundle).filter((file) => file.type === 'chunk')
  return chunks.map(({ name, code }) => {
    const renamed = chunks.reduce((text, chunk) => text.replaceAll(chunk.fileName, chunk.name), code)
    return `${name} ${hashOf(renamed.replace(COMMENT_LINE, ''))}`
  })
}

/** All files but the scripts and their source maps. */
function filesIn(dir: string, bundle: Rollup.OutputBundle): string[] {
  const isScript = (file: string) => bundle[file.replace(/\.map$/, '')]?.type === 'chunk'
  return readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .map(normalizePath)
    .filter((file) => file !== CODE_HASH && !isScript(file) && isFile(join(dir, file)))
    .map((file) => `${file} ${hashOf(readFileSync(join(dir, file)))}`)
}

/** The id of a module that is not bundled begins with the name of its package. */
function packagesAmong(ids: readonly string[], root: string): string[] {
  const names = new Set(ids.flatMap((id) => PACKAGE_NAME.exec(id) ?? []).filter((name) => !IN_FRAMEWORK.test(name)))
  return [...names].flatMap((name) => findPackage(name, root) ?? []).map(versionsOf)
}
