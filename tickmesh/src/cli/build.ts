/** `tickmesh build`: makes the files that `tickmesh start` serves. */

import { normalizePath } from 'vite'
import { readArguments, TEXT } from '../commands/command-line.ts'
import { BUILT_SERVER } from '../project/build-output-paths.ts'
import { builtPage } from '../project/load-built-game.ts'
import { buildGame } from '../vite/build-game.ts'

export async function run(args: readonly string[]): Promise<number> {
  const { base } = readArguments(args, { base: TEXT }).values
  await buildGame(base)
  console.log(`Built ${normalizePath(builtPage())} and ${BUILT_SERVER}. To serve them: npx tickmesh start`)
  return 0
}
