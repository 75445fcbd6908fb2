/** `tickmesh build`: makes the files that `tickmesh start` serves. */

import { createBuilder } from 'vite'
import { BUILT_SERVER } from '../project/built-files.ts'
import { builtPage } from '../project/built-game.ts'
import { findGameFile } from '../project/game-module.ts'
import { ProjectError } from '../project/project-error.ts'
import { tryBuiltGame } from '../project/try-built-game.ts'
import { chunksOf } from '../vite/built-chunks.ts'
import { explainError } from '../vite/explain-error.ts'
import { GAME_ENVIRONMENT } from '../vite/game-environment.ts'
import { tickmesh } from '../vite/plugin.ts'
import { readArguments, TEXT } from './command-line.ts'

export async function run(args: readonly string[]): Promise<number> {
  const { base } = readArguments(args, { base: TEXT }).values
  findGameFile(process.cwd())
  const builder = await createBuilder({
    plugins: [tickmesh()],
    logLevel: 'warn',
    ...(base === undefined ? {} : { base }),
  })
  const build = async (name: string) => {
    const environment = builder.environments[name]
    if (environment === undefined) throw new Error(`Vite has no environment "${name}".`)
    return await builder.build(environment).then(chunksOf, (error: unknown) => {
      const { message, stack } = explainError(error, process.cwd())
      throw new ProjectError(`The game cannot be built.\n${message}\n${stack}`)
    })
  }
  for (const warning of await tryBuiltGame(await build('client'), await build(GAME_ENVIRONMENT))) console.warn(warning)
  console.log(`Built ${builtPage()} and ${BUILT_SERVER}. To serve them: npx tickmesh start`)
  return 0
}
