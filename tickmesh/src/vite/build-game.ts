/** Builds the page and the server of the game in this folder into `dist`, or only the server if the project builds its own client. */
import { cpSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { createBuilder, type ResolvedConfig } from 'vite'
import { BROWSER_BUNDLE } from '../project/build-output-paths.ts'
import { findGameFile } from '../project/game-module.ts'
import { browserBundleFile } from '../project/installed-package.ts'
import { HOW_TO_DECLARE, ownClient } from '../project/own-client.ts'
import { ProjectError } from '../project/project-error.ts'
import { chunksOf } from './built-chunks.ts'
import { explainError } from './explain-error.ts'
import { tickmesh } from './plugin.ts'
import { inProject } from './project-folder.ts'
import { GAME_ENVIRONMENT } from './server-environment.ts'
import { smokeTestBuild } from './smoke-test-build.ts'

/**
 * `base` replaces that of the project's Vite configuration.
 *
 * It fails if the code does not compile, the page imports `tickmesh/server`, or the definition is wrong. To see that,
 * it runs the game's code, but none that uses Node's modules, `process`, `fetch` or a package of the server.
 */
export async function buildGame(base?: string): Promise<void> {
  findGameFile(process.cwd())
  const builder = await createBuilder({
    ...inProject('.', 'build', [tickmesh()]),
    logLevel: 'warn',
    ...(base === undefined ? {} : { base }),
  })
  if (!builder.config.isProduction && ownClient() === undefined)
    console.warn(
      `NODE_ENV is "${process.env.NODE_ENV}", so this is a development build: its client is larger and slower. For players, build without NODE_ENV, or set it to "production".`,
    )
  const build = async (name: string) => {
    const environment = builder.environments[name]
    if (environment === undefined) throw new Error(`Vite has no environment "${name}".`)
    return await builder.build(environment).then(chunksOf, (error: unknown) => {
      const { message, stack } = explainError(error, process.cwd())
      const advice = name === 'client' && lacksEntry(environment.config) ? `\n${HOW_TO_DECLARE}` : ''
      throw new ProjectError(`The game cannot be built.\n${message}\n${stack}${advice}`)
    })
  }
  const own = ownClient()
  const page = own === undefined ? await build('client') : []
  for (const warning of await smokeTestBuild(page, await build(GAME_ENVIRONMENT))) console.warn(warning)
  if (own?.browserBundle && own.clientDir !== undefined)
    cpSync(browserBundleFile('production'), join(own.clientDir, BROWSER_BUNDLE))
}

function lacksEntry({ root, build }: Pick<ResolvedConfig, 'root' | 'build'>): boolean {
  return build.rollupOptions.input === undefined && !existsSync(join(root, 'index.html'))
}
