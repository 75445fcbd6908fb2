/** Which `.env` files a project has, and how the commands load them. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { loadEnvFiles } from '@tickmesh/server/authors'
import { processVariable } from '@tickmesh/server/internal'

/** A file beside the built game. It has the paths of the `.env` files, because `start` cannot ask Vite. It has no values. */
export const ENV_FILE_LIST = 'env-files.json'

/** The files that Vite reads in this mode. Later ones win. */
export function envFileNames(mode: string): string[] {
  return ['.env', '.env.local', `.env.${mode}`, `.env.${mode}.local`]
}

function builtEnvFiles(server: string): string[] {
  const list = join(server, ENV_FILE_LIST)
  return existsSync(list) ? JSON.parse(readFileSync(list, 'utf8')) : envFileNames('production')
}

/** Loads the files for the game that was built into the folder `server`. */
export function loadBuiltEnv(server: string): void {
  for (const warning of loadEnvFiles(builtEnvFiles(server))) process.stderr.write(`${warning}\n`)
}

/** Reads one variable, which may stand in these files. They do not stay loaded, so each new shard reads them anew. */
export function builtVariable(server: string, name: string): string | undefined {
  loadEnvFiles(builtEnvFiles(server))
  const value = processVariable(name)
  loadEnvFiles([])
  return value
}
