/** Which `.env` files a project has, and how the commands load them. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { loadEnvFiles } from '@tickmesh/server'
import { otherRuntime, processVariable } from '@tickmesh/server/internal'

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
  for (const warning of [...bunWarnings(), ...loadEnvFiles(builtEnvFiles(server))]) process.stderr.write(`${warning}\n`)
}

/** Bun loads the files for development by itself, unless it stands in for `node`. Their values then look like real variables. */
function bunWarnings(): string[] {
  const hasLoaded =
    otherRuntime() === 'Bun' && !/node(\.exe)?$/.test(process.argv0) && !process.execArgv.includes('--no-env-file')
  if (!hasLoaded || !['.env.development', '.env.production'].some((file) => existsSync(file))) return []
  return [
    'Bun reads .env and .env.development by itself, and they win over .env.production. Start it as: bun --no-env-file',
  ]
}

/** Reads one variable, which may stand in these files. They do not stay loaded, so each new shard reads them anew. */
export function builtVariable(server: string, name: string): string | undefined {
  loadEnvFiles(builtEnvFiles(server))
  const value = processVariable(name)
  loadEnvFiles([])
  return value
}
