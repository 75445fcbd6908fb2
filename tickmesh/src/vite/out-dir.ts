/** Follows Vite's `build.outDir`. It is the folder of the page alone, because authors publish all that is in it. */
import { cpSync, existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join, posix, relative, resolve } from 'node:path'
import { type BuildEnvironmentOptions, normalizePath, type Plugin, type UserConfig } from 'vite'
import { BUILT_PAGE, BUILT_SERVER, CODE_HASH, COPY_OF } from '../project/build-output-paths.ts'
import { ownClient } from '../project/own-client.ts'
import { ProjectError } from '../project/project-error.ts'
import { fromRoot, projectFolder } from './project-folder.ts'
import { isWithin } from './resolve-asset-paths.ts'

/** The options for the build of the page. Throws if the author's folder would mix the page with other files. */
export function pageOutput(config: UserConfig, command: 'build' | 'serve'): BuildEnvironmentOptions {
  const [dist, page = '', server = ''] = ['dist', BUILT_PAGE, BUILT_SERVER].map((path) =>
    posix.join(projectFolder(config), path),
  )
  const outDir = config.environments?.client?.build?.outDir ?? config.build?.outDir ?? page
  const folder = normalizePath(resolve(config.root ?? '.', outDir))
  if (folder === page || folder === dist) return { outDir: fromRoot(config, BUILT_PAGE), emptyOutDir: true }
  const overlaps = isWithin(folder, server) || isWithin(server, folder) || isWithin(folder, page)
  if (overlaps && command === 'build')
    throw new ProjectError(
      `build.outDir is "${outDir}", which overlaps with ${BUILT_SERVER} or ${BUILT_PAGE}. Give the client a folder of its own, such as "build".`,
    )
  // Vite decides whether it may empty this folder.
  return { outDir }
}

/** Each build empties the server's folder. So this throws if a declared one has files that no build has written. */
export function serverOutDir(config: UserConfig, command: 'build' | 'serve'): string {
  const project = projectFolder(config)
  const declared = ownClient(project)?.serverDir
  if (declared === undefined) return fromRoot(config, BUILT_SERVER)
  const folder = join(project, declared)
  const names = command === 'build' && existsSync(folder) ? readdirSync(folder) : []
  if (names.length === 0 || names.includes(CODE_HASH)) return fromRoot(config, declared)
  throw new ProjectError(
    `The server's build would delete the files in ${declared}, such as ${names[0]}. Empty that folder, or name another as tickmesh.serverDir in package.json.`,
  )
}

const ELSEWHERE = 'tickmesh:page-elsewhere'

/** Builds the page into `outDir`, without source maps, and leaves `dist` as it is. */
export function pageElsewhere(outDir: string): Plugin {
  const build = { outDir, emptyOutDir: false, sourcemap: false }
  return { name: ELSEWHERE, enforce: 'post', config: () => ({ environments: { client: { build } } }) }
}

/** Copies a page that was built elsewhere, so that `dist` alone is enough for `tickmesh start`, as in an image. */
export function copyToDist(own: UserConfig): Plugin {
  let isWritten = false
  return {
    name: 'tickmesh:copy-to-dist',
    writeBundle() {
      isWritten = this.environment.name === 'client' && !this.environment.plugins.some(({ name }) => name === ELSEWHERE)
    },
    closeBundle: {
      // Other plugins add files in this hook, such as a service worker.
      order: 'post',
      sequential: true,
      handler() {
        if (!isWritten) return
        const { root, build, logger } = this.environment.config
        const project = projectFolder(this.environment.config)
        const [folder, copy] = [resolve(root, build.outDir), resolve(project, BUILT_PAGE)]
        if (resolve(root, own.build?.outDir ?? BUILT_PAGE) === resolve(project, 'dist'))
          logger.warn(`build.outDir is dist, but that has the server's code, too. So the client is in ${BUILT_PAGE}.`)
        if (folder === copy) return
        rmSync(copy, { recursive: true, force: true })
        cpSync(folder, copy, { recursive: true, dereference: true })
        writeFileSync(join(copy, COPY_OF), normalizePath(relative(project, folder)))
      },
    },
  }
}
