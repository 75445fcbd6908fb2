/** `tickmesh build`: makes the files that `tickmesh start` serves. */

import { normalizePath } from 'vite'
import { readArguments, TEXT } from '../commands/command-line.ts'
import { builtPage } from '../project/load-built-game.ts'
import { ownClient, requireViteClient, serverDirOf } from '../project/own-client.ts'
import { buildGame } from '../vite/build-game.ts'

export async function run(args: readonly string[]): Promise<number> {
  const { base } = readArguments(args, { base: TEXT }).values
  if (base !== undefined) requireViteClient('--base', 'Set the base path in your own bundler.')
  await buildGame(base)
  if (ownClient() !== undefined) console.log(`Built the server into ${serverDirOf()}. To run it: npx tickmesh start`)
  else console.log(`Built ${normalizePath(builtPage())} and ${serverDirOf()}. To serve them: npx tickmesh start`)
  return 0
}
